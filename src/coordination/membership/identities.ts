/** Checks that a registering slave really owns its id, and is not another store, an old copy or a clone (I2). */
import type { EventCause } from '../../common/message/admin.ts';
import type { Registration } from '../../common/message/control.ts';
import { after } from '../../common/time.ts';
import { isSymmetric, type SlaveRecord } from '../../common/view.ts';
import { signsOf } from '../health/signs.ts';
import { isAlive, settingsOf, type State } from '../state.ts';
import { rivalSince } from './newcomers.ts';

export interface RegistrationRefusal {
  readonly why: string;
  /** Trying again will not help. */
  readonly isFinal: boolean;
  /** The refusal lasts until an operator acts. */
  readonly needsHelp?: true;
  /** The slave's data directory must never be used again. */
  readonly isStale?: true;
  /** The slave's data directory has a diverged history, and must be preserved. */
  readonly hasOtherHistory?: true;
  readonly cause?: EventCause;
  /** A short form of `why`, without the advice on what to do. */
  readonly brief?: string;
}

export function refusalOfIdentity(
  state: State,
  known: SlaveRecord,
  message: Registration,
): RegistrationRefusal | undefined {
  // Check for an old copy or a clone first, so that its directory is marked as stale. An old copy is recognised by its
  // lower count of starts, and would otherwise be accepted after enough restarts.
  const ofStore =
    known.store === message.store
      ? (refusalOfBoot(known, message) ?? refusalOfClone(state, known, message))
      : undefined;
  const ofCopy = ofStore ?? refusalOfCopy(state, known, message);
  return ofCopy ?? (known.store === message.store ? undefined : refusalOfStranger(state, known, message));
}

function refusalOfBoot(
  known: SlaveRecord,
  { boot, registeredForMs }: Registration,
): RegistrationRefusal | undefined {
  const isReconnection = boot.count === known.boot.count && boot.nonce === known.boot.nonce;
  if (isReconnection || boot.count > known.boot.count) return undefined;
  // If this process has been registered before, a later start of its store appeared while it was running. So the cause
  // is a clone or a resumed snapshot, not a restored directory.
  const what =
    registeredForMs > 0
      ? `a later start of its store has registered from ${known.host}:${known.port}, so either that runs on a copy of its directory, or this machine was resumed from a snapshot. Stop one of the two for good. To go on with this one`
      : 'its directory was restored from an old version, which may lack newer writes';
  return {
    why: `${what}: start it again as it is, and it sets that data aside and is rebuilt, if another machine has a replica`,
    isFinal: true,
    isStale: true,
  };
}

/**
 * A known store that restarts at another address has either moved or been cloned. It waits until the earlier process is
 * declared dead, and is refused as a clone if that process still sends heartbeats one failure timeout later.
 */
function refusalOfClone(
  state: State,
  known: SlaveRecord,
  { boot, host, port }: Registration,
): RegistrationRefusal | undefined {
  const isElsewhere = boot.nonce !== known.boot.nonce && (host !== known.host || port !== known.port);
  if (!isElsewhere || !mayStillRun(state, known)) return undefined;
  const where = `${known.host}:${known.port}`;
  const since = rivalSince(state.newcomers, known.id, boot.nonce, state.now);
  if (signsOf(state.sicknesses, known).beatAt < after(since, settingsOf(state).failureTimeoutMs))
    return {
      why:
        `its store may still be in use at ${where}. If its directory is a copy, start it with an empty one. ` +
        'If it was moved, it joins by itself once that server has stopped',
      isFinal: false,
    };
  const why = `its directory is a copy of the one in use at ${where}: choose an empty directory with --dir`;
  return { why, isFinal: true, isStale: true, cause: 'clone' };
}

/**
 * A missing link proves nothing, since a new leader has no links yet. But the only slave of a `piazza-server` runs in
 * its leader's process, and so has ended with the last leader.
 */
const mayStillRun = (state: State, { id }: SlaveRecord): boolean =>
  state.grace.policy.hasOneSlave === true ? state.sessions.get(id)?.link !== undefined : isAlive(state, id);

function refusalOfStranger(
  state: State,
  known: SlaveRecord,
  { slave, host, port }: Registration,
): RegistrationRefusal | undefined {
  if (!isAlive(state, slave)) return undefined;
  const isConnected = state.sessions.get(slave)?.link !== undefined;
  // If the new store has the known slave's address, the known slave is gone, even though its link still looks open.
  if (isConnected && (host !== known.host || port !== known.port))
    return {
      why: `the id ${slave} is in use by the slave at ${known.host}:${known.port}: choose another with --id`,
      isFinal: true,
    };
  return {
    why: `the id ${slave} still belongs to another slave, which may yet return`,
    isFinal: false,
  };
}

/**
 * In a `piazza-server` cluster, refuses a known slave id that registers from another slave's address. The id may come
 * from copied files, and would lock out the original slave. Two slaves that have swapped addresses are accepted once
 * both have tried to register from their new address.
 */
function refusalOfCopy(
  state: State,
  known: SlaveRecord,
  { host, port }: Registration,
): RegistrationRefusal | undefined {
  const { movers } = state.newcomers;
  const displaced = [...state.view.slaves.values()].find((one) => one.host === host && one.port === port);
  const isSuspect = displaced !== undefined && (known.host !== host || known.port !== port);
  if (!isSuspect || !isSymmetric(settingsOf(state)) || state.lost.size > 0) {
    movers.delete(known.id);
    return undefined;
  }
  // A slave that is still connected has not moved.
  if (state.sessions.get(known.id)?.link === undefined) movers.add(known.id);
  if (movers.has(displaced.id)) return undefined;
  const why =
    `it has the files of ${known.host}:${known.port}, at the address of ${displaced.id}. If they are a copy, start it with an empty ` +
    `directory. If they were moved, run piazza-client forget ${displaced.id}. If DNS is wrong, mend it, and start it again`;
  return { why, isFinal: false, needsHelp: true, cause: 'clone' };
}
