/** Keys of every type, and the digest that a real Redis has of a dump. */
import { basename, dirname } from 'node:path';

import { Redis } from 'ioredis';

import { collections } from '../every-encoding.ts';
import { until } from '../processes/program.ts';
import { startServer } from '../processes/real-redis.ts';

const LATER = 4_000_000_000_000;

/** `tag` begins all names. They are in the databases 0 and 3. */
export async function writeEveryType(piazza: Redis, tag: string): Promise<void> {
  const commands = [
    ...collections(tag),
    ['SET', `${tag} dated`, 'v', 'PXAT', LATER],
    ['SET', `${tag} ${'long key '.repeat(500)}`, 'v'],
    ['HSET', `${tag} timed`, 'a', 1, 'b', 2],
    ['HPEXPIREAT', `${tag} timed`, LATER, 'FIELDS', 1, 'a'],
    ['SET', `${tag} patched`, 'p'.repeat(4_000)],
    ['SETRANGE', `${tag} patched`, 100, 'changed'],
    ['SETRANGE', `${tag} paged`, 100_000, 'end'],
    ['SETRANGE', `${tag} paged`, 50_000, 'middle'],
    ...Array.from({ length: 300 }, (_, at) => ['XADD', `${tag} stream`, `${at + 1}-0`, 'field', at]),
    ['XGROUP', 'CREATE', `${tag} stream`, 'group', 0],
    ['LPOP', `${tag} long list`],
    [
      'FUNCTION',
      'LOAD',
      'REPLACE',
      "#!lua name=kept\nredis.register_function('one', function() return 1 end)",
    ],
    ['PIAZZA', 'IN', 3, 'INCR', `${tag} counter`],
  ];
  for (const [name, ...args] of commands) await piazza.call(name, ...args);
}

export async function withDump<Result>(
  program: string,
  file: string,
  look: (redis: Redis) => Promise<Result>,
): Promise<Result> {
  const where = ['--dir', dirname(file), '--dbfilename', basename(file)];
  const server = await startServer(program, ...where, '--enable-debug-command', 'yes');
  const redis = new Redis({ port: server.port, enableReadyCheck: false });
  try {
    await until('loaded', async () => (await redis.dbsize()) >= 0, { withinMs: 300_000 });
    return await look(redis);
  } finally {
    redis.disconnect();
    server.stop();
  }
}

/** With the number of keys, so that two empty dumps are not taken for a success. */
export const digestOfDump = (program: string, file: string): Promise<string> =>
  withDump(program, file, async (redis) => {
    const keys = (await redis.info('keyspace')).match(/db\d+:keys=\d+,expires=\d+/g);
    if (keys === null) throw new Error(`${file} has no keys`);
    return `${String(await redis.call('DEBUG', 'DIGEST'))} ${keys.join(' ')}`;
  });
