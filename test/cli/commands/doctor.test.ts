import { expect } from 'chai';

import { RefusedError } from '../../../src/client/errors.ts';
import type { Status } from '../../../src/common/message/admin.ts';
import { fsyncs, NOW, statusOf } from '../../status/diagnosis/scenes.ts';
import { mapCluster, stringWorld, told } from '../string-world.ts';

/** The last status stays. */
async function doctor(statuses: Status[], ...args: readonly string[]) {
  const probed: string[] = [];
  const status = () => Promise.resolve(statuses.length > 1 ? statuses.shift() : statuses[0]);
  const world = stringWorld(mapCluster({ status }), {
    wallMs: () => NOW,
    reach: ({ protocol, host, port }) => {
      probed.push(`${protocol} ${host}:${port}`);
      return Promise.resolve('open');
    },
  });
  return { ...(await told(world, 'doctor', ...args)), probed };
}

const SLOW = { b: { usage: fsyncs(9, 300) } };

describe('doctor', () => {
  it('ends with 0 if there are only notes', async () => {
    const { status, out } = await doctor([statusOf({ status: { lastBackupAt: 0 } })]);
    expect(out).to.match(
      /^healthy {2}every key.*\nnote {5}backups: no backup.*\n {9}→ .*\n\nall servers run Piazza 1.0.0\nno problems found\n$/,
    );
    expect(status).to.equal(0);
  });

  it('ends with 1 if it finds something', async () => {
    const { status, out } = await doctor([statusOf(SLOW)]);
    expect(out).to.match(
      /^healthy {2}reads and writes go on\nwarning {2}fsync: .*\n\nall servers .*\n0 errors, 1 warning\n$/s,
    );
    expect(status).to.equal(1);
  });

  it('prints one line of JSON', async () => {
    const { status, out } = await doctor([statusOf(SLOW)], '--json');
    const { ok, findings } = JSON.parse(out);
    expect([status, ok, findings.length]).to.deep.equal([1, false, 1]);
    expect(findings[0])
      .to.include({ level: 'warning', check: 'fsync' })
      .and.to.include.keys('text', 'advice');
  });

  it('lets no name that a client has chosen steer the terminal', async () => {
    const unknownCommands = [{ name: '\x1b[2J\nerror', count: 1 }];
    const { out } = await doctor([statusOf({ a: { usage: { unknownCommands } } })]);
    expect(out).to.include(':  [2J error (1)');
  });

  it('does without events for a user who may not read them', async () => {
    const events = () => Promise.reject(new RefusedError('NOPERM', 'no'));
    const cluster = mapCluster({ events, status: () => Promise.resolve(statusOf(SLOW)) });
    const world = stringWorld(cluster, { wallMs: () => NOW, reach: () => Promise.resolve('open') });
    expect((await told(world, 'doctor')).out).to.include('fsync takes 300 ms');
  });

  it('gives a cluster that has just started a moment, but not for ever', async () => {
    const starting = statusOf({ status: { state: 'unavailable', coordination: { pid: 1, uptimeMs: 900 } } });
    expect((await doctor([starting, starting, statusOf()])).status).to.equal(0);
    expect((await doctor([starting])).status).to.equal(1);
  });

  it('tries the loopback addresses of a cluster only on its machine', async () => {
    const status = statusOf({ a: { slave: { address: '127.0.0.1:7001' } } });
    expect((await doctor([status], '-p', '7000')).probed).to.include('tcp 127.0.0.1:7001');
    expect((await doctor([status], '-h', 'a', '-p', '7000')).probed).to.have.members([
      'tcp b:6379',
      'tcp c:6379',
      ...['a', 'b', 'c'].flatMap((host) => [`tcp ${host}:16379`, `tcp ${host}:16380`, `udp ${host}:16379`]),
    ]);
  });
});
