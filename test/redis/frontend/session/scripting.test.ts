/** SCRIPT. Its errors are compared with those of a real Redis. */
import { expect } from 'chai';

import { fakeSession, depsOf, wireOf } from '../../commands/fake-session.ts';

describe('SCRIPT', () => {
  it('answers as if all had been removed', () => {
    const table: Readonly<Record<string, string>> = {
      'SCRIPT FLUSH SYNC': '+OK',
      'SCRIPT EXISTS a b': '*2 :0 :0',
    };
    for (const [line, reply] of Object.entries(table)) expect(wireOf(line), line).to.equal(reply);
    expect(wireOf('SCRIPT HELP')).to.match(/^\*15 \+SCRIPT <subcommand>/);
  });

  it('makes scripts known until all are forgotten', () => {
    const session = fakeSession();
    const deps = depsOf(session);
    const name = 'e0e1f9fabfc9d4800c877a703b823ac0578ff8db';
    const talk: readonly (readonly [string, string])[] = [
      [`SCRIPT EXISTS ${name}`, '*1 :0'],
      ['SCRIPT LOAD return', '$40 63143b6f8007b98c53ca2149822777b3566f9241'],
      [
        'SCRIPT LOAD (',
        "-ERR Error compiling script (new function): user_script:1: unexpected symbol near '<eof>'",
      ],
      ['SCRIPT EXISTS 63143B6F8007B98C53CA2149822777B3566F9241 x', '*2 :1 :0'],
      ['SCRIPT KILL', '-NOTBUSY No scripts in execution right now.'],
      ['SCRIPT FLUSH', '+OK'],
      ['SCRIPT EXISTS 63143b6f8007b98c53ca2149822777b3566f9241', '*1 :0'],
    ];
    for (const [line, reply] of talk) expect(wireOf(line, session, deps), line).to.equal(reply);
  });
});
