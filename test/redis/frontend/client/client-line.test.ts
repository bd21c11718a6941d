/** What CLIENT LIST says of a client: what it has asked for, and what is waiting. */
import { expect } from 'chai';

import { describe as lineOf } from '../../../../src/redis/frontend/client/client-line.ts';
import { GuardedDispatcher } from '../../../support/fakes/guarded-dispatcher.ts';
import { fakeSession, depsOf } from '../../commands/fake-session.ts';

const fieldsIn = (line: string): Readonly<Record<string, string>> =>
  Object.fromEntries([...line.matchAll(/(\S+)=(\S*)/g)].map(([, name = '', value = '']) => [name, value]));

/** What another client is told of one that has said this. */
function shownAfter(...lines: readonly string[]): Readonly<Record<string, string>> {
  const dispatcher = new GuardedDispatcher();
  const [client, other] = [dispatcher.connect(), dispatcher.connect()];
  client.say(...lines);
  return fieldsIn(other.say('CLIENT LIST ID 1')[0] ?? '');
}

describe('the line of a client', () => {
  it('has its subscriptions, its transaction, and whether it monitors, tracks or reads copies', () => {
    const table: readonly (readonly [readonly string[], Readonly<Record<string, string>>])[] = [
      [['PING'], { flags: 'N', sub: '0', multi: '-1', redir: '-1', 'multi-mem': '0', cmd: 'ping' }],
      [['SUBSCRIBE a b', 'PSUBSCRIBE x*', 'SSUBSCRIBE s'], { flags: 'P', sub: '2', psub: '1', ssub: '1' }],
      [['MULTI'], { flags: 'x', multi: '0' }],
      [['MULTI', 'SET a 1', 'GET a'], { flags: 'x', multi: '2', 'multi-mem': '169' }],
      [['MONITOR', 'READONLY'], { flags: 'Or' }],
      [['HELLO 3', 'CLIENT TRACKING ON BCAST'], { flags: 'tB', redir: '0', resp: '3' }],
      [['CLIENT TRACKING ON REDIRECT 2'], { flags: 't', redir: '2' }],
    ];
    for (const [lines, shown] of table) expect(shownAfter(...lines), lines.join()).to.include(shown);
  });

  it('has what waits for the server and for the client, and for how long it has said nothing', () => {
    const session = { ...fakeSession(), inputBytes: 70, outputBytes: 500 };
    const standing = { ...depsOf().standingOf(session), queued: 1, queuedBytes: 20, keptBytes: 30 };
    expect(fieldsIn(lineOf(session, standing, 4_500))).to.include({
      age: '3',
      idle: '1',
      qbuf: '40',
      'multi-mem': '20',
      oll: '1',
      omem: '500',
      'tot-mem': '570',
      events: 'rw',
    });
    expect(fieldsIn(lineOf(session, standing, 0)), 'the clock was set back').to.include({
      age: '0',
      idle: '0',
    });
  });
});
