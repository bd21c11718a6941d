/**
 * Heartbeats over real UDP on loopback: a sender with its worker thread, and a listener. What they decide
 * nothing about is tested without sockets; here it is only that the hands do what they are told.
 */
import { createSocket } from 'node:dgram';
import { once } from 'node:events';

import { expect } from 'chai';
import { build } from 'esbuild';
import { readFileSync } from 'node:fs';

import { moduleOptions } from '../../../build/programs.ts';
import { reachOf } from '../../../src/cli/port-probes.ts';
import type { Address } from '../../../src/common/address.ts';
import { slaveId, storeId } from '../../../src/common/ids.ts';
import { signed } from '../../../src/common/io/signed-datagram.ts';
import { encodeHeartbeat, type Heartbeat } from '../../../src/common/wire/datagram.ts';
import {
  type HeartbeatListener,
  listenForHeartbeats,
} from '../../../src/coordination/io/heartbeat-listener.ts';
import type * as senders from '../../../src/slave/io/heartbeat-thread.ts';
import { pause, until } from '../../support/processes/program.ts';

// As it is built: the sender starts a worker thread, and those read no TypeScript.
await build({
  ...moduleOptions('dist'),
  entryPoints: { 'test/heartbeat-sender': 'src/slave/io/heartbeat-thread.ts' },
});
const { startHeartbeats } = (await import(
  new URL('../../../dist/test/heartbeat-sender.js', import.meta.url).href
)) as typeof senders; // Built from there.

const HEARTBEAT_MS = 20;

const identity = {
  clusterId: 'c1',
  slave: slaveId('s1'),
  store: storeId('ab'.repeat(16)),
  bootNonce: 'n1',
};
const KEY = Buffer.alloc(32, 7);
const signing = { ...identity, key: KEY.toString('hex') };

interface Heard {
  readonly heartbeat: Heartbeat;
  readonly from: Address;
}

describe('heartbeats over UDP', () => {
  const heard: Heard[] = [];
  let unknown = 0;
  const failures: Error[] = [];
  let listener: HeartbeatListener;
  let thread: senders.HeartbeatThread | undefined;

  const fail = (error: Error): void => {
    failures.push(error);
  };
  const listen = (host: string): Promise<HeartbeatListener> =>
    listenForHeartbeats({
      host,
      port: 0,
      keyOf: () => KEY,
      onHeartbeat: (heartbeat, from) => heard.push({ heartbeat, from }),
      onFailure: fail,
    });
  const start = (): senders.HeartbeatThread => {
    thread = startHeartbeats({
      pace: { heartbeatMs: HEARTBEAT_MS, looksPerBeat: 1, turnMsMax: 30_000 },
      onTurn: () => undefined,
      onUnknown: () => {
        unknown += 1;
      },
      onFailure: fail,
    });
    return thread;
  };
  const startTowards = (host: string): senders.HeartbeatThread => {
    const started = start();
    started.identify(signing);
    started.retarget({ host, port: listener.port });
    return started;
  };

  const untilHeard = (count: number): Promise<void> => until(`${count} heard`, () => heard.length >= count);
  const allRead = (): Promise<void> => new Promise((resolve) => listener.readOnce(resolve));

  beforeEach(async () => {
    heard.length = 0;
    unknown = 0;
    failures.length = 0;
    listener = await listen('127.0.0.1');
  });

  afterEach(async () => {
    await thread?.stop();
    thread = undefined;
    await listener.close();
    expect(failures).to.deep.equal([]);
  });

  it('share their port with the echo of the doctor, which is not malformed', async () => {
    const { port } = listener;
    expect(await reachOf({ protocol: 'udp', host: '127.0.0.1', port, address: '' })).to.equal('open');
    expect([listener.malformed(), heard]).to.deep.equal([0, []]);
  });

  it('arrive with rising numbers, from a loop that turns by itself', async () => {
    startTowards('127.0.0.1');
    const turns = (): readonly number[] => heard.map(({ heartbeat }) => heartbeat.loopCounter);
    // The thread that sends goes on while a busy machine holds the loop up.
    await until('turning', () => heard.length >= 5 && Math.max(...turns()) > Math.min(...turns()));
    const beats = heard.map(({ heartbeat }) => heartbeat);
    expect(beats[0]).to.include({ ...identity, sequence: 1, commitHung: false });
    expect(beats.map(({ sequence }) => sequence)).to.deep.equal(beats.map((_, index) => index + 1));
    expect(turns()).to.deep.equal([...turns()].sort((one, other) => one - other));
  });

  it('carry the counters and the unheard peers that they were given last', async () => {
    const { counters, setUnheard } = startTowards('127.0.0.1');
    counters.setCommitHung(true);
    setUnheard([slaveId('s2')]);
    await until('told', () => heard.some(({ heartbeat }) => heartbeat.unheard.length > 0));
    const last = heard.at(-1)?.heartbeat;
    expect(last).to.deep.include({ commitHung: true, unheard: ['s2'] });
  });

  it('go on while the main loop is busy, with its counter standing still', async function () {
    if (process.platform !== 'linux') this.skip();
    startTowards('127.0.0.1');
    await untilHeard(2);
    const before = heard.length;
    // Neither timers nor sockets get a turn until five more heartbeats wait in the socket.
    for (const sizes = new Set([undefined]); sizes.size < 7;) sizes.add(waitingAt(listener.port));
    await allRead();
    const counters = heard.slice(before).map(({ heartbeat }) => heartbeat.loopCounter);
    expect(
      counters.some((counter, at) => counter === counters[at + 3]),
      counters.join(),
    ).to.equal(true);
  });

  it('are not sent before it is known by whom and to whom', async () => {
    const started = start();
    started.retarget({ host: '127.0.0.1', port: listener.port });
    await started.started;
    // eslint-disable-next-line eslint-js/no-restricted-syntax -- Several heartbeats would be due in this time.
    await pause(5 * HEARTBEAT_MS);
    await allRead();
    expect(heard).to.deep.equal([]);
    started.identify(signing);
    await untilHeard(1);
  });

  it('follow to another coordination server', async () => {
    const started = startTowards('127.0.0.1');
    await untilHeard(1);
    await listener.close();
    heard.length = 0;
    listener = await listen('127.0.0.1');
    started.retarget({ host: 'localhost', port: listener.port });
    await untilHeard(1);
  });

  it('are answered, and the sender hears its own cluster only', async () => {
    const { counters } = startTowards('127.0.0.1');
    await untilHeard(1);
    const { heartbeat, from } = heard[0] as Heard;
    const reply = { sequence: heartbeat.sequence, verdict: 'register-afresh' } as const;
    listener.answer(from, identity, { ...reply, clusterId: 'another' });
    listener.answer(from, identity, { ...reply, clusterId: 'c1', sequence: 1_000_000 });
    // The sender reads its socket between two heartbeats.
    await allRead();
    await untilHeard(heard.length + 3);
    expect([counters.answeredMsAgo(), unknown]).to.deep.equal([Infinity, 0]);
    listener.answer(from, identity, { ...reply, clusterId: 'c1', verdict: 'heard' });
    await until('answered', () => counters.answeredMsAgo() < Infinity);
    expect(unknown).to.equal(0);
    listener.answer(from, identity, { ...reply, clusterId: 'c1' });
    await until('unknown', () => unknown === 1);
  });

  it('end with their sender', async () => {
    const started = startTowards('127.0.0.1');
    await untilHeard(1);
    await started.stop();
    await allRead();
    const count = heard.length;
    // eslint-disable-next-line eslint-js/no-restricted-syntax -- Several heartbeats would be due in this time.
    await pause(5 * HEARTBEAT_MS);
    await allRead();
    expect(heard).to.have.length(count);
  });

  it('may come from nobody we understand: those are counted and not handed on', async () => {
    await sendAll([Buffer.from('hello'), Buffer.alloc(0), Buffer.alloc(2_000)], listener.port);
    await until('counted', () => listener.malformed() === 3);
    expect(heard).to.deep.equal([]);
  });

  it('that wait in the socket are all handed on before a reading ends', async () => {
    const beat = {
      ...identity,
      loopCounter: 1,
      loopLagMs: 0,
    };
    // More than Node reads in one turn, fewer than the smallest usual buffer holds.
    const beats = Array.from({ length: 100 }, (_, index) =>
      signed(encodeHeartbeat({ ...beat, sequence: index + 1, commitHung: false, unheard: [] }), KEY),
    );
    const before = new Promise<number>((resolve) => {
      void sendAll(beats, listener.port, () => {
        // The kernel has delivered them while they were sent, and nobody has read.
        listener.readOnce(() => {
          resolve(heard.length);
        });
      });
    });
    expect(await before).to.equal(100);
  });

  it('count only if their slave has signed them', async () => {
    const beat = { ...identity, loopCounter: 1, loopLagMs: 0, commitHung: false, unheard: [] };
    const forged = encodeHeartbeat({ ...beat, sequence: 1 });
    const genuine = encodeHeartbeat({ ...beat, sequence: 2 });
    await sendAll([signed(forged, Buffer.alloc(32, 8)), forged, signed(genuine, KEY)], listener.port);
    await untilHeard(1);
    expect(heard.map(({ heartbeat }) => heartbeat.sequence)).to.deep.equal([2]);
    expect([listener.forged(), listener.malformed()]).to.deep.equal([1, 1]);
  });

  it('cannot be listened for on a port that is taken', async () => {
    const ignored = { keyOf: () => KEY, onHeartbeat: () => undefined, onFailure: fail };
    const options = { ...ignored, host: '127.0.0.1', port: listener.port };
    const error: unknown = await listenForHeartbeats(options).catch((refusal: unknown) => refusal);
    expect(error).to.have.property('code', 'EADDRINUSE');
  });

  it('are heard no more once the listener is closed, which may be done twice', async () => {
    await listener.close();
    await listener.close();
    listener.answer({ host: '127.0.0.1', port: 9 }, identity, {
      clusterId: 'c1',
      sequence: 1,
      verdict: 'heard',
    });
  });
});

/** The bytes that wait in the socket at this port of 127.0.0.1, as Linux writes them. */
function waitingAt(port: number): string | undefined {
  const local = `0100007F:${port.toString(16).toUpperCase().padStart(4, '0')}`;
  return new RegExp(`: ${local} \\S+ \\S+ \\w+:(\\w+)`).exec(readFileSync('/proc/net/udp', 'latin1'))?.[1];
}

/** Sends them from one socket; `sent` runs in the very turn in which the last one has left. */
async function sendAll(
  datagrams: readonly Buffer[],
  port: number,
  sent: () => void = () => undefined,
): Promise<void> {
  const socket = createSocket('udp4');
  let left = datagrams.length;
  for (const datagram of datagrams) {
    socket.send(datagram, port, '127.0.0.1', () => {
      left -= 1;
      if (left > 0) return;
      sent();
      socket.close();
    });
  }
  await once(socket, 'close');
}
