/** A scene is the cluster's state at one time: a snapshot from the server (`ClusterSnapshot`), with later changes applied. */
import {
  type Head,
  type Phase,
  type ClusterSnapshot,
  type PictureChange,
  type PictureSettings,
  type PictureSlave,
  type Row,
  rowOf,
} from '../status/picture.ts';

export interface Scene {
  readonly at: number;
  readonly settings: PictureSettings;
  readonly head: Head;
  /** The slaves in natural order of their names, so s2 comes before s10. */
  readonly slaves: readonly PictureSlave[];
  readonly rows: readonly Row[];
  /** The slave that has, or last had, each hue. A slave keeps its hue while others come and go. */
  readonly hueHolders: readonly string[];
}

const names = new Intl.Collator('en', { numeric: true });

const inOrder = (slaves: Iterable<PictureSlave>): readonly PictureSlave[] =>
  [...slaves].sort((a, b) => names.compare(a.id, b.id));

/** As many hues as can be told apart with every kind of colour blindness. */
export const HUES = 6;

/** A new slave gets a hue that no slave has had, or else the hue of a slave that has left. */
function hueHoldersOf(
  slaves: readonly PictureSlave[],
  before: Scene['hueHolders'] = [],
): Scene['hueHolders'] {
  const ids = slaves.map(({ id }) => id);
  const waiting = ids.filter((id) => !before.includes(id));
  const kept = [...before, ...waiting.splice(0, HUES - before.length)];
  return kept.map((id) => (ids.includes(id) ? id : (waiting.shift() ?? id)));
}

/** The slaves keep the hues that they have in the scene `before`. */
export function sceneOf({ at, settings, head, slaves, rows }: ClusterSnapshot, before?: Scene): Scene {
  const sorted = inOrder(slaves);
  const hueHolders = hueHoldersOf(sorted, before?.hueHolders);
  return { at, settings, head, slaves: sorted, rows: rows.map(rowOf), hueHolders };
}

export function changed(scene: Scene, change: PictureChange): Scene {
  const { at, head = scene.head, slaves, gone, rows } = change;
  const after = slaves === undefined && gone === undefined ? scene.slaves : withSlaves(scene.slaves, change);
  return {
    at,
    head,
    settings: scene.settings,
    slaves: after,
    hueHolders: after === scene.slaves ? scene.hueHolders : hueHoldersOf(after, scene.hueHolders),
    rows: rows === undefined ? scene.rows : withRows(scene.rows, rows),
  };
}

function withSlaves(
  before: readonly PictureSlave[],
  { slaves = [], gone = [] }: PictureChange,
): readonly PictureSlave[] {
  const all = new Map(before.map((slave) => [slave.id, slave]));
  for (const slave of slaves) all.set(slave.id, slave);
  for (const id of gone) all.delete(id);
  return inOrder(all.values());
}

function withRows(
  before: readonly Row[],
  rows: readonly (readonly [partition: number, text: string])[],
): readonly Row[] {
  const after = [...before];
  for (const [partition, text] of rows) after[partition] = rowOf(text);
  return after;
}

/** Whether enough slaves are alive for all replicas. */
export const canRebuild = ({ slaves, settings }: Scene): boolean =>
  slaves.filter(({ state }) => state !== 'dead').length >= settings.replicas;

/** Whether a partition in this phase accepts writes. */
export const isOpen = (phase: Phase): boolean => phase === 'open' || phase === 'assumed';

/** Whether a partition is available, and its owner and replicas are exactly as planned. */
export const isDone = ({ phase, members, wanted, learner }: Row): boolean =>
  phase === 'open' &&
  learner === undefined &&
  members.length === wanted.length &&
  members[0] === wanted[0] &&
  wanted.every((slave) => members.includes(slave));

/** The number of partitions in each state that the dashboard reports. */
export interface Counts {
  readonly done: number;
  readonly unavailable: number;
  readonly readOnly: number;
  readonly lost: number;
}

export function countsOf({ rows }: Scene): Counts {
  const inPhase = (wanted: Phase): number => rows.filter(({ phase }) => phase === wanted).length;
  return {
    done: rows.filter(isDone).length,
    unavailable: inPhase('unavailable'),
    readOnly: inPhase('read-only'),
    lost: inPhase('lost'),
  };
}

/** The number of partitions that a slave owns, and the number that it holds as a replica. */
export interface Held {
  readonly own: number;
  readonly copies: number;
}

export const NO_PARTITIONS: Held = { own: 0, copies: 0 };

export function heldOf({ rows }: Scene): ReadonlyMap<string, Held> {
  const held = new Map<string, Held>();
  for (const { members } of rows)
    members.forEach((slave, place) => {
      const { own, copies } = held.get(slave) ?? NO_PARTITIONS;
      held.set(slave, place === 0 ? { own: own + 1, copies } : { own, copies: copies + 1 });
    });
  return held;
}

/**
 * The number of keys. The slaves count them later than partitions change owners, so the number is undefined until
 * the counts cover each partition once.
 */
export function keysIn(scene: Scene): number | undefined {
  const held = heldOf(scene);
  const owners = scene.slaves.filter(
    ({ id, countedPartitions }) => countedPartitions === (held.get(id)?.own ?? 0),
  );
  const sumOf = (field: 'ownKeys' | 'countedPartitions'): number =>
    owners.reduce((sum, slave) => sum + (slave[field] ?? 0), 0);
  return sumOf('countedPartitions') === scene.rows.length ? sumOf('ownKeys') : undefined;
}
