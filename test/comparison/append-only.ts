/**
 * Lets Redis 7, Redis 8 and Valkey 9 log random commands, starts `piazza-server` on their append-only files, and compares all keys.
 *
 *   node --import tsx test/comparison/append-only.ts [FIRST SEED] [SEEDS]
 */
import { spawnSync } from 'node:child_process';
import { cpSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { Redis } from 'ioredis';

import { type PiazzaServer, piazzaServers } from '../support/processes/piazza-servers.ts';
import { until } from '../support/processes/program.ts';
import { redis7, redis8, startServer, valkey9 } from '../support/processes/real-redis.ts';
import { commandsOf, LATER_FORMS, write } from './random-writes.ts';
import { Scene } from './scene.ts';

const [first = 1, seeds = 40] = process.argv.slice(2).map(Number);

/** Returns whether both have the same. */
async function compare(program: string, preamble: string): Promise<boolean> {
  const dir = mkdtempSync(join(tmpdir(), 'append-only-'));
  const options = [
    '--appendonly',
    'yes',
    '--aof-use-rdb-preamble',
    preamble,
    '--aof-timestamp-enabled',
    'yes',
    '--appendfsync',
    'no',
  ];
  let source = await startServer(program, '--dir', dir, ...options);
  const redis = new Redis(source.port);
  const [server] = piazzaServers(1, ['--appendonly', 'yes']) as [PiazzaServer];
  try {
    await write(redis, [
      ['FUNCTION', 'LOAD', "#!lua name=l\nredis.register_function('f', function() end)"],
      ...LATER_FORMS,
    ]);
    for (let seed = first; seed < first + seeds; seed += 1) {
      await write(redis, commandsOf(new Scene(seed, { sizeMax: 1_000 })));
      if (seed !== first + (seeds >> 1)) continue;
      await redis.bgrewriteaof();
      await until('rewritten', async () =>
        (await redis.info('persistence')).includes('aof_rewrite_in_progress:0'),
      );
    }
    await write(redis, [['SELECT', '15'], ['FLUSHDB'], ...LATER_FORMS]);
    cpSync(dir, server.dir, { recursive: true });
    // A server does not get all back from its own files either, such as pending entries that were deleted.
    redis.disconnect();
    source.stop();
    source = await startServer(program, '--dir', dir, ...options);
    await server.start();
    console.log(server.program.errors.filter((line) => /is loaded|passed over/.test(line)).join('\n'));
    const args = [
      '--connect',
      `${server.host}:${server.port}`,
      'compare',
      '--with',
      `redis://127.0.0.1:${source.port}`,
    ];
    return spawnSync(process.execPath, ['dist/client/main.js', ...args], { stdio: 'inherit' }).status === 0;
  } finally {
    redis.disconnect();
    source.stop();
    await server.remove();
    rmSync(dir, { recursive: true });
  }
}

for (const { name, program } of [redis7(), redis8(), valkey9()])
  for (const preamble of program === undefined ? [] : ['yes', 'no']) {
    console.log(`${name}, aof-use-rdb-preamble ${preamble}`);
    if (!(await compare(program ?? '', preamble).catch(console.error))) process.exitCode = 1;
  }
