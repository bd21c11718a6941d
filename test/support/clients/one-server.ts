/** The tests which show that several gateways are one server to their clients. */
import { expect } from 'chai';
import { Redis } from 'ioredis';

import { until } from '../processes/program.ts';
import { Asker, askOnce } from './asking.ts';

export interface Place {
  readonly host: string;
  readonly port: number;
}

/** `places` gives two gateways, and then further ports whose clients the first gateway must reach. */
export function actAsOneServer(places: () => readonly Place[]): void {
  const askers: Asker[] = [];

  async function at(place: Place): Promise<Asker> {
    askers.push(await Asker.at(place));
    return askers.at(-1);
  }

  const idOf = async (asker: Asker): Promise<string> => (await asker.ask('CLIENT ID')).slice(1);

  afterEach(() => {
    for (const asker of askers.splice(0)) asker.close();
  });

  it('redirect invalidations to a client of another gateway', async () => {
    const [first, second] = places();
    const subscriber = new Redis({ ...first, protocol: 2, retryStrategy: null });
    try {
      const id = await subscriber.client('ID');
      const heard = new Promise((resolve) => subscriber.once('message', (_, keys) => resolve(keys)));
      await subscriber.subscribe('__redis__:invalidate');
      const reader = await at(second);
      expect(await reader.ask(`CLIENT TRACKING ON REDIRECT ${id}`)).to.equal('+OK');
      await reader.ask('GET price');
      expect(await askOnce(first, 'SET price 2')).to.equal('+OK');
      expect(String(await heard)).to.equal('price');
    } finally {
      subscriber.disconnect();
    }
  });

  it('kill the client with an id, and no other', async () => {
    const [victim, ...others] = await Promise.all(places().map(at));
    expect(await others[0].ask(`CLIENT KILL ID ${await idOf(victim)}`)).to.equal(':1');
    await victim.closed;
    for (const other of others) expect(await other.ask('PING')).to.equal('+PONG');
  });

  it('kill the clients of a user everywhere', async () => {
    const [admin, ...users] = await Promise.all(places().map(at));
    expect(await admin.ask('ACL SETUSER leaver on nopass ~* +@all')).to.equal('+OK');
    for (const user of users) expect(await user.ask('AUTH leaver x')).to.equal('+OK');
    await admin.ask('ACL SETUSER leaver off');
    expect(await admin.ask('CLIENT KILL USER leaver')).to.equal(`:${users.length}`);
    await Promise.all(users.map(({ closed }) => closed));
  });

  it('pause the writes of all clients', async () => {
    const [admin, ...writers] = await Promise.all(places().map(at));
    const ids = await Promise.all(writers.map(idOf));
    expect(await admin.ask('CLIENT PAUSE 3600000 WRITE')).to.equal('+OK');
    const written = writers.map((writer) => writer.ask('SET paused 1'));
    for (const id of ids)
      await until('it waits', async () => / flags=b /.test(await admin.ask(`CLIENT LIST ID ${id}`)));
    expect(await admin.ask('EXISTS paused')).to.equal(':0');
    expect(await admin.ask('CLIENT UNPAUSE')).to.equal('+OK');
    for (const reply of await Promise.all(written)) expect(reply).to.equal('+OK');
  });
}
