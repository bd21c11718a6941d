/** Passwords and users in a cluster of real processes: at the gateway, at the slaves, and at the HTTP port. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { expect } from 'chai';
import { Cluster, Redis } from 'ioredis';

import { ClusterProcesses, HOST } from '../../../support/processes/cluster-processes.ts';
import { RawClient } from '../../../support/fakes/echo-server.ts';
import { PATIENCE_MS, Program, until } from '../../../support/processes/program.ts';

const NEEDED = /NOAUTH/;

describe('a cluster with passwords', () => {
  const dir = mkdtempSync(join(tmpdir(), 'piazza-users-'));
  const fileOf = (name: string, ...lines: readonly string[]): string => {
    const file = join(dir, name);
    writeFileSync(file, `${lines.join('\n')}\n`, { mode: 0o600 });
    return file;
  };
  const clients: (Redis | Cluster)[] = [];
  let cluster: ClusterProcesses;

  const connected = <Client extends Redis | Cluster>(client: Client): Client => {
    clients.push(client);
    return client.on('error', () => undefined) as Client;
  };
  const clientAt = (port: number, password = 'first', username = 'default'): Redis =>
    connected(new Redis({ host: HOST, port, password, username, retryStrategy: () => undefined }));
  const errorOf = (promise: Promise<unknown>): Promise<string> =>
    promise.then(
      () => '',
      (error: unknown) => String(error),
    );

  before(async () => {
    const shared = ['--secret-file', fileOf('secret', 's'.repeat(44)), '--allow-flush', 'yes'];
    cluster = await ClusterProcesses.start({
      slaves: 2,
      password: 'first',
      // With many partitions, a command on all keys takes many steps.
      coordination: [...shared, '--partitions', '256', '--password-file', fileOf('password', 'first')],
      slave: shared,
    });
  });

  after(async () => {
    for (const client of clients) client.disconnect();
    await cluster?.end();
    rmSync(dir, { recursive: true });
  });

  it('answers nobody who has not logged in, at any port', async () => {
    const { port, readPort } = cluster.location('s1');
    for (const at of [cluster.ports.port, port, readPort]) {
      const stranger = connected(new Redis({ host: HOST, port: at, retryStrategy: () => undefined }));
      expect(await errorOf(stranger.get('k'))).to.match(NEEDED);
      const long = await RawClient.connect(at);
      long.send(['GET', 'k'.repeat(20_000)]);
      expect(await long.gone()).to.equal('-ERR Protocol error: unauthenticated bulk length\r\n');
      expect(await errorOf(clientAt(at, 'wrong').ping())).to.match(/WRONGPASS|NOAUTH/);
    }
    const page = await fetch(`http://${HOST}:${cluster.ports.httpPort}/status`);
    expect([page.status, page.headers.get('www-authenticate')]).to.deep.equal([
      401,
      'Basic realm="Piazza", charset="UTF-8"',
    ]);
  });

  it('serves those who have: the libraries, piazza-client, and a browser', async () => {
    const whole = connected(
      new Cluster([{ host: HOST, port: cluster.location('s1').port }], {
        redisOptions: { password: 'first' },
        slotsRefreshTimeout: PATIENCE_MS,
      }),
    );
    for (const key of ['a', 'b', 'c']) expect(await whole.set(key, '1')).to.equal('OK');
    expect(await clientAt(cluster.ports.port).mget('a', 'b', 'c')).to.deep.equal(['1', '1', '1']);
    const connect = ['--connect', `${HOST}:${cluster.ports.port}`];
    const ours = new Program('piazza-client', [
      ...connect,
      '--json',
      '--password-file',
      join(dir, 'password'),
      'get',
      'a',
    ]);
    expect([(await ours.ended).status, ours.lines]).to.deep.equal([
      0,
      ['{"key":"a","value":"1","encoding":"utf8"}'],
    ]);
    const theirs = new Program('piazza-client', [...connect, 'get', 'a']);
    expect([(await theirs.ended).status, theirs.errors]).to.deep.equal([
      1,
      ['NOAUTH Authentication required.'],
    ]);
    const asked = await fetch(`http://${HOST}:${cluster.ports.httpPort}/commands`, {
      method: 'POST',
      headers: { 'content-type': 'application/json', authorization: `Basic ${btoa('default:first')}` },
      body: '[["GET","a"]]',
    });
    expect(await asked.json()).to.deep.equal(['1']);
  });

  it('changes what a user may do at every server before the change is answered', async () => {
    const admin = clientAt(cluster.ports.port);
    await admin.call('ACL', 'SETUSER', 'app', 'on', '>pw', '~app:*', '+@read', '+@write');
    const ports = [cluster.ports.port, cluster.location('s1').port, cluster.location('s2').port];
    const apps = ports.map((port) => clientAt(port, 'pw', 'app'));
    for (const app of apps) {
      expect(await errorOf(app.get('a'))).to.contain('NOPERM No permissions to access a key');
      expect(await errorOf(app.get('app:1'))).to.match(/^(|.*MOVED.*)$/);
      expect(await app.keys('*')).to.deep.equal([]);
    }
    await admin.call('ACL', 'SETUSER', 'app', '-get');
    for (const app of apps)
      expect(await errorOf(app.get('app:1'))).to.contain(
        "NOPERM User app has no permissions to run the 'get' command",
      );
  });

  for (const [command, place] of [
    ['KEYS none*', 'the gateway'],
    ['FLUSHDB', 'the gateway'],
    ['FLUSHDB', 's1'],
  ] as const)
    it(`answers the deletion of a user only when its ${command} at ${place} has ended`, async () => {
      const admin = clientAt(cluster.ports.port);
      await admin.call('ACL', 'SETUSER', 'gone', 'on', '>pw', '~*', '+@all');
      const port = place === 'the gateway' ? cluster.ports.port : cluster.location(place).port;
      const [user, witness] = [clientAt(port, 'pw', 'gone'), clientAt(port)];
      await Promise.all([admin.select(1), user.select(1), witness.ping()]);
      await Promise.all(Array.from({ length: 5_000 }, (_, at) => admin.set(`${at}`, '')));
      const [name = '', ...args] = command.split(' ');
      // Both leave in one packet, so the command has begun when the PING is answered.
      user.stream.cork();
      const [begun, ended] = [user.ping(), user.call(name, ...args).catch(String)];
      user.stream.uncork();
      await begun;
      // A busy machine may not confirm in time, and says so.
      await until('it is deleted', async () => (await errorOf(admin.call('ACL', 'DELUSER', 'gone'))) === '');
      const end = await Promise.race([ended, witness.ping()]);
      // The deletion can overtake a command that still waits for its round.
      const isRefused = end === 'ReplyError: NOPERM there is no such user any more';
      if (isRefused) expect(await admin.dbsize()).to.equal(5_000);
      else expect(end).to.deep.equal(name === 'KEYS' ? [] : 'OK');
    });

  it('replaces the password without an error at any client', async () => {
    const steady = clientAt(cluster.ports.port);
    const accepts = async (password: string): Promise<boolean> =>
      (await errorOf(clientAt(cluster.location('s2').port, password).ping())) === '';
    await steady.call('MULTI');
    await steady.set('a', '2');
    fileOf('password', 'first', 'second');
    await until('the new password is right', () => accepts('second'));
    expect([await accepts('first'), await steady.call('EXEC')]).to.deep.equal([true, ['OK']]);
    fileOf('password', 'second');
    await until('the old password is wrong', async () => !(await accepts('first')));
    expect(await steady.get('a')).to.equal('2');
  });

  it('tells who has given an order, and remembers the users', async () => {
    await cluster.killCoordination();
    await cluster.startCoordination();
    const admin = clientAt(cluster.ports.port, 'second');
    expect(await admin.call('ACL', 'USERS')).to.deep.equal(['app', 'default']);
    expect(await errorOf(admin.call('PIAZZA', 'FORGET', 's1'))).to.contain('drain it instead');
    const eventsNow = async (): Promise<string> => String(await admin.call('PIAZZA', 'EVENTS'));
    const order = /default at 127\.0\.0\.1:\d+: forget s1/;
    await until('the order is among the events', async () => order.test(await eventsNow()));
    const events = await eventsNow();
    expect(events).to.match(/the gateway refused to log in \\"default\\" from 127\.0\.0\.1/);
    expect(events).to.match(/default at 127\.0\.0\.1:\d+: change user app/);
    expect(events).not.to.match(/second|pw/);
  });
});
