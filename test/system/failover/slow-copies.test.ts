/** Writes that wait, for a copy that says nothing or for a slow disk: memory is bounded, and none of them is lost. */
import { type ChildProcess, spawn } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { connect } from 'node:net';

import { expect } from 'chai';

import { encodeCommand } from '../../../src/redis/resp/writer.ts';
import { ClusterProcesses, HOST, type SlaveLocation } from '../../support/processes/cluster-processes.ts';
import { memoryOf } from '../../support/processes/memory.ts';
import { pause, until } from '../../support/processes/program.ts';
import { changingFlushes, canTrace } from '../../support/processes/tools.ts';

const MIB = 1 << 20;
const CLIENTS = 16;
const VALUE_BYTES = 64 * 1024;
const WRITES_EACH = 1_000;
/** Far beyond what may be on its way: a GiB is offered. */
const GROWTH_MAX = 400 * MIB;

describe('writes that wait', () => {
  let cluster: ClusterProcesses;
  const ends: (() => void)[] = [];

  before(async () => {
    // Patient enough that nobody is declared dead meanwhile.
    const coordination = ['--window', '9000', '--promise', '8000', '--request-timeout', '120000'];
    cluster = await ClusterProcesses.start({
      slaves: 2,
      coordination: [...coordination, '--partitions', '16'],
    });
  });

  afterEach(() => {
    for (const end of ends.splice(0)) end();
  });

  after(() => cluster?.end());

  const ownBytes = (id: string): number => memoryOf(cluster.slave(id).pid).own;

  async function mostBytes(id: string): Promise<number> {
    let most = 0;
    for (let looks = 0; looks < 20; looks += 1) {
      // eslint-disable-next-line eslint-js/no-restricted-syntax -- Memory is sampled, and its bound holds at any pace.
      await pause(100);
      most = Math.max(most, ownBytes(id));
    }
    return most;
  }

  /** Clients that send all they have at once; how many replies of theirs were OK, and how many something else. */
  function write({ port }: SlaveLocation): { readonly ok: number; readonly others: string } {
    const replies = { ok: 0, others: '' };
    const bytes = encodeCommand(['SET', 'key', Buffer.alloc(VALUE_BYTES, 'v')]);
    for (let client = 0; client < CLIENTS; client += 1) {
      const socket = connect({ host: HOST, port }).on('error', () => undefined);
      ends.push(() => socket.destroy());
      let sent = 0;
      const send = (): void => {
        for (let isRoom = true; isRoom && sent < WRITES_EACH; sent += 1) isRoom = socket.write(bytes);
      };
      socket.on('connect', send).on('drain', send);
      socket.on('data', (chunk) => {
        const lines = chunk
          .toString('latin1')
          .split('\r\n')
          .filter((line) => line !== '');
        replies.ok += lines.filter((line) => line === '+OK').length;
        replies.others += lines.filter((line) => line !== '+OK').join('\n');
      });
    }
    return replies;
  }

  it('for a copy that says nothing hold a bounded part of it', async () => {
    const { owner } = await cluster.where('key');
    const copy = owner.id === 's1' ? 's2' : 's1';
    const before = ownBytes(owner.id);
    cluster.pause(copy);
    const replies = write(owner);
    const most = (await mostBytes(owner.id)) - before;
    expect(replies, 'nothing is said before the copy holds it').to.deep.equal({ ok: 0, others: '' });
    expect(most).to.be.lessThan(GROWTH_MAX);
    cluster.resume(copy);
    await until('they are answered', () => replies.ok > 20 * CLIENTS || replies.others !== '');
    expect(replies.others).to.equal('');
  });

  (canTrace() ? it : it.skip)('for a slow disk, too', async () => {
    const { owner } = await cluster.where('key');
    const before = ownBytes(owner.id);
    const slowly = changingFlushes([cluster.location(owner.id).dir], 'delay_enter=300000');
    const strace: ChildProcess = spawn('strace', [...slowly, '-p', `${cluster.slave(owner.id).pid}`], {
      stdio: 'ignore',
    });
    ends.push(() => strace.kill());
    const status = `/proc/${cluster.slave(owner.id).pid}/status`;
    await until('traced', () => /^TracerPid:\s+[1-9]/m.test(readFileSync(status, 'latin1')));
    write(owner);
    const most = (await mostBytes(owner.id)) - before;
    expect(most).to.be.lessThan(GROWTH_MAX);
  });
});
