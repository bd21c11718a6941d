/** What clients that keep what they read are told, in the words of Redis. */
import { expect } from 'chai';

import { checkCommand } from '../../../../src/redis/commands/check.ts';
import { Tracking } from '../../../../src/redis/session/tracking/tracking.ts';
import type { Key } from '../../../../src/common/ids.ts';
import { Failure } from '../../../../src/common/reply.ts';
import { encodeReply } from '../../../../src/redis/protocol/writer.ts';
import { answerOf, type FakeSession, fakeSession, depsOf } from '../../commands/fake-session.ts';

const HERE = '__redis__:invalidate';

class Client {
  session: FakeSession;
  readonly #heard: string[] = [];
  /** Behind which answers it was to be told once more. */
  readonly behind: number[] = [];

  constructor(id: number, protocol: 2 | 3) {
    this.session = {
      ...fakeSession(id),
      protocol,
      push: (bytes) => this.#heard.push(textOf(bytes)),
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
    tracking = new Tracking(({ id }, channel) => id === 2 && channel === HERE);
  });

  /** Commands as the server takes them: noticed, and, of CLIENT, answered. */
  const say = ({ session }: Client, ...lines: readonly string[]): string => {
    const deps = { ...depsOf(anna.session, berta.session), tracking };
    return lines
      .map((line) => {
        const args = line.split(' ').map((word) => Buffer.from(word));
        const checked = checkCommand(args);
        if (!(checked instanceof Failure)) tracking.notice(session, checked.spec, args);
        return line.startsWith('CLIENT')
          ? encodeReply(answerOf(line, session, deps), 2)
              .toString()
              .trimEnd()
          : '';
      })
      .join('');
  };

  const change = (...keys: readonly string[]): void => tracking.changed(keys as readonly Key[]); // Plain letters.

  it('tells who has read, once', () => {
    say(anna, 'GET before');
    expect(say(anna, 'CLIENT TRACKING ON')).to.equal('+OK');
    say(anna, 'GET colour', 'MGET size shape');
    change('colour', 'shape', 'before');
    expect(anna.heard).to.deep.equal(['>2 $10 invalidate *2 $6 colour $5 shape']);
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
    expect(anna.heard).to.deep.equal(['>2 $10 invalidate *3 $1 b $1 d $1 e']);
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
    expect(anna.heard).to.deep.equal(['>2 $10 invalidate *2 $1 a $1 c']);
  });

  it('counts the keys that the command of a script or a function names', () => {
    say(anna, 'CLIENT TRACKING ON', 'EVAL text 2 a b word', 'EVALSHA sha 1 c', 'EVAL_RO text 1 d');
    say(anna, 'FCALL name 1 e', 'FCALL_RO name 1 f', 'EVAL text 0', 'MULTI', 'EVAL text 1 g', 'EXEC');
    change('a', 'b', 'c', 'd', 'e', 'f', 'g', 'word');
    expect(anna.heard).to.deep.equal(['>2 $10 invalidate *7 $1 a $1 b $1 c $1 d $1 e $1 f $1 g']);
    say(anna, 'CLIENT TRACKING ON OPTIN', 'EVAL text 1 a', 'CLIENT CACHING YES', 'EVAL text 1 b');
    change('a', 'b');
    expect(anna.heard).to.deep.equal(['>2 $10 invalidate *1 $1 b']);
  });

  it('tells once more behind the answer of a script, which may have changed what it answers with', () => {
    anna.session = { ...anna.session, nextAnswer: 4 };
    say(anna, 'CLIENT TRACKING ON');
    anna.session = { ...anna.session, nextAnswer: 5 };
    say(anna, 'EVAL text 1 colour');
    change('colour');
    expect(anna.behind).to.deep.equal([5]);
  });

  it('tells of all keys that begin so, whoever has read them', () => {
    say(anna, 'CLIENT TRACKING ON BCAST PREFIX user: PREFIX shop:');
    change('user:1', 'other', 'shop:2', 'user:3');
    change('user:1');
    expect(anna.heard).to.deep.equal([
      '>2 $10 invalidate *2 $6 user:1 $6 user:3',
      '>2 $10 invalidate *1 $6 shop:2',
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
    tracking.forget(anna.session);
    expect(tracking.totals.keys).to.equal(1);
    tracking.forget(berta.session);
    expect(tracking.totals.keys).to.equal(0);
  });

  it('tells another client instead, and says when that has gone', () => {
    expect(say(anna, 'CLIENT TRACKING ON REDIRECT 2')).to.equal('+OK');
    say(anna, 'GET colour');
    change('colour');
    expect(anna.heard).to.deep.equal([]);
    expect(berta.heard).to.deep.equal([`*3 $7 message $20 ${HERE} *1 $6 colour`]);
    tracking.forget(berta.session);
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

  it('tells at once, and once more behind the last answer that may hold what was there before', () => {
    anna.session = { ...anna.session, nextAnswer: 4 };
    say(anna, 'CLIENT TRACKING ON');
    anna.session = { ...anna.session, nextAnswer: 5 };
    say(anna, 'GET colour');
    anna.session = { ...anna.session, nextAnswer: 6 };
    say(anna, 'SET colour ochre');
    change('colour');
    expect(anna.behind).to.deep.equal([5]);
    say(anna, 'CLIENT TRACKING OFF', 'CLIENT TRACKING ON REDIRECT 2', 'GET colour');
    change('colour');
    expect(berta.behind, 'it is not owed the answer itself').to.deep.equal([-1]);
  });

  it('has all forgotten where changes may have been missed', () => {
    say(anna, 'CLIENT TRACKING ON', 'GET colour');
    tracking.forgetAll();
    expect(anna.heard).to.deep.equal(['>2 $10 invalidate _']);
    change('colour');
    expect(anna.heard).to.deep.equal([]);
  });
});
