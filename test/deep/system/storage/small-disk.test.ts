/** One `piazza-server` on a small disk, or on one that is full. */
import { statfsSync } from 'node:fs';
import { join } from 'node:path';

import { expect } from 'chai';
import { Redis } from 'ioredis';

import { spaceOf } from '../../../../src/common/disk-space.ts';
import { filled, FILLING_VALUE, isTaken } from '../../../support/processes/filling.ts';
import { type PiazzaServer, piazzaServers } from '../../../support/processes/piazza-servers.ts';
import { until } from '../../../support/processes/program.ts';
import { SmallDisk } from '../../../support/processes/small-disk.ts';

const MIB = 1 << 20;

describe('piazza-server on a small disk', () => {
  let server: PiazzaServer;
  let disk: SmallDisk | undefined;
  let redis: Redis | undefined;

  function mount(mebibytes: number): SmallDisk | undefined {
    [server] = piazzaServers(1) as [PiazzaServer];
    return (disk = SmallDisk.mount(join(server.dir, 'piazza-server'), mebibytes));
  }

  async function started(): Promise<Redis> {
    redis?.disconnect();
    await server.kill();
    await server.start();
    return (redis = new Redis(server.port, server.host));
  }

  afterEach(async () => {
    redis?.disconnect();
    await server.kill();
    disk?.unmount();
    await server.remove();
  });

  it('fills most of it, and gives that back when it is emptied', async function () {
    const { dir } = mount(64) ?? this.skip();
    const client = await started();
    expect(await client.set('large', Buffer.alloc(40 * MIB)).catch(String)).to.include('NOSPACE');
    expect((await filled(client, 'old')).length * FILLING_VALUE.length).to.be.above(20 * MIB);
    await client.flushall();
    await until('the space is back', () => spaceOf(statfsSync(dir)).freeBytes > 45 * MIB);
    await until('a write is taken', () => isTaken(client, 'new'));
  });

  it('starts again and again when another program has filled it, and serves reads', async function () {
    const small = mount(64) ?? this.skip();
    await (await started()).set('a', Buffer.alloc(MIB, 'a'));
    for (let starts = 0; starts < 3; starts += 1) {
      await server.kill();
      small.fill();
      expect(await (await started()).strlen('a')).to.equal(MIB);
    }
  });

  it('refuses one that is too small, and names the size that it needs', async function () {
    if (mount(20) === undefined) this.skip();
    await server.start().then(
      () => expect.fail('it has started'),
      () => undefined,
    );
    expect(server.program.tail).to.match(/has 20.* needs at least 50/);
  });
});
