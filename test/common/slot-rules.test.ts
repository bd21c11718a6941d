import { expect } from 'chai';
import fc from 'fast-check';

import { resolve } from '../../src/common/config/resolve.ts';
import { keyElsewhere, PAGES } from '../../src/common/ids.ts';
import { slotOf, slotOfKey } from '../../src/common/slot.ts';
import { mayHaveRule } from '../../src/common/slot-rules.ts';

const ring = (...patterns: readonly string[]) => ({
  partitions: 256,
  together: { patterns, databases: [1] },
});

describe('slot rules', () => {
  // Stored keys depend on every row.
  for (const [name, database, hashed] of [
    ['bull:mail:17:lock', 0, 'bull:mail:'],
    ['bull:mail:', 2, 'bull:mail:'],
    ['bull::1', 0, 'bull::'],
    ['bull:mail', 0, 'bull:'],
    ['bull:mail:{}', 0, 'bull:mail:'],
    ['bull:mail:{tag}', 0, 'tag'],
    ['a:bull:mail:1', 0, 'a:bull:mail:1'],
    ['', 0, ''],
    ['bull:mail:{tag}', 1, 'db1'],
  ] as const)
    it(`give "${name}" in database ${database} the slot of "${hashed}"`, () => {
      const sharding = ring('bull:*:', 'bull:');
      expect(slotOfKey(name, sharding, database)).to.equal(slotOf(hashed));
      expect(slotOfKey(keyElsewhere(database, name), sharding, 1)).to.equal(slotOf(hashed));
    });

  it('leave hidden records alone', () => {
    expect(slotOfKey(keyElsewhere(PAGES, 'a:1'), ring('a:'))).to.equal(slotOf('a:1'));
  });

  it('take the shortest beginning that matches, and the fast path misses none', () => {
    fc.assert(
      fc.property(
        fc.stringMatching(/^[ab*]{0,4}[ab]$/),
        fc.stringMatching(/^[ab*]{0,8}$/),
        (pattern, name) => {
          const [tag] = new RegExp(`^${pattern.replaceAll('*', '.*?')}`).exec(name) ?? [];
          expect(slotOfKey(name, ring(pattern))).to.equal(slotOf(tag ?? name));
          if (tag !== undefined)
            expect(mayHaveRule(Buffer.from(name), 0, ring(pattern).together, 0)).to.equal(true);
        },
      ),
    );
  });

  for (const [commandLine, complaint] of [
    [{ together: 'bull:*' }, 'no * at the end'],
    [{ together: '{a}:' }, 'brackets'],
    [{ together: ['none', 'a:'] }, 'cannot be combined'],
    [{ 'together-database': '16' }, 'below --databases 16'],
    [{ 'together-database': '0', databases: '1' }, 'leave out one database'],
  ] as const)
    it(`cannot be ${JSON.stringify(commandLine)}`, () => {
      expect(resolve('coordination-server', { commandLine, env: {} }).complaints.join()).to.include(
        complaint,
      );
    });
});
