/** ACL selectors and `acl-pubsub-default`. The outcomes are those of Valkey 9.1. */
import { expect } from 'chai';

import { Accounts } from '../../../src/redis/acl/accounts.ts';
import { passwords } from '../../../src/redis/acl/io/passwords.ts';
import { RuleProblem } from '../../../src/redis/acl/rules.ts';
import { shownLine } from '../../../src/redis/acl/user.ts';
import { linesOf, openUsers, usersFrom, usersIn } from '../../../src/redis/acl/users.ts';
import { GuardedDispatcher } from '../../support/fakes/guarded-dispatcher.ts';

const RULES = 'on nopass ~a* +get +mget +sort (~b* +set +mget) (%R~* +sort) (&news +publish)';

const LINE =
  'user u on nopass ~a* resetchannels -@all +get +mget +sort (~b* resetchannels -@all +set +mget)' +
  ' (%R~* resetchannels -@all +sort) (resetchannels &news -@all +publish)';

function scene(rules = RULES, dispatcher = new GuardedDispatcher()) {
  const admin = dispatcher.connect();
  expect(admin.say(`ACL SETUSER u ${rules}`)).to.deep.equal(['+OK']);
  return {
    dispatcher,
    admin,
    listed: (): string =>
      admin
        .say('ACL LIST')
        .join()
        .replace(/.*\$\d+ /, ''),
  };
}

describe('a user with selectors', () => {
  it('may do what one of them allows as a whole', () => {
    const { admin } = scene();
    const tried = (line: string): string =>
      admin
        .say(`ACL DRYRUN u ${line}`)
        .join()
        .replace(/.* to \w+ the /, '');
    const table = {
      'GET a': '+OK',
      'SET b 1': '+OK',
      'PUBLISH news x': '+OK',
      'GET b': "'b' key",
      'SET a 1': "'a' key",
      'MGET a b': "'b' key",
      'MGET b b2 c': "'c' key",
      'PUBLISH other x': "'other' channel",
      'DEL a': "'del' command",
    };
    expect(Object.keys(table).map(tried)).to.deep.equal(Object.values(table));
  });

  it('may sort by patterns only with a selector that has both SORT and all keys', () => {
    const sorted = (rules: string): string | undefined =>
      scene(rules).dispatcher.connect().say('AUTH u x', 'SORT a BY w*')[1];
    expect(sorted(RULES)).to.equal('+OK');
    expect(sorted('on nopass ~a +sort (~* +get)')).to.match(/BY option of SORT denied/);
  });

  it('is listed and described, and loses them by clearselectors and reset', () => {
    const { admin, listed } = scene();
    expect(listed()).to.equal(LINE);
    expect(admin.say('ACL GETUSER u')[0]).to.include(
      'selectors *3 *8 $8 commands $16 -@all +set +mget $4 keys $3 ~b*',
    );
    admin.say('ACL SETUSER u clearselectors ( +get )');
    expect(listed()).to.match(/\+sort \(resetchannels -@all \+get\)$/);
    admin.say('ACL SETUSER u reset');
    expect(listed()).to.equal('user u off resetchannels -@all');
  });

  it('stays as it is after a wrong one', () => {
    const { admin, listed } = scene();
    expect(
      ['off (+get', '(+get on)', '(+get (+set))', '(+nosuch)'].flatMap((rules) =>
        admin.say(`ACL SETUSER u ${rules}`),
      ),
    ).to.deep.equal([
      "-ERR Unmatched parenthesis in acl selector starting at '(+get'.",
      "-ERR Error in ACL SETUSER modifier '(+get on)': Syntax error",
      "-ERR Error in ACL SETUSER modifier '(+get (+set))': Syntax error",
      "-ERR Error in ACL SETUSER modifier '(+nosuch)': Unknown command or category name in ACL",
    ]);
    expect(listed()).to.equal(LINE);
  });

  it('is the same in a file and at another server, where each selector is one word', () => {
    const users = usersIn(LINE, 'f', passwords);
    const lines = users instanceof RuleProblem ? expect.fail(users.text) : linesOf(users);
    expect(linesOf(usersFrom(lines)).map(shownLine)).to.include(LINE);
    // Servers that know no selectors skip the words that they cannot read.
    const known = lines[1]?.split(' ').filter((arg) => !arg.startsWith('('));
    expect(known?.join(' ')).to.equal('user u on nopass ~a* resetchannels -@all +get +mget +sort');
  });

  it('keeps a password in a wrong one out of the error', () => {
    expect(usersIn('user u (+get >sesame)', 'f', passwords)).to.have.property(
      'text',
      'f:1: Syntax error ((+get >…)',
    );
  });
});

describe('acl-pubsub-default allchannels', () => {
  it('gives all channels to new users and selectors, and after reset', () => {
    const accounts = new Accounts({ passwords, isProtected: true, hasAllChannels: true });
    accounts.replace(openUsers);
    const { admin, listed } = scene('(+get)', new GuardedDispatcher(openUsers, accounts));
    expect(listed()).to.equal('user u off &* -@all (&* -@all +get)');
    admin.say('ACL SETUSER u resetchannels clearselectors', 'ACL SETUSER u on');
    expect(listed()).to.equal('user u on resetchannels -@all');
    admin.say('ACL SETUSER u reset');
    expect(listed()).to.equal('user u off &* -@all');
  });
});
