/**
 * What clients that keep what they read are told, in the words of Redis, where commands have no marks. With marks it is in
 * `test/gateway/commands/notification-order.test.ts`.
 */
import { expect } from 'chai';

import { checkCommand } from '../../../../src/redis/commands/check.ts';
import { Tracking } from '../../../../src/redis/frontend/tracking/tracking.ts';
import type { Key } from '../../../../src/common/ids.ts';
import { RAN, READ } from '../../../../src/common/key-change.ts';
import type { Mark } from '../../../../src/common/mark.ts';
import { commandOf } from '../../../../src/redis/commands/registry.ts';
import { Failure } from '../../../../src/common/reply.ts';
import { encodeReply } from '../../../../src/redis/resp/writer.ts';
import { replyOf, type FakeSession, fakeSession, depsOf } from '../../commands/fake-session.ts';

const HERE = '__redis__:invalidate';

class Client {
  session: FakeSession;
  readonly #heard: string[] = [];
  /** Behind which replies it was to be told once more. */
  readonly behind: number[] = [];

  constructor(id: number, protocol: 2 | 3) {
    this.session = {
      ...fakeSession(id),
      protocol,
      push: (bytes) => this.#heard.push(textOf(bytes)),
      pushBefore: (bytes) => this.#heard.push(textOf(bytes)),
      pushFirst: (bytes, behind) => {
        this.#heard.push(textOf(bytes));
        this.behind.push(behind);
      },
    };
  }

  /** Since the last time. */
  get heard(): readonly string[] {
    return this.#heard.splice(0);
  }
}

const textOf = (bytes: Buffer): string => bytes.toString('latin1').trimEnd().replaceAll('\r\n', ' ');

describe('CLIENT TRACKING', () => {
  let tracking: Tracking;
  let anna: Client;
  let berta: Client;

  beforeEach(() => {
    anna = new Client(1, 3);
    berta = new Client(2, 2);
    // Berta is the one who has subscribed to where RESP2 clients listen.
    berta.session.subscriptions = 1;
    tracking = new Tracking();
  });

  /** Commands as the server takes them: noticed, and, of CLIENT, answered. */
  const say = ({ session }: Client, ...lines: readonly string[]): string => {
    const deps = { ...depsOf(anna.session, berta.session), tracking };
    return lines
      .map((line) => {
        const args = line.split(' ').map((arg) => Buffer.from(arg));
        const checked = checkCommand(args);
        if (!(checked instanceof Failure)) tracking.notice(session, checked.spec, args);
        return line.startsWith('CLIENT')
          ? encodeReply(replyOf(line, session, deps), 2)
              .toString()
              .trimEnd()
          : '';
      })
      .join('');
  };

  const change = (...keys: readonly string[]): void =>
    tracking.changed(keys.map((key) => ({ key: key as Key, events: ['set'] }))); // Plain letters.

  /** One message for each key. */
  const invalidating = (...keys: readonly string[]): readonly string[] => [
    keys.map((key) => `>2 $10 invalidate *1 $${key.length} ${key}`).join(' '),
  ];

  it('tells who has read, once', () => {
    say(anna, 'GET before');
    expect(say(anna, 'CLIENT TRACKING ON')).to.equal('+OK');
    say(anna, 'GET colour', 'MGET size shape');
    change('colour', 'shape', 'before');
    expect(anna.heard).to.deep.equal(invalidating('colour', 'shape'));
    change('colour');
    expect(anna.heard).to.deep.equal([]);
    say(anna, 'GET colour', 'CLIENT TRACKING OFF');
    change('colour');
    expect(anna.heard).to.deep.equal([]);
    expect(tracking.isFollowed).to.equal(false);
  });

  it('counts what a transaction reads from its end on', () => {
    say(anna, 'CLIENT TRACKING ON', 'MULTI', 'GET colour');
    change('colour');
    expect(anna.heard, 'nothing was read yet').to.deep.equal([]);
    say(anna, 'EXEC');
    change('colour');
    expect(anna.heard).to.have.length(1);
    say(anna, 'MULTI', 'GET colour', 'DISCARD');
    change('colour');
    expect(anna.heard).to.deep.equal([]);
  });

  it('counts only what is chosen', () => {
    say(anna, 'CLIENT TRACKING ON OPTIN', 'GET a', 'CLIENT CACHING YES', 'GET b', 'GET c');
    say(anna, 'CLIENT CACHING YES', 'MULTI', 'GET d', 'GET e', 'EXEC', 'GET f');
    change('a', 'b', 'c', 'd', 'e', 'f');
    expect(anna.heard).to.deep.equal(invalidating('b', 'd', 'e'));
    say(
      anna,
      'CLIENT TRACKING OFF',
      'CLIENT TRACKING ON OPTOUT',
      'GET a',
      'CLIENT CACHING NO',
      'GET b',
      'GET c',
    );
    change('a', 'b', 'c');
    expect(anna.heard).to.deep.equal(invalidating('a', 'c'));
  });

  it('counts the keys that the command of a script or a function names', () => {
    say(anna, 'CLIENT TRACKING ON', 'EVAL text 2 a b word', 'EVALSHA sha 1 c', 'EVAL_RO text 1 d');
    say(anna, 'FCALL name 1 e', 'FCALL_RO name 1 f', 'EVAL text 0', 'MULTI', 'EVAL text 1 g', 'EXEC');
    change('a', 'b', 'c', 'd', 'e', 'f', 'g', 'word');
    expect(anna.heard).to.deep.equal(invalidating('a', 'b', 'c', 'd', 'e', 'f', 'g'));
    say(anna, 'CLIENT TRACKING ON OPTIN', 'EVAL text 1 a', 'CLIENT CACHING YES', 'EVAL text 1 b');
    change('a', 'b');
    expect(anna.heard).to.deep.equal(['>2 $10 invalidate *1 $1 b']);
  });

  it('tells once more behind the reply of a script, which may have changed what it answers with', () => {
    Object.assign(anna.session, { nextReply: 4 });
    say(anna, 'CLIENT TRACKING ON');
    Object.assign(anna.session, { nextReply: 5 });
    say(anna, 'EVAL text 1 colour');
    change('colour');
    expect(anna.behind).to.deep.equal([5]);
  });

  it('tells of all keys that begin so, whoever has read them', () => {
    say(anna, 'CLIENT TRACKING ON BCAST PREFIX user: PREFIX shop:');
    change('user:1', 'other', 'shop:2', 'user:3');
    change('user:1');
    expect(anna.heard).to.deep.equal([
      '>2 $10 invalidate *1 $6 shop:2 >2 $10 invalidate *2 $6 user:1 $6 user:3',
      '>2 $10 invalidate *1 $6 user:1',
    ]);
    say(anna, 'CLIENT TRACKING OFF', 'CLIENT TRACKING ON BCAST');
    change('other');
    expect(anna.heard).to.deep.equal(['>2 $10 invalidate *1 $5 other']);
  });

  it('tells nothing of what was read before, once only a beginning counts', () => {
    say(
      anna,
      'CLIENT TRACKING ON',
      'GET colour',
      'CLIENT TRACKING OFF',
      'CLIENT TRACKING ON BCAST PREFIX user:',
    );
    change('colour', 'user:1');
    expect(anna.heard).to.deep.equal(['>2 $10 invalidate *1 $6 user:1']);
  });

  it('can be counted', () => {
    say(anna, 'CLIENT TRACKING ON', 'MGET a b', 'GET a');
    say(berta, 'CLIENT TRACKING ON', 'GET a');
    expect(tracking.totals).to.deep.equal({ keys: 2, items: 3, prefixes: 0 });
    change('a');
    expect(tracking.totals).to.deep.equal({ keys: 1, items: 1, prefixes: 0 });
    say(berta, 'CLIENT TRACKING OFF', 'CLIENT TRACKING ON BCAST PREFIX user: PREFIX shop:');
    tracking.forgetAll();
    expect(tracking.totals).to.deep.equal({ keys: 0, items: 0, prefixes: 2 });
  });

  it('keeps nothing of what was read once all who track have gone', () => {
    say(anna, 'CLIENT TRACKING ON', 'GET colour');
    say(berta, 'CLIENT TRACKING ON');
    tracking.trackingClients.forget(anna.session);
    expect(tracking.totals.keys).to.equal(1);
    tracking.trackingClients.forget(berta.session);
    expect(tracking.totals.keys).to.equal(0);
  });

  it('tells another client instead, and says when that has gone', () => {
    expect(say(anna, 'CLIENT TRACKING ON REDIRECT 2')).to.equal('+OK');
    say(anna, 'GET colour');
    change('colour');
    expect(anna.heard).to.deep.equal([]);
    expect(berta.heard).to.deep.equal([`*3 $7 message $20 ${HERE} *1 $6 colour`]);
    tracking.trackingClients.forget(berta.session);
    say(anna, 'GET colour');
    change('colour');
    expect(anna.heard).to.deep.equal(['>2 $21 tracking-redir-broken :2']);
    expect(say(anna, 'CLIENT TRACKINGINFO')).to.include('broken_redirect');
  });

  it('says so at the next change, too, if the other client has said QUIT and is still there', () => {
    say(anna, 'CLIENT TRACKING ON REDIRECT 2', 'GET colour');
    berta.session.isClosing = true;
    change('colour');
    expect(berta.heard).to.deep.equal([]);
    expect(anna.heard).to.deep.equal(['>2 $21 tracking-redir-broken :2']);
  });

  it('tells at once, and once more behind the last reply that may hold what was there before', () => {
    Object.assign(anna.session, { nextReply: 4 });
    say(anna, 'CLIENT TRACKING ON');
    Object.assign(anna.session, { nextReply: 5 });
    say(anna, 'GET colour');
    Object.assign(anna.session, { nextReply: 6 });
    say(anna, 'SET colour ochre');
    change('colour');
    expect(anna.behind).to.deep.equal([5]);
    say(anna, 'CLIENT TRACKING OFF', 'CLIENT TRACKING ON REDIRECT 2', 'GET colour');
    change('colour');
    expect(berta.behind, 'it is not owed the answer itself').to.deep.equal([-1]);
  });

  it('names the first prefix that overlaps with another, and then takes none', () => {
    const refusalOf = (prefixes: string): string =>
      say(anna, `CLIENT TRACKING ON BCAST PREFIX ${prefixes.replaceAll(' ', ' PREFIX ')}`).replace(
        /\. Pre.*/,
        '',
      );
    expect(refusalOf('z ab b abc a')).to.equal(
      "-ERR Prefix 'ab' overlaps with another provided prefix 'abc'",
    );
    expect(tracking.isFollowed).to.equal(false);
    expect(refusalOf('cd ce')).to.equal('+OK');
    expect(refusalOf('x c')).to.equal("-ERR Prefix 'c' overlaps with an existing prefix 'cd'");
    expect(refusalOf('cef')).to.equal("-ERR Prefix 'cef' overlaps with an existing prefix 'ce'");
    expect(tracking.totals.prefixes).to.equal(2);
  });

  it('takes a hundred thousand prefixes, and finds that of a key', () => {
    const prefixes = Array.from({ length: 100_000 }, (_, index) => `PREFIX p${index}:`);
    expect(say(anna, `CLIENT TRACKING ON BCAST ${prefixes.join(' ')}`)).to.equal('+OK');
    change('p777:a', 'p777', 'p100000:a');
    expect(anna.heard).to.deep.equal(invalidating('p777:a'));
  });

  it('invalidates the oldest keys beyond its limit', () => {
    say(anna, 'CLIENT TRACKING ON', 'MGET a b c d');
    tracking.limitTo(2);
    expect(anna.heard).to.deep.equal(invalidating('a', 'b'));
    say(anna, 'GET e', 'PING');
    expect(anna.heard).to.deep.equal(invalidating('c'));
    expect(tracking.totals.keys).to.equal(2);
  });

  it('has all forgotten where changes may have been missed', () => {
    say(anna, 'CLIENT TRACKING ON', 'GET colour');
    tracking.forgetAll();
    expect(anna.heard).to.deep.equal(['>2 $10 invalidate _']);
    change('colour');
    expect(anna.heard).to.deep.equal([]);
  });
});

describe('tracking with marks', () => {
  const KEY = 'colour' as Key; // Plain letters.
  let tracking: Tracking;
  let anna: Client;
  let by: Mark | undefined;

  const report = (source: string, ...events: readonly (readonly string[])[]): void =>
    tracking.changed(
      events.map((each) => ({ key: KEY, events: each, by: each[0] === 'set' ? undefined : by })),
      { source, areFollowersRead: false },
    );

  beforeEach(() => {
    anna = new Client(1, 3);
    tracking = new Tracking();
    tracking.host = { name: () => 'here', listen: () => undefined };
    replyOf('CLIENT TRACKING ON', anna.session, { ...depsOf(anna.session), tracking });
    const args = [Buffer.from('GET'), Buffer.from(KEY)];
    by = tracking.notice(anna.session, commandOf(args[0]), args);
  });

  it('tells nothing of a change that came before the read', () => {
    report('a', ['set'], RAN, READ);
    expect(anna.heard).to.deep.equal([]);
    report('a', ['set'], ['set']);
    expect(anna.heard).to.deep.equal(['>2 $10 invalidate *1 $6 colour']);
  });

  it('invalidates a read whose report the next owner may have overtaken', () => {
    report('next', ['set']);
    report('former', ['set'], RAN, READ);
    expect(anna.heard).to.deep.equal(['>2 $10 invalidate *1 $6 colour']);
  });

  it('has all forgotten behind a read that nobody has reported', () => {
    tracking.unreported(by);
    expect(anna.heard).to.deep.equal(['>2 $10 invalidate _']);
  });
});
