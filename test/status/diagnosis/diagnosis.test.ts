import { expect } from 'chai';

import type { Guards } from '../../../src/common/message/usage.ts';
import {
  DOWN,
  fsyncs,
  GIB,
  GUARDS,
  HOUR_MS,
  NOW,
  linesOf,
  observationsOf,
  type Scene,
  statusOf,
} from './scenes.ts';

const unsafe = (why: string) => ({ safety: { isSafe: false, why } });
const disk = (totalGib: number, freeGib: number) => ({
  totalBytes: totalGib * GIB,
  freeBytes: freeGib * GIB,
});
const errors = (name: string, count: number) => ({ usage: { errors: [{ name, count }] } });
const guarded = (guards: Partial<Guards>) => ({ usage: { guards: { ...GUARDS, ...guards } } });
const expiringIn = (days: number) => guarded({ certificateExpiresAt: NOW + days * 24 * HOUR_MS });
const death = { kind: 'declared-dead', slave: 'b-6379', why: 'its process has exited', cause: 'exited' };
const promotion = (previousOwner: string) => ({ kind: 'promoted', shares: { 'a-6379': 1 }, previousOwner });
const B_IS_GONE = { b: DOWN, reaches: { 'tcp b:6379': 'refused' } } as const;
const everyPort = (protocol: string, port: number) =>
  Object.fromEntries(['a', 'b', 'c'].map((host) => [`${protocol} ${host}:${port}`, 'silent' as const]));

const inZones = (a: string, b: string | undefined, c: string): Scene => ({
  a: { slave: { zone: a } },
  ...(b !== undefined && { b: { slave: { zone: b } } }),
  c: { slave: { zone: c } },
});
const ZONE_SAFE = { zoneSafety: { isSafe: true } };
const ZONE_UNSAFE = { zoneSafety: { isSafe: false, why: 'so' } };

const harmless: Readonly<Record<string, Scene>> = {
  'a healthy cluster': {},
  'three zones': { ...inZones('x', 'y', 'z'), status: ZONE_SAFE },
  'an empty cluster without a backup': {
    status: { lastBackupAt: 0 },
    ...Object.fromEntries(['a', 'b', 'c'].map((id) => [id, { slave: { own: { partitions: 1, keys: 0 } } }])),
  },
  'a large disk that is nearly full of other things': { b: { usage: { disk: disk(1_000, 40) } } },
  'ports between servers that a firewall hides from here': {
    reaches: { ...everyPort('tcp', 16_379), ...everyPort('udp', 16_379) },
  },
  'errors that clients handle by themselves': { a: errors('BUSYGROUP', 5_000), b: errors('NOSCRIPT', 5_000) },
  'no password on loopback': { a: guarded({ isExposed: false, needsLogin: false, isProtected: false }) },
  'a password without protected mode': { a: guarded({ isProtected: false }) },
  'a certificate with a month left': { a: expiringIn(31) },
  'one slow fsync': { a: { usage: fsyncs(1, 900) } },
  'a few errors': { a: errors('WRONGTYPE', 99) },
  'deaths long ago': { events: [1, 2, 3].map(() => ({ ...death, at: NOW - 2 * HOUR_MS })) },
  'a refusal that was mended': {
    events: [
      { kind: 'refused', slave: 'd' },
      { kind: 'registered', slave: 'd' },
    ],
  },
};

/** Each with all that is found. */
const faults: Readonly<Record<string, readonly [Scene, ...RegExp[]]>> = {
  'a lost quorum, and nothing that a leader would have to know': [
    {
      b: DOWN,
      status: { journal: { keepers: [], away: 2, critical: [], trouble: '1 of 3 votes' } },
      reaches: { 'tcp b:6379': 'refused' },
    },
    /^error quorum: there is no quorum \(no answer from machine b:6379\) → .*force-quorum/,
  ],
  'a machine that is down': [
    { b: DOWN, status: { state: 'degraded', ...unsafe('…') }, reaches: { 'tcp b:6379': 'refused' } },
    /^error machines: machine b:6379 is down → start machine b:6379 again.*replace it/,
    /^warning replicas: some keys have fewer replicas.* → bring back the machines/,
  ],
  'a machine with another history, also after a new leader has declared it dead': [
    { ...B_IS_GONE, events: [{ kind: 'refused', slave: 'b-6379', cause: 'other-history' }, death] },
    /^error machines: there are two histories: machine b:6379 has acknowledged writes .* → keep its directory/,
  ],
  'a failover that waits, without advice to forfeit': [
    {
      status: {
        holds: [
          { reason: 'rebooted', partitions: 1, missing: ['b-6379'], present: ['a-6379'], leftMs: 90_000 },
        ],
      },
    },
    /^error replicas: the failover waits for b:6379, for another 1 min 30 s: a:6379 has lost power.* → .*forget b-6379\./,
  ],
  'a bucket that frees no space': [
    { status: { archive: { upTo: NOW, reportedAt: NOW, trouble: 'the bucket keeps versions' } } },
    /^warning archive: the bucket keeps versions → see "Buckets"/,
  ],
  'a bucket that was emptied': [
    { status: { archive: { upTo: 0, gap: { from: NOW }, reportedAt: NOW, trouble: 'it is lost' } } },
    /^warning archive: nothing can be restored → the log of piazza-archive/,
    /^warning archive: it is lost → /,
  ],
  'a machine without a zone': [
    { ...inZones('x', undefined, 'z'), status: ZONE_SAFE },
    /^warning zones: no zone is set for machine b:6379, although other servers have one → restart/,
  ],
  'a zone that is needed': [
    { ...inZones('x', 'x', 'y'), status: ZONE_UNSAFE },
    /^warning zones: not safe to lose a zone: so → /,
  ],
  'a single zone': [{ ...inZones('x', 'x', 'x'), status: ZONE_UNSAFE }, /^note zones: /],
  'a machine that is silent': [{ b: DOWN, reaches: { 'tcp b:6379': 'silent' } }, /is down → .*network/],
  'a master that has died, and who took over': [
    { ...B_IS_GONE, events: [death, promotion('b-6379')] },
    /^error machines: the master b:6379 died at 14:02, and a:6379 took over → start machine b:6379 again\. /,
  ],
  'a replica that has died long ago, and no later failover as its own': [
    { ...B_IS_GONE, events: [{ ...death, at: NOW - 30 * HOUR_MS }, promotion('c-6379')] },
    /^error machines: machine b:6379 died 30 h 0 min ago → /,
  ],
  'a machine that was stopped': [
    { ...B_IS_GONE, events: [{ kind: 'stepped-down', level: 'info', slave: 'b-6379' }] },
    /^error machines: machine b:6379 was stopped at 14:02 → /,
  ],
  'a dead machine of a ring, in the words of the ring': [
    { ...B_IS_GONE, status: { partitions: 4 } },
    /^error machines: .*piazza-client forget b-6379$/,
  ],
  'damage that was repaired': [
    { events: [{ kind: 'rebuilding', slave: 'b-6379' }] },
    /^warning damage: machine b:6379 found damaged data at 14:02, and was rebuilt .* → check its disk/,
  ],
  'maxmemory at the master, and not at one that was': [
    { a: { usage: { isOutOfMemory: true } }, b: { usage: { isOutOfMemory: true } } },
    /^error maxmemory: machine a:6379 has reached maxmemory/,
  ],
  'a machine that runs, but is cut off': [
    { b: DOWN },
    /^error machines: machine b:6379 runs, but.* → read its log/,
  ],
  'heartbeats that do not arrive': [
    {
      b: { slave: { state: 'dead' } },
      events: [
        { ...death, cause: 'udp', text: 'b declared dead: no heartbeat has arrived since it registered' },
      ],
    },
    /^error udp: machine b:6379 runs, but .*no heartbeat.* → allow UDP/,
  ],
  'a newcomer that was refused': [
    { events: [{ kind: 'refused', slave: 'd', text: 'd refused: its data belongs to another cluster' }] },
    /^warning machines: .*d refused: its data belongs/,
  ],
  'a slave that dies again and again': [
    { events: [death, death, death] },
    /^warning machines: machine b:6379 was declared dead 3 times.*process has exited/,
  ],
  'lost partitions': [
    {
      status: {
        partitions: 4,
        state: 'unavailable',
        lost: [0, 1].map((partition) => ({ partition, slaves: ['b'] })),
      },
    },
    /^error replicas: no live slave has the keys of 2 partitions → start one of the servers that had the data: b\./,
  ],
  'a cluster that has not begun': [{ status: { state: 'unavailable' } }, /^error replicas: .*no keys yet/],
  'copies that are being made': [
    {
      status: {
        partitions: 4,
        state: 'healing',
        healing: { partitions: 1, copiedBytes: 0, bytesPerSecond: 0 },
      },
    },
    /^warning replicas: 1 partition is being copied/,
  ],
  'machines of which none may be lost': [
    { status: unsafe('no majority') },
    /^warning replicas: not safe.*no majority → stop no machine/,
  ],
  'three machines of which one is sick': [
    { b: { slave: { sick: 'disk-slow' } }, status: unsafe('slave b is sick') },
    /^error fsync: /,
    /^warning replicas: not safe.* → mend or replace machine b:6379, and stop no other/,
  ],
  'no password beyond loopback': [
    { a: guarded({ needsLogin: false }), b: guarded({ needsLogin: false, isProtected: false }) },
    /^warning password: .*whoever reaches machine b:6379 can .* → .*--password-file/,
  ],
  'no password in protected mode, as a note': [
    { a: guarded({ needsLogin: false }) },
    /^note password: .*machine a:6379 → .*--password-file/,
  ],
  'certificates that have expired, or will soon': [
    { a: expiringIn(30), c: expiringIn(-1) },
    /^error certificates: the certificate of machine c:6379 has expired → replace/,
    /^warning certificates: .*machine a:6379 expires within 30 days → replace/,
  ],
  'one machine, as a note': [
    { status: { machines: statusOf({}).machines.slice(0, 1), ...unsafe('one machine') } },
    /^note replicas: not safe/,
  ],
  'copying that makes no progress': [
    {
      status: { state: 'healing', healing: { partitions: 1, copiedBytes: 0, bytesPerSecond: 0 } },
      events: [{ kind: 'healthy' }, { kind: 'not-copied', text: 'b makes no progress' }],
    },
    /^error replicas: b makes no progress → .*by TCP at a:16380, b:16380, c:16380/,
    /^warning replicas: a replica is missing or catching up/,
  ],
  'no failure of copying once a later attempt gets on': [
    {
      status: { state: 'healing', healing: { partitions: 1, copiedBytes: 0, bytesPerSecond: 1_000 } },
      events: [{ kind: 'not-copied', text: 'b makes no progress', at: NOW - 61_000 }],
    },
    /^warning replicas: a replica is missing or catching up/,
  ],
  'a failed disk': [
    { ...B_IS_GONE, events: [{ ...death, why: 'its disk failed', cause: 'disk' }] },
    /^error machines: machine b:6379 died .*because its disk failed → read its log, and mend the disk/,
  ],
  'a closed port for other slaves': [
    { reaches: { 'tcp c:16380': 'silent' } },
    /^warning ports: .*other slaves, c:16380/,
  ],
  'a wrong clock beside only the leader': [
    { b: { usage: { clockOffsetMs: 9_000 } }, c: { slave: { usage: undefined } } },
    /^warning clocks: the clocks of .*machine b:6379.* apart/,
    /^note reports: /,
  ],
  'a closed port for clients': [
    { reaches: { 'tcp c:6379': 'silent' } },
    /^warning ports: machine c:6379 is alive, but its port for clients, c:6379, does not answer/,
  ],
  'a closed port of a standby': [
    { reaches: { 'tcp c:16379': 'refused', 'udp c:16379': 'silent' } },
    /^warning ports: .*other servers, c:16379, refuses/,
  ],
  'a cluster behind a proxy, as a note': [
    { reaches: everyPort('tcp', 6_379) },
    /^note ports: none of the addresses/,
  ],
  'a machine that was down when the quorum was forced': [
    {
      b: { ...DOWN, slave: { ...DOWN.slave, previous: { partitions: 0, keys: 0 } } },
      status: { epoch: 2 ** 44 },
      reaches: { 'tcp b:6379': 'refused' },
    },
    /^error machines: machine b:6379 is down → if it was already missing .* move its directory aside/,
  ],
  'a machine that is still a member after a forced quorum, and may be the last': [
    { b: DOWN, status: { epoch: 2 ** 44 }, reaches: { 'tcp b:6379': 'refused' } },
    /^error machines: machine b:6379 is down → start machine b:6379 again/,
  ],
  'the last replica, down since a forced quorum': [
    {
      b: DOWN,
      status: { epoch: 2 ** 44, state: 'unavailable', lost: [{ partition: 0, slaves: ['b-6379'] }] },
      reaches: { 'tcp b:6379': 'refused' },
    },
    /^error replicas: .* → start one of the servers that had the data/,
    /^error machines: machine b:6379 is down → start machine b:6379 again/,
  ],
  'UDP that does not reach a standby': [
    { reaches: { 'udp c:16379': 'silent' } },
    /^warning udp: machine c:6379 answers at c:16379 by TCP, but not by UDP/,
  ],
  'several versions': [
    { c: { slave: { version: '1.1.0' } } },
    /^warning versions: .*1\.0\.0 at machine a:6379, machine b:6379; 1\.1\.0 at machine c:6379/,
  ],
  'files of a Redis among which nobody has chosen': [
    { status: { dump: 'choosing', ...unsafe('loading') } },
    /^warning loading: the machines have not yet chosen .* → .*--load-from NAME$/,
  ],
  'a move in': [
    { status: { move: { id: 'm', stage: 'in' } } },
    /^warning move: clients may only read: the move m/,
  ],
  'a machine that has not reported yet': [
    { c: { slave: { usage: undefined } } },
    /^note reports: .*not checked at machine c:6379/,
  ],
  'a wrong clock': [
    { b: { usage: { clockOffsetMs: -4_990 } } },
    /^warning clocks: the clock of machine b:6379 is 5 s behind/,
  ],
  'a wrong clock of the leader': [
    { b: { usage: { clockOffsetMs: -90_000 } }, c: { usage: { clockOffsetMs: -90_003 } } },
    /^warning clocks: the clock of machine a:6379 is 1 min 30 s ahead/,
  ],
  'a disk that fills': [
    { b: { usage: { disk: disk(100, 4) } } },
    /^warning disk: .*b:6379 has only 4.0 GiB of 100/,
  ],
  'a large disk that its data fills': [
    { b: { usage: { disk: disk(1_000, 90), dataBytes: 900 * GIB } } },
    /^warning disk: /,
  ],
  'a full disk at a replica': [
    { b: { slave: { space: 'low', sick: 'disk-full', own: { partitions: 0, keys: 0 } } } },
    /^error disk: machine b:6379 cannot be a master: its disk/,
  ],
  'a full disk': [
    { b: { slave: { space: 'low', own: { partitions: 1, keys: 0 } }, usage: { disk: disk(100, 0.5) } } },
    /^error disk: machine b:6379 refuses writes with NOSPACE: its disk has 512.0 MiB/,
  ],
  'a slow fsync': [
    { c: { usage: fsyncs(5, 230.4) } },
    /^warning fsync: fsync takes 230 ms at machine c:6379/,
  ],
  'memory at its limit': [
    { c: { usage: { memoryBytes: 0.95 * GIB } } },
    /^warning memory: machine c:6379 uses/,
  ],
  'too few replicas for a write': [
    { status: { withoutWrites: 1 } },
    /^error replicas: too few replicas are left to acknowledge a write/,
  ],
  'hung disks at most replicas, though not at the master': [
    Object.fromEntries(
      ['b', 'c'].map((id) => [
        id,
        { slave: { isHung: true, own: { partitions: 0, keys: 0 }, previous: { partitions: 1, keys: 1 } } },
      ]),
    ),
    /^error disk: machine b:6379 /,
    /^error disk: machine c:6379 /,
  ],
  'a cluster that emptied machines have founded without the one that has the data': [
    {
      c: DOWN,
      status: { slaves: observationsOf({}).status.slaves.slice(0, 2) },
      events: [
        {
          kind: 'refused',
          slave: 'd',
          cause: 'other-cluster',
          text: 'd refused: its data belongs to another cluster (1): so',
          brief: 'its data belongs to another cluster (1)',
        },
      ],
    },
    /^error machines: this may be a new, empty cluster: d refused: .* \(1\) → keep its directory/,
    /^error machines: .*c:/,
  ],
  'a silent archiver': [
    { status: { archive: { upTo: NOW - HOUR_MS, reportedAt: NOW - HOUR_MS } } },
    /^warning archive: the archive ends 1 h 0 min ago, and piazza-archive was last heard/,
  ],
  'an archiver that does not get on': [
    { status: { archive: { upTo: NOW - HOUR_MS, reportedAt: NOW } } },
    /^warning archive: the archive ends 1 h 0 min ago/,
  ],
  'a gap in the archive': [
    { status: { archive: { upTo: NOW, reportedAt: NOW, gap: { from: NOW - 90_000, to: NOW - 30_000 } } } },
    /^warning archive: a gap in the archive .* 1 min 0 s cannot be restored/,
  ],
  'an old backup': [{ status: { lastBackupAt: NOW - 30 * HOUR_MS } }, /^warning backups: .*30 h 0 min ago/],
  'no backup after a day': [
    { status: { lastBackupAt: 0 }, events: [{ at: NOW - 30 * HOUR_MS }] },
    /^warning backups: no backup/,
  ],
  'no backup on the first day, as a note': [{ status: { lastBackupAt: 0 } }, /^note backups: no backup/],
  'CROSSSLOT at several machines': [
    { a: errors('CROSSSLOT', 200), b: errors('CROSSSLOT', 3) },
    /^warning crossslot: 203 commands were refused with CROSSSLOT → .*\{tag\}/,
  ],
  'unknown commands, and not again as ERR': [
    {
      a: { usage: { unknownCommands: [{ name: 'json.get', count: 1 }] } },
      b: {
        usage: {
          errors: [{ name: 'ERR', count: 900 }],
          unknownCommands: [{ name: 'bf.exists', count: 900 }],
        },
      },
    },
    /^warning unknown-commands: .*bf.exists \(900\), json.get \(1\)/,
  ],
  'frequent errors, and rare ones as a note': [
    { a: errors('WRONGTYPE', 100), b: errors('NOAUTH', 600) },
    /^warning errors: clients got NOAUTH 600 times, in 30000 commands → .*password/,
    /^note errors: clients got WRONGTYPE/,
  ],
};

describe('the diagnosis', () => {
  for (const [name, scene] of Object.entries(harmless))
    it(`says nothing about ${name}`, () => {
      expect(linesOf(scene)).to.deep.equal([]);
    });

  for (const [name, [scene, ...patterns]] of Object.entries(faults))
    it(`finds ${name}`, () => {
      const lines = linesOf(scene);
      expect(lines, lines.join('\n')).to.have.length(patterns.length);
      patterns.forEach((pattern, at) => expect(lines[at]).to.match(pattern));
    });
});
