/**
 * Translates the commands of append-only files into writes for the cluster. The same code is first run as a dry run, to
 * validate the files.
 *
 * MULTI and EXEC are dropped, since no client sees the data until all of it is loaded. As in Redis, no key expires
 * during the load.
 */
import { ApplyError, nameText } from '../../transfer/apply/apply-error.ts';
import { decided, PASSED_OVER } from '../../transfer/apply/unconditional.ts';
import { type Routing, routesOf } from '../../transfer/apply/routing.ts';
import { Failure } from '../../common/reply.ts';
import { EMPTY } from '../../common/util/empty.ts';
import { checkCommand, keysOf } from '../../redis/commands/check.ts';
import { databaseFrom } from '../../redis/keyspace/database.ts';
import { isKeyword } from '../../redis/resp/parse/keyword.ts';
import type { Part } from '../../redis/commands/part.ts';
import { runOf } from '../../redis/commands/registry.ts';
import { isFlush } from '../../redis/commands/generic/flush.ts';
import { isOnIndex, translated } from '../../transfer/indexes/logged-commands.ts';
import type { Sharding } from '../../common/slot.ts';

export type ReplayStep =
  | { readonly kind: 'write'; readonly partition: number; readonly command: Part }
  /** A flush goes to every partition. */
  | { readonly kind: 'flush'; readonly command: Part }
  | { readonly kind: 'function'; readonly args: readonly Buffer[] };

export interface ReplayOptions extends Sharding {
  readonly databases: number;
  /** Maps a logged name, which `rename-command` may have changed, to the real name. Both are in lower case. */
  readonly realNameOf: (name: string) => string;
  readonly sha1: (text: Buffer) => string;
}

/** The limit on remembered script texts. Further scripts are not kept, and their EVALSHA is refused. */
const SCRIPT_BYTES_MAX = 64 << 20;

const NAME_BYTES_MAX = 256;

const DROP_ADVICE = 'to go without the index, run FT.DROPINDEX and BGREWRITEAOF in Redis';

const OTHER_NAMES: ReadonlyMap<string, string> = new Map([['restore-asking', 'restore']]);

const nameIn = (arg = EMPTY): string => arg.toString('latin1', 0, NAME_BYTES_MAX).toLowerCase();

export class AofReplay {
  readonly #options: ReplayOptions;
  readonly #routing: Routing;
  /** Script texts by SHA-1, to replay EVALSHA. Before version 5, Redis logs script calls instead of their effects. */
  readonly #scripts = new Map<string, Buffer>();
  #scriptBytes = 0;
  #database = 0;

  constructor(options: ReplayOptions) {
    this.#options = options;
    this.#routing = { partitions: options.partitions, together: options.together, isSkipped: () => false };
  }

  /** Each file begins in database 0. */
  beginFile(): void {
    this.#database = 0;
  }

  /** @throws ApplyError if Piazza cannot execute the command. */
  stepsOf(logged: readonly Buffer[]): readonly ReplayStep[] {
    const written = nameIn(logged[0]);
    const name = OTHER_NAMES.get(written) ?? this.#options.realNameOf(written);
    const args = name === written ? logged : [Buffer.from(name), ...logged.slice(1)];
    return isOnIndex(name) ? this.#onIndex(name, args) : this.#onCommand(name, args);
  }

  #onCommand(name: string, args: readonly Buffer[]): readonly ReplayStep[] {
    const [, first = EMPTY] = args;
    if (name === 'select') return this.#select(first);
    if (name === 'function') return [{ kind: 'function', args }];
    if (name === 'evalsha')
      return this.#write([Buffer.from('EVAL'), this.#scriptOf(first), ...args.slice(2)]);
    if (name === 'eval') this.#remember(first);
    if (name === 'script' && isKeyword(first, 'load')) this.#remember(args.at(-1) ?? EMPTY);
    return PASSED_OVER.has(name) ? [] : this.#write(decided(name, args));
  }

  #onIndex(name: string, logged: readonly Buffer[]): readonly ReplayStep[] {
    const command = translated(
      name,
      { args: logged, database: this.#database },
      { isIndexSkipped: () => false, advice: DROP_ADVICE },
    );
    return command === undefined ? [] : [{ kind: 'write', partition: 0, command }];
  }

  #select(arg: Buffer): readonly ReplayStep[] {
    const { databases } = this.#options;
    const database = databaseFrom(arg, databases);
    if (database instanceof Failure)
      throw new ApplyError(`it selects database ${nameText(arg)}, and databases is ${databases}`);
    this.#database = database;
    return [];
  }

  #write(args: readonly Buffer[]): readonly ReplayStep[] {
    const checked = checkCommand(args);
    // Strip the arguments that the error about an unknown command lists.
    if (checked instanceof Failure) throw new ApplyError(checked.text.replace(/^ERR |, with args.*/gs, ''));
    const { spec } = checked;
    const command = { spec, args, database: this.#database };
    if (isFlush(spec)) return [{ kind: 'flush', command }];
    if (runOf(spec) === undefined) throw new ApplyError(`${spec.name.toUpperCase()} is not a data command`);
    if (spec.kind !== 'write') return [];
    if (this.#options.partitions === 1) return [{ kind: 'write', partition: 0, command }];
    if (keysOf(spec, args).length === 0)
      throw new ApplyError(`${spec.name.toUpperCase()} without keys needs --partitions 1`);
    const routes = routesOf(command, this.#routing);
    if (typeof routes === 'string')
      throw new ApplyError(`${routes}: load a dump instead, or use --partitions 1`);
    return routes.map(([partition, part]) => ({
      kind: 'write',
      partition,
      command: part,
    }));
  }

  #remember(text: Buffer): void {
    const sha = this.#options.sha1(text);
    if (this.#scripts.has(sha) || this.#scriptBytes + text.length > SCRIPT_BYTES_MAX) return;
    // Copy the text, so that it does not keep a whole chunk of the file in memory.
    this.#scripts.set(sha, Buffer.from(text));
    this.#scriptBytes += text.length + sha.length;
  }

  #scriptOf(sha: Buffer): Buffer {
    const text = this.#scripts.get(nameIn(sha));
    if (text === undefined) throw new ApplyError(`the text of the script ${nameText(sha)} is not known`);
    return text;
  }
}

const ERRORS_OF_REDIS = [
  /^(WRONGTYPE|BUSYKEY|BUSYGROUP|NOGROUP) /,
  /^ERR (no such key|index out of range|(hash )?value is not an? |increment |The ID specified in XADD)/,
  // The first two are libraries in the forms of the release candidates of Redis 7.0.
  /^ERR (given type is not a function|Missing library metadata|Function \S+ already exists)/,
];

/**
 * Whether Redis would fail in the same way on the same data. Redis then skips the command, and so does the replay.
 * After any other error, Piazza would lack data that Redis has.
 */
export const failsInRedis = (error: string): boolean =>
  ERRORS_OF_REDIS.some((pattern) => pattern.test(error));
