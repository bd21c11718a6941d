/** Random commands on a few collections of each type, and a way to run several as one transaction. */
import { below, type Prng } from '../../../src/common/util/prng.ts';
import { Failure, type Reply } from '../../../src/common/reply.ts';
import { checkCommand } from '../../../src/redis/commands/check.ts';
import { WriteSet } from '../../../src/redis/keyspace/write-set.ts';
import { runPart } from '../../../src/redis/commands/part.ts';
import { argsOf, type Model, textOf } from '../datatypes/model.ts';

/** Runs a command as a part of this write set. */
export function runLine(writeSet: WriteSet, line: string): Reply {
  const args = argsOf(line);
  const checked = checkCommand(args);
  return checked instanceof Failure ? checked : runPart(writeSet, { args, spec: checked.spec });
}

export function together(model: Model, lines: readonly string[], writeSet = new WriteSet(model)): Reply {
  const write = (): Reply => lines.map((line) => runLine(writeSet, line));
  return model.evaluate({ kind: 'write', write }, [], writeSet);
}

/** K is any key, L that of a list, and so on. M is a member, and N a small number. No reply is left to chance. */
const LINES = `
  RPUSH L M M M, RPUSH L M M M M M M, LPUSH L M, LPOP L N, RPOP L, LMOVE L L LEFT RIGHT, LREM L 0 M, LTRIM L N -2, LRANGE L 0 -1
  ZADD Z N M N M N M, ZADD Z N M N M N M N M, ZREM Z M, ZPOPMIN Z N, ZREMRANGEBYRANK Z 1 -2, ZINCRBY Z N M, ZRANGE Z 0 -1 WITHSCORES
  ZUNIONSTORE Z 2 Z S, ZINTERSTORE K 2 Z Z, ZRANGESTORE Z Z 0 N REV, SORT S ALPHA STORE L, SORT S ALPHA
  SADD S M M M, SREM S M M, SMOVE S S M, SCARD S, SUNIONSTORE S S S, HSET H M M, HDEL H M M, HGET H M, HINCRBY H M 1, HLEN H
  DEL K, SET K M, RENAME K K, COPY K K REPLACE, EXPIRE K 100, TTL K, TYPE K, RPUSH K M, OBJECT ENCODING Z
  XADD X MAXLEN ~ N * f M, XADD X * f M f M, XADD X MAXLEN ~ 6 * f N, XTRIM X MAXLEN N, XLEN X, XGROUP CREATE X g 0
  XREADGROUP GROUP g c COUNT N STREAMS X >, XGROUP DESTROY X g, HPEXPIRE H 500 FIELDS 1 M, HPERSIST H FIELDS 1 M, PEXPIRE K 700
  EVAL return(redis.call('rpush',KEYS[1],ARGV[1])+redis.call('lpush',KEYS[1],ARGV[1])) 1 L M
  EVAL redis.pcall('lpop',KEYS[1])redis.pcall('rpush',KEYS[1],'x')error('broken') 1 L
`
  .trim()
  .split(/,\s|\n\s*/);

export function lineFrom(random: Prng): string {
  const pick = (args: readonly string[]): string => args[below(random, args.length)] ?? '';
  const argFor = (arg: string): string => {
    if (arg === 'N') return String(below(random, 4));
    if (arg === 'M') return 'm'.repeat(below(random, 3) * 300) + String(below(random, 9));
    if (arg === 'K') return argFor(pick(['L', 'Z', 'S', 'H', 'X']));
    return arg.toLowerCase() + String(below(random, 2));
  };
  return pick(LINES).replaceAll(/\b[KLZSHXMN]\b/g, argFor);
}

const LOOKS = ['l0', 'l1', 'z0', 'z1', 's0', 's1', 'h0', 'h1', 'x0', 'x1'].flatMap((name) =>
  ['TTL #', 'LRANGE # 0 -1', 'ZRANGE # 0 -1 WITHSCORES', 'SORT # ALPHA', 'HGETALL #', 'XRANGE # - +'].map(
    (look) => look.replace('#', name),
  ),
);

export const shown = (model: Model): readonly string[] =>
  LOOKS.map((look) => textOf(model.answer(argsOf(look))));
