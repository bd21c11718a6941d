/**
 * Loads a JSON document lazily, one page of a container's children at a time. Each value's size is queried first, to
 * decide whether to fetch its text.
 */
import type { ConsoleReply, Command, Cut } from '../../../../common/message/console.ts';
import { messageOf } from '../../../../common/util/thrown.ts';
import { errorIn, isCut, listOf, scalarOf, type Text, textsOf, argOf } from '../../../replies.ts';
import { runOne } from '../../../io/commands.ts';
import { bytesOf } from '../../../keys.ts';
import { CELL_BYTES } from '../../io/elements.ts';
import { askFitting, type Located, runAll, TOO_LARGE } from '../../io/keyspace.ts';
import { indexIn, PAGE_ROWS } from '../../kind.ts';
import type { PagePosition, Shown } from '../../parts/paging.tsx';
import { type Found, guarded, type Place, placeIn, ROOT, type Value } from '../value.ts';

/** The size limit for fetching a value's text for its row. A longer value is fetched only when the user opens it. */
const ROW_BYTES_MAX = 64 * 1024;
/** The size limit for opening a value. The server's HTTP endpoint refuses replies that are much longer. */
const OPENED_BYTES_MAX = 32 * 1024 * 1024;

const CHANGED = 'This has changed since it was loaded.';

const COUNTS: Readonly<Record<string, string>> = { array: 'JSON.ARRLEN', object: 'JSON.OBJLEN' };

export async function readRoot(located: Located): Promise<Value> {
  const [root] = await inspect(located, [ROOT]);
  if (root === undefined) throw new Error(CHANGED);
  return { ...root, guards: [] };
}

/**
 * One page of a container's children. A `Cut` (truncated string) stands for a member whose name is too long for a path.
 */
export type Level = Shown<Value | Cut>;

/** Reads one page of `parent`'s children. `place.search` is an array index or a member name. */
export async function readLevel(located: Located, parent: Value, place: PagePosition): Promise<Level> {
  const { type, count = 0 } = parent;
  const rowsAt = async (steps: readonly (Text | number)[]): Promise<Level['rows']> => {
    const places = steps.flatMap((step) => (isCut(step) ? [] : [placeIn(parent, step)]));
    return [...guarded(located.key, parent, await inspect(located, places)), ...steps.filter(isCut)];
  };
  if (type === 'object' && place.search !== '')
    return { rows: await rowsAt([bytesOf(place.search)]), from: '', next: undefined, place };
  const wanted = Number(place.trail.at(-1) ?? indexIn(place.search, count));
  const from = wanted < count ? wanted : Math.max(0, count - PAGE_ROWS);
  const steps =
    type === 'object'
      ? await namesIn(located, parent, from)
      : Array.from({ length: Math.min(PAGE_ROWS, count - from) }, (_, at) => from + at);
  const next = from + steps.length < count ? `${from + steps.length}` : undefined;
  return { rows: await rowsAt(steps), from: `${from}`, next, manner: 'indexed', place };
}

/** The current reply of JSON.GET for a value, up to the length that can be edited. */
export async function readMatch({ database, key }: Located, { path, bytes }: Value): Promise<Text> {
  if (bytes > OPENED_BYTES_MAX) throw new Error(TOO_LARGE);
  const match = scalarOf(await runOne(['JSON.GET', key, path], { database }));
  if (match === undefined || match === '[]') throw new Error(CHANGED);
  return match;
}

/** Reads the type, size and text at each path. Paths that match nothing are left out. */
async function inspect({ database, key }: Located, places: readonly Place[]): Promise<readonly Found[]> {
  const facts = await repliesTo(
    database,
    places.flatMap(({ path }) => [
      ['JSON.TYPE', key, path],
      ['JSON.DEBUG', 'MEMORY', key, path],
    ]),
  );
  const sized = places
    .map((place, at) => ({ ...place, type: onlyIn(facts[2 * at]), bytes: Number(onlyIn(facts[2 * at + 1])) }))
    .filter(({ type }) => type !== '');
  const questions = sized.map(({ path, type, bytes }) => ({
    count: COUNTS[type] === undefined ? undefined : [COUNTS[type], key, path],
    match: bytes > ROW_BYTES_MAX ? undefined : ['JSON.GET', key, path],
  }));
  const commands = questions.flatMap(({ count, match }) => [count, match]).filter((one) => one !== undefined);
  const replies = await repliesTo(database, commands);
  const replyTo = new Map(commands.map((command, at) => [command, replies[at]]));
  return sized.map((value, at) => {
    const { count, match } = questions[at] ?? {};
    return {
      ...value,
      count: count && Number(onlyIn(replyTo.get(count))),
      match: match && scalarOf(replyTo.get(match)),
    };
  });
}

/** The first match in the reply to a command with a path, or an empty string. */
const onlyIn = (reply: ConsoleReply | undefined): string => argOf(listOf(reply)[0]);

/** Runs the commands, and rejects with the first error reply, if there is one. */
async function repliesTo(database: number, commands: readonly Command[]): Promise<readonly ConsoleReply[]> {
  const replies = await runAll(commands, { database, cutAt: CELL_BYTES });
  const error = replies.map(errorIn).find((text) => text !== undefined);
  if (error !== undefined) throw new Error(error);
  return replies;
}

/**
 * A script that returns one page of an object's member names, because JSON.OBJKEYS has no paging. ARGV has the path,
 * the first index, and the count.
 */
const SOME_NAMES = `local names = redis.call('JSON.OBJKEYS', KEYS[1], ARGV[1])[1] or {}
return {unpack(names, ARGV[2] + 1, math.min(#names, ARGV[2] + ARGV[3]))}`;

/** Up to this number of members, all names are fetched with JSON.OBJKEYS, without the script. */
const FEW_NAMES = 1_000;

/** A page of an object's names. A user who may not run scripts can see only the names that fit into one reply. */
async function namesIn({ database, key }: Located, object: Value, from: number): Promise<readonly Text[]> {
  const { path, count = 0 } = object;
  const amongAll = async (): Promise<readonly Text[]> =>
    textsOf(listOf(await runOne(['JSON.OBJKEYS', key, path], { database }))[0]).slice(from, from + PAGE_ROWS);
  const few = count <= FEW_NAMES ? await amongAll() : [];
  if (few.length > 0 || count === 0) return few;
  const script = (rows: number): Command => ['EVAL_RO', SOME_NAMES, '1', key, path, `${from}`, `${rows}`];
  try {
    return textsOf((await askFitting(script, PAGE_ROWS, { database })).reply);
  } catch (thrown) {
    const names = messageOf(thrown).startsWith('NOPERM ') ? await amongAll() : [];
    if (names.length === 0) throw thrown;
    return names;
  }
}
