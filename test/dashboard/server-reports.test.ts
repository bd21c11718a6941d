import { expect } from 'chai';

import {
  briefOf,
  clientsIn,
  distinctClientsOf,
  groupsOf,
  slowLogIn,
  statisticsIn,
} from '../../src/dashboard/server-reports.ts';

describe('the reports of a server', () => {
  it('have a slow command on one line, with binary arguments only counted', () => {
    expect(briefOf(['evalsha', 'ab12', 'a b\n', '\x93\xa1\xff'])).to.equal('evalsha ab12 "a b\\n" (3 B)');
  });

  it('group slow commands by name, and scripts by script', () => {
    const commands = ['get a', 'GET b', 'evalsha x 0', 'evalsha y 0', 'EVALSHA y 1 k'];
    const log = slowLogIn(commands.map((line, id) => [id, 1, 1_000 * (id + 1), line.split(' '), 'a:1', '']));
    expect(groupsOf(log)).to.deep.equal([
      { name: 'EVALSHA y', count: 2, totalMs: 9, longestMs: 5 },
      { name: 'GET', count: 2, totalMs: 3, longestMs: 2 },
      { name: 'EVALSHA x', count: 1, totalMs: 3, longestMs: 3 },
    ]);
  });

  it('have whole clients only, and say if there are more', () => {
    const { clients, isCut } = clientsIn({ start: 'id=1 name=a=b\nid=2 na', bytes: 99, sha1: '' });
    expect([clients.map((client) => client.get('name')), isCut]).to.deep.equal([['a=b'], true]);
    expect(clientsIn('id=1\nid=2\n'))
      .to.deep.include({ isCut: false })
      .and.have.nested.property('clients.length', 2);
  });

  it('have a client once that several servers list', () => {
    const clients = distinctClientsOf(['id=1\nid=2\n', 'id=2\nid=3\n'].map(clientsIn));
    expect(clients.map((client) => client.get('id'))).to.deep.equal(['1', '2', '3']);
  });

  it('add up one section of INFO over all servers', () => {
    const info = '# Commandstats\r\ncmdstat_client|list:calls=2,usec=7\r\n\r\nerrorstat_OOM:count=3\r\n';
    const rows = statisticsIn([info, info], 'cmdstat_').map(({ name, sumOf }) => [name, sumOf('usec')]);
    expect(rows).to.deep.equal([['client|list', 14]]);
  });
});
