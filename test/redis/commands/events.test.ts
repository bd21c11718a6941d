/** What each command is called in keyspace notifications: what a Redis 7.0 said when it was asked the same. */
import { expect } from 'chai';

import { changesOf } from '../../../src/redis/commands/events.ts';
import { stamp } from '../../../src/common/time.ts';
import { Model } from '../types/model.ts';

const SAID: readonly (readonly [command: string, ...events: string[]])[] = [
  ['SET a 1', 'a set'],
  ['SET a 1 EX 100', 'a set expire'],
  ['SET a 2 KEEPTTL', 'a set'],
  ['SET a 2 NX'],
  ['SET a 3 GET', 'a set'],
  ['SETNX b 1', 'b set'],
  ['SETEX c 10 1', 'c set expire'],
  ['PSETEX c 10000 1', 'c set expire'],
  ['GETSET a 1', 'a set'],
  ['INCR a', 'a incrby'],
  ['DECR a', 'a incrby'],
  ['INCRBYFLOAT a 1', 'a incrbyfloat'],
  ['APPEND a x', 'a append'],
  ['SETRANGE a 1 yy', 'a setrange'],
  ['SETBIT bit 1 1', 'bit setbit'],
  ['BITOP NOT bit2 bit', 'bit2 set'],
  ['BITOP AND bit2 nokey', 'bit2 del'],
  ['GETEX a EX 100', 'a expire'],
  ['GETEX a PERSIST', 'a persist'],
  ['GETEX a PERSIST'],
  ['GETEX a PXAT 1', 'a del'],
  ['MSET a 1 b 2', 'a set', 'b set'],
  ['MSETNX a 1 q 2'],
  ['EXPIRE a 100', 'a expire'],
  ['EXPIRE a -1', 'a del'],
  ['PERSIST b'],
  ['EXPIRE b 100', 'b expire'],
  ['PERSIST b', 'b persist'],
  ['RENAME b bb', 'b rename_from', 'bb rename_to'],
  ['RENAMENX bb b', 'bb rename_from', 'b rename_to'],
  ['COPY b third', 'third copy_to'],
  ['GETDEL third', 'third del'],
  ['DEL b nokey', 'b del'],
  ['HSET h f 1 g 2', 'h hset'],
  ['HSET h f 1', 'h hset'],
  ['HDEL h f nofield', 'h hdel'],
  ['HDEL h nofield'],
  ['EXPIRE h 100', 'h expire'],
  ['HDEL h g', 'h hdel del'],
  ['RPUSH l 1 2 3 4 5 6', 'l rpush'],
  ['LPUSHX l 0', 'l lpush'],
  ['LSET l 0 x', 'l lset'],
  ['SORT l ALPHA'],
  ['SORT l ALPHA STORE sorted', 'sorted sortstore'],
  ['SORT nokey STORE sorted', 'sorted del'],
  ['LINSERT l BEFORE 1 y', 'l linsert'],
  ['LREM l 1 y', 'l lrem'],
  ['LREM l 1 y'],
  ['LTRIM l 0 -1', 'l ltrim'],
  ['LPOP l 3', 'l lpop'],
  ['LPOP l 0'],
  ['LMPOP 2 none l RIGHT', 'l rpop'],
  ['LMOVE l l LEFT RIGHT', 'l rpush lpop'],
  ['LMOVE l m LEFT RIGHT', 'm rpush', 'l lpop'],
  ['RPOPLPUSH l m', 'm lpush', 'l rpop'],
  ['RPOPLPUSH l m', 'm lpush', 'l rpop del'],
  ['LTRIM m 5 6', 'm ltrim del'],
  ['SADD s 1 2 3', 's sadd'],
  ['SADD s 1'],
  ['SREM s 1 9', 's srem'],
  ['SMOVE s t 2', 's srem', 't sadd'],
  ['SMOVE s s 3'],
  ['SUNIONSTORE d s t', 'd sunionstore'],
  ['SDIFFSTORE d s t', 'd sdiffstore'],
  ['SINTERSTORE d s t', 'd del'],
  ['SINTERSTORE d s t'],
  ['SPOP s', 's spop del'],
  ['ZADD z 1 a 2 b 3 c 4 d', 'z zadd'],
  ['ZADD z 1 a'],
  ['ZADD z INCR 1 a', 'z zincr'],
  ['ZADD z nx xx 1 a'],
  ['ZADD z XX CH 5 a', 'z zadd'],
  ['ZINCRBY z 1 a', 'z zincr'],
  ['ZINCRBY z 0 a'],
  ['ZREM z a nomember', 'z zrem'],
  ['ZREM z nomember'],
  ['ZRANGESTORE y z 0 1', 'y zrangestore'],
  ['ZUNIONSTORE u 2 z y', 'u zunionstore'],
  ['ZINTERSTORE i 2 z y', 'i zinterstore'],
  ['ZDIFFSTORE d 2 z y', 'd zdiffstore'],
  ['ZDIFFSTORE d 2 z z', 'd del'],
  ['ZDIFFSTORE d 2 z z'],
  ['ZRANGESTORE y z 9 9', 'y del'],
  ['ZREMRANGEBYRANK u 0 0', 'u zremrangebyrank'],
  ['ZREMRANGEBYRANK u 9 9'],
  ['ZREMRANGEBYSCORE u 3 3'],
  ['ZREMRANGEBYLEX u - +', 'u zremrangebylex del'],
  ['ZPOPMIN z', 'z zpopmin'],
  ['ZPOPMIN z 0'],
  ['ZPOPMAX z 1', 'z zpopmax'],
  ['ZMPOP 2 none i MIN', 'i zpopmin'],
  ['ZMPOP 2 none i MAX COUNT 9', 'i zpopmax del'],
  ['ZMPOP 2 none i MIN'],
  ['ZPOPMAX z 5', 'z zpopmax del'],
];

describe('events of keys', () => {
  it('are called as in Redis', () => {
    const model = new Model();
    model.now = stamp(1_000_000);
    const found = SAID.map(([command]) => {
      const args = command.split(' ').map((word) => Buffer.from(word));
      model.answer(args);
      return [
        command,
        ...changesOf(args, model.effects).map(({ key, events }) => [key, ...events].join(' ')),
      ];
    });
    expect(found).to.deep.equal(SAID);
  });
});
