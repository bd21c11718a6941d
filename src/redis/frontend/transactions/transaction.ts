/**
 * MULTI … EXEC on one connection: the commands queued and the keys watched so far. Used by the gateway and the slaves.
 *
 *     WATCH k ─► remembered by the owner     MULTI ─► SET k … ─► GET k … ─► EXEC ─► one write for the owner, or nothing
 *
 * Within one partition a transaction is one entry in one log. Only a gateway takes keys of several partitions
 * (`gateway/waves`). Keyless commands, such as PING and PUBLISH, run on the client's server after the rest (see
 * also `stepwise-exec.ts`). This file only queues commands; it neither routes nor runs them.
 */
import { addTo } from '../../../common/util/add-to.ts';
import { weightOf } from '../../resp/writer.ts';
import { KeylessReplies } from './keyless-replies.ts';
import { hasRoom, memoryFailure } from '../../../common/memory/drawing.ts';
import { OR_LESS, scaledToMemory } from '../../../common/memory/limits.ts';
import { EMPTY } from '../../../common/util/empty.ts';
import { causeOf, fault } from '../../../common/fault.ts';
import { type Key, key, keyBytes, keysIn, type Partition, type Slot, SLOTS } from '../../../common/ids.ts';
import { noteProgress } from '../../../common/progress.ts';
import { Failure, isList, NO_LIST, OK, type Reply, Simple } from '../../../common/reply.ts';
import { keysOf, slotOfKeys } from '../../commands/check.ts';
import { crossSlot } from '../../resp/errors.ts';
import type { Part } from '../../commands/part.ts';
import { type CommandSpec, isKeyless, nameOf, runOf, specIn } from '../../commands/registry.ts';
import {
  areTogether,
  partitionOf,
  partitionOfKey,
  type Sharding,
  slotOf,
  slotOfKey,
  slotsOf,
} from '../../../common/slot.ts';
import { notInTransaction } from './exec-errors.ts';
import { packedBytesOf, CommandPacker } from './packed-commands.ts';
import { ClientWatches, type PlacedWatch } from './client-watches.ts';

export interface Queued extends Part {
  /** What the client has sent, if this command stands in for it. */
  readonly sent?: Part;
}

/** An incoming command, before it is queued. */
interface Taken extends Queued {
  /** The database that the command selects, if it is a SELECT. */
  readonly selects?: number | undefined;
  /** The keys that the command needs, if they differ from those that it names. */
  readonly keys?: readonly Key[] | undefined;
}

/** Watch these keys under this number. */
export interface WatchStep {
  readonly kind: 'watch';
  readonly watch: number;
  readonly slot: Slot;
  readonly database?: number;
  readonly keys: readonly Buffer[];
}

export type Step =
  /** Send this reply at once. */
  | { readonly kind: 'reply'; readonly reply: Reply }
  | WatchStep
  /** Watch the keys of several partitions, and answer once. */
  | { readonly kind: 'watches'; readonly parts: readonly WatchStep[] }
  /** Run these commands as a whole, unless a watched key has changed. */
  | {
      readonly kind: 'execute';
      readonly slot: Slot;
      /** The commands on keys. */
      readonly commands: readonly Queued[];
      readonly watches: readonly number[];
      /** Set if the keys are in several partitions: the watches again, each with its slot. */
      readonly spanned?: readonly PlacedWatch[] | undefined;
      /** All commands in order, if some of them are not on keys. */
      readonly all?: readonly Queued[];
    }
  /** Run these commands locally: none of them uses a key. */
  | { readonly kind: 'alone'; readonly all: readonly Queued[] };

/** The steps that the owner of the slot carries out. */
export type OwnerStep = Step & { readonly kind: 'watch' | 'execute' };

export const commandsOf = (step: Step & { readonly kind: 'execute' | 'alone' }): readonly Queued[] =>
  step.kind === 'alone' ? step.all : (step.all ?? step.commands);

const QUEUED = new Simple('QUEUED');
const execAlone = new Failure('ERR EXEC without MULTI');
const discardAlone = new Failure('ERR DISCARD without MULTI');
const aborted = new Failure('EXECABORT Transaction discarded because of previous errors.');

/** The slot for a transaction whose scripts use no key. Any slot would do. */
const ANY_SLOT = slotOf(key(EMPTY));

/** The memory overhead of a queued command. */
const COMMAND_BYTES = 64;

/**
 * The limits are high because redis-py's pipelines are transactions, and programs load all their data with one. A
 * transaction goes to the owner as one command.
 */
export const TRANSACTION_LIMITS = {
  commands: 1 << 20,
  /** The maximum size of the packed commands. */
  bytes: 256 << 20,
} as const;

const tooLong = fault('LIMIT', `a transaction has at most 1048576 commands and 256 MiB ${OR_LESS}`);

/** Short commands of this size take about a mebibyte of the heap. */
const MEASURED_STEP_BYTES = 256 << 10;

const NOTHING: readonly Queued[] = [];

const reply = (what: Reply): Step => ({ kind: 'reply', reply: what });

export class Transaction {
  readonly watching = new ClientWatches();
  /** Whether the user has lost permission for a command since it was queued. */
  hasDenied = false;
  /** Whether the server takes keys of several partitions. */
  maySpan: () => boolean = () => false;
  /** A list of the key that has given the transaction its slot. The key decides between MOVED and ASK. */
  firstKeys: readonly Key[] = [];
  readonly #sharding: () => Sharding;
  #commands: Queued[] | undefined;
  #packer = new CommandPacker();
  #bytes = 0;
  /** The error, once the transaction has exceeded its limits. Its commands are then dropped. */
  #tooLong: Failure | undefined;
  #isBroken = false;
  /** The database that a queued command has selected. */
  #selected: number | undefined;
  /** The slot of the first key, watched ones included. */
  #slot: Slot | undefined;
  /** The partitions of all keys, once there are several. */
  #spanned: Set<Partition> | undefined;
  #isWatchLost = false;

  /** `sharding` returns how the cluster divides its keys, as far as that is known. */
  constructor(sharding = (): Sharding => ({ partitions: SLOTS })) {
    this.#sharding = sharding;
  }

  /** Whether the client has sent MULTI, and its commands are queued. */
  get isOpen(): boolean {
    return this.#commands !== undefined;
  }

  get queued(): readonly Queued[] {
    return this.#commands ?? NOTHING;
  }

  /** The partitions of the watched and queued keys. */
  get partitions(): readonly Partition[] {
    if (this.#spanned !== undefined) return [...this.#spanned];
    return this.#slot === undefined ? [] : [partitionOf(this.#slot, this.#sharding().partitions)];
  }

  /** The bytes that the queued commands take. */
  get weight(): number {
    return this.#bytes + COMMAND_BYTES * this.queued.length;
  }

  /** Whether this command must be passed to `take`. */
  concerns({ kind, name }: CommandSpec): boolean {
    return this.isOpen || kind === 'transaction' || name === 'reset';
  }

  /**
   * Handles a command. Returns undefined if it is unrelated to transactions and should run as usual. A WATCH
   * takes ids from `number` on, at most one for each key. `refusalOf` returns an error if a slot's commands cannot be queued here.
   */
  take(
    taken: Taken,
    number: number,
    refusalOf: (slot: Slot) => Failure | undefined = () => undefined,
  ): Step | undefined {
    const { spec } = taken;
    const isRefused = this.#isOpen && specIn(spec, taken.args).flags.includes('no_multi');
    if (spec.kind === 'transaction' && !isRefused) return this.#control(taken, number);
    if (spec.name === 'reset') this.#clear();
    if (!this.#isOpen || spec.name === 'quit') return undefined;
    const refusal = isRefused
      ? notInTransaction(nameOf(spec, taken.args))
      : (this.#refusalOf(taken) ?? (this.#slot === undefined ? undefined : refusalOf(this.#slot)));
    if (refusal === undefined) return reply(this.#queue(taken));
    this.spoil();
    return reply(refusal);
  }

  /** A command was refused. If a transaction is open, its EXEC will fail. */
  spoil(): void {
    this.#isBroken = this.#isOpen;
  }

  /** Ends a transaction whose EXEC was refused. */
  discard(): void {
    this.#clear();
  }

  /**
   * The owner's reply to a WATCH. UNCERTAIN becomes OK, and makes the next EXEC abort. To the client, this looks as if
   * a failover had happened just after its WATCH.
   */
  onWatched(number: number, theirs: Reply): Reply {
    const isLost = theirs instanceof Failure && causeOf(theirs.text) !== undefined;
    this.watching.onAnswered(number, theirs instanceof Failure && !isLost);
    if (!isLost) return theirs;
    this.#isWatchLost ||= this.watching.size > 0;
    return OK;
  }

  /** Whether commands are being queued: after MULTI and before its end. */
  get #isOpen(): boolean {
    return this.#commands !== undefined;
  }

  #control(taken: Taken, number: number): Step {
    switch (taken.spec.name) {
      case 'multi':
        this.#commands = [];
        return reply(OK);
      case 'discard':
        if (!this.#isOpen) return reply(discardAlone);
        this.#clear();
        return reply(OK);
      case 'exec':
        return this.#execute();
      case 'watch':
        return this.#watch(taken, number);
      default:
        if (this.#isOpen) return reply(this.#queue(taken));
        this.#clear();
        return reply(OK);
    }
  }

  #queue({ spec, args, database = 0, selects }: Taken): Reply {
    const before = this.#bytes;
    this.#bytes += packedBytesOf(args);
    if (this.#tooLong === undefined && !this.#hasRoomSince(before)) this.#refuseForMemory();
    const { commands, bytes } = TRANSACTION_LIMITS;
    if (this.queued.length >= commands || this.#bytes > scaledToMemory(bytes)) this.#tooLong = tooLong;
    if (this.#tooLong !== undefined) {
      this.spoil();
      this.#drop([]);
      return this.#tooLong;
    }
    this.#commands?.push(this.#packer.pack({ spec, args, database: this.#selected ?? database }));
    this.#selected = selects ?? this.#selected;
    return QUEUED;
  }

  /** Measures the memory whenever the transaction has grown by another `MEASURED_STEP_BYTES`. It is copied once more. */
  #hasRoomSince(before: number): boolean {
    const isDue = Math.floor(before / MEASURED_STEP_BYTES) < Math.floor(this.#bytes / MEASURED_STEP_BYTES);
    return !isDue || hasRoom(this.#bytes);
  }

  #refuseForMemory(): void {
    this.#drop([]);
    this.#tooLong = memoryFailure();
  }

  #drop(instead: Queued[] | undefined): void {
    this.#commands = instead;
    this.#packer = new CommandPacker();
    this.#bytes = 0;
  }

  /** Forgets the queued commands and the watched keys. */
  #clear(): void {
    this.hasDenied = false;
    this.#drop(undefined);
    this.#tooLong = undefined;
    this.#isBroken = false;
    this.#selected = undefined;
    this.#slot = undefined;
    this.#spanned = undefined;
    this.#isWatchLost = false;
    this.watching.end();
  }

  #refusalOf({ spec, args, keys, database = 0 }: Taken): Failure | undefined {
    const isSpread = this.#isSpread(spec);
    if ((spec.kind === 'ring' && runOf(spec) === undefined) || (isSpread && !this.maySpan()))
      return new Failure(`ERR '${spec.name}' cannot be part of a transaction`);
    if (isSpread) return this.#span([]);
    return isOnKeys({ spec, args })
      ? this.#claim(keysIn(this.#selected ?? database, keys ?? keysOf(spec, args)))
      : undefined;
  }

  /** Whether the command works on all keys, and these are in several partitions. */
  #isSpread({ kind, name }: Taken['spec']): boolean {
    return (kind === 'ring' || (name === 'swapdb' && this.maySpan())) && this.#sharding().partitions > 1;
  }

  #claim(keys: readonly Key[]): Failure | undefined {
    const sharding = this.#sharding();
    const slot = slotOfKeys(keys, sharding);
    if (slot === undefined) return undefined;
    if (slot instanceof Failure) return this.#span(keys);
    if (this.#slot === undefined) this.firstKeys = keys.slice(0, 1);
    this.#slot ??= slot;
    return areTogether(slot, this.#slot, sharding.partitions) ? undefined : this.#span(keys);
  }

  #span(keys: readonly Key[]): Failure | undefined {
    if (!this.maySpan()) return crossSlot;
    const sharding = this.#sharding();
    const spanned = (this.#spanned ??= new Set(this.partitions));
    for (const name of keys) {
      const slot = slotOfKey(name, sharding);
      this.#slot ??= slot;
      spanned.add(partitionOf(slot, sharding.partitions));
    }
    return undefined;
  }

  /** Each partition gets a watch of its own, numbered from `first` on. */
  #watchApart(keys: readonly Key[], first: number, database: number): Step {
    const sharding = this.#sharding();
    const groups = new Map<Partition, Key[]>();
    for (const name of keys) addTo(groups, partitionOfKey(name, sharding), name);
    const parts: WatchStep[] = [];
    for (const [partition, some] of groups) {
      const { first: slot } = slotsOf(partition, sharding.partitions);
      const watch = first + parts.length;
      const isNew = this.watching.add(some, watch, slot);
      if (isNew === true) parts.push({ kind: 'watch', watch, slot, database, keys: some.map(keyBytes) });
      if (!(isNew instanceof Failure)) continue;
      this.#isWatchLost = true;
      for (const unsent of parts) this.onWatched(unsent.watch, isNew);
      return reply(isNew);
    }
    return parts.length === 0 ? reply(OK) : { kind: 'watches', parts };
  }

  #watch({ spec, args, database = 0 }: Taken, number: number): Step {
    const keys = keysIn(database, keysOf(spec, args));
    const slotBefore = this.#slot;
    const refusal = this.#claim(keys);
    if (refusal !== undefined || this.#slot === undefined) return reply(refusal ?? crossSlot);
    if (this.#spanned !== undefined) return this.#watchApart(keys, number, database);
    const isNew = this.watching.add(keys, number, this.#slot);
    if (isNew instanceof Failure) {
      // A pipelining client does not wait for this reply, so its EXEC must not run unguarded.
      this.#isWatchLost = true;
      this.#slot = slotBefore;
      return reply(isNew);
    }
    if (!isNew) return reply(OK);
    return { kind: 'watch', watch: number, slot: this.#slot, database, keys: args.slice(1) };
  }

  #execute(): Step {
    const commands = this.#commands;
    const slot = this.#slot;
    const isBroken = this.#isBroken;
    const isLost = this.#isWatchLost;
    // As in Redis, an EXEC without MULTI leaves the keys watched.
    if (commands === undefined) return reply(execAlone);
    const spanned = this.#spanned && { spanned: this.watching.placed };
    const watches = isBroken || isLost ? [] : this.watching.take();
    this.#clear();
    if (isBroken) return reply(aborted);
    if (isLost) return reply(NO_LIST);
    const onKeys = commands.filter(isOnKeys);
    if (onKeys.length === 0 && slot === undefined) return { kind: 'alone', all: commands };
    const all = onKeys.length === commands.length ? {} : { all: commands };
    return { kind: 'execute', slot: slot ?? ANY_SLOT, commands: onKeys, watches, ...all, ...spanned };
  }
}

/**
 * Whether the command runs at the owner. Decoding a queued command's arguments is costly, so that is done only if they
 * matter.
 */
export function isOnKeys(command: Queued): boolean {
  noteProgress();
  const { spec } = command;
  return runOf(spec) !== undefined && !(spec.subcommands !== undefined && isKeyless(spec, command.args));
}

/**
 * The reply to an EXEC that includes keyless commands. `theirs` has the owner's replies to the commands on keys. The
 * keyless commands run now, and their replies are interleaved. If the owner aborted the transaction, they are skipped.
 */
export function replyOfAll(all: readonly Queued[], theirs: Reply, answer: (command: Queued) => Reply): Reply {
  if (!isList(theirs)) return theirs;
  const replies = theirs.values();
  const keyless = new KeylessReplies();
  return all.map((command) => {
    if (isOnKeys(command)) return replies.next().value;
    const own = command.spec.name === 'unwatch' ? OK : answer(command);
    return keyless.failureFor(weightOf(own)) ?? own;
  });
}
