/** What docs/limits.md assumes, and cannot import from the source. `tidy.test.ts` checks that the page is current. */
import { expect } from 'chai';

import { VALUE_BYTES_MAX } from '../../../src/common/limits.ts';
import { scaledToMemory } from '../../../src/common/memory/limits.ts';
import { textOf } from '../../support/source-tree.ts';
import { commandLimits, replyLimits, scriptLimits, valueLimits } from './commands.ts';
import { SHARES } from './shares.ts';
import { LARGE, LIMIT, limitRows, limitsOn, size, SMALL } from './table.ts';

describe('docs/limits.md', () => {
  it("has figures for the chart's memory limit", () => {
    const values = textOf('deploy/helm/piazza/values.yaml');
    expect(values).to.include(`limits: { memory: ${SMALL.bytes / 2 ** 30}Gi }`);
  });

  it('has figures for a machine on which the limits of commands have stopped growing', () => {
    const huge = { ...LARGE, bytes: 16 * LARGE.bytes, heapBytes: 16 * LARGE.heapBytes };
    for (const limits of [valueLimits, commandLimits, replyLimits, scriptLimits])
      expect(limitsOn(LARGE, limits)).to.deep.equal(limitsOn(huge, limits));
  });

  for (const [name, { divisor, file, of }] of Object.entries(SHARES)) {
    it(`divides the memory for ${name} as the source does`, () => {
      expect(textOf(file)).to.match(new RegExp(`${of.replace(/[.()]/g, '\\$&')} / ${divisor}\\b`));
    });
  }

  it('marks a limit that is lower in the container, and leaves the full limits to other tests', () => {
    const [, row] = limitRows(() => [['A value', size(scaledToMemory(VALUE_BYTES_MAX)), '']]);
    expect(row).to.deep.equal(['A value', '128 MiB (**64 MiB**)', '']);
    expect(scaledToMemory(1)).to.equal(1);
  });

  it('repeats only the figures that are lower, and needs no column for the usual outcome', () => {
    const [, row] = limitRows(() => [
      ['A list', `1,000 keys, ${size(scaledToMemory(VALUE_BYTES_MAX))}`, LIMIT],
    ]);
    expect(row).to.deep.equal(['A list', '1,000 keys, 128 MiB (**64 MiB**)']);
  });
});
