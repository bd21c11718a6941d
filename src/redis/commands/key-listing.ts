/** SCAN, KEYS and RANDOMKEY, as scatter-gather commands (`scatter-gather.ts`). */
import { addAll } from '../../common/util/add-to.ts';
import { EMPTY } from '../../common/util/empty.ts';
import { OR_LESS } from '../../common/memory/limits.ts';
import { SLOTS } from '../../common/ids.ts';
import { Failure } from '../../common/reply.ts';
import { partitionOf, slotsOf } from '../../common/slot.ts';
import { replyBytesMax, gatheredBytesOf } from '../keyspace/result-budget.ts';
import { TYPE_NAMES } from '../datatypes/table.ts';
import { type ScanOptions, scanOptionsOf } from '../resp/parse/scan-options.ts';
import { randomKey } from './random-key.ts';
import { BEGIN_OR_END, type CursorTable, slotOfCursor } from '../keyspace/cursor-table.ts';
import {
  type Asking,
  type KeysQuery,
  look,
  lookFrom,
  PAGE_KEYS,
  type ScatterGather,
  startsOf,
  type CursorPage,
  TOGETHER,
} from './scatter-gather.ts';

export interface ScatterGatherDeps {
  readonly partitions: number;
  readonly database: number;
  readonly cursorTable: CursorTable;
  /**
   * Whether the positions behind SCAN's cursors are asked of the partitions' owners. A SCAN in a transaction or script
   * runs at the owner, and so uses `cursorTable` itself.
   */
  readonly asksOwners: boolean;
  /** A random number, 0 ≤ random < 1. */
  readonly random: number;
  /** Undefined if the client may see every key. */
  readonly isVisible?: KeysQuery['isVisible'];
}

/** The scatter-gather command for SCAN, KEYS or RANDOMKEY; undefined for any other command. */
export function scatterGatherOf(
  name: string,
  args: readonly Buffer[],
  deps: ScatterGatherDeps,
): ScatterGather | Failure | undefined {
  if (name === 'keys') return keysOfRing((args[1] ?? EMPTY).toString('latin1'), deps);
  if (name === 'randomkey') return randomKey(deps);
  if (name !== 'scan') return undefined;
  const options = scanOptionsOf(args, TYPE_NAMES);
  if (options instanceof Failure) return options;
  return scan(options, deps);
}

export const tooManyKeys = new Failure(`ERR too many keys for one reply of 512 MiB ${OR_LESS}: use SCAN`);

/**
 * The minimum budget of page requests for one SCAN call, which matters if partitions or pages hold few keys. If COUNT
 * is higher, the budget is COUNT plus the number of partitions.
 */
const QUESTIONS_MIN = 64;

/** The maximum number of keys that an owner returns in one page. */
const PAGE_COUNT_MAX = 10_000;

/** The upper bound of issued cursors. If a client sends a cursor that was never issued, only its slot part is used. */
const CURSORS = 2n ** 52n;

/**
 * SCAN: returns `[cursor, keys]`. As in Redis, it examines `count` keys and returns the matching ones. It stops early
 * if the reply approaches the size limit.
 */
function* scan({ cursor: first, count, match, type }: ScanOptions, deps: ScatterGatherDeps): ScatterGather {
  const found: Buffer[] = [];
  let cursor: number | undefined = Number(first % CURSORS);
  let left = count;
  let room = replyBytesMax() / 2;
  let questionsLeft = Math.max(QUESTIONS_MIN, count) + (count > QUESTIONS_MIN ? deps.partitions : 0);
  for (; cursor !== undefined && left > 0 && room > 0 && questionsLeft > 0; questionsLeft -= 1) {
    const query = { count: Math.min(left, PAGE_COUNT_MAX), match, type, ...deps };
    const step: CursorPage | Failure = yield* deps.asksOwners
      ? lookFrom(cursor, query)
      : lookByCursorTable(cursor, query);
    if (step instanceof Failure) return step;
    addAll(found, step.keys);
    left -= step.seen;
    room -= gatheredBytesOf(step.keys);
    cursor = step.cursor ?? nextPartition(cursor, deps.partitions);
  }
  return [Buffer.from(`${cursor ?? BEGIN_OR_END}`), found];
}

function* lookByCursorTable(
  cursor: number,
  query: KeysQuery & Pick<ScatterGatherDeps, 'cursorTable'>,
): Asking<CursorPage> {
  const { cursorTable } = query;
  const round = yield* look([cursorTable.recall(cursor)], query);
  if (round instanceof Failure) return round;
  const [place] = round.left;
  return { keys: round.keys, seen: round.seen, cursor: place && cursorTable.note(place) };
}

/** The cursor of the next partition's first slot; undefined after the last partition. */
function nextPartition(cursor: number, partitions: number): number | undefined {
  const next = slotsOf(partitionOf(slotOfCursor(cursor), partitions), partitions).last + 1;
  return next < SLOTS ? next : undefined;
}

/** All keys that match, in no particular order. */
export function* keysOfRing(
  match: string,
  deps: Pick<ScatterGatherDeps, 'partitions' | 'database' | 'isVisible'>,
): ScatterGather {
  const found: Buffer[] = [];
  let room = replyBytesMax();
  for (const places = startsOf(deps.partitions); places.length > 0;) {
    const round = yield* look(places.splice(0, TOGETHER), { count: PAGE_KEYS, match, ...deps });
    if (round instanceof Failure) return round;
    addAll(found, round.keys);
    addAll(places, round.left);
    room -= gatheredBytesOf(round.keys);
    if (room < 0) return tooManyKeys;
  }
  return found;
}
