/** A client that has sent `CLIENT TRACKING ON`: its options, and which of its commands are tracked. */
import { refusalToKeep } from '../../../common/memory/drawing.ts';
import { fault } from '../../../common/fault.ts';
import type { Key } from '../../../common/ids.ts';
import { scaledToMemory } from '../../../common/memory/limits.ts';
import { noteProgress } from '../../../common/progress.ts';
import { Failure, OK, Pairs, type Reply } from '../../../common/reply.ts';
import { addAll } from '../../../common/util/add-to.ts';
import { KeyMap } from '../../../common/util/key-map.ts';
import { keysOf } from '../../commands/check.ts';
import { syntaxError } from '../../resp/errors.ts';
import { isKeyword } from '../../resp/parse/keyword.ts';
import type { CommandSpec } from '../../commands/registry.ts';
import { isScript } from '../scripting/script-args.ts';
import { type Client, InvalidationQueue, type Target } from './invalidation-queue.ts';
import { inOrder, Prefixes } from './prefixes.ts';
import { modeOf, type TrackingMode, type TrackingOptions } from './tracking-options.ts';

const PREFIX_BYTES_MAX = 256 << 20;

const mayRead = (spec: CommandSpec): boolean => spec.kind === 'read' || isScript(spec);

export class TrackingClient {
  /** Undefined before the first call of `set`. */
  mode: TrackingMode | undefined;
  isNoLoop = false;
  /** The number of the client's last command that blocked. */
  lastBlocked = 0;
  readonly prefixes = new Prefixes();
  readonly outbox: InvalidationQueue;
  /** Set by CLIENT CACHING, which applies to the next command, or to a whole transaction if that command is MULTI. */
  #isNextSpecial = false;
  #isInExec = false;
  /** The commands of an open transaction that may read. */
  #queued: (readonly [CommandSpec, readonly Buffer[]])[] | undefined;
  /** In `bcast` mode, the changed keys that the client has not been told of yet, by prefix. */
  #changed = new KeyMap<KeyMap<true>, string>();

  constructor(client: Client) {
    this.outbox = new InvalidationQueue(client);
  }

  /** `CLIENT TRACKING ON …`. After an error nothing has changed. */
  set(options: TrackingOptions, target: Target | undefined): Failure | undefined {
    const mode = modeOf(options, this.mode);
    if (mode instanceof Failure) return mode;
    const bytes = options.prefixes.reduce((sum, { length }) => sum + length, this.prefixes.bytes);
    if (bytes > scaledToMemory(PREFIX_BYTES_MAX)) return tooManyPrefixes;
    const shortage = refusalToKeep(bytes);
    if (shortage !== undefined) return shortage;
    const failure = mode === 'bcast' ? this.prefixes.add(options.prefixes) : undefined;
    if (failure !== undefined) return failure;
    this.mode = mode;
    this.isNoLoop = options.switches.has('noloop');
    this.outbox.redirect = options.redirect;
    this.outbox.target = target;
    this.outbox.isBroken = false;
    return undefined;
  }

  /** `CLIENT CACHING YES | NO` */
  choose(arg: Buffer): Reply {
    const isYes = isKeyword(arg, 'yes');
    if (!isYes && !isKeyword(arg, 'no')) return syntaxError;
    if (this.mode !== (isYes ? 'optin' : 'optout')) return isYes ? onlyIn : onlyOut;
    this.#isNextSpecial = !this.#isInExec;
    return OK;
  }

  /**
   * To be called for each command. If the client may cache values from its reply, returns a function that gives the
   * keys it names. In a transaction, all values come with the reply to EXEC.
   */
  take(spec: CommandSpec, args: readonly Buffer[]): (() => readonly Key[]) | undefined {
    const { name } = spec;
    this.#isInExec = name === 'exec';
    if (name === 'multi') this.#queued ??= [];
    const own = mayRead(spec) && this.#isCaching ? [[spec, args] as const] : [];
    if (name === 'client') return undefined;
    if (this.#queued !== undefined && name !== 'exec' && name !== 'discard') {
      addAll(this.#queued, own);
      return undefined;
    }
    const reading = name === 'exec' ? (this.#queued ?? []) : own;
    this.#queued = undefined;
    this.#isNextSpecial = false;
    if (reading.length === 0) return undefined;
    return () => {
      const keys: Key[] = [];
      for (const command of reading) addAll(keys, keysOf(...command));
      return keys;
    };
  }

  /** Notes that the client is in no transaction, since a MULTI or EXEC that `take` saw may have been refused. */
  leaveTransaction(): void {
    if (this.#queued !== undefined) this.#isNextSpecial = false;
    this.#queued = undefined;
  }

  get #isCaching(): boolean {
    return this.mode === 'all' || this.mode === 'bcast' || (this.mode === 'optin') === this.#isNextSpecial;
  }

  /**
   * In `bcast` mode, queues a changed key for invalidation. Returns whether it matches one of the client's prefixes.
   */
  gather(key: Key): boolean {
    const prefixes = this.prefixes.matching(key);
    for (const prefix of prefixes) {
      const keys = this.#changed.get(prefix) ?? new KeyMap<true>();
      keys.set(key, true);
      this.#changed.set(prefix, keys);
    }
    return prefixes.length > 0;
  }

  /**
   * Notes that the client's command with this number has run. With NOLOOP, pending invalidations from other clients'
   * writes are sent now, or `spare` would drop them if this client wrote the same keys. They are not sent after a
   * blocked command: as in Redis, the write that unblocked it counts as part of that command.
   */
  ran(number: number): void {
    if (this.isNoLoop && number !== this.lastBlocked) this.send();
    this.outbox.ran(number);
  }

  /**
   * In `bcast` mode with NOLOOP, drops the pending invalidation of a key that the client itself wrote. As in Redis,
   * only the key's last writer within one command matters.
   */
  spare(key: Key): void {
    for (const prefix of this.prefixes.matching(key)) {
      const keys = this.#changed.get(prefix);
      keys?.delete(key);
      if (keys?.size === 0) this.#changed.delete(prefix);
    }
  }

  /** Sends the pending invalidations. As in Redis, `bcast` mode sends one message per prefix, with sorted keys. */
  send(): void {
    if (this.#changed.size > 0) {
      for (const [, keys] of [...this.#changed].sort(([a], [b]) => inOrder(a, b)))
        this.outbox.add([...keys.keys()].sort(inOrder).map(bytesOf));
      this.#changed = new KeyMap();
    }
    this.outbox.send();
  }

  /** The tracking flags for CLIENT LIST. */
  get letters(): string {
    return `t${this.outbox.isBroken ? 'R' : ''}${this.mode === 'bcast' ? 'B' : ''}`;
  }

  /** The flags for CLIENT TRACKINGINFO. */
  get flags(): readonly string[] {
    const { mode = 'all' } = this;
    const isSpecial = this.#isNextSpecial && (mode === 'optin' || mode === 'optout');
    return [
      'on',
      ...(mode === 'all' ? [] : [mode]),
      ...(isSpecial ? [mode === 'optin' ? 'caching-yes' : 'caching-no'] : []),
      ...(this.isNoLoop ? ['noloop'] : []),
      ...(this.outbox.isBroken ? ['broken_redirect'] : []),
    ];
  }
}

export function bytesOf(text: string): Buffer {
  noteProgress();
  return Buffer.from(text, 'latin1');
}

/** `CLIENT TRACKINGINFO` */
export const descriptionOf = (trackingClient: TrackingClient | undefined): Reply =>
  new Pairs([
    ['flags', (trackingClient?.flags ?? ['off']).map(bytesOf)],
    ['redirect', trackingClient?.outbox.redirect ?? -1],
    ['prefixes', (trackingClient?.prefixes.all ?? []).map(bytesOf)],
  ]);

const tooManyPrefixes = fault('LIMIT', 'the prefixes of this client take too much memory');
const onlyIn = new Failure('ERR CLIENT CACHING YES is only valid when tracking is enabled in OPTIN mode.');
const onlyOut = new Failure('ERR CLIENT CACHING NO is only valid when tracking is enabled in OPTOUT mode.');
