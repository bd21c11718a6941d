/**
 * A newly started slave gets no partitions until its ports have been reached and a heartbeat has arrived (I7).
 *
 *     registers ─► its ports are dialled ─► committed, welcome ─► a heartbeat comes ─► may be given partitions
 *                        │ unreachable                                │ none in a whole window
 *                        └──► refused for a while ◄── registers again ◄───┘ declared dead
 *
 * Otherwise a slave that advertises 127.0.0.1 could become an owner, and every command for its keys would fail. A slave
 * that merely reconnects is not dialled again. A slave that has known data is used even before its first heartbeat,
 * since it may hold the last replica of a partition.
 */
import type { SlaveId } from '../../common/ids.ts';
import type { Registration } from '../../common/message/control.ts';
import { after, type Instant } from '../../common/time.ts';
import type { SlaveRecord } from '../../common/view.ts';

/**
 * The size limit of the maps: more than a cluster has slaves. Beyond it the oldest entry is forgotten, and its slave
 * counts as new.
 */
const KEPT_MAX = 1_024;

interface Unheard {
  readonly nonce: string;
  /** Whether the slave brought no data that the cluster knows of. */
  readonly isStranger: boolean;
  /** When the slave was first refused for sending no heartbeats. */
  refusedAt: Instant | undefined;
}

/** A registration, and the source address of its link if that is known. */
export type HeardRegistration = Registration & { readonly source?: string | undefined };

export interface Newcomers {
  /** Registrations that wait until the ports have been dialled, by link. They are removed when the link closes. */
  readonly dialled: Map<number, HeardRegistration>;
  /** Slave processes that have registered but not sent a heartbeat yet. */
  readonly unheard: Map<SlaveId, Unheard>;
  /** Why each slave was last refused. The reason is reported once, however often the slave tries. */
  readonly told: Map<SlaveId, string>;
  /** Known slaves that have tried to register from another slave's address. */
  readonly movers: Set<SlaveId>;
  /** Since when each process has claimed a known slave's store from another address, by slave and nonce (I2). */
  readonly rivals: Map<string, Instant>;
}

export const noNewcomers = (): Newcomers => ({
  dialled: new Map(),
  unheard: new Map(),
  told: new Map(),
  movers: new Set(),
  rivals: new Map(),
});

/**
 * Whether the slave must be dialled first. That is not needed if the same process was reached at this address before.
 */
export const isUnreached = (
  known: SlaveRecord | undefined,
  { boot, host, port, peerPort }: Registration,
): boolean =>
  known?.boot.nonce !== boot.nonce ||
  known.host !== host ||
  known.port !== port ||
  known.peerPort !== peerPort;

/** Expects the first heartbeat of a slave that has registered. `before` is its previous record. */
export function expectBeat(
  { told, unheard }: Newcomers,
  { slave, boot, store }: Registration,
  before: SlaveRecord | undefined,
): void {
  told.delete(slave);
  const isHeard = before?.boot.nonce === boot.nonce && before.stage !== 'dead';
  if (!isHeard)
    keep(unheard, slave, {
      nonce: boot.nonce,
      isStranger: before?.store !== store,
      refusedAt: undefined,
    });
}

/** Notes a heartbeat, whether its slave is registered or not. Returns true for the first one since it registered. */
export function hearBeat({ unheard }: Newcomers, slave: SlaveId, nonce: string): boolean {
  return unheard.get(slave)?.nonce === nonce && unheard.delete(slave);
}

/** Whether the slave must not be given partitions yet. */
export const isOnTrial = ({ unheard }: Newcomers, slave: SlaveId): boolean =>
  unheard.get(slave)?.isStranger === true;

/**
 * How long a slave is refused after none of its heartbeats arrived. It may then try again, because it may simply have
 * missed the registration reply, which starts its heartbeats.
 */
const TURNED_AWAY_MS = 10_000;

/** Whether this slave process was declared dead before any heartbeat arrived, and must still wait to register again. */
export function isMute(
  { unheard }: Newcomers,
  { slave, boot }: Registration,
  known: SlaveRecord | undefined,
  now: Instant,
): boolean {
  const start = unheard.get(slave);
  const isDead = known === undefined || known.stage === 'dead';
  if (start?.nonce !== boot.nonce || !isDead) return false;
  start.refusedAt ??= now;
  return now < after(start.refusedAt, TURNED_AWAY_MS);
}

/**
 * Records the reason for refusing a slave. Returns whether it differs from the last reason, and so should be reported.
 */
export function isNews({ told }: Newcomers, slave: SlaveId, why: string): boolean {
  if (told.get(slave) === why) return false;
  keep(told, slave, why);
  return true;
}

/** Records that a process claims a known slave's store from another address. Returns since when it does. */
export function rivalSince({ rivals }: Newcomers, slave: SlaveId, nonce: string, now: Instant): Instant {
  const rival = `${slave} ${nonce}`;
  const since = rivals.get(rival) ?? now;
  keep(rivals, rival, since);
  return since;
}

function keep<Name, Value>(kept: Map<Name, Value>, name: Name, value: Value): void {
  kept.delete(name);
  kept.set(name, value);
  const [oldest] = kept.keys();
  if (kept.size > KEPT_MAX && oldest !== undefined) kept.delete(oldest);
}
