/** The filters of CLIENT LIST and CLIENT KILL, with the results of Valkey 9.1. */
import { expect } from 'chai';

import { fakeSession, depsOf, wireOf } from '../../commands/fake-session.ts';

function say(...lines: readonly string[]): string {
  const self = fakeSession(1);
  const worker = { ...fakeSession(2), name: 'worker', database: 3, libName: 'rq', libVersion: '1.13' };
  const listener = { ...fakeSession(3), subscriptions: 1, remoteAddress: '10.0.0.9:1', lastActiveAtMs: 0 };
  const deps = depsOf(self, worker, listener);
  return lines.map((line) => wireOf(line, self, deps)).join();
}

const idsIn = (list: string): string => Array.from(list.matchAll(/\bid=(\d+)/g), ([, id]) => id).join(' ');

describe('a filter of clients', () => {
  for (const [filter, ids] of Object.entries({
    'NAME worker': '2',
    'NOT-NAME worker': '1 3',
    'LIB-NAME rq LIB-VER 1.13': '2',
    'DB 3': '2',
    'IP 10.0.0.9': '3',
    'IDLE 4': '3',
    'FLAGS P': '3',
    'FLAGS N SKIPME yes': '2',
    'ID 2 3 TYPE normal': '2',
    'ID 2 ID 3 TYPE normal': '2',
    'NOT-ID 1 2': '3',
    'NOT-USER default': '',
    'TYPE primary': '',
  }))
    it(`${filter} selects ${ids || 'none'}`, () => expect(idsIn(say(`CLIENT LIST ${filter}`))).to.equal(ids));

  it('CAPA selects those who have announced it', () => {
    expect(idsIn(say('CLIENT CAPA redirect', 'CLIENT LIST CAPA r'))).to.equal('1');
  });

  it('kills all but the client that asks', () => {
    expect(say('CLIENT KILL ID 1 2 3', 'CLIENT KILL NOT-NAME worker')).to.equal(':2,:1');
  });

  for (const [filter, error] of Object.entries({
    'ID x': 'syntax error',
    'ID 2 x': 'syntax error',
    'ID -1': 'client-id should be greater than 0',
    'NOT-IDLE 1': 'syntax error',
    'IDLE 0': 'idle should be greater than 0',
    'IDLE x': 'idle is not an integer or out of range',
    'NOT-DB 99': 'NOT-DB number should be between 0 and 15',
    'FLAGS Z': 'Unknown flags found in the provided filter: Z',
    'CAPA z': 'Unknown capa found in the provided filter: z',
    'NOT-USER x': "No such user 'x'",
  }))
    it(`${filter} is refused`, () => expect(say(`CLIENT KILL ${filter}`)).to.equal(`-ERR ${error}`));
});
