/** The fast path serves restricted users, and leaves every refusal to the dispatcher. */
import { expect } from 'chai';
import fc from 'fast-check';

import { usersFrom } from '../../../../src/redis/acl/users.ts';
import { encodeCommand } from '../../../../src/redis/resp/writer.ts';
import { ServingScene } from '../../../support/fakes/serving-scene.ts';

const LINES = ['GET {f}a', 'GET {f}b', 'MGET {f}a {f}b', 'EXISTS {f}b', 'PING', 'SET {f}a x', 'SET {f}b x'];

const bytesOf = (...lines: readonly string[]): Buffer =>
  Buffer.concat(lines.map((line) => encodeCommand(line.split(' '))));

describe('permissions on the fast path', () => {
  let scene: ServingScene;

  function setUser(rules: string): void {
    scene.slave.dispatcher.accounts.replace(usersFrom([`user app on nopass ${rules}`]));
    scene.slave.dispatcher.usersChanged();
  }

  function isTaken(line: string): boolean {
    const bytes = scene.takeInPlace(bytesOf(line)) + scene.inPlace(bytesOf(line)).read;
    scene.say();
    return bytes > 0;
  }

  beforeEach(() => {
    scene = new ServingScene();
    setUser('~* &* +@all');
    expect(scene.say('AUTH app any')).to.deep.equal(['+OK']);
  });

  for (const [rules, taken] of Object.entries({
    '~* +@all -@dangerous': LINES,
    '~{f}* +@all': LINES,
    '~* +mget': ['MGET {f}a {f}b'],
    '%R~* +@all': LINES.filter((line) => !line.startsWith('SET')),
    '%W~* +@all': ['PING', 'SET {f}a x', 'SET {f}b x'],
    '~*a +@all': ['GET {f}a', 'PING', 'SET {f}a x'],
    '~*a +mget (~*b\t+mget\t+get)': ['GET {f}b'],
  }))
    it(`follow a change of the connected user to ${rules}`, () => {
      expect(LINES.filter(isTaken)).to.deep.equal(LINES);
      setUser(rules);
      expect(LINES.filter(isTaken)).to.deep.equal(taken);
    });

  it('allow nothing that the dispatcher refuses', () => {
    const selector = fc
      .tuple(
        fc.constantFrom('~*', '%R~*', '%W~*', '~*a', '%R~*b', '%W~*b'),
        fc.constantFrom('alldbs', 'db=0', 'db=1'),
        fc.shuffledSubarray(['+@all', '+@read', '-get', '-mget', '-exists', '-ping', '-set']),
      )
      .map((rules) => rules.flat());
    const commands = fc.array(fc.tuple(fc.nat(1), fc.constantFrom(...LINES)));
    fc.assert(
      fc.property(selector, selector, commands, (root, other, sent) => {
        setUser(`${root.join(' ')} (${other.join('\t')})`);
        for (const [database, line] of sent) {
          scene.client.connection.database = database;
          if (isTaken(line)) expect(scene.say(line)[0]).not.to.match(/^-/);
        }
      }),
    );
  });

  it('depend on the selected database', () => {
    setUser('~* db=1 +@all (+select)');
    scene.say('SELECT 1');
    expect(['GET f', 'SET f x'].map(isTaken)).to.deep.equal([true, true]);
    scene.say('SELECT 0');
    expect(['GET f', 'SET f x'].map(isTaken)).to.deep.equal([false, false]);
  });

  it('stop a pipeline at a forbidden key, which is refused and logged once', () => {
    expect(isTaken('GET {f}b')).to.equal(true);
    setUser('~*a +@all');
    expect(scene.inPlace(bytesOf('GET {f}a', 'MGET {f}a {f}b', 'GET {f}a')).text).to.equal('$-1\r\n');
    expect(scene.say('MGET {f}a {f}b')[0]).to.match(/^-NOPERM/);
    expect(scene.say('ACL LOG')[0]).to.match(/^\*1 .*count :1 .*reason \$3 key .*object \$4 \{f\}b/);
  });

  it('allow nothing before a login', () => {
    scene.client.connection.user = undefined;
    expect(LINES.filter(isTaken)).to.deep.equal([]);
  });
});
