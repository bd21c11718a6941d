import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { expect } from 'chai';
import { Redis } from 'ioredis';

import { freePort } from '../../../support/processes/free-port.ts';
import { PATIENT } from '../../../support/processes/patient.ts';
import { programFile, until } from '../../../support/processes/program.ts';

/** It leaves 512 MiB for the store. */
const LIMIT_KIB = 5.5 * 2 ** 20;

describe('a server whose address space is limited', () => {
  it('refuses writes as on a full disk, says why, and takes them again after a flush', async function () {
    if (process.platform !== 'linux') this.skip();
    const dir = mkdtempSync(join(tmpdir(), 'piazza-address-limit-'));
    const port = await freePort();
    // The default port of the Sentinel may be among those that the system gives to outgoing connections.
    const ports = ['--port', `${port}`, '--sentinel-port', '0'];
    const args = [programFile('piazza-server'), '--dir', dir, '--bind', '127.0.0.1', ...ports, ...PATIENT];
    const server = spawn('sh', ['-c', `ulimit -v ${LIMIT_KIB}; exec "$0" "$@"`, process.execPath, ...args]);
    const ended = once(server, 'exit');
    let said = '';
    for (const stream of [server.stdout, server.stderr]) stream.on('data', (chunk) => (said += chunk));
    const redis = new Redis(port, '127.0.0.1', { maxRetriesPerRequest: 1 }).on('error', () => undefined);
    const value = Buffer.alloc(1 << 20, 'v');
    const set = (key: string): Promise<string> => redis.set(key, value).catch(({ message }) => message);
    try {
      await until('a first write', async () => (await set('0')) === 'OK', { now: () => said });
      let [count, reply] = [0, 'OK'];
      while (reply === 'OK' && count < 2_000) reply = await set(`${(count += 1)}`);
      expect(reply, said).to.include('disk');
      expect(count).to.be.within(250, 512);
      const why = 'or the address space (ulimit -v), is nearly full';
      await until('the cause in the log', () => said.includes(why), { now: () => said });
      expect(await redis.strlen('1')).to.equal(value.length);
      await redis.flushall();
      await until('a write', async () => (await set('again')) === 'OK', { now: () => said });
    } finally {
      redis.disconnect();
      server.kill('SIGKILL');
      await ended;
      rmSync(dir, { recursive: true });
    }
  });
});
