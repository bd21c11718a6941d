import { expect } from 'chai';

import { key, keyElsewhere } from '../../../src/common/ids.ts';
import { instant } from '../../../src/common/time.ts';
import { LargeCopies } from '../../../src/gateway/commands/transaction-stats.ts';

const EXEC = { form: 'exec', commands: [] } as const;
const MIB = 1 << 20;
const largest = keyElsewhere(3, key(Buffer.from('\x1b'.repeat(999))));

describe('large copies', () => {
  it('count from 1 MiB on, and the largest is kept for an hour', () => {
    const copies = new LargeCopies();
    const kept = [MIB - 1, MIB, 3 * MIB, 2 * MIB].map((bytes) => {
      copies.note(EXEC, { bytes, largest }, instant(0));
      return copies.largestAt(instant(3_599_999))?.bytes;
    });
    expect(kept).to.deep.equal([undefined, MIB, 3 * MIB, 3 * MIB]);
    expect(copies.largestAt(instant(3_600_000))).to.equal(undefined);
  });

  it('have a short, printable key with its database', () => {
    const copies = new LargeCopies();
    copies.note(EXEC, { bytes: MIB, largest }, instant(0));
    expect(copies.largestAt(instant(0))?.key).to.equal(`"${'\\x1b'.repeat(100)}" in database 3`);
  });
});
