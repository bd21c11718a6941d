/**
 * The package on Debian's Node.js for arm64, under QEMU's emulation of one process. That shows that the native libraries load and
 * work. It shows nothing about Arm's memory order or larger pages.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';

import { expect } from 'chai';
import { Redis } from 'ioredis';

import { until } from '../../support/processes/program.ts';
import { say } from '../say.ts';
import { type Folders, type Guest, onHost, PATIENCE_MS } from './guest.ts';

const VECTOR = Buffer.from(new Float32Array([1, 2]).buffer);

async function start({ system, product, own }: Folders) {
  const root = join(system, 'arm64');
  const node = ['-cpu', 'cortex-a72', '-L', root, join(root, 'usr/bin/node')];
  const program = join(product, 'arm64/node_modules/piazza/dist/server/main.js');
  const server = spawn('qemu-aarch64', [...node, program, '--logfile', 'server.log'], {
    cwd: own,
    stdio: 'inherit',
  });
  const redis = new Redis().on('error', () => undefined);
  const isOver = async () => server.exitCode !== null || (await redis.set('probe', 1)) === 'OK';
  await until('serving', isOver, { withinMs: PATIENCE_MS, pollMs: 1_000 });
  expect(await redis.info('server')).to.match(/^os:.*(aarch64|arm64)/m);
  return { server, redis };
}

export async function runOnArm64({ folders }: Guest): Promise<void> {
  await onHost('ip link set lo up');
  const { server, redis } = await start(folders);
  const schema = '$.text AS text TEXT $.v AS v VECTOR HNSW 6 TYPE FLOAT32 DIM 2 DISTANCE_METRIC L2';
  await redis.call('FT.CREATE', ...`index ON JSON SCHEMA ${schema}`.split(' '));
  await redis.call('JSON.SET', 'near', '$', '{"text":"running dogs","v":[1,2]}');
  await redis.call('JSON.SET', 'far', '$', '{"text":"a dog runs","v":[9,9]}');
  await redis.eval('for i = 1, 1000 do redis.call("rpush", KEYS[1], i) end', 1, 'list');
  redis.disconnect();
  server.kill('SIGKILL');
  await once(server, 'exit');

  const { redis: again } = await start(folders);
  expect(await again.llen('list')).to.equal(1_000);
  const query = ['index', 'dog=>[KNN 1 @v $v]', 'PARAMS', 2, 'v', VECTOR, 'NOCONTENT', 'DIALECT', 2];
  expect(JSON.stringify(await again.call('FT.SEARCH', ...query)))
    .to.include('near')
    .and.not.include('far');
  say('a script, JSON and a search of words and vectors work, through a kill');
}
