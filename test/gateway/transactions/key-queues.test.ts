import { expect } from 'chai';
import fc from 'fast-check';

import { key } from '../../../src/common/ids.ts';
import { KeyMap } from '../../../src/common/util/key-map.ts';
import { KeyQueues, type Turn } from '../../../src/gateway/transactions/key-queues.ts';

const KEYS = ['a', 'b', 'c', 'd'].map((name) => key(Buffer.from(name)));

const uses = fc.array(fc.tuple(fc.constantFrom(...KEYS), fc.boolean()), { maxLength: 3 }).map((pairs) => {
  const keys = new KeyMap<boolean>();
  for (const [name, locks] of pairs) keys.set(name, locks);
  return keys;
});

/** Keys begin a turn, and a number ends one of the turns that have come. */
const events = fc.array(fc.oneof(uses, uses, fc.nat()), { maxLength: 40, size: 'max' });

const conflicts = (one: Turn<number>, other: Turn<number>): boolean =>
  [...one.keys].some(([name, locks]) => other.keys.has(name) && (locks || other.keys.get(name)));

const dueAmong = (turns: readonly Turn<number>[]): number[] =>
  turns
    .filter((turn, at) => !turns.slice(0, at).some((earlier) => conflicts(earlier, turn)))
    .map(({ owner }) => owner);

describe("the queues of a gateway's transactions", () => {
  it('give a transaction its turn exactly when no earlier one conflicts with it, and end empty', () => {
    fc.assert(
      fc.property(events, (all) => {
        const queues = new KeyQueues<number>();
        const turns = new Map<number, Turn<number>>();
        const running: number[] = [];
        for (const [at, event] of [...all, ...all.map(() => 0)].entries()) {
          if (typeof event !== 'number') {
            turns.set(at, queues.enter(at, event));
            if (turns.get(at).missing === 0) running.push(at);
          } else if (running.length > 0) {
            const [owner] = running.splice(event % running.length, 1);
            running.push(...queues.leave(turns.get(owner)));
            turns.delete(owner);
          }
          const open = [...turns.values()];
          expect(running).to.have.members(dueAmong(open));
          expect(queues.lengthAt(KEYS[0])).to.equal(open.filter(({ keys }) => keys.has(KEYS[0])).length);
        }
        expect(KEYS.map((name) => queues.lengthAt(name))).to.deep.equal([0, 0, 0, 0]);
      }),
    );
  });
});
