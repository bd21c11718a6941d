import { expect } from 'chai';
import fc from 'fast-check';

import { RuleProblem } from '../../../src/redis/acl/rules.ts';
import { USERS_BYTES_MAX } from '../../../src/common/message/control-fields.ts';
import {
  linesOf,
  openUsers,
  type Users,
  usersFrom,
  usersIn,
  withoutUsers,
  withUser,
} from '../../../src/redis/acl/users.ts';

const hash = (password: string): string =>
  Buffer.from(password, 'latin1').toString('hex').padEnd(64, '0').slice(0, 64);

const textOf = (users: Users | RuleProblem): string =>
  users instanceof RuleProblem ? users.text : linesOf(users).join('\n');

const DEFAULT = 'user default on nopass ~* &* +@all';

/** Any bytes, many of them with a meaning in rules. */
const text = fc
  .array(
    fc.oneof(
      fc.constantFrom(...' ,~,%,&,+,-,#,|,*,r'.split(',')),
      fc.integer({ min: 0, max: 255 }).map((code) => String.fromCharCode(code)),
    ),
    {
      maxLength: 5,
    },
  )
  .map((characters) => characters.join(''));

const arg = fc.oneof(
  fc.constantFrom(
    'on',
    'off',
    'nopass',
    'resetpass',
    'allkeys',
    'resetkeys',
    'allchannels',
    'resetchannels',
    'reset',
  ),
  fc.constantFrom(
    '+@all',
    '-@all',
    '+@read',
    '-@write',
    '-get',
    '+get',
    '+client|id',
    '-client',
    '+select|0',
    '-@connection',
  ),
  text.map((end) => `+select|${end}`),
  fc.tuple(fc.constantFrom('>', '<', '~', '%R~', '%W~', '%RW~', '&'), text).map((parts) => parts.join('')),
);

const changes = fc.array(fc.tuple(text, fc.array(arg, { maxLength: 8 })), { maxLength: 5 });

describe('users', () => {
  it('survive the way into lines and back, and into a file and back', () => {
    fc.assert(
      fc.property(changes, (list) => {
        let users = openUsers;
        for (const [name, args] of list) {
          for (const one of args) {
            const changed = withUser(users, name, [one], { hash });
            if (!(changed instanceof RuleProblem)) users = changed;
          }
        }
        const lines = linesOf(users);
        expect(usersFrom(lines)).to.deep.equal(new Map([...openUsers, ...users]));
        expect(textOf(usersIn(lines.join('\n'), 'file', { hash }))).to.equal(lines.join('\n'));
      }),
    );
  });

  it('are changed as a whole or not at all', () => {
    const mistake = withUser(openUsers, 'a', ['on', '+get', 'nonsense', '+set'], { hash });
    expect(textOf(mistake)).to.equal("Error in ACL SETUSER modifier 'nonsense': Syntax error");
    expect(textOf(withUser(openUsers, 'a b', [], { hash }))).to.equal(
      "Usernames can't contain spaces or null characters",
    );
    expect(textOf(openUsers)).to.equal(DEFAULT);
  });

  it('are deleted, but for the default one', () => {
    const users = usersFrom(['user a on -@all', 'user b on -@all']);
    expect(textOf(withoutUsers(users, ['a', 'nobody']))).to.equal(
      `user b on resetchannels -@all\n${DEFAULT}`,
    );
    expect(textOf(withoutUsers(users, ['a', 'default']))).to.equal("The 'default' user cannot be removed");
  });

  it('have a limit together', () => {
    const arg = `~${'x'.repeat(USERS_BYTES_MAX)}`;
    expect(textOf(withUser(openUsers, 'a', [arg], { hash }))).to.equal(
      'All users together have too many rules',
    );
  });

  it('may have tens of thousands of rules each, but no more', () => {
    const patterns = (letter: string): string[] =>
      Array.from({ length: 20_000 }, (_, at) => `~${letter}${at}`);
    const users = withUser(openUsers, 'a', patterns('a'), { hash }) as Users;
    expect(users.get('a')?.keys).to.have.length(20_000);
    expect(textOf(withUser(users, 'a', patterns('b'), { hash }))).to.equal(
      'A user can have at most 32768 rules',
    );
  });

  it('count each database as a rule, and each rule within one word', () => {
    const list = (count: number): string => `db=${Array.from({ length: count }, (_, at) => at).join()}`;
    const [huge, half] = [list(1_100_000), list(20_000)];
    const users = withUser(openUsers, 'a', [half], { hash }) as Users;
    expect(users.get('a')?.databases).to.have.length(20_000);
    // The mistake at the end shows that a list is refused before it is read.
    const all = [
      [`${huge},x`],
      [`(~a ${huge},x)`],
      ['(~a', `${huge},x)`],
      [half, half],
      [`(${half})`],
      [`(${'~a '.repeat(40_000)})`],
    ];
    for (const args of all)
      expect(textOf(withUser(users, 'a', args, { hash }))).to.equal('A user can have at most 32768 rules');
    expect(textOf(usersIn(`user a ${huge}`, 'f', { hash }))).to.equal(
      'f:1: A user can have at most 32768 rules (db=…)',
    );
  });

  it('that have not changed stay the same objects', () => {
    const [a, b] = ['user a on resetchannels -@all', 'user b on resetchannels -@all'];
    const old = usersFrom([a, b]);
    const users = usersFrom([a, `${b} +get`], old);
    expect([users.get('a') === old.get('a'), users.get('b')?.line]).to.deep.equal([true, `${b} +get`]);
  });

  it('of a later version keep their rules about commands that are not known here', () => {
    const lines = ['user a on ~* &* +@all -future|thing', DEFAULT];
    expect(linesOf(usersFrom(lines))).to.deep.equal(lines);
  });
});

describe('a users file', () => {
  const read = (...lines: readonly string[]): string => textOf(usersIn(lines.join('\n'), 'f', { hash }));

  it('replaces the default user only if it names it', () => {
    expect(read('', ' user a on ~* \r', '')).to.equal(`user a on ~* resetchannels -@all\n${DEFAULT}`);
    expect(read('user default off')).to.equal('user default off resetchannels -@all');
  });

  it('is refused with all its mistakes, and no password is shown', () => {
    expect(read('user a on', 'nonsense', 'user', 'user a off', 'user b +no', 'user c <secret')).to.equal(
      [
        'f:2: a line should start with "user" and the name of the user',
        'f:3: a line should start with "user" and the name of the user',
        "f:4: Duplicate user 'a' found",
        'f:5: Unknown command or category name in ACL (+no)',
        'f:6: The password you are trying to remove from the user does not exist (<…)',
      ].join('. '),
    );
  });

  it('is refused with the reason if it has the roles of Valkey', () => {
    for (const line of ['role reader +get ~*', 'user ann on role=reader'])
      expect(textOf(usersIn(line, 'f', { hash })), line).to.contain('Piazza has no ACL roles');
  });
});
