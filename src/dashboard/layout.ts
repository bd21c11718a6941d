/**
 * The layout of the ring diagram. Each slave has an arc, and each partition is a column in its owner's arc.
 *
 *        ▓▓▓▓▓▓▓▓▓ ░░░░░░░░░        outer band    the owner
 *        ░░░░▒▒▒▒▒ ▓▓▓▓▒▒▒▒▒        inner bands   the replicas
 *           s1        s2
 *
 * A column's position shows the partition's owner, and its inner bands show the slaves that hold its replicas. Within
 * an arc, columns with the same replicas are adjacent. Angles are in radians, clockwise from the top.
 */
import type { Phase, PictureSlave, Row } from '../status/picture.ts';
import type { Scene } from './scene.ts';

export const TURN = 2 * Math.PI;

export interface Sector {
  readonly slave: PictureSlave;
  readonly from: number;
  readonly to: number;
  /** The number of partitions that the slave owns. */
  readonly own: number;
}

export interface DrawnReplica {
  /** The slave that holds or should hold the replica, or undefined if no slave is available. */
  readonly slave: string | undefined;
  readonly state: 'there' | 'copying' | 'missing';
}

export interface Column {
  readonly partition: number;
  readonly owner: string;
  readonly phase: Phase;
  readonly copies: readonly DrawnReplica[];
  readonly angle: number;
  readonly width: number;
}

/** Partitions that are being copied from one slave to another. */
export interface Stream {
  readonly from: string;
  readonly to: string;
  readonly count: number;
}

export interface Layout {
  readonly sectors: readonly Sector[];
  readonly columns: readonly Column[];
  readonly streams: readonly Stream[];
  /** How many inner bands there are. */
  readonly depth: number;
}

/** The maximum number of replica bands. More bands would be too thin to see. */
const DEPTH_MAX = 6;

/** The gap between two arcs, and the least width of an arc. Both are smaller where there are many slaves. */
const GAP = { most: 0.045, all: 0.5 };
const LEAST = { usual: 0.05, crowded: 0.004, crowd: 24 };

export function layoutOf(scene: Scene): Layout {
  const { slaves, settings } = scene;
  const depth = Math.max(1, Math.min(DEPTH_MAX, (settings.replicas || slaves.length) - 1));
  const dead = new Set(slaves.filter(({ state }) => state === 'dead').map(({ id }) => id));
  const owned = new Map<string, Held[]>(slaves.map(({ id }) => [id, []]));
  scene.rows.forEach((row, partition) => {
    const copies = replicasIn(row, { dead, depth });
    owned
      .get(row.members[0] ?? '')
      ?.push({ partition, phase: row.phase, copies, order: orderOf(row, copies) });
  });
  const sectors = sectorsOf(slaves, (id) => owned.get(id)?.length ?? 0);
  const columns = sectors.flatMap((sector) => columnsOf(sector, owned.get(sector.slave.id) ?? []));
  return { sectors, columns, streams: streamsOf(scene), depth };
}

/** The sort key of a column. It includes dead members, so that a death leaves holes and moves no column. */
const orderOf = ({ members }: Row, copies: readonly DrawnReplica[]): string => {
  const shown = copies.flatMap(({ slave }) => slave ?? []);
  return members.length > shown.length + 1 ? members.slice(1).sort().join() : shown.join();
};

interface Held extends Pick<Column, 'partition' | 'phase' | 'copies'> {
  /** The sort key, which makes columns with the same replicas adjacent. */
  readonly order: string;
}

function columnsOf({ slave, from, to }: Sector, held: readonly Held[]): readonly Column[] {
  const width = (to - from) / Math.max(1, held.length);
  return [...held]
    .sort((a, b) => (a.order < b.order ? -1 : a.order > b.order ? 1 : a.partition - b.partition))
    .map(({ partition, phase, copies }, index) => ({
      partition,
      phase,
      copies,
      owner: slave.id,
      width,
      angle: from + (index + 0.5) * width,
    }));
}

/** Gives each slave an arc in proportion to the partitions that it owns, with a minimum width so that it is visible. */
function sectorsOf(slaves: readonly PictureSlave[], ownOf: (id: string) => number): readonly Sector[] {
  const count = slaves.length;
  const gap = count < 2 ? 0 : Math.min(GAP.most, GAP.all / count);
  const least = count > LEAST.crowd ? LEAST.crowded : LEAST.usual;
  const all = Math.max(
    1,
    slaves.reduce((sum, { id }) => sum + ownOf(id), 0),
  );
  const isThin = (own: number): boolean => own / all < least / TURN;
  const thin = slaves.filter(({ id }) => isThin(ownOf(id))).length;
  const room = TURN - gap * count - least * thin;
  let at = gap / 2;
  return slaves.map((slave) => {
    const own = ownOf(slave.id);
    const from = at;
    const to = from + (isThin(own) ? least : (own / all) * room);
    at = to + gap;
    return { slave, own, from, to };
  });
}

/**
 * A partition's existing and missing replicas. The list is padded to the configured number (`depth`), so a replica
 * shows as missing even if no slave is available to hold it.
 */
export function replicasIn(
  { members, wanted, learner }: Row,
  { dead, depth }: { readonly dead: ReadonlySet<string>; readonly depth: number },
): readonly DrawnReplica[] {
  const [owner] = members;
  const there = members.slice(1).filter((slave) => !dead.has(slave));
  // If the owner is dead, the placement of new replicas is not known until a replica has been promoted.
  const isOrphan = owner !== undefined && dead.has(owner);
  const lacking = isOrphan ? [] : wanted.filter((slave) => slave !== owner && !there.includes(slave));
  const copies: readonly DrawnReplica[] = [
    ...there.map((slave) => ({ slave, state: 'there' }) as const),
    ...lacking.map((slave) => ({ slave, state: slave === learner ? 'copying' : 'missing' }) as const),
  ];
  // While a replica is being replaced, the list has one more entry than there are bands.
  const shown = copies.slice(0, depth).sort((a, b) => ((a.slave ?? '') < (b.slave ?? '') ? -1 : 1));
  const holes = Array.from(
    { length: depth - shown.length },
    () => ({ slave: undefined, state: 'missing' }) as const,
  );
  return [...shown, ...holes];
}

function streamsOf({ rows }: Scene): readonly Stream[] {
  const streams = new Map<string, Stream>();
  for (const { members, learner } of rows) {
    const [from] = members;
    if (from === undefined || learner === undefined) continue;
    const name = `${from} ${learner}`;
    streams.set(name, { from, to: learner, count: (streams.get(name)?.count ?? 0) + 1 });
  }
  return [...streams.values()];
}
