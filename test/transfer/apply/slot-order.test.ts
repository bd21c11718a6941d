import { expect } from 'chai';
import fc from 'fast-check';

import { SlotOrder } from '../../../src/transfer/apply/slot-order.ts';
import { type Slot, SLOTS } from '../../../src/common/ids.ts';
import { partitionOf } from '../../../src/common/slot.ts';
import { below, prng } from '../../../src/common/util/prng.ts';
import { commandOf } from '../../../src/redis/commands/registry.ts';

/** What each command below takes while it waits. */
const COMMAND_BYTES = 80 + 6 + (4 + 4) + (4 + 8);

interface Taken {
  readonly partition: number;
  readonly slot: number;
  /** Its place among those that were added, and how many had been added when it came out. */
  readonly number: number;
  readonly added: number;
}

function through(slots: readonly number[], partitions: number, commandsPerSweep: number): readonly Taken[] {
  const order = new SlotOrder(partitions, commandsPerSweep * COMMAND_BYTES);
  const taken: Taken[] = [];
  const takeAll = (added: number): void => {
    for (let run = order.take(); run !== undefined; run = order.take())
      for (const { args } of run.commands) {
        const number = Number(args[1]);
        taken.push({ partition: run.partition, slot: slots[number], number, added });
      }
  };
  const arg = Buffer.from('INCR');
  for (const [number, slot] of slots.entries()) {
    order.add(slot as Slot, {
      spec: commandOf(arg),
      args: [arg, Buffer.from(`${number}`.padStart(8, '0'))],
    });
    takeAll(number + 1);
  }
  order.end();
  takeAll(slots.length);
  return taken;
}

describe('the slot order of a dump', () => {
  it('gives each command once, within a sweep, to its partition, and in order within its slot', () => {
    const slot = fc.oneof(fc.constantFrom(0, 1, SLOTS - 1), fc.nat(SLOTS - 1));
    const cases = [
      fc.array(slot, { size: 'medium' }),
      fc.constantFrom(1, 4, SLOTS),
      fc.integer({ min: 1, max: 200 }),
    ];
    const law = fc.property(...cases, (slots, partitions, perSweep) => {
      const taken = through(slots, partitions, perSweep);
      const bySlot = (one, other): number => one.slot - other.slot;
      const wanted = slots.map((one, number) => ({
        slot: one,
        number,
        partition: partitionOf(one, partitions),
      }));
      expect(taken.toSorted(bySlot).map(({ added: _, ...rest }) => rest)).to.deep.equal(wanted.sort(bySlot));
      expect(taken.filter(({ number, added }) => added - number > perSweep + 1)).to.deep.equal([]);
    });
    fc.assert(law);
  });

  it('keeps neighbours in a narrow range of slots, and all partitions busy', () => {
    const random = prng(1);
    const slots = Array.from({ length: 30_000 }, () => below(random, SLOTS));
    const some = through(slots, 4, 10_000).slice(15_000, 15_200);
    expect(new Set(some.map(({ partition }) => partition)).size).to.equal(4);
    expect(new Set(some.map(({ slot }) => slot >> 7)).size).to.be.at.most(8);
  });
});
