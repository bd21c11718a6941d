/** `CONFIG SET min-replicas-to-write` keeps writers from all machines of one Redis. */
import { expect } from 'chai';

import { askOnce } from '../../support/clients/asking.ts';
import { type PiazzaServer, removeAll, startPiazzaServers } from '../../support/processes/piazza-servers.ts';

const ask = ({ host, port }: PiazzaServer, ...commands: readonly string[]): Promise<string> =>
  askOnce({ host, port }, ...commands);

describe('min-replicas-to-write at three machines', () => {
  let servers: readonly PiazzaServer[] = [];
  after(() => removeAll(servers));

  const atAll = (command: string): Promise<readonly string[]> =>
    Promise.all(servers.map((server) => ask(server, command)));

  it('refuses writes at each while it is above the replicas that there are', async () => {
    servers = await startPiazzaServers(3);
    const [a, b] = servers as [PiazzaServer, PiazzaServer];
    expect(await ask(a, 'CONFIG SET min-replicas-to-write 2')).to.match(/^\+OK/);
    expect(await ask(b, 'SET n 0')).to.match(/^\+OK/);
    expect(await ask(a, 'CONFIG SET min-replicas-to-write 3')).to.match(/^\+OK/);
    for (const write of ['INCR n', 'DEL n', "EVAL redis.call('del','n') 0"])
      for (const reply of await atAll(write)) expect(reply).to.match(/^-NOREPLICAS Not enough good replicas/);
    for (const reply of await atAll("EVAL return(redis.call('strlen','n')) 0")) expect(reply).to.match(/^:1/);
    expect(await ask(b, 'CONFIG SET min-replicas-to-write 0')).to.match(/^\+OK/);
    expect((await atAll('INCR n')).map((reply) => reply.trim()).sort()).to.deep.equal([':1', ':2', ':3']);
  });
});
