import { once } from 'node:events';

import { expect } from 'chai';

import { PsyncReplica } from '../../../src/transfer/move-in/replica.ts';

const INFO = new Map([
  ['role', 'master'],
  ['master_replid', 'a'.repeat(40)],
  ['master_repl_offset', '100'],
]);

/** Enough for everything that waits for no event. */
const TURNS = 100;

/** It is interrupted as soon as it waits. */
async function finishWith(staleKeys: number): Promise<string> {
  const stop = new AbortController();
  const feed = {
    source: { name: 'old', server: () => ({ info: () => INFO }) },
    link: {
      untilSpool: () => once(stop.signal, 'abort').then(() => undefined),
      spool: { replicationId: INFO.get('master_replid') },
    },
    applier: { progress: { offset: 100 }, staleKeys },
  };
  const replica = new PsyncReplica({}, {}, [feed]);
  const running = replica.run(stop.signal);
  const outcome = replica.finish().then(
    () => 'finished',
    ({ name }) => name,
  );
  for (let turn = 0; turn < TURNS; turn += 1) await Promise.resolve();
  stop.abort();
  await running;
  return outcome;
}

describe('a move that has reached the offset of its source', () => {
  it('is not finished while a key is still to be copied again', async () => {
    expect([await finishWith(0), await finishWith(1)]).to.deep.equal(['finished', 'AbortedError']);
  });
});
