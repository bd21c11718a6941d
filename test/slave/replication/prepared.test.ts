/** Uncommitted writes read like a list of them, however many entries are open. */
import { expect } from 'chai';
import fc from 'fast-check';

import { key } from '../../../src/common/ids.ts';
import { PreparedEffects } from '../../../src/slave/replication/prepared.ts';
import { put, remove } from '../../support/entries.ts';

const NAMES = ['a', 'b', 'c', 'd', 'e'].map((name) => key(Buffer.from(name)));

const write = fc.record({
  name: fc.constantFrom(...NAMES),
  isDeleted: fc.boolean(),
  isNewEntry: fc.boolean(),
});
const step = fc.oneof({ weight: 12, arbitrary: write }, { weight: 1, arbitrary: fc.nat(6) });

describe('what is prepared', () => {
  it('is the last uncommitted write of each key', () => {
    fc.assert(
      fc.property(fc.array(step, { minLength: 40, maxLength: 80 }), (steps) => {
        const prepared = new PreparedEffects();
        const writes = new Map<string, { seq: number; value: string | undefined }>();
        let [seq, committed] = [1, 0];
        for (const [at, one] of steps.entries()) {
          if (typeof one === 'number') prepared.dropUpTo((committed = Math.min(seq++, committed + one)));
          else {
            if (one.isNewEntry) seq += 1;
            prepared.effectsAt(seq).set(one.name, one.isDeleted ? remove(one.name) : put(one.name, `${at}`));
            writes.set(one.name, { seq, value: one.isDeleted ? undefined : `${at}` });
          }
          const open = [...writes].filter(([, last]) => last.seq > committed);
          const listed = [...prepared].map(([name, { stored }]) => `${name}=${stored?.value.toString()}`);
          expect(listed.sort()).to.deep.equal(open.map(([name, { value }]) => `${name}=${value}`).sort());
          expect(NAMES.filter((name) => prepared.has(name))).to.deep.equal(open.map(([name]) => name).sort());
        }
      }),
    );
  });
});
