import { expect } from 'chai';
import fc from 'fast-check';

import { key, partition } from '../../../src/common/ids.ts';
import { partitionOf, partitionOfKey, slotOf } from '../../../src/common/slot.ts';
import { KeyMap } from '../../../src/common/util/key-map.ts';
import { mayStray } from '../../../src/gateway/transactions/job.ts';
import { cutOf, type Piece, piecesIn } from '../../../src/gateway/transactions/pieces.ts';
import { type Plan, type Planned, planOf } from '../../../src/gateway/transactions/plan.ts';
import { commandOf } from '../../../src/redis/commands/registry.ts';

const sharding = { partitions: 4 };

const IN_PARTS = ['INCR X', 'MSET X 1 Y 2', 'DEL X Y', 'XREAD STREAMS X Y 0 0', 'EVALSHA sha 1 X'];
const ANY = [...IN_PARTS, 'RENAME X Y', 'EVALSHA sha 2 X Y', 'EVALSHA sha 0', 'SORT X'];

const names = fc.constantFrom('a', 'b', 'c', 'd', '{a}1', '{b}1', '{b}2', '{c}1');

function piecesOf(line: string): readonly Piece[] {
  const args = line.split(' ').map((word) => Buffer.from(word));
  return piecesIn(cutOf({ spec: commandOf(args[0]), args }, sharding, true));
}

const linesOf = (forms: readonly string[]): fc.Arbitrary<string[]> =>
  fc.array(
    fc
      .tuple(fc.constantFrom(...forms), names, names)
      .map(([form, x, y]) => form.replace(' X', ` ${x}`).replace(' Y', ` ${y}`)),
  );

/** Each command uses a key of the next one, so each pass over them pulls only one to the host. */
const chains = fc
  .nat(9)
  .map((length) => [
    ...Array.from({ length }, (_, at) => `RENAME {b}${at} {b}${at + 1}`),
    `RENAME {b}${length} a`,
  ]);

const plannedOf = (lines: readonly string[]): Planned => ({
  sharding,
  pieces: lines.flatMap(piecesOf),
  job: { watches: [] },
  host: partition(0),
  found: new KeyMap(),
  isRead: false,
});

function forAllPlans(check: (plan: Plan, planned: Planned) => void): void {
  const few = fc.array(
    names.map((name) => key(Buffer.from(name))),
    { maxLength: 2 },
  );
  const inputs = fc.record({
    lines: fc.oneof(linesOf(ANY), chains),
    host: fc.nat(3),
    found: few,
    watched: few,
    isRead: fc.boolean(),
  });
  fc.assert(
    fc.property(inputs, ({ lines, host, found, watched, isRead }) => {
      const watches = watched.map((name, number) => ({ number, slot: slotOf(name) }));
      const planned = { ...plannedOf(lines), host: partition(host), job: { watches }, isRead };
      for (const name of found) planned.found.set(name, name);
      check(planOf(planned), planned);
    }),
  );
}

describe('the plan of a cross-partition transaction', () => {
  it('runs each piece once, in the order of the transaction', () =>
    forAllPlans(({ host, others }, { pieces }) => {
      const all = [host, ...others];
      expect(all.flatMap((one) => one.pieces)).to.have.members(pieces);
      for (const one of all)
        expect(one.pieces).to.have.ordered.members(pieces.filter((piece) => one.pieces.includes(piece)));
    }));

  it('uses a copied key only at the host, and any other only in its own partition', () =>
    forAllPlans(({ host, others, copied }) => {
      for (const one of [host, ...others])
        for (const name of one.pieces.flatMap(({ keys }) => keys))
          expect(one.partition).to.equal(copied.has(name) ? host.partition : partitionOfKey(name, sharding));
    }));

  it('asks for each copy in its partition, also for the keys that earlier attempts have found', () =>
    forAllPlans(({ host, others, copied }, { found }) => {
      expect(others.flatMap(({ wanted }) => wanted)).to.have.members(copied.list());
      for (const one of others)
        for (const name of one.wanted) expect(partitionOfKey(name, sharding)).to.equal(one.partition);
      for (const name of found.list())
        expect(copied.has(name)).to.equal(partitionOfKey(name, sharding) !== host.partition);
    }));

  it('runs all that may use undeclared keys at the host, in a read or once anything is copied', () =>
    forAllPlans(({ others, copied }, { isRead }) => {
      const straying = others.flatMap(({ pieces }) => pieces).filter(({ command }) => mayStray(command.spec));
      if (isRead || copied.size > 0) expect(straying).to.have.length(0);
    }));

  it('checks each watch in its partition', () =>
    forAllPlans(({ host, others }, { job }) => {
      for (const { number, slot } of job.watches) {
        const checking = [host, ...others].filter(({ watches }) => watches.includes(number));
        expect(checking.map((one) => one.partition)).to.deep.equal([partitionOf(slot, sharding.partitions)]);
      }
    }));

  it('copies nothing for commands that go in parts', () => {
    fc.assert(fc.property(linesOf(IN_PARTS), (lines) => planOf(plannedOf(lines)).copied.size === 0));
  });
});
