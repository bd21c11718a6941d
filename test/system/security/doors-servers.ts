/** Starts the servers of `doors-table.ts`, each machine in a network namespace of its own, and has the credentials for them. */
import { randomBytes } from 'node:crypto';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type ConnectionOptions, createSecureContext } from 'node:tls';

import { ClusterSecret } from '../../../src/common/io/cluster-secret.ts';
import { createLog } from '../../../src/common/io/log.ts';
import { Authority, type CertificateFiles } from '../../support/certificates.ts';
import type { Caller } from '../../support/doors/knocks.ts';
import { PATIENT } from '../../support/processes/patient.ts';
import type { Access, Identity, ShapeName } from './doors-table.ts';

export const ADDRESSES = {
  one: '10.0.0.1',
  a: '10.0.0.2',
  b: '10.0.0.3',
  c: '10.0.0.4',
  ring: '10.0.0.5',
  valkey: '10.0.0.6',
  far: '10.0.0.9',
};
export type MachineName = keyof typeof ADDRESSES;

export const MACHINES: Readonly<Record<ShapeName, readonly [MachineName, ...MachineName[]]>> = {
  one: ['one'],
  three: ['a', 'b', 'c'],
  ring: ['ring'],
  valkey: ['valkey'],
};

const PASSWORD = 'open-sesame';

/** Where there is no users file, they are made with ACL SETUSER. */
export const usersAt = (machine: MachineName): readonly string[] => [
  `guest on >${PASSWORD} ~guest:* +@read +@connection`,
  `monitor on >${PASSWORD} +info${machine === 'valkey' ? '' : ' +piazza|status +piazza|events'}`,
];

/** Always the same wrong password, which the login throttle counts once. */
const LOGINS: Readonly<Record<Identity, Caller['login']>> = {
  nobody: undefined,
  wrong: ['default', 'open-barley'],
  guest: ['guest', PASSWORD],
  monitor: ['monitor', PASSWORD],
  right: ['default', PASSWORD],
  plain: ['default', PASSWORD],
};

export const hasUsersFile = (access: Access): boolean => access === 'users' || access === 'tls';
const hasTls = (access: Access): boolean => access !== 'none' && access !== 'password';

export class Credentials {
  readonly #dir = mkdtempSync(join(tmpdir(), 'piazza-doors-'));
  readonly #authority = new Authority(this.#dir);
  readonly #server = this.#authority.sign('server');
  readonly #bare = this.#clientWith(undefined);
  readonly #own = this.#clientWith(this.#authority.sign('client'));
  readonly #foreign = this.#clientWith(new Authority(this.#dir, 'foreign').sign('stranger'));
  readonly #secret = this.#write('secret', randomBytes(32).toString('hex'));
  readonly #otherSecret = this.#write('other-secret', randomBytes(32).toString('hex'));
  readonly #password = this.#write('password', PASSWORD);

  of(identity: Identity, access: Access): Pick<Caller, 'tls' | 'login'> {
    const own = identity === 'nobody' ? this.#bare : identity === 'wrong' ? this.#foreign : this.#own;
    const tls = access === 'certificates' ? own : this.#bare;
    return { tls: hasTls(access) && identity !== 'plain' ? tls : undefined, login: LOGINS[identity] };
  }

  /** As a server of this cluster connects, and as one of another. */
  get secrets(): readonly ConnectionOptions[] {
    const log = createLog({ name: 'test', level: 'error', format: 'text' });
    return [this.#secret, this.#otherSecret].map((file) => new ClusterSecret(file, log).dialling);
  }

  socketOf(machine: MachineName, access: Access): string {
    return join(this.#dir, `${machine}-${access}.sock`);
  }

  /** What is typed at this machine. */
  linesOf(machine: MachineName, access: Access, valkey: string): readonly string[] {
    const dir = `--dir /var/lib/${machine}-${access}`;
    const secret = `--secret-file ${this.#secret}`;
    const sentinel = access === 'password' ? `--sentinel-password ${PASSWORD}` : '';
    const redis = `--bind 0.0.0.0 --unixsocket ${this.socketOf(machine, access)} ${this.#directives(machine, access)}`;
    if (machine === 'valkey') return [`${valkey} --dir /var/lib --save '' ${redis}`];
    const patient = PATIENT.join(' ');
    const servers = MACHINES.three.map((name) => ADDRESSES[name]).join();
    if (machine !== 'ring')
      return [
        `piazza-server ${dir} ${patient} ${secret} ${sentinel} ${redis} ${machine === 'one' ? '' : `--servers ${servers}`}`,
      ];
    const all = `--host 0.0.0.0 --advertise ${ADDRESSES.ring} ${secret} ${this.#tlsOptions(access)}`;
    const users = access === 'password' ? `--password-file ${this.#password}` : '';
    const file = hasUsersFile(access) ? `--users-file ${this.#usersFile(machine)}` : '';
    return [
      `coordination-server ${dir} ${patient} ${all} --partitions 32 --sentinel-port 27000 ${sentinel} ${users} ${file}`,
      ...[7001, 7002].map(
        (port) =>
          `slave-server ${dir}-${port} ${all} --id s${port} --port ${port} --read-port ${port + 1_000} ${port === 7002 ? '--node-port 0' : ''}`,
      ),
    ];
  }

  remove(): void {
    rmSync(this.#dir, { recursive: true });
  }

  /** Valkey and `piazza-server` get the same. */
  #directives(machine: MachineName, access: Access): string {
    const { cert, key } = this.#server;
    const tls = `--tls-cert-file ${cert} --tls-key-file ${key} --tls-ca-cert-file ${this.#authority.files.cert}`;
    const users = `--aclfile ${this.#usersFile(machine)} ${tls} --tls-auth-clients no`;
    return {
      none: '',
      password: `--requirepass ${PASSWORD}`,
      users: `${users} --tls-port 6380`,
      tls: `${users} --port 0 --tls-port 6379`,
      certificates: `${tls} --port 0 --tls-port 6379 --protected-mode no`,
    }[access];
  }

  #tlsOptions(access: Access): string {
    const tls = `--tls-cert ${this.#server.cert} --tls-key ${this.#server.key}`;
    return {
      none: '',
      password: '',
      users: `${tls} --tls-only no`,
      tls,
      certificates: `${tls} --tls-client-ca ${this.#authority.files.cert} --protected-mode no`,
    }[access];
  }

  #clientWith(files: CertificateFiles | undefined): ConnectionOptions {
    const own = files && { cert: readFileSync(files.cert), key: readFileSync(files.key) };
    const secureContext = createSecureContext({ ca: readFileSync(this.#authority.files.cert), ...own });
    return { secureContext, servername: 'localhost' };
  }

  #usersFile(machine: MachineName): string {
    const users = [`default on >${PASSWORD} ~* &* +@all`, ...usersAt(machine)];
    return this.#write(`${machine}.acl`, users.map((rules) => `user ${rules}\n`).join(''));
  }

  #write(name: string, text: string): string {
    writeFileSync(join(this.#dir, name), text, { mode: 0o600 });
    return join(this.#dir, name);
  }
}
