/** Copies of a ring, made without any option while clients write: each is of one instant. The deep tier has archives. */
import { join } from 'node:path';

import { PATIENCE_MS, programFile } from '../../support/processes/program.ts';
import { toolOutput } from '../../support/processes/tools.ts';
import {
  expectOneInstant,
  type Numbers,
  numbersInDump,
  startWrittenRing,
  type WrittenRing,
} from './written-ring.ts';

/** `COPIES=100` makes as many. */
const COPIES = Number(process.env['COPIES'] ?? 1);

function numbersInExport(text: string): Numbers {
  const lines = text.trim().split('\n');
  return new Map(lines.map((line) => JSON.parse(line)).map(({ key, value }) => [key, Number(value)]));
}

describe('a copy of a ring is of one instant', () => {
  let ring: WrittenRing;

  const client = (...args: readonly string[]): Promise<string> =>
    toolOutput(process.execPath, [
      programFile('piazza-client'),
      '--connect',
      ring.address,
      '--timeout',
      `${PATIENCE_MS}`,
      ...args,
    ]);

  before(async () => {
    ring = await startWrittenRing();
  });

  after(() => ring.end());

  it('as a backup, and as an export that is made beside it', async () => {
    for (let made = 0; made < COPIES; made += 1) {
      const [least, file] = [await ring.writers.goOn(), join(ring.cluster.dir, `${made}.rdb`)];
      const [exported] = await Promise.all([client('export', '-'), client('backup', file)]);
      expectOneInstant(numbersInExport(exported), least);
      expectOneInstant(numbersInDump(file), least);
    }
  });
});
