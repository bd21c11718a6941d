import { expect } from 'chai';
import fc from 'fast-check';

import { type SlaveId, slaveId } from '../../../src/common/ids.ts';
import {
  emptyRing,
  join,
  leave,
  point,
  POINTS,
  type Ring,
  updatedRing,
  ringOf,
  type Vnode,
  inRingOrder,
  tokenOf,
} from '../../../src/coordination/placement/ring.ts';
import { successor, walk } from './ring-walk.ts';

const s1 = slaveId('s1');
const s2 = slaveId('s2');
const s3 = slaveId('s3');

const vnodesOf = (ring: Ring): readonly Vnode[] => [...walk(ring, point(0))];
const vnodesAsText = (vnodes: readonly Vnode[]): readonly string[] =>
  vnodes.map(({ token, slave }) => `${token} ${slave}`);

// Two slaves whose first tokens collide, found by trying names one after the other.
const [low, high] = [slaveId('csbxun'), slaveId('yvivst')];

describe('the ring', () => {
  describe('that is empty', () => {
    it('has no virtual nodes and no neighbours to offer', () => {
      expect(vnodesOf(emptyRing)).to.deep.equal([]);
      expect(inRingOrder(emptyRing)).to.deep.equal([]);
      expect(successor(emptyRing, point(5))).to.equal(undefined);
    });
  });

  describe('with one slave of one token', () => {
    const ring = ringOf([s1], 1);
    const token = tokenOf(s1, 0);

    it('makes it its own successor, from everywhere', () => {
      for (const at of [0, token - 1, token, token + 1, POINTS - 1].map(point)) {
        expect(successor(ring, at)).to.deep.equal({ token, slave: s1 });
      }
    });

    it('is empty again when that one leaves', () => {
      expect(vnodesOf(leave(ring, s1))).to.deep.equal([]);
      expect(inRingOrder(leave(ring, s1))).to.deep.equal([]);
    });
  });

  describe('a walk', () => {
    const ring = ringOf([s1, s2, s3], 4);

    it('meets every virtual node once, from the first at or after its point', () => {
      const all = vnodesOf(ring);
      const fifth = all[4] as Vnode;
      expect([...walk(ring, fifth.token)]).to.deep.equal([...all.slice(4), ...all.slice(0, 4)]);
      expect([...walk(ring, point(fifth.token + 1))]).to.deep.equal([...all.slice(5), ...all.slice(0, 5)]);
    });

    it('goes round through zero', () => {
      expect([...walk(ring, point(POINTS - 1))]).to.deep.equal(vnodesOf(ring));
    });

    it('may be left in the middle', () => {
      for (const vnode of walk(ring, point(0))) {
        expect(vnode).to.deep.equal(vnodesOf(ring)[0]);
        break;
      }
    });
  });

  describe('a change', () => {
    it('leaves the old ring whole', () => {
      const before = ringOf([s1, s2], 8);
      const vnodes = vnodesAsText(vnodesOf(before));
      const after = leave(join(before, s3, 8), s1);
      expect(vnodesAsText(vnodesOf(before))).to.deep.equal(vnodes);
      expect(inRingOrder(after)).to.have.members([s2, s3]);
    });

    it('refuses who sits already, who does not sit, and who wants no virtual node', () => {
      expect(() => join(ringOf([s1], 2), s1, 2)).to.throw('s1 sits on the ring already');
      expect(() => leave(emptyRing, s1)).to.throw('s1 does not sit on the ring');
      expect(() => join(emptyRing, s1, 0)).to.throw('one token or more');
    });
  });

  it('is reseated to what it would be from nothing, and is the same one when nobody comes or goes', () => {
    const some = fc.uniqueArray(fc.constantFrom(s1, s2, s3, low, high));
    fc.assert(
      fc.property(some, some, (before, now) => {
        const ring = ringOf(before, 3);
        const next = updatedRing(ring, new Set(now), 3);
        expect(vnodesAsText(vnodesOf(next))).to.deep.equal(vnodesAsText(vnodesOf(ringOf(now, 3))));
        expect(next === ring).to.equal(
          before.length === now.length && before.every((id) => now.includes(id)),
        );
      }),
    );
  });

  describe('with two slaves on one token', () => {
    it('keeps both virtual nodes, the smaller id first, whoever came first', () => {
      const token = tokenOf(low, 0);
      expect(tokenOf(high, 0), 'the names were chosen to collide').to.equal(token);
      for (const ring of [ringOf([low, high], 1), ringOf([high, low], 1)]) {
        expect(vnodesOf(ring)).to.deep.equal([
          { token, slave: low },
          { token, slave: high },
        ]);
        expect(successor(ring, token)?.slave).to.equal(low);
      }
    });

    it('gives the token to the other when one leaves', () => {
      expect(vnodesOf(leave(ringOf([low, high], 1), low)).map(({ slave }) => slave)).to.deep.equal([high]);
      expect(vnodesOf(leave(ringOf([low, high], 1), high)).map(({ slave }) => slave)).to.deep.equal([low]);
    });
  });

  it('agrees with a list that is searched end to end, over random joins and leaves', () => {
    const names = ['a', 'b', 'c', 'd', 'e', low, high].map(slaveId);
    const change = fc.record({ slave: fc.constantFrom(...names), tokens: fc.integer({ min: 1, max: 9 }) });
    const changes = fc.array(change, { maxLength: 40 });
    fc.assert(
      fc.property(changes, fc.integer({ min: 0, max: POINTS - 1 }), fc.nat(), (steps, anywhere, pick) => {
        let ring = emptyRing;
        let model: readonly Vnode[] = [];
        const past: { readonly ring: Ring; readonly model: readonly Vnode[] }[] = [];
        for (const { slave, tokens } of steps) {
          past.push({ ring, model });
          const sits = model.some((vnode) => vnode.slave === slave);
          ring = sits ? leave(ring, slave) : join(ring, slave, tokens);
          model = sits ? model.filter((vnode) => vnode.slave !== slave) : withVnodes(model, slave, tokens);
        }
        for (const then of past) expect(vnodesOf(then.ring)).to.deep.equal(then.model);
        expect(vnodesOf(ring)).to.deep.equal(model);

        // A point anywhere, and the points around a virtual node: that is where a reply would be off by one.
        const token = model[pick % Math.max(1, model.length)]?.token ?? 0;
        for (const at of [anywhere, token, (token + 1) % POINTS, (token + POINTS - 1) % POINTS].map(point)) {
          expect(successor(ring, at)).to.deep.equal(model.find((vnode) => vnode.token >= at) ?? model[0]);
          expect([...walk(ring, at)]).to.deep.equal([
            ...model.filter((vnode) => vnode.token >= at),
            ...model.filter((vnode) => vnode.token < at),
          ]);
        }
      }),
    );
  });

  it('does not depend on the order in which slaves came', () => {
    const names = fc.uniqueArray(fc.integer({ min: 0, max: 40 }), { minLength: 1, maxLength: 12 });
    fc.assert(
      fc.property(names, names, (some, others) => {
        const named = some.map((name) => slaveId(`s${name}`));
        const detour = others.map((name) => slaveId(`x${name}`));
        let ring = ringOf([...detour, ...named.toReversed()], 5);
        for (const slave of detour) ring = leave(ring, slave);
        expect(vnodesOf(ring)).to.deep.equal(vnodesOf(ringOf(named, 5)));
        expect(inRingOrder(ring)).to.deep.equal(named.toSorted((a, b) => tokenOf(a, 0) - tokenOf(b, 0)));
      }),
    );
  });
});

function withVnodes(model: readonly Vnode[], slave: SlaveId, tokens: number): readonly Vnode[] {
  const drawn = new Set(Array.from({ length: tokens }, (_, counter) => tokenOf(slave, counter)));
  return [...model, ...[...drawn].map((token) => ({ token, slave }))].sort(
    (a, b) => a.token - b.token || (a.slave < b.slave ? -1 : 1),
  );
}
