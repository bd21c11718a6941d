/** `compare`, `move-in --by scan` and `move-out` with real servers. Each case goes on with the data that the one before has left. */
import { join } from 'node:path';

import { expect } from 'chai';
import { Redis } from 'ioredis';

import { collections } from '../../../support/every-encoding.ts';
import { type ManualStep, manualStep } from '../../../support/manual-step.ts';
import { travel } from '../../../support/moving/journey.ts';
import { OldRedis } from '../../../support/moving/old-redis.ts';
import { LONG_PAUSE, startClient } from '../../../support/moving/trial.ts';
import { ClusterProcesses, HOST } from '../../../support/processes/cluster-processes.ts';
import type { Program } from '../../../support/processes/program.ts';
import { describeWith, redis7, redis8, valkey9 } from '../../../support/processes/real-redis.ts';

const GOING_BACK = 'moving.md#Going back while applications run';
const LATER = 4_000_000_000_000;

const library = (reply: number): string =>
  `#!lua name=moved\nredis.register_function('answer', function() return ${reply} end)`;

/** Each takes more than is read at once. */
const LARGE = `
local pad = string.rep('x', 16000)
for n = 1, 300 do
  redis.call('HSET', 'large hash', n, pad)
  redis.call('RPUSH', 'large list', n .. pad)
  redis.call('ZADD', 'large zset', n / 7, n .. pad)
  redis.call('SADD', 'large set', n .. pad)
end
for n = 1, 10000 do redis.call('XADD', 'large stream', n .. '-1', 'n', n) end`;

async function fill(redis: Redis): Promise<void> {
  const lines = [
    'SET plain value',
    `SET session s PXAT ${LATER}`,
    'HSET fields a 1 b 2',
    `HPEXPIREAT fields ${LATER} FIELDS 1 a`,
    'PFADD visitors a b c',
    'XADD events 1-1 a 1',
    'XADD events 2-1 a 2',
    'XGROUP CREATE events workers 0',
    'XREADGROUP GROUP workers anna STREAMS events >',
    'SET elsewhere 1',
    'MOVE elsewhere 3',
  ];
  for (const [name = '', ...args] of [...collections('{t}'), ...lines.map((line) => line.split(' '))])
    await redis.call(`${name}`, ...args);
  await redis.set(Buffer.from('\x1b\xff\n', 'latin1'), 'odd name');
  await redis.function('LOAD', library(1));
}

async function addLarge(redis: Redis): Promise<void> {
  await redis.eval(LARGE, 0);
  await redis.call('HPEXPIREAT', 'large hash', LATER, 'FIELDS', 1, 7);
  await redis.pexpireat('large list', LATER);
  await redis.setrange('large string', 17 << 20, 'end');
}

const [REDIS_7, VALKEY] = [redis7(), valkey9()];

describeWith(VALKEY.program === undefined ? VALKEY : redis8(), 'a move by scan', function (program) {
  let cluster: ClusterProcesses;
  let piazza: Redis;
  let old: OldRedis;
  let valkey: OldRedis;
  let move: Program | undefined;

  const client = async (...args: readonly string[]): Promise<readonly [number | undefined, string]> => {
    const { ended, lines, errors } = startClient(cluster.ports.port, ...args);
    return [(await ended).status, [...lines, ...errors].join('\n')];
  };
  const expectRun = async (status: number, text: string, ...args: readonly string[]): Promise<void> => {
    const [ended, printed] = await client(...args);
    expect(printed).to.contain(text);
    expect(ended, printed).to.equal(status);
  };
  const expectStep = async ({ args, output }: ManualStep, ...more: readonly string[]): Promise<void> => {
    const [ended, printed] = await client(...args, ...more);
    expect(printed).to.match(output);
    expect(ended, printed).to.equal(0);
  };
  const target = () => ({ 'redis://new:6379': valkey.optionsAs('to').slice(1) });
  const out = () => ({ out: join(cluster.dir, 'out') });
  const dir = (name: string): readonly string[] => ['--dir', join(cluster.dir, name)];
  const caughtUp = async (...args: readonly string[]): Promise<void> => {
    await move?.kill();
    move = startClient(cluster.ports.port, ...args);
    await move.line('caught up');
  };

  before(async () => {
    const options = { slaves: 2, coordination: ['--partitions', '4'], slave: ['--durability', 'os'] };
    cluster = await ClusterProcesses.start(options);
    [old, valkey] = [
      await OldRedis.start({ program }),
      await OldRedis.start({ program: VALKEY.program ?? '' }),
    ];
    piazza = new Redis({ host: HOST, port: cluster.ports.port });
    await fill(old.first);
  });

  after(async () => {
    await move?.kill();
    piazza.disconnect();
    for (const server of [old, valkey]) server.stop();
    await cluster.end();
  });

  it('copies every type, deletes what went while it was down, and finds what Redis does not report', async () => {
    await caughtUp('move-in', '--by', 'scan', '--listen', '0', ...dir('in'), ...old.optionsAs('from'));
    await move?.kill();
    await old.first.del('plain');
    await addLarge(old.first);
    await caughtUp('move-in', '--listen', '0', ...dir('in'));
    await old.first.xack('events', 'workers', '1-1');
    await old.first.xgroup('CREATE', 'empty', 'workers', '$', 'MKSTREAM');
    await old.first.function('LOAD', 'REPLACE', library(2));
    await expectRun(0, 'cut over in', 'move-in', ...dir('in'), '--cut-over', ...LONG_PAUSE);
    await expectRun(0, 'none differs', 'compare', ...old.optionsAs('with'));
    expect([await piazza.exists('plain', 'empty'), await piazza.fcall('answer', 0)]).to.deep.equal([1, 2]);
    expect(await piazza.xpending('events', 'workers')).to.deep.equal([1, '2-1', '2-1', [['anna', '1']]]);
  });

  it('is followed by a compare that names each difference', async () => {
    const redis = old.first;
    await redis.config('SET', 'min-replicas-to-write', '0');
    await redis.lset('large list', 123, 'other');
    await redis.pexpireat('session', LATER + 5_000);
    await redis.call('HPERSIST', 'large hash', 'FIELDS', 1, 7);
    await redis.xack('events', 'workers', '2-1');
    await redis.del(Buffer.from('\x1b\xff\n', 'latin1'));
    await redis.multi().set('new', 1).move('new', 5).set('cache:1', 1).pfcount('visitors').exec();
    await redis.function('DELETE', 'moved');
    const [status, printed] = await client('compare', '--skip', 'cache:*', ...old.optionsAs('with'));
    expect(printed.split('\n')).to.have.members([
      '"large list": other elements in this list',
      `"session": expires at ${LATER} here, at ${LATER + 5_000} there`,
      '"large hash": other expiry times of fields',
      '"events": other pending ids',
      '"\\x1b\\xff\\n": only here',
      '"new" in database 5: only there',
      'function library moved: only here',
      'compared 48 keys: 6 differ; 1 function library differs',
    ]);
    expect(status).to.equal(1);
  });

  it('does not lead out to a Redis that has keys', async () => {
    await expectRun(1, 'a move needs an empty target', 'move-out', ...dir('full'), ...old.optionsAs('to'));
    expect(await old.first.get('cache:1')).to.equal('1');
  });

  (REDIS_7.program === undefined ? it.skip : it)('stops at a key that the target cannot hold', async () => {
    const early = await OldRedis.start({ program: REDIS_7.program ?? '' });
    try {
      await expectRun(
        1,
        'the target refuses HPEXPIREAT of',
        'move-out',
        ...dir('early'),
        ...early.optionsAs('to'),
      );
      await expectRun(0, 'given up', 'move-out', ...dir('early'), '--give-up');
    } finally {
      early.stop();
    }
  });

  it('warns of a command that the target lacks only if an application has used it', async () => {
    const check = async () => (await client('move-out', '--check', ...valkey.optionsAs('to')))[1];
    expect((await check()) + (await check())).not.to.include('FT.CONFIG');
    await piazza.call('FT.CONFIG', 'GET', 'TIMEOUT');
    expect(await check()).to.match(/^warning: .* lacks .*FT\.CONFIG/m);
  });

  it('lifts its fence if the target differs', async () => {
    await caughtUp(...manualStep(GOING_BACK, '--to', { ...target(), ...out() }).args);
    await valkey.first.set('session', 'overwritten');
    await expectRun(1, '"session": another value', 'move-out', ...dir('out'), '--cut-over', ...LONG_PAUSE);
    expect(await piazza.set('session', 'renewed')).to.equal('OK');
  });

  it('leads out to Valkey, and never writes there again', async () => {
    await expectStep(manualStep(GOING_BACK, '--cut-over', out()), ...LONG_PAUSE);
    await expectStep(manualStep(GOING_BACK, 'compare', target()));
    expect(await piazza.set('late', 1).catch(String)).to.contain('READONLY');
    await valkey.first.set('new there', 1);
    await expectRun(0, 'cut over already', 'move-out', ...dir('out'));
    await expectStep(manualStep(GOING_BACK, '--give-up'));
    expect([await valkey.first.get('new there'), await piazza.set('late', 1)]).to.deep.equal(['1', 'OK']);
  });
});

describeWith(
  VALKEY.program === undefined ? VALKEY : REDIS_7,
  'an application with BullMQ',
  function (source) {
    it('moves into piazza-server, a ring and Valkey, and loses no job, increment or session', async () => {
      const told: string[] = [];
      const pace = { tickMs: 100, sessionMs: 3_600_000, quietMs: 200, pauseSeconds: 120, partitions: 4 };
      await travel({ source, target: VALKEY.program ?? '', tell: (line) => told.push(line), ...pace }).catch(
        (error: unknown) => {
          throw new Error(told.join('\n'), { cause: error });
        },
      );
    });
  },
);
