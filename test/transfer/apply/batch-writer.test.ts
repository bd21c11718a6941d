/** Commands without a spool go in batches, and a refused one is named by its origin. */
import { expect } from 'chai';

import { BatchWriter } from '../../../src/transfer/apply/batch-writer.ts';
import { partOf } from '../../../src/transfer/apply/dump-passes.ts';

/** Writes the keys 0 to 99 into two partitions, which take seven commands at once and refuse the key 71. */
async function written(onRefused: (origin: { at: number }, error: string) => void): Promise<number[][]> {
  const stored: number[][] = [[], []];
  function answer({ partition, commands }) {
    const keys = commands.map(({ args }) => Number(args[1]));
    if (keys.length > 7) return { kind: 'too-large', error: 'too much' };
    if (keys.includes(71)) return { kind: 'failed', index: keys.indexOf(71), error: 'WRONGTYPE' };
    stored[partition].push(...keys);
    return { kind: 'done' };
  }
  const api = { partitions: 2, write: (batch) => Promise.resolve(answer(batch)) };
  const writer = new BatchWriter({ api, id: 'move', source: '', onRefused });
  for (let at = 0; at < 100; at += 1) writer.add(at % 2, partOf(['INCR', `${at}`], 0), { at });
  await writer.untilCommitted();
  return stored;
}

describe('a batch writer', () => {
  it('keeps the order of each partition, halves large batches, and leaves out a refused command', async () => {
    const refusals: string[] = [];
    const stored = await written(({ at }, error) => refusals.push(`${at} ${error}`));
    const even = Array.from({ length: 50 }, (_, at) => 2 * at);
    expect(stored).to.deep.equal([even, even.map((at) => at + 1).filter((at) => at !== 71)]);
    expect(refusals).to.deep.equal(['71 WRONGTYPE']);
  });

  it('fails with the error that its caller makes of a refusal', async () => {
    expect(await written(({ at }) => expect.fail(`not ${at}`)).catch(String)).to.include('not 71');
  });
});
