/** Seeded commands and options that Redis 8 has and Valkey lacks, among some that make data for them. */
import type { Prng } from '../../../src/common/util/prng.ts';
import { drawFrom, type RandomCommands } from './random-commands.ts';

/** Of `hello`, and of nothing here. */
const DIGESTS = '9555e8555c62dcfd|9555E8555C62DCFD|0123456789abcdeg';

const INTEGERS = '0|1|-3|7|100|9223372036854775807|-9223372036854775808|1.5';
const FLOATS = '0|0.1|-2.5|7|1e20|1e4932|-1e4932|inf|-inf|x';

/** Of each list of arguments, one is taken. */
const FORMS = [
  'SET a|b|c 0|1|xyz|hello',
  'SET a|b|c|z1 0|1 IFNE|ifeq 0|1',
  'SET a|b|c|z1 0|1 IFNE 0|1 GET|KEEPTTL',
  'GET a|b|c|d',
  'DELEX a|b|c|z1',
  'DELEX a|b|c|z1 IFEQ|ifne|foo 0|1',
  'DELEX a IFEQ',
  'DIGEST a|b|c|d|z1|none',
  `SET a|b|c|z1 0|hello IFDEQ|ifdne ${DIGESTS} GET|KEEPTTL`,
  `SET a|b hello IFDNE|IFNE ${DIGESTS} IFDNE|IFNE|IFDEQ ${DIGESTS}`,
  `DELEX a|b|c|z1 IFDEQ|ifdne ${DIGESTS}|short`,
  'INCREX a|i|j|z1',
  `INCREX a|i|j BYINT ${INTEGERS} LBOUND|ubound ${INTEGERS}`,
  `INCREX i|j LBOUND ${INTEGERS} SATURATE UBOUND ${INTEGERS} byint ${INTEGERS}`,
  `INCREX f|g|a BYFLOAT ${FLOATS} LBOUND|UBOUND ${FLOATS}`,
  `INCREX f|g SATURATE BYFLOAT ${FLOATS} LBOUND|UBOUND ${FLOATS}`,
  'INCREX i|j EXAT|PXAT|BYINT 4102444800000|4102444900000|0|x ENX|SATURATE|PERSIST|UBOUND',
  'INCREX i|j PERSIST|ENX|SATURATE PERSIST|ENX|SATURATE',
  'EXPIRETIME|GET i|j|f',
  'DEL i|j|f|g',
  'BITOP DIFF|diff1|ANDOR|ONE d a|b|c',
  'BITOP DIFF|diff1|ANDOR|ONE d a|b|c a|b|d',
  'BITOP DIFF|diff1|ANDOR|ONE d a|b|c a|b|d b|c|none|z1',
  'ZADD z1|z2 1|2.5|-3|inf m|n|o',
  'SADD s m|n|p',
  'ZUNION|ZINTER 2 z1|s z2|z1|none AGGREGATE COUNT WITHSCORES',
  'ZUNION|ZINTER 2 z1|s z2 WEIGHTS 2|0.5 3|-1 AGGREGATE count WITHSCORES',
  'ZUNIONSTORE|ZINTERSTORE z2 2 z1 s|z2 AGGREGATE COUNT|SUM AGGREGATE COUNT|MAX',
];

export function randomRedis8Commands(random: Prng): RandomCommands {
  const { pick } = drawFrom(random);
  return {
    next: () =>
      pick(FORMS)
        .split(' ')
        .map((args) => Buffer.from(pick(args.split('|')))),
  };
}
