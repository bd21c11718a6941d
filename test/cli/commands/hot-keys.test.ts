import { expect } from 'chai';

import { RefusedError } from '../../../src/client/errors.ts';
import { USAGE } from '../../support/fakes/usage.ts';
import { mapCluster, status, stringWorld, told } from '../string-world.ts';

const RESULT = Object.entries({
  'sample-ratio': 1,
  'all-commands-all-slots-us': 100,
  'net-bytes-all-commands-all-slots': 100,
  'by-cpu-time-us': [Buffer.from('a\x1b'), 50],
  'by-net-bytes': [Buffer.from('a\x1b'), 25],
}).flatMap(([name, value]) => [Buffer.from(name), value]);

/** Runs the command at a gateway and two slaves. The server at `busyAt` is tracking for somebody else. */
async function tracked(args: readonly string[], busyAt?: string) {
  const sent: string[] = [];
  const [machine] = status.machines;
  const servers = [{ ...machine.servers[0], usage: { ...USAGE, gatewayPort: 7000 } }];
  const connect = async ({ addresses: [address] }) =>
    mapCluster({
      status: async () => ({ ...status, partitions: 1, machines: [{ ...machine, servers }] }),
      command: async (words) => {
        sent.push(`${address} ${words.join(' ')}`);
        if (address === busyAt) throw new RefusedError('ERR', 'already in progress');
        return words[1] === 'GET' ? [RESULT] : undefined;
      },
    });
  const world = stringWorld(mapCluster(), { connect, sleep: () => Promise.resolve() });
  return { sent, ...(await told(world, '-p', '7000', ...args)) };
}

describe('piazza-client hotkeys', () => {
  it('adds up all servers, and escapes the names of keys', async () => {
    const { out, status: exit } = await tracked(['hotkeys']);
    expect(out).to.match(/^75 B\w* +25% +0 +s1 +"a\\x1b"$/m);
    expect(exit).to.equal(0);
  });

  it("names a server that is missing, and leaves somebody else's tracking alone", async () => {
    const { sent, err, out, status: exit } = await tracked(['hotkeys', '--json'], '127.0.0.1:7002');
    expect(`${err}`).to.include('slave s2 was not tracked: ERR already in progress');
    expect(JSON.parse(out).byBytes[0].amount).to.equal(50);
    expect(sent).not.to.include('127.0.0.1:7002 HOTKEYS STOP');
    expect(exit).to.equal(1);
  });

  it("does not take another machine's loopback addresses for the cluster's", async () => {
    const { sent, status: exit } = await tracked(['-h', 'far.example', 'hotkeys']);
    expect([sent, exit]).to.deep.equal([[], 1]);
  });

  it('is the Redis command if it has arguments', async () => {
    const { sent } = await tracked(['hotkeys', 'start', 'metrics', '1', 'cpu']);
    expect(sent.join()).to.match(/^\S+ hotkeys start metrics 1 cpu$/);
  });

  it('refuses a time that is no number of seconds', async () => {
    for (const seconds of ['0', 'x', '1.5'])
      expect((await tracked(['hotkeys', '--seconds', seconds])).status).to.equal(2);
  });
});
