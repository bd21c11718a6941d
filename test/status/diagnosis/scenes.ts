/** A healthy cluster of three machines as the doctor sees it, in which a test plants a fault. */
import { diagnose } from '../../../src/status/diagnosis/diagnosis.ts';
import { networkFindings } from '../../../src/status/diagnosis/network.ts';
import {
  type Observations,
  probeName,
  probesOf,
  type Reach,
} from '../../../src/status/diagnosis/observations.ts';
import { emptyHistogram, observe } from '../../../src/common/histogram.ts';
import type { ClusterEvent, ServerStatus, SlaveStatus, Status } from '../../../src/common/message/admin.ts';
import type { Usage } from '../../../src/common/message/usage.ts';

export const GIB = 1_024 ** 3;
export const HOUR_MS = 3_600_000;
export const NOW = 1_000 * HOUR_MS;

export const GUARDS = { isExposed: true, needsLogin: true, isProtected: true };

const USAGE: Usage = {
  guards: GUARDS,
  memoryBytes: GIB / 8,
  memoryLimitBytes: GIB,
  uptimeMs: HOUR_MS,
  clients: 3,
  commands: 20_000,
  clientCommands: 10_000,
  errors: [],
  unknownCommands: [],
  disk: { totalBytes: 100 * GIB, freeBytes: 50 * GIB },
  dataBytes: GIB,
  fsyncMs: 8,
  clockOffsetMs: 0,
};

/** So many writes to the log have each taken so long. */
export function fsyncs(count: number, ms: number): Partial<Usage> {
  const fsyncDurations = emptyHistogram();
  for (let done = 0; done < count; done += 1) observe(fsyncDurations, ms);
  return { fsyncMs: ms, fsyncDurations };
}

interface MachineChange {
  readonly usage?: Partial<Usage>;
  readonly slave?: Partial<SlaveStatus>;
  readonly server?: Partial<ServerStatus>;
}

/** The machine `a` leads, and is the master. */
export interface Scene {
  readonly a?: MachineChange;
  readonly b?: MachineChange;
  readonly c?: MachineChange;
  readonly status?: Partial<Status>;
  readonly events?: readonly Partial<ClusterEvent>[];
  /** All other ports are open. */
  readonly reaches?: Readonly<Record<string, Reach>>;
}

const NAMES = ['a', 'b', 'c'] as const;

export const DOWN = { slave: { state: 'dead', usage: undefined }, server: { state: 'down' } } as const;

const ALL = { partitions: 1, keys: 5 };
const NOTHING = { partitions: 0, keys: 0 };

export const statusOf = (scene: Scene = {}): Status => ({
  epoch: 4,
  replication: 'successor',
  replicas: 3,
  partitions: 1,
  state: 'healthy',
  slaves: NAMES.map((id) => ({
    id: `${id}-6379`,
    pid: 1,
    address: `${id}:6379`,
    peerAddress: `${id}:16380`,
    state: 'alive',
    version: '1.0.0',
    commands: 9,
    own: id === 'a' ? ALL : NOTHING,
    previous: id === 'a' ? NOTHING : ALL,
    usage: { ...USAGE, ...scene[id]?.usage },
    ...scene[id]?.slave,
  })),
  machines: NAMES.map((id) => ({
    address: `${id}:6379`,
    servers: [
      {
        address: `${id}:16379`,
        state: id === 'a' ? 'leads' : 'standby',
        slave: `${id}-6379`,
        ...scene[id]?.server,
      },
    ],
    slaves: [`${id}-6379`],
  })),
  healing: { partitions: 0, copiedBytes: 0, bytesPerSecond: 0 },
  coordination: { pid: 1, uptimeMs: HOUR_MS, version: '1.0.0' },
  waiting: { partitions: 0, readOnly: 0, sinceMs: 0 },
  journal: { keepers: NAMES.map((id) => `${id}:16379`), away: 0, critical: [] },
  safety: { isSafe: true },
  lastBackupAt: NOW - 23 * HOUR_MS,
  ...scene.status,
});

export function observationsOf(scene: Scene): Observations {
  const status = statusOf(scene);
  const names = probesOf(status, false).map(({ protocol, address }) => probeName(protocol, address));
  const event = { at: NOW - 60_000, level: 'warn', kind: 'started', text: '' } as const;
  return {
    status,
    events: (scene.events ?? []).map((one, at) => ({ number: at + 1, ...event, ...one })),
    reaches: new Map(names.map((name) => [name, scene.reaches?.[name] ?? 'open'])),
    now: NOW,
    timeOfDay: () => '14:02',
  };
}

export const linesOf = (scene: Scene): readonly string[] =>
  diagnose(observationsOf(scene), networkFindings).findings.map(
    ({ level, check, text, advice }) => `${level} ${check}: ${text} → ${advice}`,
  );
