/** Clients that want too much, or never listen: the others are served, the slave is heard, and its memory is bounded. */
import { connect, type Socket } from 'node:net';

import { expect } from 'chai';
import { Redis } from 'ioredis';

import { respLimits } from '../../../../src/redis/frontend/connections/io/server.ts';
import { encodeCommand } from '../../../../src/redis/resp/writer.ts';
import { ClusterProcesses, HOST } from '../../../support/processes/cluster-processes.ts';
import { memoryOf } from '../../../support/processes/memory.ts';
import { until } from '../../../support/processes/program.ts';
import { keepDefaultTimings } from '../../../support/processes/patient.ts';

keepDefaultTimings();

const MIB = 1 << 20;

describe('greedy clients', () => {
  let cluster: ClusterProcesses;
  const ends: (() => void)[] = [];

  before(async () => {
    cluster = await ClusterProcesses.start({ slaves: 2, slave: ['--durability', 'os'] });
  });

  afterEach(() => {
    for (const end of ends.splice(0)) end();
  });

  after(() => cluster?.end());

  function modest(port: number): Redis {
    const client = new Redis({ host: HOST, port });
    ends.push(() => client.disconnect());
    return client;
  }

  function raw(port: number): Socket {
    const socket = connect({ host: HOST, port });
    socket.on('error', () => undefined);
    ends.push(() => socket.destroy());
    return socket;
  }

  interface Door {
    readonly port: number;
    readonly pid: number;
  }

  const gateway = (): Promise<Door> =>
    Promise.resolve({ port: cluster.ports.port, pid: cluster.coordination.pid });

  async function owner(): Promise<Door> {
    const { id, port } = (await cluster.where('key')).owner;
    return { port, pid: cluster.slave(id).pid };
  }

  const doors = [
    ['the gateway', gateway],
    ['a slave', owner],
  ] as const;

  for (const [name, find] of doors) {
    it(`do not keep others from being answered at ${name}`, async () => {
      const { port } = await find();
      const client = modest(port);
      await client.set('key', 'value');
      const wanted = 400_000;
      const greedy = raw(port);
      let replies = 0;
      greedy.on('data', (chunk) => {
        replies += chunk.length / '$5\r\nvalue\r\n'.length;
      });
      greedy.write(Buffer.concat(new Array<Buffer>(wanted).fill(encodeCommand(['GET', 'key']))));
      await until('it is being served', () => replies > 0);
      for (let asked = 0; asked < 20; asked += 1) expect(await client.get('key')).to.equal('value');
      expect(replies, 'answers when the others had all of theirs').to.be.lessThan(wanted);
      await until('it has all', () => Math.round(replies) === wanted);
    });

    it(`that never read cost ${name} no more than a few replies`, async () => {
      const { port, pid } = await find();
      const client = modest(port);
      await client.set('key', 'x'.repeat(MIB));
      const before = memoryOf(pid).all;
      for (let index = 0; index < 10; index += 1) {
        const deaf = raw(port);
        deaf.pause();
        deaf.write(Buffer.concat(new Array<Buffer>(500).fill(encodeCommand(['GET', 'key']))));
      }
      await until('all of them are being served', async () => {
        const list = String(await client.client('LIST'));
        return list.split('\n').filter((line) => line.includes(' cmd=get ')).length >= 10;
      });
      for (let asked = 0; asked < 50; asked += 1) expect(await client.strlen('key')).to.equal(MIB);
      // They have asked for five thousand.
      expect(memoryOf(pid).all - before).to.be.lessThan(600 * MIB);
    });
  }

  it('that open transactions and never end them are cut off before they fill the memory', async () => {
    const { port, pid } = await gateway();
    const client = modest(port);
    const before = memoryOf(pid).all;
    const value = 'x'.repeat(15 * MIB);
    const allowed = respLimits.processGatheredBytesMax;
    let cut = 0;
    for (let index = 0; index < Math.floor(allowed / value.length) + 23; index += 1) {
      const hoarder = raw(port).on('close', () => (cut += 1));
      hoarder.write(Buffer.concat([encodeCommand(['MULTI']), encodeCommand(['SET', 'key', value])]));
      const queued = await new Promise((resolve) => hoarder.on('data', resolve).on('close', resolve));
      expect(queued).to.not.equal('');
    }
    await until('those that are too many are cut off', () => cut >= 20);
    expect(await client.set('key', 'value')).to.equal('OK');
    expect(memoryOf(pid).all - before).to.be.lessThan(allowed + 444 * MIB);
  });

  it('do not make a slave look dead', async () => {
    const events = JSON.parse(String(await modest(cluster.ports.port).call('PIAZZA', 'EVENTS'))) as {
      readonly kind: string;
    }[];
    expect(events.map(({ kind }) => kind)).to.not.include.members(['declared-dead']);
  });
});
