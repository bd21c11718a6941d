/** Seeded commands and options that Redis 8 has and Valkey lacks, among some that make data for them. */
import type { Prng } from '../../../src/common/util/prng.ts';
import { drawFrom, type RandomCommands } from './random-commands.ts';

/** Of `hello`, and of nothing here. */
const DIGESTS = '9555e8555c62dcfd|9555E8555C62DCFD|0123456789abcdeg';

/** Of each list of words, one is taken. */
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
        .map((words) => Buffer.from(pick(words.split('|')))),
  };
}
