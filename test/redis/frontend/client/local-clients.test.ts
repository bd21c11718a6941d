/** Two gateways and a slave of a ring, over a mesh that the test moves by hand. */
import { expect } from 'chai';

import { LocalClients } from '../../../../src/redis/frontend/client/local-clients.ts';
import { type Client, Dispatcher } from '../../../../src/redis/frontend/session/dispatcher.ts';
import { itemOf } from '../../../../src/redis/mesh/frames.ts';
import { GATEWAY_TIMEOUT_MS, MISSING_MS_MAX, TICK_MS } from '../../../../src/redis/mesh/mesh.ts';
import { DispatcherClient } from '../../../support/fakes/dispatcher-client.ts';
import { dispatcherOptionsOf } from '../../../support/fakes/dispatcher-options.ts';
import { HandClock } from '../../../support/fakes/hand-clock.ts';
import { type Server, World } from '../../mesh/mesh-world.ts';
import { role } from './empty-role.ts';

describe('the clients of a ring', () => {
  let world: World;
  let first: Dispatcher<Client>, second: Dispatcher<Client>, slave: Dispatcher<Client>;
  let admin: DispatcherClient;

  const gatewayIn = ({ pubsub }: Server): Dispatcher<Client> =>
    new Dispatcher(role, { ...dispatcherOptionsOf(new HandClock()), pubsub, coversAllClients: true });

  function slaveIn({ pubsub }: Server): Dispatcher<Client> {
    const dispatcher = new Dispatcher(role, { ...dispatcherOptionsOf(new HandClock()), pubsub });
    pubsub.machines.joinAsNode(new LocalClients(dispatcher));
    return dispatcher;
  }

  const at = (dispatcher: Dispatcher<Client>, id: number): DispatcherClient =>
    new DispatcherClient(dispatcher, { id, remoteAddress: `10.0.0.9:${id}` });

  function ask(client: DispatcherClient, ...lines: readonly string[]): string {
    const heard = [...client.say(...lines)];
    for (let round = 0; round < 3; round += 1) {
      world.settle();
      heard.push(...client.heard());
    }
    return heard.join(' | ');
  }

  const listedFor = (client: DispatcherClient): readonly number[] =>
    [...ask(client, 'CLIENT LIST').matchAll(/\bid=(\d+)/g)].map(([, id]) => Number(id));

  beforeEach(() => {
    world = new World();
    [first, second, slave] = [gatewayIn(world.start()), gatewayIn(world.start()), slaveIn(world.start())];
    world.connect();
    admin = at(first, 1);
  });

  it('are all listed and killed by a gateway, and a slave has only its own', () => {
    at(second, 2);
    const direct = at(slave, 3);
    expect([listedFor(admin), listedFor(direct)]).to.deep.equal([[1, 2, 3], [3]]);
    expect(ask(direct, 'CLIENT KILL TYPE normal')).to.equal(':0');
    expect(ask(admin, 'CLIENT KILL TYPE normal')).to.equal(':2');
  });

  it('count once where a gateway and a slave share a process', () => {
    const beside = slaveIn(world.servers[0]);
    const other = at(second, 2);
    at(beside, 3);
    expect([listedFor(admin), listedFor(other)]).to.deep.equal([
      [1, 2, 3],
      [1, 2, 3],
    ]);
    expect(ask(admin, 'CLIENT KILL ID 3')).to.equal(':1');
  });

  it('are all paused by a gateway, also at a slave that joins meanwhile', () => {
    expect(ask(admin, 'CLIENT PAUSE 9000 WRITE')).to.equal('+OK');
    const late = slaveIn(world.start());
    world.connect();
    const writers = [at(second, 2), at(slave, 3), at(late, 4)];
    expect(writers.map((writer) => ask(writer, 'SET k v'))).to.deep.equal(['', '', '']);
    expect(ask(admin, 'CLIENT UNPAUSE')).to.equal('+OK');
    expect(writers.map((writer) => ask(writer))).to.deep.equal(['+OK', '+OK', '+OK']);
  });

  it('are paused and listed at a gateway that opens after its process has met the others', () => {
    const server = world.start();
    world.connect();
    ask(admin, 'CLIENT PAUSE 9000 WRITE');
    const late = gatewayIn(server);
    world.settle();
    expect(listedFor(at(late, 2))).to.deep.equal([1, 2]);
    expect(ask(at(late, 3), 'SET k v')).to.equal('');
  });

  it('neither write nor kill at a starting gateway until it has met the others', () => {
    const server = world.start();
    server.pubsub.expectPeers(() => server.pubsub.mesh.hasList);
    const starting = gatewayIn(server);
    const [writer, killer] = [at(starting, 2), at(starting, 3)];
    expect([ask(writer, 'GET k', 'SET k v'), ask(killer, 'CLIENT KILL ID 1')]).to.deep.equal(['+OK', '']);
    world.connect();
    expect([ask(writer), ask(killer)]).to.deep.equal(['+OK', ':1']);
  });

  it('write at a starting gateway although a slave stays silent, which CLIENT KILL names', () => {
    const [server, silent] = [world.start(), world.servers[2]];
    server.pubsub.expectPeers(() => true);
    server.busy.add(silent.name);
    const starting = gatewayIn(server);
    world.inform(server, 10_000);
    for (const other of world.servers.slice(0, 2)) world.dial(server, other);
    server.pubsub.expectNoMore();
    const [writer, killer] = [at(starting, 2), at(starting, 3)];
    expect([ask(writer, 'SET k v'), ask(killer, 'CLIENT KILL ID 9')]).to.deep.equal(['', '']);
    world.pass(TICK_MS);
    expect([ask(writer), ask(killer), server.pubsub.isStarting]).to.deep.equal(['+OK', '', true]);
    world.pass(TICK_MS);
    expect(ask(killer)).to.match(/^-UNCERTAIN .*no answer from s2/);
  });

  function restartedGateway(): Dispatcher<Client> {
    for (const server of world.servers.slice(0, 2)) server.isAlive = false;
    const gateway = gatewayIn(world.start());
    world.connect();
    return gateway;
  }

  it('stay paused through a restart of all gateways', () => {
    ask(admin, 'CLIENT PAUSE 9000 WRITE');
    expect(ask(at(restartedGateway(), 2), 'SET k v')).to.equal('');
  });

  it("are not paused at a new gateway by a slave's own pause", () => {
    ask(admin, 'CLIENT PAUSE 9000 WRITE', 'CLIENT UNPAUSE');
    expect(ask(at(slave, 3), 'CLIENT PAUSE 9000 WRITE')).to.equal('+OK');
    expect(ask(at(restartedGateway(), 2), 'SET k v')).to.equal('+OK');
  });

  describe('with a gateway that is not listed', () => {
    let unlisted: Server;

    beforeEach(() => {
      unlisted = world.start();
      gatewayIn(unlisted);
      world.dial(unlisted, world.servers[0]);
      world.settle();
      unlisted.isAlive = false;
    });

    function killedAfter(ms: number): string {
      world.servers[0].pubsub.mesh.share(itemOf('unknown'));
      world.pass(ms);
      const heard = ask(admin, 'CLIENT KILL TYPE pubsub');
      world.pass(TICK_MS);
      return heard + ask(admin);
    }

    it('may not all be killed while it is silent, for a bounded time', () => {
      expect(killedAfter(2 * GATEWAY_TIMEOUT_MS)).to.match(/^-UNCERTAIN .*no answer from s3/);
      expect(killedAfter(MISSING_MS_MAX)).to.equal(':0');
    });

    it('are all killed once it has ended, which closes its links', () => {
      world.ends.find(({ peer }) => peer === unlisted)?.close();
      expect(killedAfter(GATEWAY_TIMEOUT_MS)).to.equal(':0');
    });
  });

  it('are counted by INFO and HOTKEYS at their own server', () => {
    const other = at(second, 2);
    expect(ask(admin, 'INFO clients')).to.match(/connected_clients:1\b/);
    for (const client of [admin, other]) expect(ask(client, 'HOTKEYS START METRICS 1 CPU')).to.equal('+OK');
  });
});
