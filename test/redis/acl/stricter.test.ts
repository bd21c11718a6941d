import { expect } from 'chai';
import fc from 'fast-check';

import { categoriesByCommand } from '../../../src/redis/acl/acl-categories.ts';
import { mayUse, type User } from '../../../src/redis/keyspace/rights.ts';
import { sharedRights } from '../../../src/redis/acl/stricter.ts';
import { shownLine, userWith } from '../../../src/redis/acl/user.ts';
import { usersFrom } from '../../../src/redis/acl/users.ts';

const read = (line: string): User => usersFrom([line]).get('u') ?? expect.fail(line);
const userOf = (rules: string): User => read(`user u ${rules}`);

/** As another server reads it. */
const both = (a: User, b: User): User => read(userWith('u', { ...a, ...sharedRights(a, b) }).line);

const COMMANDS =
  '+@all +@read +@write -@dangerous +get -get +client -client|kill +client|list +select|1 +select';
const KEYS = '~* ~a* ~ab* %R~a* %W~ab* %W~* ~abc ~a?c ~b';
const rules = fc
  .array(fc.constantFrom(...`${COMMANDS} ${KEYS}`.split(' ')), { maxLength: 6 })
  .map((args) => userOf(args.join(' ')));
const USES = [
  { reads: true, writes: false },
  { reads: false, writes: true },
  { reads: true, writes: true },
];

describe('what two definitions of a user both allow', () => {
  it('is the narrower one, where one is within the other', () => {
    const [wide, narrow] = [userOf('on ~app:* &* +@all'), userOf('on %R~app:v2:* &app:* -@all +@read')];
    expect([both(wide, narrow).line, both(narrow, wide).line]).to.deep.equal([narrow.line, narrow.line]);
    expect(both(wide, userOf('off ~other &x +@all')).line).to.equal('user u off resetchannels &x +@all');
  });

  it('has the selectors that both have, and what the others share', () => {
    const selectors = (text: string): string =>
      text.replaceAll(/\(.*?\)/g, (one) => one.replaceAll(' ', '\t'));
    const shared = (a: string, b: string): string =>
      shownLine(both(userOf(selectors(a)), userOf(selectors(b))).line).replaceAll('resetchannels ', '');
    expect(shared('on +ping (~a +get)', 'on +ping')).to.equal('user u on -@all +ping');
    expect(shared('on (~a +get) (~b +set)', 'on (~b +set)')).to.equal('user u on -@all (~b -@all +set)');
    expect(shared('on (~a* +get +set)', 'on (~ab +get)')).to.equal('user u on -@all (~ab -@all +get)');
    expect(shared('on ~* +@all', 'on (~a +get)')).to.equal('user u on -@all (~a -@all +get)');
    expect(shared('on ~a +get (~b +set)', 'on ~b +get (~a +set)')).to.equal(
      'user u on -@all +get (-@all +set)',
    );
  });

  it('is never more than either allows, and lacks no command that both have', () => {
    const mayRun = ({ allowed }: User, name: string): boolean =>
      allowed.has(name) || (name === 'select|1' && allowed.has('select'));
    const names = [...categoriesByCommand.keys(), 'select|1'].filter((name) => name !== 'client');
    const check = (a: User, b: User): void => {
      const shared = both(a, b);
      const wrong = names.filter((name) => mayRun(shared, name) !== (mayRun(a, name) && mayRun(b, name)));
      expect(wrong, shared.line).to.deep.equal([]);
      for (const key of ['a', 'ab', 'abc', 'axc', 'b'])
        for (const use of USES.filter((one) => mayUse(shared.keys, key, one)))
          expect([a, b].map(({ keys }) => mayUse(keys, key, use))).to.deep.equal([true, true]);
    };
    fc.assert(fc.property(rules, rules, check), { seed: 1, numRuns: 40 });
  });
});
