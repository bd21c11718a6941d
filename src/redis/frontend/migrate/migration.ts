/**
 * Runs one MIGRATE on the client's server. It is a generator that yields requests (`MigrationRequest`) to the keys'
 * owner or to the target server, and is resumed with their replies.
 *
 *     dump at the owner ─► RESTORE at the target ─► delete at the owner what is unchanged
 *        ▲                        │ format not supported             │ written meanwhile
 *        └────────────────────────┴──────────────────────────────────┘
 *
 * Invariant: a key is deleted only if it still has the value and expiry time that the target confirmed, and has not
 * been restored since its dump. So an interrupted migration leaves each key in the source, the target, or both.
 *
 * Resending a key overwrites any writes to it at the target. So a key is resent only if it was definitely modified in
 * the source.
 */
import { beginsWith } from '../../../common/fault.ts';
import { noteProgress } from '../../../common/progress.ts';
import { Failure, isList, OK, type Reply, Simple } from '../../../common/reply.ts';
import { EMPTY } from '../../../common/util/empty.ts';
import { echoing } from '../../resp/errors.ts';
import { type Family, VERSIONS } from '../../rdb/header.ts';
import { formatOfPayload } from '../../dumps/payload.ts';
import type { MigrateOptions } from '../../commands/migrate/options.ts';
import { deleteStepOf, dumpStepOf, FATES } from '../../commands/migrate/steps.ts';

export type Args = readonly (Buffer | string)[];

/** The replies received, in order. If some are missing, `failure` says why. */
export interface MigrationReplies {
  readonly replies: readonly Reply[];
  readonly failure?: Failure | undefined;
}

export type MigrationRequest =
  | { readonly to: 'owner'; readonly args: readonly Buffer[] }
  /** `opening` marks the handshake with the target (AUTH, SELECT, HELLO), which is safe to retry. */
  | { readonly to: 'target' | 'opening'; readonly commands: readonly Args[] };

type Asking<Result> = Generator<MigrationRequest, Result, MigrationReplies>;

/** The database and cluster from which the keys are migrated. */
export interface MigrationSource {
  readonly database: number;
  readonly clusterId: string | undefined;
}

/**
 * The maximum number of times a key is sent. Otherwise a key that changes faster than it is sent would block the client
 * for ever.
 */
const ROUNDS_MAX = 16;

const NO_KEY = new Simple('NOKEY');

const toItself = new Failure(
  'ERR the target is this database of this cluster, so the keys are there already',
);
const unknownTarget = new Failure(
  'ERR cannot verify that the target is not this cluster, because it refuses HELLO: omit REPLACE, or name another database',
);
const restless = new Failure(
  'IOERR a key keeps changing while it is sent: it is still here, and the target has an earlier value',
);
const doubt = new Failure('a key was restored here meanwhile, or its owner has changed');

const OF_FORMAT = ['ERR DUMP payload version', 'ERR Bad data format'];

interface Wanted {
  readonly name: Buffer;
  readonly replaces: boolean;
}

interface Dumped extends Wanted {
  readonly ttlMs: number;
  readonly payload: Buffer;
  readonly fingerprint: Buffer;
}

/** The result of restoring some keys at the target. */
interface Outcome {
  readonly stored: Dumped[];
  /** The keys whose format the target refused, and which it may accept in Valkey's format. */
  readonly unread: Wanted[];
  failure: Failure | undefined;
}

/** The keys that the owner has not deleted. */
interface Left {
  /** The keys that were written after their dump. The target has their earlier value, which must be replaced. */
  readonly written: readonly Wanted[];
  /** The error for any other undeleted keys, which stay in both places. */
  readonly failure?: Failure | undefined;
}

const NONE_LEFT: Left = { written: [] };

const fromTarget = ({ text }: Failure): Failure => echoing(`ERR Target instance replied with error: ${text}`);

export function* migration(options: MigrateOptions, source: MigrationSource): Asking<Reply> {
  const wanted = options.keys.map((name) => ({ name, replaces: options.replaces }));
  const dumped = wanted.length === 0 ? [] : yield* dump(wanted, 'redis', options.copies);
  if (dumped instanceof Failure) return dumped;
  if (dumped.length === 0) return NO_KEY;
  return (yield* open(options, source)) ?? (yield* send(dumped, options)) ?? OK;
}

/** Transfers the keys, and returns the first error. Keys unaffected by an error are still migrated. */
function* send(first: readonly Dumped[], { copies }: MigrateOptions): Asking<Failure | undefined> {
  let dumped = first;
  let family: Family = 'redis';
  let failure: Failure | undefined;
  for (let round = 0; round < ROUNDS_MAX; round += 1) {
    const outcome: Outcome = yield* restore(dumped, family);
    const left: Left | Failure = copies ? NONE_LEFT : yield* deleteUnchanged(outcome.stored, family);
    if (left instanceof Failure) return left;
    failure ??= outcome.failure ?? left.failure;
    const wanted: readonly Wanted[] = [...outcome.unread, ...left.written];
    if (wanted.length === 0) return failure;
    if (outcome.unread.length > 0) family = 'valkey';
    const again: readonly Dumped[] | Failure = yield* dump(wanted, family, copies);
    if (again instanceof Failure) return inBothPlaces(again);
    dumped = again;
  }
  return failure ?? restless;
}

export const inBothPlaces = ({ text }: Failure): Failure =>
  echoing(`IOERR keys have reached the target, and may still be here: ${text}`);

/** Keys that do not exist are left out. */
function* dump(
  wanted: readonly Wanted[],
  family: Family,
  copies: boolean,
): Asking<readonly Dumped[] | Failure> {
  const names = wanted.map(({ name }) => name);
  const [reply] = (yield { to: 'owner', args: dumpStepOf(family, names, copies) }).replies;
  if (reply instanceof Failure) return reply;
  return wanted.flatMap(({ name, replaces }, at) => {
    noteProgress();
    const found = isList(reply) ? reply[at] : undefined;
    if (!isList(found)) return [];
    const [ttlMs, payload, fingerprint] = found;
    return [
      { name, replaces, ttlMs: Number(ttlMs), payload: copyOf(payload), fingerprint: copyOf(fingerprint) },
    ];
  });
}

/** Copies a reply, whose bytes are valid only during this event-loop turn. */
const copyOf = (reply: Reply): Buffer => (Buffer.isBuffer(reply) ? Buffer.from(reply) : EMPTY);

/**
 * Logs in at the target and selects the database. Keys are sent only afterwards: if SELECT failed, pipelined keys would
 * land in the wrong database.
 */
function* open(options: MigrateOptions, source: MigrationSource): Asking<Failure | undefined> {
  const { login, database, replaces } = options;
  const needed: Args[] = [...(login.length === 0 ? [] : [['AUTH', ...login]]), ['SELECT', `${database}`]];
  // If the target is this database, REPLACE would undo later writes, and the key would then be deleted as migrated.
  const mayBeItself = replaces && database === source.database;
  const { replies, failure } = yield {
    to: 'opening',
    commands: mayBeItself ? [...needed, ['HELLO']] : needed,
  };
  const refusal = replies.slice(0, needed.length).find((reply) => reply instanceof Failure);
  if (refusal !== undefined) return fromTarget(refusal);
  const greeting = replies[needed.length];
  if (greeting instanceof Failure) return unknownTarget;
  return failure ?? (isOfCluster(greeting, source) ? toItself : undefined);
}

function isOfCluster(greeting: Reply, { clusterId }: MigrationSource): boolean {
  if (!isList(greeting)) return false;
  const texts = greeting.map((field) => (Buffer.isBuffer(field) ? field.toString() : ''));
  const at = texts.indexOf('piazza_cluster');
  return at !== -1 && (clusterId === undefined || texts[at + 1] === clusterId);
}

function* restore(dumped: readonly Dumped[], family: Family): Asking<Outcome> {
  const commands = dumped.map(({ name, ttlMs, payload, replaces }) => [
    'RESTORE',
    name,
    `${ttlMs}`,
    payload,
    ...(replaces ? ['REPLACE'] : []),
  ]);
  const { replies, failure } = commands.length === 0 ? NOTHING : yield { to: 'target', commands };
  const outcome: Outcome = { stored: [], unread: [], failure: undefined };
  for (const [at, one] of dumped.slice(0, replies.length).entries()) {
    const reply = replies[at];
    if (reply instanceof Simple && reply.text === OK.text) outcome.stored.push(one);
    else if (family === 'redis' && isOnlyOfRedis(one, reply)) outcome.unread.push(one);
    else outcome.failure ??= fromTarget(reply instanceof Failure ? reply : noOk);
  }
  outcome.failure ??= failure;
  return outcome;
}

const NOTHING: MigrationReplies = { replies: [] };

const noOk = new Failure('a reply to RESTORE that is not OK');

const isOnlyOfRedis = ({ payload }: Dumped, reply: Reply): boolean =>
  reply instanceof Failure &&
  OF_FORMAT.some((args) => beginsWith(reply, args)) &&
  formatOfPayload(payload).version > VERSIONS.withFunctions;

function* deleteUnchanged(stored: readonly Dumped[], family: Family): Asking<Left | Failure> {
  if (stored.length === 0) return NONE_LEFT;
  const names = stored.map(({ name }) => name);
  const fingerprints = stored.map(({ fingerprint }) => fingerprint);
  const [reply] = (yield { to: 'owner', args: deleteStepOf(family, names, fingerprints) }).replies;
  if (reply instanceof Failure) return inBothPlaces(reply);
  const fates = names.map((_, at) => (isList(reply) ? reply[at] : FATES.doubted));
  return {
    written: names.flatMap((name, at) => (fates[at] === FATES.written ? [{ name, replaces: true }] : [])),
    failure: fates.includes(FATES.doubted) ? inBothPlaces(doubt) : undefined,
  };
}
