/** Servers with the same secret, and those without it: over real sockets, and as processes. */
import { chmodSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { connect, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { expect } from 'chai';

import { ClusterSecret } from '../../../../src/common/io/cluster-secret.ts';
import { dialLink, type Link, type LinkListener, listenLinks } from '../../../../src/common/io/link.ts';
import { createLog } from '../../../../src/common/io/log.ts';
import { HOST } from '../../../support/processes/cluster-processes.ts';
import { loadedCluster } from '../../../support/processes/loaded-cluster.ts';
import { freePort } from '../../../support/processes/free-port.ts';
import { PATIENCE_MS, Program, until } from '../../../support/processes/program.ts';
import { isWhole } from '../../../support/wholeness.ts';

const OLD = 'o'.repeat(44);
const NEW = 'n'.repeat(44);

describe('a link with a secret', () => {
  const dir = mkdtempSync(join(tmpdir(), 'piazza-secret-'));
  const log = createLog({ format: 'text', level: 'error', name: 'secret' });
  const secretOf = (name: string, ...lines: readonly string[]): ClusterSecret => {
    const file = join(dir, name);
    writeFileSync(file, lines.join('\n'), { mode: 0o600 });
    return new ClusterSecret(file, log);
  };
  const heard: string[] = [];
  const troubles: string[] = [];
  let listener: LinkListener;
  const dial = (secret?: ClusterSecret): Promise<Link> =>
    dialLink({
      host: HOST,
      port: listener.port,
      timeoutMs: PATIENCE_MS,
      secret,
      handler: () => ({ frames: () => undefined, closed: () => undefined }),
    });

  before(async () => {
    listener = await listenLinks({
      host: HOST,
      port: 0,
      secret: secretOf('both', OLD, NEW),
      trouble: (why) => troubles.push(why),
      accepted: () => ({
        frames: (_, frames) => heard.push(...frames.map(String)),
        closed: () => undefined,
      }),
    });
  });

  after(async () => {
    await listener.close();
    rmSync(dir, { recursive: true });
  });

  it('opens for whoever has saved the secret in another way', async () => {
    const before = heard.length;
    const args = [`\ufeff${NEW}\r`, `  ${NEW}`, `\n${NEW}`];
    for (const arg of args) (await dial(secretOf('saved', arg))).send(Buffer.from(NEW));
    await until('all are heard', () => heard.length === before + args.length);
    heard.length = before;
  });

  it('opens for whoever knows any of the secrets', async () => {
    for (const arg of [OLD, NEW]) (await dial(secretOf(arg, arg))).send(Buffer.from(arg));
    await until('both are heard', () => heard.length === 2);
    expect(heard).to.have.members([OLD, NEW]);
  });

  it('is told at once that the other server has no secret', async () => {
    const handler = { frames: () => undefined, closed: () => undefined };
    const place = { host: '127.0.0.1', port: 0 };
    const plain = await listenLinks({ ...place, accepted: () => handler });
    const target = { ...place, port: plain.port, timeoutMs: PATIENCE_MS, secret: secretOf('ours', NEW) };
    const error = await dialLink({ ...target, handler: () => handler }).catch(String);
    await plain.close();
    expect(error).to.contain('it hung up before the connection was encrypted');
  });

  it('does not open for others, and both sides say why', async () => {
    const error: unknown = await dial(secretOf('wrong', 'w'.repeat(44))).catch((reason: unknown) => reason);
    expect(String(error)).to.contain('give both servers the same --secret-file');
    (await dial()).send(Buffer.from('plain'));
    await until('both are refused', () => troubles.length === 2);
    for (const trouble of troubles) expect(trouble).to.match(/refused .*127\.0\.0\.1, which does not know/);
  });

  it('opens although strangers have taken all places', async () => {
    const strangers = Array.from({ length: 4_200 }, () =>
      connect({ host: HOST, port: listener.port })
        .on('error', () => undefined)
        .resume(),
    );
    await until('the places are taken', () => strangers.some(({ destroyed }) => destroyed));
    heard.length = 0;
    (await dial(secretOf('new', NEW))).send(Buffer.from('hello'));
    await until('it is heard', () => heard.includes('hello'));
    for (const stranger of strangers) stranger.destroy();
  });

  it('does not stay open for somebody who says nothing', async () => {
    const silent = connect({ host: HOST, port: listener.port }).resume();
    await until('it is closed', () => silent.destroyed);
  });

  it('waits for a busy machine that has taken the connection, if it is told to', async () => {
    const [timeoutMs, busyMs] = [2_000, 2_500];
    const busy = createServer((socket) => {
      const answer = (): void => void socket.pipe(connect({ host: HOST, port: listener.port })).pipe(socket);
      setTimeout(answer, busyMs);
      socket.on('error', () => undefined);
    });
    const port = await freePort();
    await new Promise<void>((resolve) => busy.listen(port, HOST, resolve));
    const dialBusy = (handshakeMs?: number): Promise<Link> =>
      dialLink({
        host: HOST,
        port,
        timeoutMs,
        handshakeMs,
        secret: secretOf('new', NEW),
        handler: () => ({ frames: () => undefined, closed: () => undefined }),
      });
    expect(String(await dialBusy().catch(String))).to.contain(`within ${timeoutMs} ms`);
    const link = await dialBusy(PATIENCE_MS);
    expect(link.isOpen).to.equal(true);
    link.destroy();
    busy.close();
  });

  it('shows nothing to somebody in between', async () => {
    const seen: Buffer[] = [];
    const between = createServer((socket) => {
      const onward = connect({ host: HOST, port: listener.port });
      for (const [from, to] of [
        [socket, onward],
        [onward, socket],
      ] as const)
        from
          .on('error', () => undefined)
          .on('data', (bytes: Buffer) => {
            seen.push(bytes);
            to.write(bytes);
          });
      socket.on('close', () => onward.destroy());
    });
    const port = await freePort();
    await new Promise<void>((resolve) => between.listen(port, HOST, resolve));
    heard.length = 0;
    const link = await dialLink({
      host: HOST,
      port,
      timeoutMs: PATIENCE_MS,
      secret: secretOf('new', NEW),
      handler: () => ({ frames: () => undefined, closed: () => undefined }),
    });
    link.send(Buffer.from('a private value'));
    await until('it has arrived', () => heard.includes('a private value'));
    link.destroy();
    between.close();
    const bytes = Buffer.concat(seen);
    expect([bytes.length > 100, bytes.includes('private'), bytes.includes(NEW)]).to.deep.equal([
      true,
      false,
      false,
    ]);
  });

  it('needs a file that others cannot read, with secrets that are long enough', () => {
    const file = join(dir, 'open');
    writeFileSync(file, OLD);
    chmodSync(file, 0o644);
    expect(() => new ClusterSecret(file, log)).to.throw(`run "chmod 600 ${file}"`);
    for (const lines of [[], [OLD, 'short']])
      expect(() => secretOf('bad', ...lines)).to.throw('32 characters or more');
  });
});

describe('a cluster with a secret, under load', () => {
  const dir = mkdtempSync(join(tmpdir(), 'piazza-secret-'));
  const file = join(dir, 'secret');
  const write = (...lines: readonly string[]): void => writeFileSync(file, lines.join('\n'), { mode: 0o600 });
  write(OLD);
  const options = ['--secret-file', file];
  const start = loadedCluster({ coordination: options, slave: options });

  after(() => rmSync(dir, { recursive: true }));

  it('lets nobody in without it, and is given another one without an error', async () => {
    const { cluster, load } = await start();
    load.start();
    const servers = [cluster.coordination, ...cluster.ids.map((id) => cluster.slave(id))];
    for (const lines of [[OLD, NEW], [NEW, OLD], [NEW]]) {
      const marks = servers.map(({ errors }) => errors.length);
      write(...lines);
      await until('all have read it', () =>
        servers.every(({ errors }, at) => errors.slice(marks[at]).join().includes('has changed: the secret')),
      );
      await load.goOn();
    }
    await cluster.kill('s2');
    await cluster.startSlave('s2');
    await cluster.reach('healthy with a slave that knows only the new one', isWhole(4));
    await load.stop();
    await load.readAll();
    expect(load.ledger.violations, load.summary).to.deep.equal([]);

    const stranger = new Program('slave-server', [
      '--id',
      'stranger',
      '--dir',
      join(dir, 'stranger'),
      '--coordination',
      `${HOST}:${cluster.ports.peerPort}`,
    ]);
    await until('it is told why', () =>
      stranger.tail.includes('if it has a --secret-file, this server needs'),
    );
    await stranger.kill();
    const { slaves } = await cluster.status();
    expect(slaves.map(({ id }) => id)).to.not.include('stranger');
  });
});
