/**
 * Charges the time and the bytes of answered commands to their keys, while HOTKEYS tracks.
 *
 *     a command on keys ─► its cost, in equal shares ─► the keys that it names
 *     EXEC ─► an equal share of its time, and one element of its reply ─► each of its commands
 *
 * The time is that of SLOWLOG and `INFO commandstats`. A queued command is charged its own request when it is queued.
 */
import type { Key } from '../../../common/ids.ts';
import { apart } from '../../../common/memory/drawing.ts';
import { noteProgress } from '../../../common/progress.ts';
import { Failure } from '../../../common/reply.ts';
import { type Sharding, slotOfKey, UNSHARDED } from '../../../common/slot.ts';
import { EMPTY } from '../../../common/util/empty.ts';
import { checkCommand, keysOf } from '../../commands/check.ts';
import type { Part } from '../../commands/part.ts';
import { isKeyword } from '../../resp/parse/keyword.ts';
import { innermostAt } from '../../resp/piazza/subcommands.ts';
import type { HotKeysOptions } from './options.ts';
import { elementBytesOf, replyBytesOf, type SentReply } from './reply-sizes.ts';
import { type Cost, type HotKeysResult, RESULT_KEYS_MAX } from './result.ts';
import { KeySketch } from './sketch.ts';

export interface AnsweredCommand extends SentReply {
  readonly args: readonly Buffer[];
  /** The database that the client has selected. */
  readonly database: number;
  readonly requestBytes: number;
  readonly tookMs: number;
}

export interface KeyCostsHost {
  /** Returns a random number, 0 ≤ x < 1. */
  random(): number;
  /** Undefined until the server knows its cluster. */
  sharding(): Sharding | undefined;
}

class CostSum implements Cost {
  micros = 0;
  bytes = 0;

  add({ micros, bytes }: Cost): void {
    this.micros += micros;
    this.bytes += bytes;
  }

  get value(): Cost {
    return { micros: this.micros, bytes: this.bytes };
  }
}

export class KeyCosts {
  readonly #options: HotKeysOptions;
  readonly #host: KeyCostsHost;
  readonly #slots: ReadonlySet<number> | undefined;
  readonly #all = new CostSum();
  readonly #selected = new CostSum();
  readonly #sampled = new CostSum();
  readonly #byTime = new KeySketch();
  readonly #byBytes = new KeySketch();
  /** The commands of each unanswered EXEC, by its first argument, which is the same Buffer when it is answered. */
  readonly #transactions = new WeakMap<Buffer, readonly Part[]>();

  constructor(options: HotKeysOptions, host: KeyCostsHost) {
    this.#options = options;
    this.#host = host;
    this.#slots = options.slots && new Set(options.slots);
  }

  get sums(): Pick<HotKeysResult, 'all' | 'selected' | 'sampled' | 'byTime' | 'byBytes'> {
    return {
      all: this.#all.value,
      selected: this.#selected.value,
      sampled: this.#sampled.value,
      byTime: this.#byTime.heaviest(RESULT_KEYS_MAX),
      byBytes: this.#byBytes.heaviest(RESULT_KEYS_MAX),
    };
  }

  /** Says which commands this EXEC runs. Call it before the EXEC is answered. */
  noteTransaction([exec = EMPTY]: readonly Buffer[], commands: readonly Part[]): void {
    this.#transactions.set(exec, commands);
  }

  note(answered: AnsweredCommand): void {
    const checked = checkCommand(innermostOf(answered.args));
    if (checked instanceof Failure) return;
    const { spec } = checked;
    // The transaction has run, so unpacking its commands must not be refused for lack of memory.
    if (spec.name === 'exec') return apart(false, () => this.#chargeTransaction(answered));
    const keys = keysOf(spec, innermostOf(answered.args));
    if (keys.length === 0) return;
    const cost = { micros: answered.tookMs * 1_000, bytes: answered.requestBytes + replyBytesOf(answered) };
    this.#charge(keys, databaseOf(answered), cost);
  }

  #chargeTransaction(exec: AnsweredCommand): void {
    const commands = this.#transactions.get(exec.args[0] ?? EMPTY) ?? [];
    this.#transactions.delete(exec.args[0] ?? EMPTY);
    const micros = (exec.tookMs * 1_000) / commands.length;
    const sizes = elementBytesOf(exec);
    for (const [at, { spec, args, database = 0 }] of commands.entries())
      this.#charge(keysOf(spec, args), database, { micros, bytes: sizes[at] ?? 0 });
  }

  #charge(keys: readonly Key[], database: number, cost: Cost): void {
    const { hasCpu, hasNet, sampleRatio } = this.#options;
    const isSampled = sampleRatio === 1 || this.#host.random() * sampleRatio < 1;
    const share = { micros: cost.micros / keys.length, bytes: cost.bytes / keys.length };
    for (const key of keys) {
      noteProgress();
      this.#all.add(share);
      if (!this.#isSelected(key, database)) continue;
      this.#selected.add(share);
      if (!isSampled) continue;
      this.#sampled.add(share);
      if (hasCpu) this.#byTime.add(key, share.micros);
      if (hasNet) this.#byBytes.add(key, share.bytes);
    }
  }

  #isSelected(key: Key, database: number): boolean {
    return this.#slots?.has(slotOfKey(key, this.#host.sharding() ?? UNSHARDED, database)) ?? true;
  }
}

/** The command inside wrappers such as `PIAZZA ONCE`. */
function innermostOf(args: readonly Buffer[]): readonly Buffer[] {
  const at = innermostAt(args);
  return at === 0 ? args : args.slice(at);
}

/** The database of `PIAZZA IN database command …`, or else the selected one. */
function databaseOf({
  args: [name = EMPTY, word = EMPTY, number = EMPTY],
  database,
}: AnsweredCommand): number {
  const isCarried = isKeyword(name, 'piazza') && isKeyword(word, 'in');
  return isCarried ? Number.parseInt(number.toString('latin1'), 10) : database;
}
