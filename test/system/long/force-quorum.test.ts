/** One machine of three dies, the others go on and are then lost, and the first is all that is left. */
import { statSync } from 'node:fs';
import { join } from 'node:path';

import { expect } from 'chai';
import { Redis } from 'ioredis';

import { type PiazzaServer, removeAll, startPiazzaServers } from '../../support/processes/piazza-servers.ts';
import { programFile, until } from '../../support/processes/program.ts';
import { runTool } from '../../support/processes/tools.ts';

describe('a forced quorum at a machine that was restarted', function () {
  this.timeout(60_000);
  let servers: readonly PiazzaServer[] = [];

  afterEach(() => removeAll(servers));

  it('names a time before the writes that it has missed, and takes writes by itself', async () => {
    const begunAt = Date.now();
    servers = await startPiazzaServers(3);
    const [first, second, survivor] = servers as [PiazzaServer, PiazzaServer, PiazzaServer];
    const force = (...args: readonly string[]) =>
      runTool(process.execPath, [
        programFile('piazza-client'),
        '--connect',
        `${survivor.host}:${survivor.port}`,
        'force-quorum',
        ...args,
      ]);
    const contact = join(survivor.dir, 'piazza-server/coordination/last-contact');
    // The file is made before it is written.
    await until('a contact', () => (statSync(contact, { throwIfNoEntry: false })?.size ?? 0) > 0);
    await survivor.kill();
    const stoppedAt = Date.now();
    const client = new Redis({ host: first.host, port: first.port });
    await client.set('missed', 1).finally(() => client.disconnect());
    await Promise.all([first.kill(), second.kill()]);
    await survivor.start();

    const dry = await force();
    expect(dry.status).to.equal(2);
    expect(dry.err, dry.err).to.match(/writes acknowledged after [\d :.-]+ may be missing/);
    const { out, err } = await force('--yes-the-others-are-gone', '--json');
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
    const at = async ({ host, port }: PiazzaServer, ...words: [string, ...string[]]): Promise<unknown> => {
      const client = new Redis({ host, port, retryStrategy: () => undefined }).on('error', () => undefined);
      return client.call(...words).finally(() => client.disconnect());
    };
    await until('safe', async () => (await survivor.get('/safez')).status === 200);
    await survivor.kill();
    await until('a write', async () => (await at(first, 'SET', 'newer', '1')) === 'OK');
    await Promise.all([first.kill(), second.kill()]);
    await survivor.start();
    await until(
      'forced',
      async () => (await at(survivor, 'PIAZZA', 'RESCUE', 'YES-THE-OTHERS-ARE-GONE')) === 'OK',
    );
    await until('a write there', async () => (await at(survivor, 'SET', 'forced', '1')) === 'OK');

    const isRefused = async (server: PiazzaServer): Promise<void> => {
      await server.start().catch((error) => expect(error.message).to.contain('a forced quorum has lost'));
      await server.program.ended;
      expect(server.program.tail).to.contain('a forced quorum has lost');
    };
    await Promise.all([first, second].map(isRefused));
    expect(await at(survivor, 'GET', 'forced')).to.equal('1');

    await survivor.kill();
    await Promise.all([first.start(), second.start()]);
    await until('the newer data', async () => (await at(first, 'GET', 'newer')) === '1');
  });
});
