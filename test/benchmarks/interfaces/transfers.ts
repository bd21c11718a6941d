/** The works that carry all keys: the tools, the archive, a start and healing. */
import { Redis } from 'ioredis';

import { archiveOutput, startArchiver, untilArchived } from '../../support/archive/programs.ts';
import { type Program, until } from '../../support/processes/program.ts';
import type { Servers } from '../commands/side.ts';
import type { Scene, Times, Work } from './scene.ts';
import { addressOf, redisCli, WORK_MS_MAX } from './stores.ts';

const urlOf = (store: Servers): string => `redis://${addressOf(store)}`;

const SAVE: Work['peer'] = {
  name: 'redis-cli --rdb',
  run: (scene) => scene.time(() => redisCli(scene.source.redis, ['--rdb', scene.pathOf('peer.rdb')])),
};

const LOAD: Work['peer'] = {
  name: 'Redis loads its dump',
  async run(scene) {
    await redisCli(scene.source.redis, ['SAVE']);
    return scene.time(() => redisCli(scene.source.redis, ['DEBUG', 'RELOAD', 'NOSAVE']));
  },
};

const PIPE: Work['peer'] = {
  name: 'redis-cli --pipe',
  run: (scene) =>
    scene.withEmptyRedis((redis) => scene.time(() => redisCli(redis, ['--pipe'], scene.source.commands))),
};

const SYNC: Work['peer'] = {
  name: 'REPLICAOF',
  run: (scene) =>
    scene.withEmptyRedis(async ({ host, port }) => {
      const replica = new Redis(port, host);
      const isLinked = async (): Promise<boolean> =>
        (await replica.info('replication')).includes('master_link_status:up');
      const sync = async (): Promise<void> => {
        await replica.replicaof(scene.source.redis.host, scene.source.redis.port);
        await until('in sync', isLinked, { withinMs: WORK_MS_MAX });
      };
      return scene.time(sync).finally(() => replica.disconnect());
    }),
};

async function timeLoad(scene: Scene, command: string, file: string): Promise<Times> {
  await scene.empty();
  const times = await scene.time(() => scene.client(command, file));
  await scene.expectKeysAt(scene.piazza);
  return times;
}

/** For a command that reads all keys, and reports their number. */
async function timeReading(scene: Scene, ...args: readonly string[]): Promise<Times> {
  await scene.fill();
  return scene.time(async () => scene.expectKeys(JSON.parse(await scene.client('--json', ...args)).keys));
}

const timeBigKeys = (scene: Scene, store: Servers): Promise<Times> =>
  scene.time(async () =>
    scene.expectKeys(Number(/Sampled (\d+) keys/.exec(await redisCli(store, ['--bigkeys']))?.[1])),
  );

async function timeBaseBackup(scene: Scene, archive: string): Promise<Times> {
  await scene.fill();
  const { host, port } = scene.piazza;
  const connect = ['--connect', addressOf(scene.piazza)];
  const client = new Redis(port, host);
  let archiver: Program;
  try {
    return await scene.time(() => {
      archiver = startArchiver(...connect, '--to', archive, '--dir', `${archive}-spool`);
      return untilArchived(client, archiver);
    });
  } finally {
    client.disconnect();
    await archiver.kill();
    await archiveOutput('forget', ...connect);
  }
}

/** Times a change of the ring's slaves, until the ring is healthy with this many more of them alive. */
async function timeHealing(scene: Scene, more: 1 | -1): Promise<Times | undefined> {
  const { ring } = scene.piazza;
  if (ring === undefined) return undefined;
  await scene.fill();
  const count = scene.piazza.pids.length - 1 + more;
  if (more < 0) await ring.kill(ring.ids[0]);
  const times = await scene.time(async () => {
    if (more > 0) await ring.addSlave();
    await ring.reach(
      'healed',
      ({ state, healing, slaves }) => {
        const owners = slaves.filter(({ own }) => own.partitions > 0);
        const isSettled = owners.length === count && owners.every((slave) => slave.state === 'alive');
        return isSettled && state === 'healthy' && healing.partitions === 0;
      },
      WORK_MS_MAX,
    );
  });
  await scene.expectKeysAt(scene.piazza);
  return times;
}

/** In an order that seldom has to fill the store between two works. */
export const TRANSFERS: readonly Work[] = [
  {
    name: 'move-in',
    peer: SYNC,
    async run(scene) {
      await scene.empty();
      return scene.timeMove('move-in', ['--from', urlOf(scene.source.redis)], scene.piazza);
    },
  },
  {
    name: 'restore',
    peer: LOAD,
    run: async (scene) => timeLoad(scene, 'restore', await scene.dumpOfRedis()),
  },
  { name: 'backup', peer: SAVE, run: (scene) => timeReading(scene, 'backup', scene.pathOf('backup.rdb')) },
  {
    name: 'export',
    peer: SAVE,
    async run(scene) {
      let times: Times;
      await scene.file('export.ndjson', async (path) => (times = await timeReading(scene, 'export', path)));
      return times;
    },
  },
  {
    name: 'import',
    peer: PIPE,
    async run(scene) {
      const file = await scene.file('export.ndjson', (path) => timeReading(scene, 'export', path));
      return timeLoad(scene, 'import', file);
    },
  },
  {
    name: 'compare',
    peer: {
      name: 'DEBUG DIGEST',
      run: (scene) => scene.time(() => redisCli(scene.source.redis, ['DEBUG', 'DIGEST'])),
    },
    run: (scene) => timeReading(scene, 'compare', '--with', urlOf(scene.source.redis)),
  },
  {
    name: 'move-out',
    peer: SYNC,
    async run(scene) {
      await scene.fill();
      return scene.withEmptyRedis((redis) => scene.timeMove('move-out', ['--to', urlOf(redis)], redis));
    },
  },
  {
    name: 'redis-cli --bigkeys',
    peer: { name: 'at Redis', run: (scene) => timeBigKeys(scene, scene.source.redis) },
    run: (scene) => scene.fill().then(() => timeBigKeys(scene, scene.piazza)),
  },
  {
    name: 'archive: base backup',
    peer: SAVE,
    async run(scene) {
      let times: Times;
      await scene.file('archive', async (path) => (times = await timeBaseBackup(scene, path)));
      return times;
    },
  },
  {
    name: 'archive: dump',
    peer: SAVE,
    async run(scene) {
      const archive = await scene.file('archive', (path) => timeBaseBackup(scene, path));
      const dump = scene.pathOf('archived.rdb');
      const times = await scene.time(() => archiveOutput('dump', dump, '--from', archive));
      scene.expectKeys(JSON.parse(await scene.client('--json', 'restore', '--check', dump)).keys);
      return times;
    },
  },
];

/** These come last, since they change the servers. */
export const RECOVERIES: readonly Work[] = [
  {
    name: 'start after kill -9',
    peer: LOAD,
    async run(scene) {
      await scene.fill();
      await scene.piazza.kill();
      return scene.time(() => scene.piazza.start().then(() => scene.expectKeysAt(scene.piazza)));
    },
  },
  { name: 'healing: a slave joins', peer: SYNC, run: (scene) => timeHealing(scene, 1) },
  { name: 'healing: a slave dies', peer: SYNC, run: (scene) => timeHealing(scene, -1) },
];
