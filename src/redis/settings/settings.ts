/**
 * One server's settings, for CONFIG GET and SET. The sources of a value, in order of precedence:
 *
 *     CONFIG SET at any server (`mesh/shared-settings.ts`) ─► config file and command line ─► defaults
 *
 * Servers other than `piazza-server` have no config file. What CONFIG REWRITE has saved in the metadata log takes its place.
 * `maxmemory` and its policy are stored in the cluster's metadata. `requirepass` is a password of the user `default`.
 *
 * Invariant: memory is bounded, since only known settings are stored, and each value is a number or a few words.
 */
import { echoing, syntaxError, textOf } from '../resp/errors.ts';
import { matchesExactly } from '../../common/glob/glob.ts';
import { noteProgress } from '../../common/progress.ts';
import { EMPTY } from '../../common/util/empty.ts';
import { Failure, OK, type Reply } from '../../common/reply.ts';
import { type Maxmemory, type MaxmemoryChange, NO_MAXMEMORY, POLICIES } from '../../common/maxmemory.ts';
import type { SavedSettings } from '../../common/saved-settings.ts';
import type { SearchSettings } from '../keyspace/configured.ts';
import { namesWith, type Setting, SETTINGS } from './all-settings.ts';
import { KnownPasswords, REQUIREPASS } from './known-passwords.ts';
import { type Named, ConfigRewrites } from './rewrites.ts';
import type { ParsedValue, Reader } from './setting-values.ts';
import { atStartOnly, elsewhere, hidden, insteadOfChange, otherNames, ZONE } from './settings-table.ts';
import { EVENTS, OUTPUT_LIMITS, tuned, type Tuning, tuningOf } from './tuning.ts';
import { mergedOutputLimits } from './tuning-values.ts';
import {
  REDIS_VERSION_OPTION,
  REDIS_VERSION_PRESET,
  type RedisVersion,
  redisVersionNamed,
} from '../../common/redis-version.ts';
import { DEFAULT_SCORER, SCORER_PRESETS } from './search-settings.ts';

const presets = [...SETTINGS].map(([name, { preset }]): Named => [name, preset]);

/** A setting that only this server knows, such as `port`, cannot be set. */
const settingOf = (name: string): Setting => SETTINGS.get(name) ?? { preset: '', lifetime: 'fixed' };

const tunedReaders: ReadonlyMap<string, Reader> = new Map(tuned.map(([name, , read]) => [name, read]));

/** The parser of a setting in `tuning.ts`; undefined for any other name. */
export const tunedReaderOf = (name: string): Reader | undefined => tunedReaders.get(firstNameOf(name));

export const OF_CLUSTER = namesWith('until-edited');

/** Settings that clients may never change, since that would let them have a file written anywhere. */
const PROTECTED: readonly string[] = ['dir', 'dbfilename'];

const IMMUTABLE = "can't set immutable config";

const failed = (name: string, why: string): Failure =>
  echoing(`ERR CONFIG SET failed (possibly related to argument '${name}') - ${why}`);

const MAXCLIENTS = 'maxclients';

/** A setting that takes effect when it is set. The function gets the value in its normal form. */
export interface Live {
  /** Absent if the setting takes effect through `tuning`. */
  readonly apply?: (value: string) => void;
}

/** The default values and live settings that `piazza-server` adds, based on its `redis.conf`. */
interface TakenOver {
  readonly facts: readonly Named[];
  readonly live: Readonly<Record<string, Live>>;
}

export class Settings {
  /** Called to broadcast a setting that a local client has changed, or the password of this server's file. */
  onSet: (name: string, value: string, source?: 'file') => void = () => undefined;
  tuning: Tuning;
  /** The path of this server's `redis.conf`; empty if it has none. */
  filePath = '';
  /** The `maxmemory` and policy that the cluster announced last. */
  maxmemory = NO_MAXMEMORY;
  /** Whether `CONFIG SET requirepass` changes the password of the user `default`. False where users cannot be changed. */
  takesPassword = false;
  readonly passwords = new KnownPasswords();
  readonly rewrites = new ConfigRewrites((values) => {
    this.startWith(values);
    this.noteRewritten(values);
  });
  /** Asks the leader to change `maxmemory`; `then` gets the refusal, if any. Undefined where no leader can be asked. */
  changeMaxmemory:
    | ((change: MaxmemoryChange, by: string, then: (refusal: string | undefined) => void) => void)
    | undefined;
  /** Asks the leader to save settings for CONFIG REWRITE. Undefined at `piazza-server`, which saves them in its file. */
  saveInCluster:
    | ((settings: SavedSettings, by: string, then: (refusal: string | undefined) => void) => void)
    | undefined;
  /** Why this process cannot have so many clients, if so. */
  refusalOfMaxclients: (wanted: number) => string | undefined = () => undefined;
  /** What FT.CONFIG SET has stored, as far as this server has a replica of it. */
  storedSearch: () => Partial<SearchSettings> = () => ({});
  /** This server's defaults, which apply unless a value is given or set. */
  readonly #facts: Map<string, string>;
  #live: TakenOver['live'] | undefined;
  /** The values given by the configuration file and the command line. */
  readonly #given = new Map<string, string>();
  /** The values set by clients. */
  readonly #kept = new Map<string, string>();
  /** The names of the settings that clients set before a CONFIG REWRITE, perhaps before a restart of all servers. */
  readonly #rewritten = new Set<string>();
  /** Values set at other servers, which this server can apply only once `takeOver` has registered their handlers. */
  readonly #postponed = new Map<string, string>();
  readonly #trackingClients: ((tuning: Tuning) => void)[] = [];

  /** `own`: this server's own settings, and its overrides of the table. Names are in lower case. */
  constructor(own: readonly Named[] = []) {
    this.#facts = new Map([...presets, ...own]);
    this.tuning = this.#tuningNow();
  }

  /**
   * Calls `trackingClient` with the parsed settings (the tuning) now, and again whenever a setting may have changed.
   */
  follow(trackingClient: (tuning: Tuning) => void): void {
    this.#trackingClients.push(trackingClient);
    trackingClient(this.tuning);
  }

  takeOver({ facts, live }: TakenOver): void {
    for (const [name, value] of facts) this.#facts.set(name, value);
    this.#live = live;
    this.takesPassword = true;
    for (const [name, value] of this.#postponed) this.learn(name, value);
    this.#postponed.clear();
    this.#retune();
  }

  /** `notify-keyspace-events`, such as `AKE`; undefined if it was never set. */
  get wantedEvents(): string | undefined {
    return this.#kept.get(EVENTS) ?? this.#given.get(EVENTS);
  }

  /** The names of the settings that clients have set. */
  get changedNames(): Iterable<string> {
    return this.#kept.keys();
  }

  /** What clients have set, for `saveInCluster`. */
  get changed(): SavedSettings {
    return Array.from(this.#kept, ([name, value]) => ({ name, value }));
  }

  /** Applies the settings that the cluster has saved. A `--log-level` other than the default wins, as over a file. */
  learnSaved(saved: SavedSettings = []): void {
    const isOption = (name: string): boolean =>
      name === 'loglevel' && this.#facts.get(name) !== settingOf(name).preset;
    const news = saved.filter(({ name, value }) => this.#given.get(name) !== value && !isOption(name));
    this.startWith(news.map(({ name, value }) => [name, value]));
  }

  /** Remembers the plaintext of a password for the user `default`, which a client is about to set or the file has. */
  notePassword(password: string, source?: 'file'): void {
    if (this.passwords.note(password) && this.passwords.areShared) this.onSet(REQUIREPASS, password, source);
  }

  /** `tcp-keepalive`, in ms. 0 disables keepalive probes. */
  get keepAliveMs(): number {
    return Number(this.shownOf('tcp-keepalive')) * 1_000;
  }

  /** `timeout`, in ms. 0 keeps idle clients. */
  get idleMs(): number {
    return Number(this.shownOf('timeout')) * 1_000;
  }

  /** `proto-max-bulk-len`. */
  get bulkBytesMax(): number {
    return Number(this.shownOf('proto-max-bulk-len'));
  }

  /** `maxclients`; undefined unless a client has set or saved it. */
  get wantedClients(): number | undefined {
    const wanted = this.#kept.get(MAXCLIENTS) ?? this.#given.get(MAXCLIENTS);
    return wanted === undefined ? undefined : Number(wanted);
  }

  /** This server's availability zone; empty if it has none. */
  get zone(): string {
    return this.shownOf(ZONE);
  }

  /** All settings whose names match one of these patterns, sorted. */
  matching(patterns: readonly string[]): readonly Named[] {
    const wanted = new Set(patterns.map((pattern) => pattern.toLowerCase()));
    const globs = [...wanted].filter((pattern) => /[*?[\\]/.test(pattern));
    const isWanted = (name: string): boolean => {
      noteProgress();
      return wanted.has(name) || (!hidden.includes(name) && globs.some((glob) => matchesExactly(glob, name)));
    };
    return [...new Set([...this.#facts.keys(), ...otherNames.keys()])]
      .filter(isWanted)
      .sort()
      .map((name) => [name, this.shownOf(firstNameOf(name))]);
  }

  /** Applies all `name value` pairs atomically, or returns the first error. */
  set(args: readonly Buffer[]): Reply {
    const taken = this.#readAll(args, []);
    if (taken instanceof Failure) return taken;
    this.#keep(taken);
    return OK;
  }

  /**
   * Splits `name value …` into a change of the cluster's `maxmemory` or policy, and a function that sets the rest.
   * Undefined if neither would change.
   */
  maxmemoryChangeIn(
    args: readonly Buffer[],
  ): { readonly change: MaxmemoryChange; readonly setOthers: () => void } | Failure | undefined {
    const taken = this.#readAll(args, OF_CLUSTER);
    if (taken instanceof Failure) return taken;
    if (OF_CLUSTER.every((name) => !taken.has(name) || taken.get(name) === this.shownOf(name)))
      return undefined;
    const [bytes, policy] = OF_CLUSTER.map((name) => taken.get(name));
    const change = {
      bytes: bytes === undefined ? undefined : Math.min(Number(bytes), Number.MAX_SAFE_INTEGER),
      policy: POLICIES.find((one) => one === policy),
    };
    return { change, setOthers: () => this.#keep(taken) };
  }

  learnMaxmemory({ bytes, policy }: Maxmemory = NO_MAXMEMORY): void {
    this.maxmemory = { bytes, policy };
    this.#facts.set('maxmemory', `${bytes}`).set('maxmemory-policy', policy);
    this.#retune();
  }

  /** The version of Redis that the cluster announced last. */
  get redisVersion(): RedisVersion {
    return redisVersionNamed(this.shownOf(REDIS_VERSION_OPTION)) ?? REDIS_VERSION_PRESET;
  }

  /** Shows the cluster's number of partitions, which the options need not give. */
  learnPartitions(count: number): void {
    this.#facts.set('partitions', `${count}`);
  }

  learnRedisVersion(version: RedisVersion = REDIS_VERSION_PRESET): void {
    if (version === this.redisVersion) return;
    this.#facts.set(REDIS_VERSION_OPTION, version).set(DEFAULT_SCORER, SCORER_PRESETS[version]);
    this.#retune();
  }

  /** The values in their normal form, or the first error. The settings named in `free` accept any valid value. */
  #readAll(args: readonly Buffer[], free: readonly string[]): ReadonlyMap<string, string> | Failure {
    if (args.length % 2 !== 0) return syntaxError;
    const names = args.filter((_, index) => index % 2 === 0).map(textOf);
    const refusal = this.#refusalOf(names);
    if (refusal !== undefined) return refusal;
    const taken = new Map<string, string>();
    for (const [index, name] of names.map((typed) => typed.toLowerCase()).entries()) {
      const found = this.#read(firstNameOf(name), args[2 * index + 1] ?? EMPTY, free.includes(name));
      if ('why' in found) return failed(name, found.why);
      const tooMany = name === MAXCLIENTS ? this.refusalOfMaxclients(Number(found.value)) : undefined;
      if (tooMany !== undefined) return failed(name, tooMany);
      taken.set(firstNameOf(name), found.value);
    }
    return taken;
  }

  #keep(taken: ReadonlyMap<string, string>): void {
    for (const [name, value] of taken) {
      if (settingOf(name).lifetime !== 'while-running') continue;
      this.#put(this.#kept, name, value);
      this.onSet(name, this.shownOf(name));
    }
  }

  /** Applies values from the config file or command line. Values set by clients, on any server, take precedence. */
  startWith(given: readonly Named[]): void {
    for (const [name, value] of normalFormsOf(given))
      if (this.takes(name, value)) this.#put(this.#given, name, value);
  }

  /** Marks settings as written by CONFIG REWRITE, so that they count as set by a client (M8). */
  noteRewritten(values: readonly Named[]): void {
    for (const [name] of normalFormsOf(values)) this.#rewritten.add(name);
    this.#retune();
  }

  /** Applies a CONFIG SET made on another server. Returns false if the name or value is not valid here. */
  learn(typed: string, text: string): boolean {
    if (typed === REQUIREPASS) return this.passwords.note(text);
    const [found] = normalFormsOf([[typed, text]]);
    if (found === undefined) return false;
    this.#postponed.delete(found[0]);
    if (this.takes(...found)) this.#put(this.#kept, ...found);
    else this.#postponed.set(...found);
    return true;
  }

  /** Whether this server can apply the given normalised value. */
  takes(name: string, value: string): boolean {
    return this.#live?.[name] !== undefined || 'value' in this.#read(name, Buffer.from(value), false);
  }

  #put(values: Map<string, string>, name: string, value: string): void {
    const before = values.get(name) ?? this.#given.get(name) ?? this.#facts.get(name) ?? '';
    values.set(name, name === OUTPUT_LIMITS ? mergedOutputLimits(before, value) : value);
    this.#live?.[name]?.apply?.(this.shownOf(name));
    this.#retune();
  }

  /** Returns the tuning that would be in force if clients had set only these values. */
  tuningWith(values: readonly Named[]): Tuning {
    const wanted = new Map(values);
    return tuningOf(
      (name) => wanted.get(name) ?? this.#given.get(name) ?? this.#facts.get(name) ?? '',
      (name) => wanted.has(name),
    );
  }

  #tuningNow(): Tuning {
    // Only `piazza-server` counts a value as set by a client. The other programs accept a setting such as
    // `min-replicas-to-write` only for compatibility, with a value that must change nothing.
    const isSet = (name: string): boolean =>
      this.#live !== undefined && (this.#kept.has(name) || this.#rewritten.has(name));
    return tuningOf((name) => this.shownOf(name), isSet);
  }

  #retune(): void {
    this.tuning = this.#tuningNow();
    for (const trackingClient of this.#trackingClients) trackingClient(this.tuning);
  }

  /** The current value of a setting, in its normal form. */
  shownOf(name: string): string {
    return this.#kept.get(name) ?? this.#given.get(name) ?? this.#facts.get(name) ?? '';
  }

  /** The error if one of these settings cannot be set at all. */
  #refusalOf(names: readonly string[]): Failure | undefined {
    const seen = new Set<string>();
    for (const typed of names) {
      const name = typed.toLowerCase();
      const first = firstNameOf(name);
      const reason = elsewhere.get(first);
      if (reason !== undefined) return failed(name, reason);
      if (!this.#facts.has(first))
        return echoing(`ERR Unknown option or number of arguments for CONFIG SET - '${typed}'`);
      if (PROTECTED.includes(first)) return failed(name, "can't set protected config");
      if (atStartOnly.includes(first)) return failed(name, IMMUTABLE);
      if (seen.has(first)) return failed(name, 'duplicate parameter');
      seen.add(first);
    }
    return undefined;
  }

  /** The value in its normal form, or the reason for rejecting it. */
  #read(name: string, bytes: Buffer, isFree: boolean): ParsedValue {
    const { read, refusal, less = [] } = settingOf(name);
    if (read === undefined) return unchanged(name, this.shownOf(name), bytes);
    const found = read(bytes);
    if ('why' in found || refusal === undefined || isFree || this.#live?.[name] !== undefined) return found;
    const isSo = found.value === this.#facts.get(name) || less.includes(found.value);
    return isSo ? found : { why: refusal };
  }
}

/** Accepts only the current value of a setting that cannot change. */
function unchanged(name: string, value: string, bytes: Buffer): ParsedValue {
  if (bytes.equals(Buffer.from(value))) return { value };
  const instead = insteadOfChange.get(name);
  return { why: instead === undefined ? IMMUTABLE : `${IMMUTABLE}: ${instead}` };
}

export const firstNameOf = (name: string): string => otherNames.get(name) ?? name;

/**
 * Resolves aliases and normalises values. Drops settings that cannot be set, belong to the cluster, or have an invalid
 * value.
 */
export const normalFormsOf = (all: readonly Named[]): readonly Named[] =>
  all.flatMap(([typed, text]) => {
    const name = firstNameOf(typed);
    const found = settingOf(name).read?.(Buffer.from(text, 'latin1'));
    return found === undefined || 'why' in found || OF_CLUSTER.includes(name) ? [] : [[name, found.value]];
  });
