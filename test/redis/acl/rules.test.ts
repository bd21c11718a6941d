/** The words that change a user's rules. Beside a real Redis they are in `test/system/moves/redis-access.test.ts`. */
import { expect } from 'chai';

import { RulesDraft } from '../../../src/redis/acl/drafts.ts';
import { applyToUser } from '../../../src/redis/acl/rules.ts';
import { NO_RULES, userWith } from '../../../src/redis/acl/user.ts';

const HASH = 'ab'.repeat(32);

/** The line of a new user with these words, or the first mistake. The hash of a password is the password with a mark. */
function lineWith(args: string): string {
  const draft = new RulesDraft(NO_RULES);
  for (const arg of args.split(' ')) {
    const mistake = applyToUser(draft, arg, { hash: (password) => `${password}!` });
    if (mistake !== undefined) return mistake.text;
  }
  return userWith('u', draft.rules).line.slice('user u '.length);
}

const expectLines = (table: Readonly<Record<string, string>>): void => {
  for (const [args, line] of Object.entries(table)) expect(lineWith(args), args).to.equal(line);
};

describe('the words of a user’s rules', () => {
  it('switch a user on and off', () => {
    expectLines({
      on: 'on resetchannels -@all',
      'ON off': 'off resetchannels -@all',
      '': 'off resetchannels -@all',
    });
  });

  it('add and remove passwords, each once', () => {
    expectLines({
      '>abc >abc >de': 'off #abc! #de! resetchannels -@all',
      '>abc >de <abc': 'off #de! resetchannels -@all',
      [`#${HASH} >abc !${HASH}`]: 'off #abc! resetchannels -@all',
      '>abc nopass': 'off nopass resetchannels -@all',
      'nopass >abc': 'off #abc! resetchannels -@all',
      'nopass resetpass': 'off resetchannels -@all',
      '>abc resetpass <abc': 'The password you are trying to remove from the user does not exist',
      '#abc':
        'The password hash must be exactly 64 characters and contain only lowercase hexadecimal characters',
      [`!${HASH.toUpperCase()}`]:
        'The password hash must be exactly 64 characters and contain only lowercase hexadecimal characters',
    });
  });

  it('add keys, for reading, for writing, or for both', () => {
    expectLines({
      '~a* ~b ~a*': 'off ~a* ~b resetchannels -@all',
      '%R~a %w~b %rw~c': 'off %R~a %W~b ~c resetchannels -@all',
      '%R~a ~b %W~a': 'off ~a ~b resetchannels -@all',
      '~a allkeys': 'off ~* resetchannels -@all',
      '%R~* %W~*': 'off ~* resetchannels -@all',
      '~* resetkeys ~a': 'off ~a resetchannels -@all',
      '%~a': 'Syntax error',
      '%X~a': 'Syntax error',
      '%R': 'off %R~ resetchannels -@all',
      '~a\tb': 'Syntax error',
    });
    expect(lineWith('~* ~a')).to.match(/^Adding a pattern after the \* pattern \(or the 'allkeys' flag\)/);
  });

  it('add channels', () => {
    expectLines({
      '&a* &b &a*': 'off resetchannels &a* &b -@all',
      '&a allchannels': 'off &* -@all',
      'allchannels resetchannels &a': 'off resetchannels &a -@all',
      '&a\0': 'Syntax error',
    });
    expect(lineWith('&* &a')).to.match(
      /^Adding a pattern after the \* pattern \(or the 'allchannels' flag\)/,
    );
  });

  it('reset everything, or have no meaning here', () => {
    expectLines({
      'on >abc ~a &b +get reset': 'off resetchannels -@all',
      'on sanitize-payload skip-sanitize-payload clearselectors': 'on resetchannels -@all',
      nonsense: 'Syntax error',
      constructor: 'Syntax error',
      '(~a': 'Syntax error',
    });
  });

  it('about commands are kept as they came, unless a later one overrules them', () => {
    expectLines({
      '+GET -@All +set': 'off resetchannels -@all +set',
      'allcommands -get': 'off resetchannels +@all -get',
      '+@all nocommands': 'off resetchannels -@all',
      '+get -get +get': 'off resetchannels -@all +get',
      '+client|id +client': 'off resetchannels -@all +client',
      '+@read +get -get': 'off resetchannels -@all +@read -get',
      '+select|0 +select|1': 'off resetchannels -@all +select|0 +select|1',
      '+select|0 +select': 'off resetchannels -@all +select',
      '+select +select|0': 'off resetchannels -@all +select +select|0',
      '+@all +client|id': 'off resetchannels +@all +client|id',
      '+@all -@hash +hget -@hash': 'off resetchannels +@all +hget -@hash',
      '+acl|list -acl': 'off resetchannels -@all -acl',
    });
  });

  it('are turned down if there is no such command or category', () => {
    const unknown = 'Unknown command or category name in ACL';
    for (const arg of [
      '+no',
      '-no',
      '+@no',
      '+client|no',
      '-client|no',
      '-select|0',
      '+get|a|b',
      '-client|id|1',
    ])
      expect(lineWith(arg), arg).to.equal(unknown);
    expect(lineWith('+client|id|1')).to.equal('Allowing first-arg of a subcommand is not supported');
    expect(lineWith('+select|')).to.equal('Syntax error');
  });
});
