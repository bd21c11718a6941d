/** All gateways of a ring are one server to their clients, and the ring saves its settings. */
import { join } from 'node:path';

import { expect } from 'chai';

import { Asker, askOnce } from '../../support/clients/asking.ts';
import { actAsOneServer, type Place } from '../../support/clients/one-server.ts';
import { ClusterProcesses, HOST } from '../../support/processes/cluster-processes.ts';
import { PATIENT } from '../../support/processes/patient.ts';
import { Program, until } from '../../support/processes/program.ts';

const ANY_PORTS = ['--port', '0', '--peer-port', '0', '--http-port', '0'];

describe('two gateways of a ring', () => {
  let cluster: ClusterProcesses;
  let added: Program;
  let first: Place, second: Place, slave: Place;

  before(async () => {
    const ring = ['--partitions', '4', ...PATIENT];
    cluster = await ClusterProcesses.start({ slaves: 1, coordination: ring, startsAs: 'degraded' });
    const joining = ['--gateway-only', 'yes', '--coordination', `${HOST}:${cluster.ports.peerPort}`];
    const dir = ['--dir', join(cluster.dir, 'gateway')];
    added = new Program('coordination-server', [...ring, ...joining, ...dir, ...ANY_PORTS]);
    const port = Number(/ port=(\d+)/.exec(await added.line('ready '))[1]);
    [first, second, slave] = [cluster.ports.port, port, cluster.location('s1').port].map((one) => ({
      host: HOST,
      port: one,
    }));
    await until('it has joined', async () => (await askOnce(second, 'SET k 1')) === '+OK');
  });

  after(async () => {
    await added.kill();
    await cluster.end();
  });

  actAsOneServer(() => [first, second, slave]);

  it('write the lines of a script without keys to their log', async () => {
    expect(await askOnce(second, "EVAL redis.log(redis.LOG_WARNING,'hello') 0")).to.equal('$-1');
    await until('it is logged', () => added.errors.some((line) => line.includes('hello')));
  });

  it('close idle clients everywhere', async () => {
    const idle = await Promise.all([first, second, slave].map((place) => Asker.at(place)));
    expect(await askOnce(first, 'CONFIG SET timeout 1')).to.equal('+OK');
    await Promise.all(idle.map(({ closed }) => closed));
    expect(await askOnce(second, 'CONFIG SET timeout 0')).to.equal('+OK');
  });

  it('limit strings and the number of clients', async () => {
    const only = await Asker.at(second);
    expect(await askOnce(first, 'CONFIG SET proto-max-bulk-len 1mb maxclients 1')).to.equal('+OK');
    expect(await only.ask('SETRANGE long 2000000 x')).to.include('exceeds maximum allowed size');
    expect(await askOnce(second, 'PING')).to.equal('-ERR max number of clients reached');
    expect(await only.ask('CONFIG SET maxclients 100')).to.equal('+OK');
    only.close();
  });

  it('keep what CONFIG REWRITE has saved, and nothing later, when all servers are killed', async () => {
    expect(await askOnce(first, 'CONFIG SET notify-keyspace-events Ex')).to.equal('+OK');
    expect(await askOnce(second, 'CONFIG REWRITE')).to.equal('+OK');
    expect(await askOnce(slave, 'CONFIG SET slowlog-max-len 7', 'CONFIG REWRITE')).to.equal('+OK');
    expect(await askOnce(first, 'CONFIG SET slowlog-max-len 8')).to.equal('+OK');
    await Promise.all([added.kill(), cluster.killAll()]);
    await cluster.startAll();
    for (const place of [first, slave])
      expect(await askOnce(place, 'CONFIG GET notify-keyspace-events slowlog-max-len')).to.equal(
        '*4 $22 notify-keyspace-events $2 xE $15 slowlog-max-len $1 7',
      );
  });
});
