/**
 * Every way into a server, and who gets in there. `doors-trials.ts` tries it all, and docs/security.md has it in short.
 *
 *     in        no guard refuses            closed     no connection, or no reply but that it needs TLS
 *     NOAUTH …  the error of Redis          401, 403   the status of HTTP
 *     internal  only servers may send it
 */

/**
 *     none           protected mode
 *     password       one for clients, and one for the Sentinel port
 *     users          a users file; TLS is offered, and plain text allowed
 *     tls            a users file, and TLS only
 *     certificates   mutual TLS is the only guard: no password, and no protected mode
 */
export const ACCESSES = ['none', 'password', 'users', 'tls', 'certificates'] as const;
export type Access = (typeof ACCESSES)[number];

/**
 * The columns. `wrong` has a wrong password, or a certificate of another authority. `guest` may read other keys, and `monitor`
 * the status. `plain` has the right password, but does not use TLS.
 */
export const IDENTITIES = ['nobody', 'wrong', 'guest', 'monitor', 'right', 'plain'] as const;
export type Identity = (typeof IDENTITIES)[number];

/** The outcomes from loopback, and those from another machine if they differ. */
type Guard = Readonly<Record<Access, readonly [near: string, far?: string]>>;

const data: Guard = {
  none: ['in in NOPERM NOPERM in in', 'DENIED DENIED NOPERM NOPERM DENIED DENIED'],
  password: ['NOAUTH NOAUTH NOPERM NOPERM in in'],
  users: ['NOAUTH NOAUTH NOPERM NOPERM in in'],
  tls: ['NOAUTH NOAUTH NOPERM NOPERM in closed'],
  certificates: ['closed closed NOPERM NOPERM in closed'],
};

const encrypted: Guard = { ...data, users: data.tls };

/** It has no TLS: the permissions of its file take that place. */
const unix: Guard = { ...data, tls: data.users, certificates: [data.none[0]] };

const anybody: Guard = {
  none: ['in in in in in in'],
  password: ['in in in in in in'],
  users: ['in in in in in in'],
  tls: ['in in in in in closed'],
  certificates: ['closed closed in in in closed'],
};

const sentinel: Guard = { ...anybody, password: ['NOAUTH NOAUTH NOAUTH NOAUTH in in'] };

const probe: Guard = { ...anybody, users: anybody.tls, certificates: anybody.tls };

const page: Guard = {
  none: ['in in 403 in in in', '403 403 403 in 403 403'],
  password: ['401 401 403 in in in'],
  users: ['401 401 403 in in closed'],
  tls: ['401 401 403 in in closed'],
  certificates: ['403 403 403 in in closed'],
};

/** Commands are run as the visitor. */
const command: Guard = {
  none: ['in in 403 NOPERM in in', '403 403 403 NOPERM 403 403'],
  password: ['401 401 403 NOPERM in in'],
  users: ['401 401 403 NOPERM in closed'],
  tls: ['401 401 403 NOPERM in closed'],
  certificates: ['403 403 403 NOPERM in closed'],
};

const everywhere = (outcomes: string): Guard => ({
  none: [outcomes],
  password: [outcomes],
  users: [outcomes],
  tls: [outcomes],
  certificates: [outcomes],
});

/** It refuses every real login. */
const logout: Guard = {
  ...everywhere('401 401 401 401 401 closed'),
  none: ['401 401 401 401 401 401'],
  password: ['401 401 401 401 401 401'],
};

/** Only the secret opens it. */
const peers = everywhere('closed closed closed closed closed closed');

export const GUARDS = { data, encrypted, unix, anybody, sentinel, probe, page, command, logout, peers };
export type GuardName = keyof typeof GUARDS;

/** In protected mode Valkey hangs up on other machines, even if a user has a password. */
export const VALKEY_PROTECTED = 'DENIED DENIED DENIED DENIED DENIED DENIED';

export interface Door {
  readonly name: string;
  /** `chosen`: by the system. */
  readonly port: number | 'chosen' | 'unix';
  /** `http`: each route has its own. */
  readonly guard: GuardName | 'http';
  /** The only access with which it exists. */
  readonly with?: Access;
}

export interface Shape {
  readonly doors: readonly Door[];
  /** The heartbeat port, and the sockets from which slaves send heartbeats. */
  readonly udpSockets: number;
}

const ofRedis: readonly Door[] = [
  { name: 'client port', port: 6379, guard: 'data' },
  { name: 'TLS port', port: 6380, guard: 'encrypted', with: 'users' },
  { name: 'Unix socket', port: 'unix', guard: 'unix' },
];

const ofMachine = (coordination: Door['port'], slave: Door['port']): readonly Door[] => [
  ...ofRedis,
  { name: 'read port', port: 16_381, guard: 'data' },
  { name: 'Sentinel port', port: 26_379, guard: 'sentinel' },
  { name: 'HTTP port', port: 6459, guard: 'http' },
  { name: 'peer port', port: coordination, guard: 'peers' },
  { name: "slave's peer port", port: slave, guard: 'peers' },
];

const ofSlave = (port: number): readonly Door[] => [
  { name: 'slave', port, guard: 'data' },
  { name: "slave's read port", port: port + 1_000, guard: 'data' },
  { name: "slave's peer port", port: port + 10_000, guard: 'peers' },
];

/** Of `three`, these are the doors of each machine. */
export const SHAPES = {
  one: { doors: ofMachine('chosen', 'chosen'), udpSockets: 2 },
  three: { doors: ofMachine(16_379, 16_380), udpSockets: 2 },
  ring: {
    doors: [
      { name: 'gateway', port: 7000, guard: 'data' },
      { name: 'Sentinel port', port: 27_000, guard: 'sentinel' },
      { name: 'HTTP port', port: 7080, guard: 'http' },
      { name: 'peer port', port: 17_000, guard: 'peers' },
      ...ofSlave(7001),
      ...ofSlave(7002),
      // Any other node port is open only beside a ring's gateway.
      { name: "slave's node port", port: 'chosen', guard: 'data' },
    ],
    udpSockets: 3,
  },
  valkey: { doors: ofRedis, udpSockets: 0 },
} as const satisfies Readonly<Record<string, Shape>>;
export type ShapeName = keyof typeof SHAPES;

const each = <Value>(names: string, value: Value): readonly (readonly [string, Value])[] =>
  names.split(' ').map((name) => [name, value]);

export const ROUTES: ReadonlyMap<string, GuardName> = new Map([
  ...each<GuardName>('/healthz /readyz /safez /metrics', 'probe'),
  ...each<GuardName>(
    '/ /status /live /recording /servers /visitor /lab /style.css /ring.js /charts.js /data.js /tree.css /tree.js /reports.js /lab.css /lab.js /world.js',
    'page',
  ),
  ...each<GuardName>('/commands /console', 'command'),
  ['/logout', 'logout'],
]);

/**
 * The outcomes of `PIAZZA name` for nobody, guest, monitor and the right identity. The second ones are those
 * at a slave, if they differ.
 */
export const SUBCOMMANDS: ReadonlyMap<string, readonly [gateway: string, slave?: string]> = new Map([
  ...each<[string]>('status events', ['NOAUTH NOPERM in in']),
  ...each<[string]>('where ring keyrange keyrange_read scan cut', ['NOAUTH NOPERM NOPERM in']),
  ...each<[string]>('keyspace', ['NOAUTH in NOPERM in']),
  ...each<[string]>('drain forget veto forfeit rescue', ['NOAUTH NOPERM NOPERM in']),
  ...each<[string, string]>('snapshot archive move apply', [
    'NOAUTH NOPERM NOPERM in',
    'NOAUTH NOPERM NOPERM internal',
  ]),
  // These wrap a command, which needs the permission.
  ...each<[string]>('trace once in', ['NOAUTH NOPERM NOPERM in']),
  ...each<[string]>('help', ['NOAUTH in in in']),
  ...each<[string]>('gateway reader mesh', ['internal internal internal internal']),
  ...each<[string]>(
    'resume again heard transact batch recall written watch three as at script part scanpart keyspart cursorpart databases flush changes',
    ['NOAUTH NOPERM NOPERM internal'],
  ),
  ...each<[string]>('unwatch block await unblock delivered unblockall served', [
    'NOAUTH NOPERM NOPERM internal',
  ]),
  ...each<[string]>('indexes dictionary searchpart droppart', ['NOAUTH NOPERM NOPERM internal']),
  // It comes last, since it would keep the others from raising the rights.
  ...each<[string]>('visitor', ['in in in in']),
]);
