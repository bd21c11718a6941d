import { expect } from 'chai';

import { Roster } from '../../../src/coordination/io/roster.ts';
import { Callers } from '../../../src/coordination/election/callers.ts';

const serverHello = { voter: { store: 'other' }, peerPort: 16_379, version: '1' };
const state = { view: { slaves: new Map() }, sessions: new Map() };

describe('the roster', () => {
  for (const links of [
    [1, 2],
    [2, 1],
  ])
    it(`has a server that has called twice until both links are closed, in the order ${links.join(', ')}`, () => {
      const callers = new Callers();
      const roster = new Roster({
        own: 'own',
        address: () => ({ host: 'a', port: 16_379 }),
        isOwnHost: () => false,
        leadership: { callers, election: { isLeading: true, lists: [] } },
        links: () => ({ addressOf: () => '10.0.0.2', machineOf: () => '10.0.0.2' }),
        listed: () => [{ address: { host: 'b', port: 16_379 }, store: 'other' }],
        usage: () => undefined,
      } as never);
      for (const link of [1, 2]) {
        callers.set(link as never, { voter: serverHello.voter, machine: '10.0.0.2' } as never);
        roster.onServer(link as never, serverHello as never);
      }
      const states = links.map((link) => {
        callers.delete(link as never);
        roster.closed(link as never);
        return roster.contacts(state as never).servers[1].state;
      });
      expect(states).to.deep.equal(['standby', 'down']);
    });
});
