/**
 * The snapshot ("picture") of the cluster that the dashboard shows, and the changes since the last poll.
 *
 *     state ──pictureOf──► the whole picture, for a page that opens
 *     state ──look───────► only what is different, ten times a second
 *
 * While nothing happens, a poll (`look`) compares only a few object references. Otherwise it compares each partition,
 * and outputs only the rows that differ.
 */
import type { Partition, SlaveId } from '../../common/ids.ts';
import {
  type Head,
  NOT_EXPECTED,
  type Phase,
  type ClusterSnapshot,
  type PictureChange,
  type PictureSlave,
  rowText,
} from '../../status/picture.ts';
import type { Configuration, SlaveRecord, View } from '../../common/view.ts';
import { configurationAt, settingsOf, type State } from '../state.ts';
import { eventsSince } from './event-log.ts';
import { isRead } from './outages.ts';
import { perSecond } from './reported-sum.ts';
import { present } from './status.ts';

const EVENTS_SHOWN = 100;

/** Key counts change constantly, so they are sampled at an interval, which grows with the number of slaves. */
const KEYS_MS_MIN = 1_000;
const KEYS_MS_PER_SLAVE = 50;

/** `at`: the time in milliseconds since 1970. */
export function pictureOf(state: State, at: number): ClusterSnapshot {
  const { partitions, replicas, replication, heartbeatMs, failureTimeoutMs, leaseMs, together } =
    settingsOf(state);
  return {
    at,
    settings: {
      partitions,
      replicas,
      replication,
      heartbeatMs,
      failureTimeoutMs,
      leaseMs,
      ...(together && { together }),
    },
    head: headOf(state),
    slaves: [...state.view.slaves.values()].map((record) => slaveOf(state, record, at)),
    rows: state.view.configurations.map((_, partition) => rowAt(state, partition as Partition)), // Index = partition.
    events: eventsSince(state.chronicle, 0).slice(-EVENTS_SHOWN),
  };
}

function headOf({ view, health, target, copied, now }: State): Head {
  const isHealing = health === 'healing';
  return {
    epoch: view.epoch,
    state: health,
    // All partitions get their first owners at the same moment.
    isStarting: target.length === 0 || view.configurations[0]?.epoch === 0,
    copiedBytes: isHealing ? copied.total : 0,
    bytesPerSecond: isHealing ? perSecond(copied, now) : 0,
  };
}

function slaveOf(state: State, record: SlaveRecord, at: number): PictureSlave {
  const { id, stage, host, port, pid, zone } = record;
  const report = state.sessions.get(id)?.report;
  const backIn = waitsForMs(state, id);
  return {
    id,
    state: stage,
    address: `${host}:${port}`,
    pid,
    ...(zone === undefined ? {} : { zone }),
    ownKeys: report?.ownKeys ?? 0,
    previousKeys: report?.previousKeys ?? 0,
    ...(report && { countedPartitions: report.ownPartitions }),
    ...(report?.isLowOnSpace === true ? { isLowOnSpace: true } : {}),
    // Rounded to whole seconds, so that the time does not differ at every poll.
    ...(backIn > 0 ? { backAt: 1_000 * Math.round((at + backIn) / 1_000) } : {}),
  };
}

/** How long until a slave that has rejoined gets back ownership of its partitions; 0 if it is not waiting for any. */
function waitsForMs({ grace, now, placement, target }: State, slave: SlaveId): number {
  const leftMs = (grace.returned.get(slave) ?? now) - now;
  const lacks = (): boolean =>
    placement.some(([owner], partition) => owner === slave && target[partition]?.[0] !== slave);
  return leftMs > 0 && lacks() ? leftMs : 0;
}

function rowAt(state: State, partition: Partition): string {
  const configuration = configurationAt(state, partition);
  // A dead owner is shown until there is a new one.
  const [owner] = configuration.members;
  const counted = present(state, configuration).filter((member) => member !== owner);
  return rowText({
    phase: phaseOf(state, partition, configuration),
    members: [...(owner === undefined ? [] : [owner]), ...counted].map(({ slave }) => slave),
    wanted: state.target[partition] ?? [],
    learner: learnerOf(state, partition),
  });
}

function phaseOf(state: State, partition: Partition, { epoch }: Configuration): Phase {
  if (state.lost.has(partition)) return 'lost';
  if (epoch === 0) return 'new';
  const closing = state.closed.get(partition);
  if (closing !== undefined) return isRead(state, partition, closing) ? 'read-only' : 'unavailable';
  return state.serving.has(partition) ? 'open' : 'assumed';
}

function learnerOf({ intentions, membersRequests }: State, partition: Partition): SlaveId | undefined {
  const intention = intentions.get(partition);
  return intention?.kind === 'grow'
    ? intention.learner.slave
    : membersRequests.get(partition)?.membersRequest.comes?.slave;
}

/** A partition's row at the last poll, with the inputs from which it was rendered. */
interface SeenRow {
  readonly configuration: Configuration;
  readonly phase: Phase;
  readonly learner: SlaveId | undefined;
  readonly text: string;
}

interface SeenSlave {
  readonly record: SlaveRecord;
  readonly text: string;
}

export class PictureChanges {
  #view: View | undefined;
  #target: State['target'] = [];
  #serving = 0;
  /** Whether some partition was unsettled at the last poll. If so, the next poll must compare all rows. */
  #isBusy = true;
  #rows: readonly SeenRow[] = [];
  readonly #slaves = new Map<string, SeenSlave>();
  #keysAt = -Infinity;
  #head = '';
  #lastEvent = 0;
  #window = 0;
  readonly #heard = new Map<string, number>();

  /** What has changed since the last call; undefined if nothing has. The first call returns everything. */
  look(state: State, at: number): PictureChange | undefined {
    const change: PictureChange = {
      at,
      ...this.#rowsOf(state),
      ...this.#headOf(state),
      ...this.#slavesOf(state, at),
      ...this.#eventsOf(state),
      ...this.#heardOf(state),
    };
    return Object.keys(change).length > 1 ? change : undefined;
  }

  #rowsOf(state: State): Partial<PictureChange> {
    const { view, target, serving, closed, intentions, membersRequests, lost } = state;
    const isBusy = closed.size + intentions.size + membersRequests.size + lost.size > 0;
    const isSame = view === this.#view && target === this.#target && serving.size === this.#serving;
    if (isSame && !isBusy && !this.#isBusy) return {};
    // Rows depend on the planned assignment of partitions (`target`), and on which slaves are alive.
    const isNew = target !== this.#target || view.slaves !== this.#view?.slaves;
    this.#view = view;
    this.#target = target;
    this.#serving = serving.size;
    this.#isBusy = isBusy;
    const before = this.#rows;
    this.#rows = view.configurations.map((configuration, index) =>
      seenRow(state, index as Partition, isNew ? undefined : before[index], configuration),
    );
    const rows = this.#rows.flatMap(({ text }, index) =>
      text === before[index]?.text ? [] : [[index, text] as const],
    );
    return rows.length === 0 ? {} : { rows };
  }

  #headOf(state: State): Partial<PictureChange> {
    const head = headOf(state);
    const text = JSON.stringify(head);
    if (text === this.#head) return {};
    this.#head = text;
    return { head };
  }

  #slavesOf(state: State, at: number): Partial<PictureChange> {
    const { slaves } = state.view;
    const areKeysDue = at - this.#keysAt >= Math.max(KEYS_MS_MIN, KEYS_MS_PER_SLAVE * slaves.size);
    if (areKeysDue) this.#keysAt = at;
    const changed: PictureSlave[] = [];
    for (const [id, record] of slaves) {
      const seen = this.#slaves.get(id);
      if (seen?.record === record && !areKeysDue) continue;
      const slave = slaveOf(state, record, at);
      const text = JSON.stringify(slave);
      this.#slaves.set(id, { record, text });
      if (text !== seen?.text) changed.push(slave);
    }
    const gone =
      this.#slaves.size === slaves.size
        ? []
        : [...this.#slaves.keys()].filter((id) => !slaves.has(id as SlaveId));
    for (const id of gone) this.#slaves.delete(id);
    return { ...(changed.length === 0 ? {} : { slaves: changed }), ...(gone.length === 0 ? {} : { gone }) };
  }

  #eventsOf({ chronicle }: State): Partial<PictureChange> {
    if (chronicle.durable === this.#lastEvent) return {};
    const events = eventsSince(chronicle, this.#lastEvent);
    this.#lastEvent = chronicle.durable;
    return { events };
  }

  #heardOf({ tally: { closed } }: State): Partial<PictureChange> {
    if (closed.number === this.#window) return {};
    this.#window = closed.number;
    const heard: Record<string, number> = {};
    for (const slave of new Set([...this.#heard.keys(), ...closed.heard.keys()])) {
      const count = closed.heard.get(slave as SlaveId) ?? NOT_EXPECTED;
      if (count !== this.#heard.get(slave)) heard[slave] = count;
      if (count === NOT_EXPECTED) this.#heard.delete(slave);
      else this.#heard.set(slave, count);
    }
    return { heard };
  }
}

function seenRow(
  state: State,
  partition: Partition,
  seen: SeenRow | undefined,
  configuration: Configuration,
): SeenRow {
  const phase = phaseOf(state, partition, configuration);
  const learner = learnerOf(state, partition);
  const isSame = seen?.configuration === configuration && seen.phase === phase && seen.learner === learner;
  return isSame ? seen : { configuration, phase, learner, text: rowAt(state, partition) };
}
