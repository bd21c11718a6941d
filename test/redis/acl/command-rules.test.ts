import { expect } from 'chai';

import { allowedBy } from '../../../src/redis/acl/command-rules.ts';
import { RuleProblem } from '../../../src/redis/acl/rules.ts';
import { HASHED, linesOf, usersFrom, usersIn } from '../../../src/redis/acl/users.ts';
import { GuardedDispatcher } from '../../support/fakes/guarded-dispatcher.ts';

const TRIES = ['JSON.GET a', 'JSON.SET a $ 1', 'JSON.DEL a', 'JSON.DEBUG MEMORY a'];

/** Those that a user with this stored line may run. */
function allowedFor(rules: string, tries = TRIES): readonly string[] {
  const client = new GuardedDispatcher(usersFrom([`user u on ${rules}`])).connect();
  return tries.filter((line) => client.say(`ACL DRYRUN u ${line}`)[0] === '+OK');
}

describe('rules about PIAZZA UPGRADE, which earlier releases had', () => {
  it('are read from a file, and allow no other subcommand', () => {
    const text = 'user u +piazza|upgrade\nuser v +@all -piazza|upgrade';
    expect(usersIn(text, 'users.acl', HASHED)).not.to.be.instanceOf(RuleProblem);
    expect([...allowedBy(['-@all', '+piazza|upgrade'])]).to.deep.equal([]);
  });
});

describe('rules about JSON', () => {
  it('allow commands by category and by name', () => {
    expect(allowedFor('~* +@json')).to.deep.equal(TRIES);
    expect(allowedFor('~* +@all -@json')).to.deep.equal([]);
    expect(allowedFor('~* +@read')).to.deep.equal(['JSON.GET a', 'JSON.DEBUG MEMORY a']);
    expect(allowedFor('~* +@all -@write')).to.deep.equal(['JSON.GET a', 'JSON.DEBUG MEMORY a']);
    expect(allowedFor('~* +json.get')).to.deep.equal(['JSON.GET a']);
    expect(allowedFor('~* +@write -json.del')).to.deep.equal(['JSON.SET a $ 1']);
  });

  it('have a category that is listed', () => {
    const [all, json] = new GuardedDispatcher().connect().say('ACL CAT', 'ACL CAT json');
    expect(all).to.match(/ \$5 bloom \$4 json \$6 search \$10 timeseries$/);
    expect(json).to.include(' json.set ');
  });

  it('ask for the right to each key, and to no path', () => {
    const tries = ['JSON.MGET a a $', 'JSON.MGET a b $', 'JSON.MSET a $ 1 a $ 2', 'JSON.MSET a $ 1 b $ 2'];
    expect(allowedFor('~a +@json', tries)).to.deep.equal([tries[0], tries[2]]);
  });

  it('let nobody probe a document with filters who may not read it', () => {
    expect(allowedFor('%W~a +@json')).to.deep.equal([]);
    expect(allowedFor('%R~a +@json')).to.deep.equal(['JSON.GET a', 'JSON.DEBUG MEMORY a']);
  });

  it('count in the lines by which servers compare their files, and may name any command', () => {
    const linesIn = (dropsIdleRules: boolean): string | undefined => {
      const text = 'user u +@all -json.del -json.nonesuch -json.debug|memory -@json +json.get';
      const users = usersIn(text, 'users.acl', { ...HASHED, dropsIdleRules });
      if (users instanceof RuleProblem) return users.text;
      return /\+@all.*/.exec(linesOf(users).find((line) => line.startsWith('user u ')) ?? '')?.[0];
    };
    expect(linesIn(true)).to.equal('+@all -json.del -json.debug|memory -@json +json.get');
    expect(linesIn(false)).to.equal('+@all -json.del -json.nonesuch -json.debug|memory -@json +json.get');
  });
});

describe('rules about search', () => {
  it('stay valid as earlier versions took them, also about commands that are not built', () => {
    const rules = '+@all -ft.dropindex -ft.sugadd -ft.config|set -@search +ft.search';
    const users = usersIn(`user u ${rules}`, 'users.acl', HASHED);
    expect(users instanceof RuleProblem ? users.text : linesOf(users).join()).to.include(rules);
  });

  it('allow a command by its name or its category', () => {
    const tries = ['FT.SEARCH i *', 'FT.DROPINDEX i'];
    expect(allowedFor('~* +@all -ft.config|set', ['FT.CONFIG SET TIMEOUT 1'])).to.deep.equal([]);
    expect(allowedFor('~* +@search', tries)).to.deep.equal(tries);
    expect(allowedFor('~* +@all -@search +ft.search', tries)).to.deep.equal([tries[0]]);
    expect(allowedFor('~* +@read', tries)).to.deep.equal([tries[0]]);
  });
});
