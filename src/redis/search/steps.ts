/**
 * Splits a long search command into several requests (protocol, Q11). The server that the client is connected to sends
 * the command to the partition's owner, with a *step* marker as the first argument. It resends the command for as long
 * as the owner answers with an *interim reply* (`+STEP …`).
 *
 *     FT.SEARCH "\0step TOKEN " …       ─► +STEP work 7    the query is paused as job 7
 *     FT.SEARCH "\0step TOKEN 7" …      ─► +STEP wait      a new owner lacks that job, and still builds the index
 *     FT.SEARCH "\0step TOKEN " …       ─► the results
 *
 * Each step is an ordinary command, so leases, retries and failovers treat it like any other.
 */
import { type Reply, Simple } from '../../common/reply.ts';
import { EMPTY } from '../../common/util/empty.ts';
import { isKeyword } from '../resp/parse/keyword.ts';
import type { WriteSet } from '../keyspace/write-set.ts';

export interface Step {
  /**
   * The token is the same in all steps of one command, so that a search cursor (FT.CURSOR) can tell a resent step from
   * a new command.
   */
  readonly token: string;
  /** The `progress` of the last interim reply; empty in the first step. */
  readonly progress: string;
}

export interface Interim {
  /**
   * `work`: the command is running. `again`: it could not start, retry at once. `wait`: it could not start, retry after
   * a delay.
   */
  readonly kind: 'work' | 'again' | 'wait';
  readonly progress: string;
}

/**
 * The `progress` value of a long query that found the job table full. The query gets no further slice until there is
 * room.
 */
export const QUEUED = 'queued';

const STEP = /^\0step (\w+) ([\w-]*)$/;
const STEP_BYTES_MAX = 128;
const INTERIM = /^STEP (work|again|wait) ([\w-]*)$/;

const STEPPED: ReadonlySet<string> = new Set([
  'ft.search',
  'ft.aggregate',
  'ft.hybrid',
  'ft.cursor',
  'ft.info',
  'ft.tagvals',
  'ft.spellcheck',
  'ft.get',
  'ft.mget',
  'ft.dropindex',
  'ft.drop',
]);

export const isStepped = ({ name, group }: { readonly name: string; readonly group: string }): boolean =>
  group === 'search' && STEPPED.has(name);

/** Whether a search command is about documents, and not only about the catalog. A drop is so only with DD. */
export const needsDocuments = (name: string): boolean =>
  name === 'ft.add' || name === 'ft.del' || (STEPPED.has(name) && !name.startsWith('ft.drop'));

/** Whether a ring's gateway runs the command itself. It forwards the others to partition 0. */
export function isForGateway(
  { name, group }: { readonly name: string; readonly group: string },
  args: readonly Buffer[],
): boolean {
  if (group !== 'search' || needsDocuments(name)) return group === 'search';
  const [, , option = EMPTY, more] = args;
  if (!name.includes('drop') || more !== undefined) return false;
  return option.length === 0 ? !name.includes('index') : isKeyword(option, 'dd');
}

/** A command that only the slave itself can run: 1 if the named index is being built, or is about to be. */
export const IS_BUILDING = 'ft._isbuilding';

export const withStep = (args: readonly Buffer[], { token, progress }: Step): readonly Buffer[] =>
  args.toSpliced(1, 0, Buffer.from(`\0step ${token} ${progress}`));

export function stepIn(arg: Buffer | undefined): Step | undefined {
  if (arg?.[0] !== 0 || arg.length > STEP_BYTES_MAX) return undefined;
  const [, token, progress = ''] = STEP.exec(arg.toString('latin1')) ?? [];
  return token === undefined ? undefined : { token, progress };
}

export const interimReply = (kind: Interim['kind'], progress = ''): Simple =>
  new Simple(`STEP ${kind} ${progress}`);

/** Whether the reply says that its command could not start, and so has read nothing. */
export const hasNotStarted = (reply: Reply): boolean => (interimIn(reply)?.kind ?? 'work') !== 'work';

/** Returns the reply. A command that could not start counts as blocked, so that invalidations may overtake it (M10). */
export function notingWait({ lookups }: WriteSet, reply: Reply): Reply {
  if (lookups !== undefined && hasNotStarted(reply)) lookups.isBlocked = true;
  return reply;
}

export function interimIn(reply: Reply): Interim | undefined {
  const [, kind, progress = ''] = (reply instanceof Simple ? INTERIM.exec(reply.text) : undefined) ?? [];
  return kind === undefined ? undefined : { kind: kind as Interim['kind'], progress }; // `INTERIM` matches no other kind.
}
