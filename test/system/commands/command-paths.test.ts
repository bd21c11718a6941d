/**
 * The transcripts of `test/redis/datatypes`, through each path of a command (ARCHITECTURE.md). All must answer as the
 * first does.
 */
import { connect } from 'node:net';

import { expect } from 'chai';

import { argsOf } from '../../redis/datatypes/model.ts';
import { RedisConnection } from '../../support/clients/redis-connection.ts';
import { ClusterProcesses, HOST } from '../../support/processes/cluster-processes.ts';
import { type PiazzaServer, removeAll, startPiazzaServers } from '../../support/processes/piazza-servers.ts';
import { filesBelow, textOf } from '../../support/source-tree.ts';

/** Their replies depend on chance or the clock, they wait, or only one Redis has them. */
const LEFT_OUT =
  /rand|spop|ttl|expire|\b(p?setex|[ep]x|[ep]xat|idle|idletime|freq|block|swapdb|b[lrz]\w*(pop|move)\w*|restore)\b|x(pending|info|claim|autoclaim)|(xadd|ts\.m?add).*\*/i;

/** Without their replies, and without the lines that are computed or left out. */
const transcripts = ['test/redis/datatypes', 'test/redis/commands/generic']
  .flatMap((folder) => filesBelow(folder, '.test.ts'))
  .concat(
    ['result-budget', 'reply-part', 'strings/paged-string'].map(
      (name) => `test/redis/keyspace/${name}.test.ts`,
    ),
  )
  .flatMap((file) => [...textOf(file).matchAll(/`(\n[^`]*→[^`]*)`/g)])
  .map(([, text]) =>
    text
      .split('\n')
      .filter((line) => line.includes('→'))
      .map((line) => line.split('→')[0].trim().replaceAll('\\\\', '\\'))
      .filter((line) => /^[A-Z]/.test(line) && !line.includes('${') && !LEFT_OUT.test(line)),
  );

/** A line for each command. */
async function repliesAt(host: string, port: number, isPipelined: boolean): Promise<readonly string[]> {
  const connection = new RedisConnection(connect(port, host));
  const heard: string[] = [];
  for (const lines of transcripts) {
    const all = ['FLUSHALL', ...lines];
    for (const batch of isPipelined ? [all] : all.map((line) => [line])) {
      const replies = await connection.ask(batch.map(argsOf));
      heard.push(...replies.map((reply, at) => `${batch[at]} → ${reply.toString('latin1')}`));
    }
  }
  connection.close();
  return heard;
}

describe('the paths of a command', () => {
  let ring: ClusterProcesses, servers: readonly PiazzaServer[], master: PiazzaServer, replica: PiazzaServer;
  let expected: readonly string[];

  const expectSame = (heard: readonly string[]): void =>
    void expect(heard.filter((line, at) => line !== expected[at]).join('')).to.equal('');

  before(async () => {
    const coordination = ['--partitions', '1', '--replication', 'chain', '--allow-flush', 'yes'];
    ring = await ClusterProcesses.start({
      slaves: 2,
      coordination,
      slave: ['--durability', 'os', '--allow-flush', 'yes'],
    });
    servers = await startPiazzaServers(3, ['--durability', 'os']);
    const named = await servers[0].namedMaster();
    master = servers.find(({ host }) => named.startsWith(`${host}:`));
    replica = servers.find((server) => server !== master);
    expected = await repliesAt(master.host, master.port, false);
    expect(expected.length).to.be.above(800);
  });

  after(() => Promise.all([ring.end(), removeAll(servers)]));

  it('agree when it is direct, in a pipeline', async () => {
    expectSame(await repliesAt(master.host, master.port, true));
  });

  it('agree when it is forwarded', async () => {
    expectSame(await repliesAt(replica.host, replica.port, false));
  });

  it('agree when a read behind writes is forwarded as a transaction', async () => {
    expectSame(await repliesAt(replica.host, replica.port, true));
  });

  it('agree when a slave takes it from its input buffer, or dispatches it', async () => {
    expectSame(await repliesAt(HOST, (await ring.where('a')).owner.port, false));
  });

  it('agree when a follower answers reads', async () => {
    const [follower] = (await ring.where('a')).copies;
    // Clients read at the owner and at the follower by turns.
    for (let client = 0; client < 2; client += 1) expectSame(await repliesAt(HOST, ring.ports.port, false));
    expect(await ring.readsAsFollower(follower.id)).to.be.above(100);
  });
});
