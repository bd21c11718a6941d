/**
 * Where everything stands on the ring: every partition is a column in the arc of its owner.
 *
 *        ▓▓▓▓▓▓▓▓▓ ░░░░░░░░░        outer band    the owner
 *        ░░░░▒▒▒▒▒ ▓▓▓▓▒▒▒▒▒        inner bands   the replicas
 *           s1        s2
 *
 * Position says who owns a partition, and the inner bands who holds its replicas. Within an arc, columns with the same
 * replicas stand together, so that they form runs. Angles are in radians, clockwise from the top.
 */
import type { Phase, PictureSlave, Row } from '../status/picture.ts';
import type { Scene } from './scene.ts';

export const TURN = 2 * Math.PI;

export interface Sector {
  readonly slave: PictureSlave;
  readonly from: number;
  readonly to: number;
  /** The partitions that the slave owns. */
  readonly own: number;
}

export interface DrawnReplica {
  /** Undefined if no slave is left to hold the replica. */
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

/** With more copies than this, the bands would be too thin to see. */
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
  /** Columns with the same replicas stand together. */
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

/** Arcs as long as the shares of their slaves, but never too short to be seen. */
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
 * The replicas that a partition has, and those that it lacks. They are counted from the number that the operator asked
 * for, so that a replica which no slave is left to hold is missing, too.
 */
export function replicasIn(
  { members, wanted, learner }: Row,
  { dead, depth }: { readonly dead: ReadonlySet<string>; readonly depth: number },
): readonly DrawnReplica[] {
  const [owner] = members;
  const there = members.slice(1).filter((slave) => !dead.has(slave));
  // Where the owner is dead, one of the replicas takes its place. Only then is it known where the next ones will be.
  const isOrphan = owner !== undefined && dead.has(owner);
  const lacking = isOrphan ? [] : wanted.filter((slave) => slave !== owner && !there.includes(slave));
  const copies: readonly DrawnReplica[] = [
    ...there.map((slave) => ({ slave, state: 'there' }) as const),
    ...lacking.map((slave) => ({ slave, state: slave === learner ? 'copying' : 'missing' }) as const),
  ];
  // While one replica replaces another, there is one too many.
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
