/** Large values disturb nobody: slaves that are well stay so, nothing moves, and small commands go on beside them. */
import { expect } from 'chai';
import { Redis } from 'ioredis';

import { PARTITIONS_PRESET } from '../../../../src/common/partition-count.ts';
import { slotOf } from '../../../../src/common/slot.ts';
import { ClusterProcesses, HOST } from '../../../support/processes/cluster-processes.ts';
import { keepDefaultTimings } from '../../../support/processes/patient.ts';

keepDefaultTimings();

const VALUE = Buffer.alloc(16 << 20, 'v');
const LARGE_KEYS = ['large-0', 'large-1', 'large-2', 'large-3'];
const ROUNDS = 3;

/** What happens to a slave that is not heard, or not heard by the others. */
const TROUBLE = ['suspected', 'declared-dead', 'fenced', 'healing'];

const partitionOf = (key: string): number => Math.floor((slotOf(key) * PARTITIONS_PRESET) / 16_384);

describe('large values', () => {
  let cluster: ClusterProcesses;
  const clients: Redis[] = [];

  before(async () => {
    cluster = await ClusterProcesses.start({ slaves: 3, coordination: ['--request-timeout', '60000'] });
  });

  after(async () => {
    for (const client of clients) client.disconnect();
    await cluster?.end();
  });

  function connected(): Redis {
    const client = new Redis({ host: HOST, port: cluster.ports.port });
    clients.push(client);
    return client;
  }

  /** Those that happened so far and are trouble. */
  async function troubles(): Promise<readonly string[]> {
    const events = JSON.parse(String(await connected().call('PIAZZA', 'EVENTS'))) as { kind: string }[];
    return events.map(({ kind }) => kind).filter((kind) => TROUBLE.includes(kind));
  }

  it('make nobody look dead, move nothing, and keep no small command waiting', async () => {
    const before = { epoch: (await cluster.status()).epoch, troubles: await troubles() };
    const writers = LARGE_KEYS.map((key) => ({ key, client: connected() }));
    const small = connected();
    // Commands of one partition keep their order, also behind a large one.
    const taken = new Set(LARGE_KEYS.map(partitionOf));
    const keys = Array.from({ length: 100 }, (_, n) => `small-${n}`).filter(
      (key) => !taken.has(partitionOf(key)),
    );

    let isOver = false;
    let answered = 0;
    const probing = (async () => {
      for (; !isOver; answered += 1) {
        const key = keys[answered % keys.length] ?? '';
        await (answered % 2 === 0 ? small.get(key) : small.set(key, 'value'));
      }
    })();
    const overtakers: number[] = [];
    for (let round = 0; round < ROUNDS; round += 1) {
      const first = answered;
      const writes = writers.map(({ key, client }) => client.set(key, VALUE).then(() => answered - first));
      overtakers.push(...(await Promise.all(writes)));
    }
    isOver = true;
    await probing;

    const after = { epoch: (await cluster.status()).epoch, troubles: await troubles() };
    expect(after, cluster.story).to.deep.equal(before);
    // If small commands queued behind large values, at most one would be answered for each of those.
    expect(medianOf(overtakers), 'small commands during a large one').to.be.above(LARGE_KEYS.length);
  });
});

const medianOf = (values: readonly number[]): number =>
  [...values].sort((a, b) => a - b)[values.length >> 1] ?? 0;
