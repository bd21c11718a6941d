/** The table of the uses of keys, beside a map. */
import { expect } from 'chai';
import fc from 'fast-check';

import { key } from '../../../src/common/ids.ts';
import { ABSENT, UseTable } from '../../../src/slave/owner-state/use-table.ts';

const bytesOf = (number: number): Buffer => Buffer.from(`k\xff${number}`, 'latin1');

const steps = fc.array(fc.tuple(fc.nat(300), fc.nat(3)), { maxLength: 600, size: 'max' });

/** Puts keys, each at the time of its step, and removes one in four. Returns the times. */
function fill(table: UseTable, all: readonly (readonly [number, number])[]): ReadonlyMap<number, number> {
  const times = new Map<number, number>();
  for (const [time, [number, kind]] of all.entries()) {
    const slot = table.select(key(bytesOf(number)));
    if (kind > 0) table.putSelected(slot, time, time % 256);
    else if (slot !== ABSENT) table.remove(slot);
    if (kind > 0) times.set(number, time);
    else times.delete(number);
  }
  return times;
}

describe('a table of uses', () => {
  it('has what a map has while it may grow, also by the bytes of a key', () => {
    fc.assert(
      fc.property(steps, fc.integer(), (all, seed) => {
        const table = new UseTable(seed, () => true);
        const times = fill(table, all);
        for (const [number] of all) {
          const [bytes, time] = [bytesOf(number), times.get(number)];
          const name = {
            bytes: Buffer.concat([bytes, bytes, bytes]),
            from: bytes.length,
            to: 2 * bytes.length,
          };
          const slot = table.selectBytes(name, 0);
          if (time === undefined) expect(slot).to.equal(ABSENT);
          else expect([table.timeAt(slot), table.counterAt(slot)]).to.deep.equal([time, time % 256]);
        }
      }),
      { numRuns: 30 },
    );
  });

  it('keeps its size otherwise, and knows a time before which all that it has dropped was used', () => {
    fc.assert(
      fc.property(steps, fc.integer(), (all, seed) => {
        const table = new UseTable(seed, () => false);
        for (const [number, time] of fill(table, all)) {
          const slot = table.select(key(bytesOf(number)));
          if (slot === ABSENT) expect(table.droppedAt).to.be.at.least(time);
          else expect(table.timeAt(slot)).to.equal(time);
        }
        expect(table.bytes).to.equal(1_024);
      }),
      { numRuns: 30 },
    );
  });
});
