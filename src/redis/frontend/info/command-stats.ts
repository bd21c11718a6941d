/**
 * Per-command statistics for INFO: calls, durations and errors.
 *
 * Time runs from a command's arrival to its reply, as for SLOWLOG, so it includes waiting for disks and other servers,
 * but not the time for which a client is blocked. The commands of a transaction are counted as they are queued.
 *
 * For speed, the counters are arrays with one index ("place") per command. A slave's fast-path reads
 * (`slave/serving/commands/plain-reads.ts`) bypass the dispatcher, and so update the counters directly.
 */
import { usersCodeOf } from '../../../common/text/error-codes.ts';
import { checkCommand } from '../../commands/check.ts';
import { commandOf, commands, type CommandSpec, subcommandOf } from '../../commands/registry.ts';
import { isKeyword } from '../../resp/parse/keyword.ts';
import { faults } from '../../../common/fault.ts';
import { emptyHistogram, observe } from '../../../common/histogram.ts';
import { type NamedCount, NAMES_MAX } from '../../../common/message/usage.ts';
import { Failure, type Reply } from '../../../common/reply.ts';
import { type Logged, SlowLog } from './slow-log.ts';
import type { ClientLimits } from '../../resp/client-limits.ts';
import type { KeyCosts } from '../hot-keys/key-costs.ts';
import type { InfoField, InfoSection } from './info.ts';
import { isInternalError } from './internal-errors.ts';
import { LatencyHistogram } from './latency-histogram.ts';
import { ResetCounts } from './reset-counts.ts';

/** The counter arrays list all commands first, then these subcommands, and finally `PIAZZA …`. */
const subcommands: readonly CommandSpec[] = commands.flatMap((spec) => spec.subcommands ?? []);
const placeOfSubcommand: ReadonlyMap<CommandSpec, number> = new Map(
  subcommands.map((spec, index) => [spec, commands.length + index]),
);
const names: readonly string[] = [...commands, ...subcommands].map(({ name }) => name).concat('piazza');
const PIAZZA = names.length - 1;
const UNKNOWN = -1;

const IS_READ: readonly boolean[] = [...commands, ...subcommands]
  .map(({ kind }) => kind === 'read')
  .concat(false);

/** One in this many reads is a sample of their latency. A prime does not fall in step with a client's pattern. */
const READS_PER_SAMPLE = 17;

/** The place of a command in the arrays. */
export function placeOf([name, arg]: readonly Buffer[]): number {
  const spec = name && commandOf(name);
  if (spec === undefined) return name !== undefined && isKeyword(name, 'piazza') ? PIAZZA : UNKNOWN;
  if (spec.subcommands === undefined || arg === undefined) return spec.index;
  const subcommand = subcommandOf(spec, arg);
  return subcommand === undefined ? spec.index : (placeOfSubcommand.get(subcommand) ?? spec.index);
}

/** The error codes that mean a command was rejected without running, as after a failed `checkCommand`. */
const NOT_RUN: ReadonlySet<string> = new Set([
  'MOVED',
  'CROSSSLOT',
  'NOAUTH',
  'NOPERM',
  'DENIED',
  ...Object.entries(faults).flatMap(([code, { definite }]) => (definite ? [code] : [])),
]);

/** The maximum number of distinct error codes counted. Exceeds the number of built-in codes. */
const CODES_MAX = 128;

/**
 * The name under which unknown commands beyond the first few are counted, as is anything that may be a value rather
 * than a name.
 */
const OTHER = '(other)';
const COMMAND_NAME = /^[a-z][a-z0-9._-]{0,31}$/;

const MINUS = 0x2d;

/** How many bytes of an error are decoded: enough to identify it. */
const ERROR_BYTES_READ = 80;

export class CommandStats {
  readonly counts = new ResetCounts();
  readonly largeRequests = new SlowLog();
  readonly largeReplies = new SlowLog();
  /** The sampled latencies of reads since the start, without those of scripts. */
  readonly readDurations = emptyHistogram();
  #readsUntilSample = 0;
  readonly #calls = new Float64Array(names.length);
  readonly #tookMs = new Float64Array(names.length);
  readonly #rejected = new Float64Array(names.length);
  readonly #failed = new Float64Array(names.length);
  readonly #histograms = names.map((): LatencyHistogram | undefined => undefined);
  /** The latency percentiles that INFO shows; undefined if latencies are not tracked. */
  percentiles: readonly number[] | undefined;
  readonly #errors = new Map<string, number>();
  /**
   * The counts of errors that no client got, by code: those that scripts have caught, replies to other servers, and
   * those of `internal-errors.ts`. Only INFO includes them.
   */
  readonly #internal = new Map<string, number>();
  /** The counts of errors that a user has worded. Only INFO shows them under their own codes, as in Redis. */
  readonly #ofUsers = new Map<string, number>();
  readonly #unknown = new Map<string, number>();
  /** If set, called for every reply. `raw` is the reply's RESP form, if already encoded. */
  onReply: ((args: readonly Buffer[], reply: Reply, raw: Buffer | undefined) => void) | undefined;
  /** Set while HOTKEYS tracks. */
  keyCosts: KeyCosts | undefined;
  /** How many commands scripts have called since the start. */
  callsOfScripts = 0;
  /** How many commands have come from clients since the start, and not from other servers. */
  commandsOfClients = 0;

  /** The counts of clients' errors, by code. Those that a user has worded are counted as `usersCodeOf` says. */
  get errors(): ReadonlyMap<string, number> {
    const all = new Map(this.#errors);
    for (const [code, count] of this.#ofUsers) countCode(all, usersCodeOf(code), count);
    return all;
  }

  /** The counts of unknown commands, by name. */
  get unknownCommands(): ReadonlyMap<string, number> {
    return this.#unknown;
  }

  /** The number of calls of each command that has any. */
  get calls(): readonly NamedCount[] {
    const called: NamedCount[] = [];
    this.#calls.forEach((count, place) => count > 0 && called.push({ name: names[place] ?? '', count }));
    return called;
  }

  /** The latency histogram of each command that has been called. */
  get histograms(): ReadonlyMap<string, LatencyHistogram> {
    return new Map(
      this.#histograms.flatMap((one, place) => (one ? [[names[place] ?? '', one] as const] : [])),
    );
  }

  knows(args: readonly Buffer[]): boolean {
    return placeOf(args) !== UNKNOWN;
  }

  addCall(place: number): void {
    add(this.#calls, place, 1);
  }

  callsAt(place: number): number {
    return this.#calls[place] ?? 0;
  }

  /**
   * Counts a command that a script has called. Its error is counted by code only later, when the script passes it on or
   * catches it.
   */
  addCallOfScript(place: number, reply: Reply): void {
    this.callsOfScripts += 1;
    this.addCall(place);
    if (reply instanceof Failure) add(this.#failed, place, 1);
  }

  addRefusalInScript(args: readonly Buffer[]): void {
    const place = placeOf(args);
    if (place !== UNKNOWN) add(this.#rejected, place, 1);
  }

  addCaughtError({ text }: Failure): void {
    countCode(this.#internal, codeOf(text));
  }

  /** Records that `calls` calls took `ms` in total. */
  addTime(place: number, ms: number, calls = 1): void {
    add(this.#tookMs, place, ms);
    if (this.percentiles !== undefined)
      (this.#histograms[place] ??= new LatencyHistogram()).add(ms / calls, calls);
  }

  /** Takes a sample of the latency if one is due, after `calls` commands that took `ms` in total. */
  sampleIfRead(place: number, ms: number, calls = 1): void {
    if (IS_READ[place] !== true) return;
    for (
      this.#readsUntilSample -= calls;
      this.#readsUntilSample < 0;
      this.#readsUntilSample += READS_PER_SAMPLE
    )
      observe(this.readDurations, ms / calls);
  }

  /**
   * Counts a client's answered command. `raw` is the reply's RESP form, if already encoded. If the reply is a server's
   * error, returns the start of its text.
   */
  note(said: readonly Buffer[], tookMs: number, reply: Reply, raw: Buffer | undefined): string | undefined {
    const args = commandIn(said);
    const error = this.#countCall(args, tookMs, reply, raw);
    if (error !== undefined) this.#countError(args, error);
    else if (isOfUser(reply)) countCode(this.#ofUsers, codeOf(reply.text));
    return error;
  }

  /** Like `note`, for a command of the dashboard or of another server. A server counts the errors that it passes on. */
  noteOfServer(said: readonly Buffer[], tookMs: number, reply: Reply, raw: Buffer | undefined): void {
    const error = this.#countCall(commandIn(said), tookMs, reply, raw);
    if (error !== undefined) countCode(this.#internal, codeOf(error));
    else if (isOfUser(reply)) countCode(this.#internal, codeOf(reply.text));
  }

  /** Adds the command to COMMANDLOG if its request or reply is large. */
  noteSizes(
    command: Logged,
    { requestBytes, replyBytes }: Readonly<Record<'requestBytes' | 'replyBytes', number>>,
    { largeRequests, largeReplies }: ClientLimits,
  ): void {
    if (requestBytes > largeRequests.bytes)
      this.largeRequests.add(command, requestBytes, largeRequests.entriesMax);
    if (replyBytes > largeReplies.bytes) this.largeReplies.add(command, replyBytes, largeReplies.entriesMax);
  }

  reset(): void {
    for (const stats of [this.#calls, this.#tookMs, this.#rejected, this.#failed]) stats.fill(0);
    this.#histograms.fill(undefined);
    this.#errors.clear();
    this.#internal.clear();
    this.#ofUsers.clear();
    this.#unknown.clear();
  }

  /** Counts a command as run, failed or rejected. Whatever the code of a user's error, its command was run. */
  #countCall(args: readonly Buffer[], ms: number, reply: Reply, raw: Buffer | undefined): string | undefined {
    this.onReply?.(args, reply, raw);
    const place = placeOf(args);
    const error = isOfUser(reply) ? undefined : errorIn(reply, raw);
    if (place === UNKNOWN || (error !== undefined && !this.#hasRun(place, args, error))) return error;
    if (isOfUser(reply)) add(this.#failed, place, 1);
    this.addCall(place);
    this.addTime(place, ms);
    this.sampleIfRead(place, ms);
    return error;
  }

  #countError(args: readonly Buffer[], error: string): void {
    const code = codeOf(error);
    if (isInternalError(args, code)) return countCode(this.#internal, code);
    countCode(this.#errors, code);
    if (!this.knows(args) && error.startsWith('ERR unknown command')) this.#countUnknown(args);
  }

  /** Counts a command with an error as failed or as rejected. Returns whether it was run. */
  #hasRun(place: number, args: readonly Buffer[], error: string): boolean {
    const hasRun = !isRejection(error) && (place === PIAZZA || !(checkCommand(args) instanceof Failure));
    add(hasRun ? this.#failed : this.#rejected, place, 1);
    return hasRun;
  }

  #countUnknown([arg]: readonly Buffer[]): void {
    const said = arg?.toString('latin1', 0, ERROR_BYTES_READ).toLowerCase() ?? '';
    const hasPlace = this.#unknown.has(said) || this.#unknown.size < NAMES_MAX - 1;
    const name = hasPlace && COMMAND_NAME.test(said) ? said : OTHER;
    this.#unknown.set(name, (this.#unknown.get(name) ?? 0) + 1);
  }

  /** The sections for INFO. Those with a field for each command are empty: `whole-info.ts` fills them on demand. */
  info(): readonly InfoSection[] {
    const all = new Map(this.#errors);
    for (const [code, count] of [...this.#internal, ...this.#ofUsers]) countCode(all, code, count);
    const errors = [...all].sort();
    return [
      ['Stats', [['total_error_replies', errors.reduce((sum, [, count]) => sum + count, 0)]]],
      ['Commandstats', []],
      ['Errorstats', errors.map(([code, count]) => [`errorstat_${code}`, `count=${count}`])],
      ['Latencystats', []],
    ];
  }

  /** The fields of `Commandstats`. */
  get commandFields(): readonly InfoField[] {
    return names.flatMap((name, place) => this.#fieldOf(name, place));
  }

  #fieldOf(name: string, place: number): readonly InfoField[] {
    const calls = this.#calls[place] ?? 0;
    const tookMs = this.#tookMs[place] ?? 0;
    const rejected = this.#rejected[place] ?? 0;
    const failed = this.#failed[place] ?? 0;
    if (calls + rejected === 0) return [];
    const usec = Math.round(tookMs * 1_000);
    const each = (usec / Math.max(1, calls)).toFixed(2);
    const ends = `rejected_calls=${rejected},failed_calls=${failed}`;
    return [[`cmdstat_${name}`, `calls=${calls},usec=${usec},usec_per_call=${each},${ends}`]];
  }
}

export const latencyFields = (
  histograms: ReadonlyMap<string, LatencyHistogram>,
  percentiles: readonly number[] = [],
): readonly InfoField[] =>
  (percentiles.length === 0 ? [] : [...histograms]).map(([name, histogram]) => [
    `latency_percentiles_usec_${name}`,
    percentiles.map((percent) => `p${percent}=${histogram.percentile(percent).toFixed(3)}`).join(','),
  ]);

/** Unwraps `PIAZZA IN database command …`, so that the inner command is counted. */
function commandIn(args: readonly Buffer[]): readonly Buffer[] {
  const [name, arg] = args;
  const isCarried =
    name !== undefined && arg !== undefined && isKeyword(name, 'piazza') && isKeyword(arg, 'in');
  return isCarried && args.length > 3 ? args.slice(3) : args;
}

const isOfUser = (reply: Reply): reply is Failure & { readonly origin: 'user' } =>
  reply instanceof Failure && reply.origin === 'user';

function add(stats: Float64Array, place: number, more: number): void {
  stats[place] = (stats[place] as number) + more; // Every place is within the arrays.
}

function countCode(counts: Map<string, number>, code: string, more = 1): void {
  if (counts.has(code) || counts.size < CODES_MAX) counts.set(code, (counts.get(code) ?? 0) + more);
}

export function errorIn(reply: Reply, raw: Buffer | undefined): string | undefined {
  if (raw !== undefined) return raw[0] === MINUS ? raw.toString('latin1', 1, ERROR_BYTES_READ) : undefined;
  return reply instanceof Failure ? reply.text : undefined;
}

/** Whether an error's code says that its command was rejected without running. */
export const isRejection = (error: string): boolean => NOT_RUN.has(codeOf(error));

/** The first word of an error. */
const codeOf = (error: string): string => /^[A-Z][A-Z0-9_]*(?= )/.exec(error)?.[0] ?? 'ERR';
