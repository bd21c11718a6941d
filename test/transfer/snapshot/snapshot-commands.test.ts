import { expect } from 'chai';

import { reportDone, SnapshotCommands } from '../../../src/transfer/snapshot/snapshot-commands.ts';
import { RefusedError, TimeoutError } from '../../../src/client/errors.ts';

async function complaintsAfter(refusal: string): Promise<readonly string[]> {
  const complaints: string[] = [];
  const cluster = { command: () => Promise.reject(new RefusedError('ERR', refusal)) };
  await reportDone({ cluster, call: {}, world: { complain: (line) => complaints.push(line) } });
  return complaints;
}

describe('a backup that is complete', () => {
  it('only warns if the cluster does not record it', async () => {
    expect(await complaintsAfter('try again soon')).to.deep.equal([
      'the backup is complete, but the cluster may not have recorded that: try again soon',
    ]);
  });
});

describe('a page of a snapshot', () => {
  function readAfter(timeouts: number) {
    let [nowMs, left] = [0, timeouts];
    const command = (args) => {
      if (args[2] === 'REST') return Promise.resolve(0);
      if (left === 0) return Promise.resolve([undefined, []]);
      [nowMs, left] = [nowMs + 5_000, left - 1];
      return Promise.reject(new TimeoutError('no answer came in time'));
    };
    const world = { monotonicMs: () => nowMs, sleep: () => Promise.resolve() };
    return new SnapshotCommands({ cluster: { command }, call: {}, world }, 0).read(
      0,
      Buffer.from('s'),
      ['0'],
      0,
    );
  }

  it('is asked for again while the server is busy', async () => {
    expect(await readAfter(3)).to.deep.include({ records: [] });
  });

  it('follows a shorter rest when the backup has lasted for minutes', async () => {
    let nowMs = 0;
    const slept = [];
    const command = (args) => Promise.resolve(args[2] === 'REST' ? 120 : [undefined, []]);
    const world = { monotonicMs: () => nowMs, sleep: (ms) => Promise.resolve(slept.push(ms)) };
    const commands = new SnapshotCommands({ cluster: { command }, call: {}, world }, 0);
    for (nowMs of [0, 60_000, 120_000, 3_600_000]) await commands.read(0, Buffer.from('s'), ['0'], 0);
    expect(slept).to.deep.equal([120, 120, 60, 20]);
  });

  it('is given up after 30 seconds', async () => {
    expect(await readAfter(100).catch(String)).to.include('for 30 seconds');
  });
});
