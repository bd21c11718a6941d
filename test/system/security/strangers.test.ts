/**
 * A stranger who can reach the ports of a cluster, and knows everything that it says about itself. It cannot speak for a
 * slave, nor stop a server.
 */
import { createSocket } from 'node:dgram';
import { once } from 'node:events';

import { expect } from 'chai';

import { epoch, partition, slaveId } from '../../../src/common/ids.ts';
import { dialLink } from '../../../src/common/io/link.ts';
import { signed } from '../../../src/common/io/signed-datagram.ts';
import type { Registration } from '../../../src/common/message/control.ts';
import type { SlaveRecord } from '../../../src/common/view.ts';
import { encodeHeartbeat } from '../../../src/common/wire/datagram.ts';
import { PROOF_BYTES, U48_MAX } from '../../../src/common/wire/fields.ts';
import { encodeHello } from '../../../src/common/wire/hello.ts';
import { encodePeer } from '../../../src/slave/peers/codec.ts';
import type { PeerMessage } from '../../../src/slave/peers/messages.ts';
import { ClusterProcesses, HOST } from '../../support/processes/cluster-processes.ts';
import { LinkSlave } from '../../support/fakes/link-slave.ts';
import { PATIENT } from '../../support/processes/patient.ts';
import { PATIENCE_MS, pause, until } from '../../support/processes/program.ts';
import { isWhole } from '../../support/wholeness.ts';

const FAILURE_TIMEOUT_MS = Number(PATIENT[PATIENT.indexOf('--failure-timeout') + 1]);

const LATER_COPY: PeerMessage = {
  kind: 'copy-begin',
  partition: partition(0),
  epoch: epoch(88_888),
  grow: epoch(88_889),
  mode: 'anew',
  base: { epoch: epoch(0), seq: 0 },
};

describe('a stranger at the ports of a cluster', () => {
  let cluster: ClusterProcesses;
  let clusterId = '';
  let slaves: readonly SlaveRecord[] = [];
  const strangers: LinkSlave[] = [];

  /** Registers, and ends before it is given anything. */
  async function registers(name: string, different: Partial<Registration> = {}): Promise<LinkSlave> {
    const stranger = new LinkSlave(name);
    strangers.push(stranger);
    await stranger.join(cluster.ports.peerPort, different);
    return stranger;
  }

  before(async () => {
    cluster = await ClusterProcesses.start({ slaves: 3, coordination: ['--partitions', '8'] });
    await cluster.reach('healthy', isWhole(3));
    const { view } = await registers('curious');
    clusterId = view?.clusterId ?? '';
    slaves = [...(view?.slaves.values() ?? [])].filter(({ id }) => id !== 'curious');
    expect(slaves).to.have.length(3);
  });

  afterEach(async () => {
    await Promise.all(strangers.splice(0).map((stranger) => stranger.end()));
    const { slaves: now } = await cluster.status();
    const alive = now.filter(({ state }) => state === 'alive').map(({ id }) => id);
    expect(alive, cluster.story).to.deep.equal(['s1', 's2', 's3']);
    expect(cluster.story).to.not.match(/s\d declared dead/);
  });

  after(() => cluster.end());

  it('cannot register as one of its slaves', async () => {
    for (const { id: slave, store, boot } of slaves) {
      const { heard } = await registers('x', { clusterId, slave, store, boot });
      expect(heard).to.deep.equal([
        { kind: 'refused', why: 'it has not proved that its store is its own', isFinal: true },
      ]);
    }
  });

  it('cannot have a store thrown away by saying at once that its disk has failed', async () => {
    const pretender = new LinkSlave('x');
    strangers.push(pretender);
    const failed = { kind: 'failed', why: 'a stranger says so' } as const;
    for (const { id: slave, store, boot } of slaves) {
      const reply = await pretender.join(cluster.ports.peerPort, { clusterId, slave, store, boot }, [failed]);
      expect(reply.kind).to.equal('refused');
    }
    expect(cluster.story).to.not.match(/the disk of s\d failed/);
  });

  it('cannot silence a slave by sending its last heartbeat', async () => {
    const socket = createSocket('udp4');
    for (const { id: slave, store, boot } of slaves) {
      const counts = {
        sequence: U48_MAX,
        loopCounter: U48_MAX,
        loopLagMs: 0,
        commitHung: false,
        unheard: [],
      };
      const beat = encodeHeartbeat({ clusterId, slave, store, bootNonce: boot.nonce, ...counts });
      socket.send(signed(beat, Buffer.alloc(32)), cluster.ports.peerPort, HOST);
    }
    // eslint-disable-next-line eslint-js/no-restricted-syntax -- A slave that was silenced would be declared dead in this time.
    await pause(2 * FAILURE_TIMEOUT_MS);
    socket.close();
    await once(socket, 'close');
  });

  it('cannot greet a slave as another one', async () => {
    const [from, to] = slaves;
    const hello = {
      clusterId,
      slave: from?.id ?? slaveId('s1'),
      nonce: from?.boot.nonce ?? '',
      isUrgent: false,
    };
    let closed = '';
    const link = await dialLink({
      host: HOST,
      port: to?.peerPort ?? 0,
      timeoutMs: PATIENCE_MS,
      handler: () => ({
        frames: () => expect.fail('it was greeted'),
        closed: (_, why) => {
          closed = why;
        },
      }),
    });
    const proof = Buffer.alloc(PROOF_BYTES);
    link.send(encodeHello({ ...hello, store: from?.store ?? (to as SlaveRecord).store, proof }));
    // It would bind the slave to an epoch that its coordination server has never reached.
    link.send(encodePeer(LATER_COPY));
    await until('the link is closed', () => closed !== '');
  });

  it('cannot stop the coordination server with what cannot be', async () => {
    const ahead = await registers('ahead', { clusterId, epoch: epoch(2 ** 47) });
    expect(ahead.heard[0]).to.include({ kind: 'refused', isFinal: false });
    const odd = await registers('odd');
    odd.tell({ kind: 'unfit', partition: partition(300), epoch: epoch(1), slave: slaveId('s1') });
    await until('it is cut off', () => !odd.isLinked);
  });
});
