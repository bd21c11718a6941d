/** One machine of three dies, the others go on and are then lost, and the first is all that is left. */
import { statSync } from 'node:fs';
import { join } from 'node:path';

import { expect } from 'chai';
import { Redis } from 'ioredis';

import { manualStep } from '../../../support/manual-step.ts';
import {
  type PiazzaServer,
  removeAll,
  startPiazzaServers,
} from '../../../support/processes/piazza-servers.ts';
import { until } from '../../../support/processes/program.ts';

const STEPS = 'emergencies.md#A lost quorum';

const at = async ({ host, port }: PiazzaServer, ...args: [string, ...string[]]): Promise<unknown> => {
  const client = new Redis({ host, port, retryStrategy: () => undefined }).on('error', () => undefined);
  return client.call(...args).finally(() => client.disconnect());
};

const forceAt = (server: PiazzaServer): Promise<void> =>
  until('forced', async () => (await at(server, 'PIAZZA', 'RESCUE', 'YES-THE-OTHERS-ARE-GONE')) === 'OK');

const setAt = (server: PiazzaServer, key: string): Promise<void> =>
  until(`${key} is set`, async () => (await at(server, 'SET', key, '1')) === 'OK');

const hasAt = (server: PiazzaServer, key: string): Promise<void> =>
  until(`${key} is there`, async () => (await at(server, 'GET', key)) === '1');

async function startToBeRefused(server: PiazzaServer): Promise<void> {
  await server.start().catch((error) => expect(error.message).to.contain('forced quorum'));
  await server.program.ended;
  expect(server.program.tail).to.contain('forced quorum');
}

/** The third machine has missed the key `newer`, and all are down. */
async function leaveThirdBehind([first, second, third]: readonly PiazzaServer[]): Promise<void> {
  await until('safe', async () => (await third.get('/safez')).status === 200);
  await third.kill();
  await setAt(first, 'newer');
  await Promise.all([first.kill(), second.kill()]);
}

describe('a forced quorum at a machine that was restarted', () => {
  let servers: readonly PiazzaServer[] = [];

  afterEach(() => removeAll(servers));

  it('names a time before the writes that it has missed, and takes writes by itself', async () => {
    // eslint-disable-next-line eslint-js/no-restricted-syntax -- The server names an instant, which must not lie before this one.
    const begunAt = Date.now();
    servers = await startPiazzaServers(3);
    const [first, second, survivor] = servers as [PiazzaServer, PiazzaServer, PiazzaServer];
    const contact = join(survivor.dir, 'piazza-server/coordination/last-contact');
    // The file is made before it is written.
    await until('a contact', () => (statSync(contact, { throwIfNoEntry: false })?.size ?? 0) > 0);
    await survivor.kill();
    // eslint-disable-next-line eslint-js/no-restricted-syntax -- The server names an instant, which must not lie after this one.
    const stoppedAt = Date.now();
    const client = new Redis({ host: first.host, port: first.port });
    await client.set('missed', 1).finally(() => client.disconnect());
    await Promise.all([first.kill(), second.kill()]);
    await survivor.start();

    const status = manualStep(STEPS, 'status');
    await until('no quorum', async () => status.output.test(await survivor.statusText()));
    const ask = manualStep(STEPS, 'force-quorum');
    const dry = await survivor.client(...ask.args);
    expect(dry.status).to.equal(2);
    expect(dry.err, dry.err).to.match(ask.output);
    const { out, err } = await survivor.client(...manualStep(STEPS, '--yes').args, '--json');
    const { writesMayBeMissingSince } = JSON.parse(out) as { writesMayBeMissingSince: number };
    expect(writesMayBeMissingSince, err).to.be.within(begunAt, stoppedAt);

    const alone = new Redis({ host: survivor.host, port: survivor.port });
    await until('a write on one disk', () => alone.set('after', 1).then(Boolean, () => false)).finally(() =>
      alone.disconnect(),
    );
  });

  it('leaves the directories of machines with newer data as they are, so that they can serve again', async () => {
    servers = await startPiazzaServers(3);
    const [first, second, survivor] = servers as [PiazzaServer, PiazzaServer, PiazzaServer];
    await leaveThirdBehind(servers);
    await survivor.start();
    const force = manualStep(STEPS, '--yes');
    await until('forced', async () => force.output.test((await survivor.client(...force.args)).out));
    await setAt(survivor, 'forced');
    await Promise.all([first, second].map(startToBeRefused));
    await hasAt(survivor, 'forced');

    await survivor.kill();
    await Promise.all([first.start(), second.start()]);
    await hasAt(first, 'newer');
  });

  it('does not overwrite one that was forced before', async () => {
    servers = await startPiazzaServers(3);
    const [first, second, survivor] = servers;
    await leaveThirdBehind(servers);
    await first.start();
    await forceAt(first);
    await setAt(first, 'earlier');
    await first.kill();
    await survivor.start();
    await forceAt(survivor);
    await setAt(survivor, 'later');
    await second.remove();
    await Promise.all([startToBeRefused(first), second.start()]);
    await hasAt(survivor, 'later');

    await Promise.all([survivor.kill(), second.kill()]);
    await first.start();
    await hasAt(first, 'earlier');
  });
});
