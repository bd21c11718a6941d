/**
 * Servers whose memory is watched, under clients that do everything wrong.
 *
 * Nothing in JavaScript guards the memory that is given to the system (`common/io/sockets/system.ts`). The address
 * sanitizer does: it ends a process that lets the system read or write beyond a buffer. For longer than CI has time:
 *
 *   FUZZ_ROUNDS=5000 npx mocha --config .mocharc.system.json test/system/network/sockets-sanitized.test.ts
 */
import { existsSync } from 'node:fs';

import { expect } from 'chai';

import { below, type Prng, prng } from '../../../src/common/util/prng.ts';
import { ClusterProcesses } from '../../support/processes/cluster-processes.ts';
import { RawClient } from '../../support/fakes/echo-server.ts';
import { pause } from '../../support/processes/program.ts';
import { withSeeds } from '../../support/seeds.ts';
import { Talk } from '../../support/talk.ts';

const SANITIZER = ['x86_64', 'aarch64']
  .map((machine) => `/usr/lib/${machine}-linux-gnu/libasan.so.8`)
  .find((file) => existsSync(file));

/** Node handles its own signals, and frees nothing when it ends. */
const OPTIONS = 'detect_leaks=0:handle_segv=0:detect_odr_violation=0';

/** How often each client connects. */
const ROUNDS = Number(process.env['FUZZ_ROUNDS'] ?? 20);
const CLIENTS = 20;

describe('memory that is given to the system', () => {
  let cluster: ClusterProcesses;

  before(async function () {
    if (SANITIZER === undefined) return this.skip();
    // The servers inherit both.
    Object.assign(process.env, { LD_PRELOAD: SANITIZER, ASAN_OPTIONS: OPTIONS });
    try {
      cluster = await ClusterProcesses.start({ slaves: 1, coordination: ['--replicas', '1'] });
    } finally {
      delete process.env['LD_PRELOAD'];
      delete process.env['ASAN_OPTIONS'];
    }
  });

  after(() => cluster.end());

  withSeeds('sockets-sanitized', (seed) => {
    it('is only what was meant, whatever clients do', async () => {
      const ports = [cluster.location('s1').port, cluster.ports.port];
      const rude = Array.from({ length: CLIENTS }, async (_, index) => {
        const random = prng(seed + index);
        for (let round = 0; round < ROUNDS; round += 1) await misbehave(random, ports[index % 2] ?? 0);
      });
      await Promise.all(rude);
      for (const port of ports) {
        const client = await RawClient.connect(port);
        client.send(['ECHO', 'alive']);
        expect(await client.hear(11)).to.equal('$5\r\nalive\r\n');
        client.socket.destroy();
      }
    });
  });
});

/** Sends commands or noise, may stop reading or end its half of the connection, and leaves without a word. */
async function misbehave(random: Prng, port: number): Promise<void> {
  const client = await RawClient.connect(port);
  const talk = new Talk(random);
  const noise = Buffer.from(Array.from({ length: below(random, 2_000) }, () => below(random, 256)));
  if (below(random, 4) === 0) client.socket.pause();
  for (const piece of talk.pieces(below(random, 5) === 0 ? noise : talk.bytes())) {
    if (client.closed || below(random, 200) === 0) break;
    client.socket.write(piece);
    // eslint-disable-next-line eslint-js/no-restricted-syntax -- A random pause varies what the server has read by then.
    if (below(random, 10) === 0) await pause(below(random, 3));
  }
  const isEnding = below(random, 3) === 0;
  if (isEnding) client.socket.end();
  // eslint-disable-next-line eslint-js/no-restricted-syntax -- A random pause varies what the server has read by then.
  await pause(below(random, 20));
  // Node 20 does not end a process that has reset a socket while it was ending it.
  if (isEnding || below(random, 2) === 0) client.socket.destroy();
  else client.socket.resetAndDestroy();
}
