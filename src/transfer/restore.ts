/**
 * Stores every key of a Redis dump.
 *
 * The dump is read twice. The first pass validates all of it, so that nothing is written if the dump is damaged or
 * contains unsupported data. The second pass writes each key atomically and idempotently, so an interrupted restore can
 * be run again. With --check, only the first pass runs, and no cluster is needed.
 */
import { counted } from '../common/text/amounts.ts';
import { DumpError } from '../redis/rdb/dump-error.ts';
import type { DumpRecord } from '../redis/dumps/reader.ts';
import { quoted } from '../common/text/quoted.ts';
import { matchesExactly } from '../common/glob/glob.ts';
import { UsageError } from '../client/errors.ts';
import { nameOf } from './load/batches.ts';
import { dumpComplaint, dumpRecords, newReader, usersIn } from './files/dump-file.ts';
import { DumpedLibraries, librariesText } from './cluster/dumped-libraries.ts';
import { restoreUsers } from './cluster/restored-users.ts';
import { otherVersionOf } from './cluster/redis-version.ts';
import { redisVersionIn } from '../redis/dumps/version-field.ts';
import { findsKeys, hasKeys, isWritable } from './cluster/databases.ts';
import { loadCatalog, indexesText } from './indexes/loading.ts';
import { skipping } from './skipped-keys.ts';
import { Loader } from './load/loader.ts';
import {
  blessedText,
  BAD_LIBRARY,
  isTooLarge,
  type Kind,
  misfitOf,
  UnsupportedData,
  MISSING,
} from './unsupported-data.ts';
import { leftOut, type Omission, unverified } from './omission.ts';
import type { Context, KeptSource, Report } from './context.ts';
import type { CatalogItem } from '../redis/dumps/indexes/catalog-item.ts';
import { fitting, withoutSkipped } from './indexes/compatibility.ts';
import { isIndex } from './indexes/differences.ts';

export interface RestoreOptions {
  /** What to do with existing keys. If undefined, the cluster must be empty. */
  readonly merge: 'keep' | 'replace' | undefined;
  /** Whether to skip what cannot be stored, and to accept an incomplete dump. Otherwise either stops the restore. */
  readonly isPartly: boolean;
  readonly isStringsOnly: boolean;
  /** A pattern of the keys to restore, as in KEYS. By default, all keys. */
  readonly match: string | undefined;
  /** Patterns of the search indexes to leave out. */
  readonly skippedIndexes?: readonly string[];
  /** Whether keys may lose the protection of `BLESS`, with a warning. `isPartly` implies that. */
  readonly mayUnbless?: boolean;
  /** Whether search indexes may come into a cluster of another `--redis-version`, with a warning. */
  readonly mayChangeVersion?: boolean;
  /** Whether the dump's users are wanted, too. `finishUsers` restores them. */
  readonly users: boolean;
}

const NOT_EMPTY =
  'the cluster is not empty: --merge keep leaves its keys as they are, --merge replace overwrites those in the dump';

const isUnwanted = ({ type }: DumpRecord, { isStringsOnly }: RestoreOptions): boolean =>
  isStringsOnly && type !== 'string';

const mayLeaveOut = (kind: Kind, { isPartly, isStringsOnly }: RestoreOptions): boolean =>
  isPartly || (isStringsOnly && !isTooLarge(kind));

/** A large collection is read as several records (parts). Only the last tells whether all of it could be read. */
const isLastPart = ({ goesOn }: DumpRecord): boolean => goesOn !== true;

const hasValue = (record: DumpRecord): record is DumpRecord & { readonly value: Buffer } =>
  record.value !== undefined;

const isLibrary = ({ type }: DumpRecord): boolean => type === 'function library';

/** `run` and `check` resolve with their omissions. `run` throws the error of a failed write. */
export class Restore {
  readonly #context: Context;
  readonly #name: string;
  readonly #source: KeptSource;
  /** The `--merge` option to suggest after an interruption. */
  #again = 'replace';
  /** The number of keys and libraries that the check has found fit to be restored. */
  #fit = 0;
  readonly #libraries = new DumpedLibraries();
  /** The search indexes that the check has found fit, and later those that were loaded. */
  #catalog: readonly CatalogItem[] = [];
  #leftOut = 0;
  /** What a restore that runs to its end leaves out all the same. */
  #omissions: readonly Omission[] = [];
  #hasMatch = false;
  /** Caches whether the cluster has each database. */
  readonly #databases = new Map<number, boolean>();
  #isWithoutCluster = false;
  /** The reader of the latest pass over the dump. */
  #reader = newReader();
  /** The multi-part collections that the check found unstorable in a later part. None of their parts is written. */
  readonly #unfitLarge = new Set<string>();
  /** Whether the first part of the current value was passed to the loader. */
  #isTaken = false;
  /** The dump's users, which are added after all keys. */
  #users: Buffer | undefined;
  /** Whether `run` has come to the end of the dump. */
  #isAtEnd = false;
  #expired = 0;
  /** The error message if the second pass cannot read the whole file, although the first pass could. */
  #complaint: string | undefined;

  constructor(context: Context, name: string, source: KeptSource) {
    this.#context = context;
    this.#name = name;
    this.#source = source;
  }

  async run(options: RestoreOptions, report: Report): Promise<readonly Omission[]> {
    const complaint =
      (await this.#obstacle(options)) ?? (options.users ? await this.#findUsers() : undefined);
    if (complaint !== undefined) return [leftOut(`${complaint}; nothing was restored`)];
    const loader = await Loader.open(this.#context, options.merge === 'keep');
    const refusal =
      (await this.#loadCatalog(options)) ?? (await this.#libraries.load(this.#context, options.merge));
    if (refusal !== undefined) return [leftOut(`${refusal}; no key was restored`)];
    await this.#compareVersions(options);
    this.#again = options.merge ?? this.#again;
    await this.#write(options, loader);
    const stop = await this.#report(loader, report);
    if (stop !== undefined) return [...this.#omissions, leftOut(stop)];
    this.#isAtEnd = this.#reader.unknown === undefined;
    return this.#omissions;
  }

  /**
   * Call this after all other commands. Users then cannot log in and see a partial restore, and it does no harm if
   * this connection loses its rights.
   */
  async finishUsers({ merge }: RestoreOptions): Promise<readonly Omission[]> {
    if (!this.#isAtEnd || this.#users === undefined) return [];
    return restoreUsers(this.#context, this.#users, merge === 'keep');
  }

  /** Checks the dump without writing anything. */
  async check(options: RestoreOptions, report: Report): Promise<readonly Omission[]> {
    this.#isWithoutCluster = true;
    const complaint = await this.#check(options);
    if (complaint !== undefined) return [leftOut(complaint)];
    const libraries = this.#libraries.count;
    const keys = this.#fit - libraries;
    const all = this.#withIndexes(keys) + (libraries === 0 ? '' : ` and ${librariesText(libraries)}`);
    await report({ keys, libraries }, `${this.#name} is whole: ${all} can be restored`);
    return this.#omissions;
  }

  /** Why nothing can be restored; undefined if all is well. */
  async #obstacle(options: RestoreOptions): Promise<string | undefined> {
    if (options.merge !== undefined) return this.#check(options);
    // Test for existing keys first: that is quick, whereas checking a large file takes a while.
    if (await hasKeys(this.#context)) return NOT_EMPTY;
    const complaint = await this.#check(options);
    if (complaint !== undefined) return complaint;
    return (await findsKeys(this.#context)) ? NOT_EMPTY : undefined;
  }

  /** Why the record cannot be stored. */
  async #misfitOf(record: DumpRecord): Promise<Kind | undefined> {
    if (isLibrary(record)) return this.#libraries.refusalOf(record) === undefined ? undefined : BAD_LIBRARY;
    const kind = misfitOf(record);
    return kind !== undefined || this.#isWithoutCluster ? kind : this.#misfitHere(record);
  }

  /** Why this particular cluster cannot store the record. */
  async #misfitHere({ database }: DumpRecord): Promise<Kind | undefined> {
    if (database === 0) return undefined;
    const isThere = this.#databases.get(database) ?? (await isWritable(this.#context, database));
    this.#databases.set(database, isThere);
    return isThere ? undefined : MISSING;
  }

  async #findUsers(): Promise<string | undefined> {
    this.#users = await usersIn(this.#source);
    return this.#users === undefined ? `${this.#name} has no users, so --users is of no use` : undefined;
  }

  /** Validates the whole file. Returns the reason if it cannot be restored. */
  async #check(options: RestoreOptions): Promise<string | undefined> {
    const { call } = this.#context;
    const stopping = new UnsupportedData();
    const skipped = new UnsupportedData();
    try {
      for await (const record of this.#records('check', options, isLastPart)) {
        if (call.signal.aborted) return 'interrupted';
        if (isUnwanted(record, options)) continue;
        this.#hasMatch = true;
        if (this.#isExpired(record)) continue;
        const kind = await this.#misfitOf(record);
        if (kind === undefined) this.#fit += 1;
        else
          (mayLeaveOut(kind, options) ? skipped : stopping).add(
            kind,
            record.key,
            this.#libraries.refusalOf(record),
          );
        if (kind !== undefined && record.isRest === true) this.#unfitLarge.add(nameOf(record));
      }
    } catch (error) {
      return `${this.#name} ${await dumpComplaint(error, this.#source)}`;
    }
    this.#checkCatalog(options, options.isPartly ? skipped : stopping);
    return this.#verdict(options, stopping, skipped);
  }

  /** Indexes are not restored if only matching keys, or only strings, are wanted. */
  #checkCatalog(
    { match, isStringsOnly, skippedIndexes = [] }: RestoreOptions,
    unsupported: UnsupportedData,
  ): void {
    const items = withoutSkipped(this.#reader.catalog, skipping(skippedIndexes));
    if (items.length === 0 || match !== undefined || isStringsOnly) return;
    this.#catalog = fitting(items, unsupported);
  }

  /** Returns why the search indexes cannot be loaded, if they cannot. */
  async #loadCatalog({ merge }: RestoreOptions): Promise<string | undefined> {
    const loaded = await loadCatalog(this.#context, this.#catalog, merge);
    if (typeof loaded === 'string') return loaded;
    this.#catalog = loaded.items;
    this.#omissions = [...this.#omissions, ...loaded.omissions];
    return undefined;
  }

  async #compareVersions({ mayChangeVersion = false }: RestoreOptions): Promise<void> {
    const version = redisVersionIn(this.#reader.about);
    if (version === undefined || !this.#catalog.some(isIndex)) return;
    const other = await otherVersionOf(this.#context, this.#name, version, mayChangeVersion);
    this.#omissions = [...this.#omissions, ...other];
  }

  #withIndexes(keys: number): string {
    const indexes = this.#catalog.filter(isIndex).length;
    return counted(keys, 'key', 'keys') + (indexes === 0 ? '' : ` and ${indexesText(indexes)}`);
  }

  /** Returns why an intact file cannot be restored. If it can be, warns about what the options leave out. */
  #verdict(options: RestoreOptions, stopping: UnsupportedData, skipped: UnsupportedData): string | undefined {
    const { gap, unknown } = this.#reader;
    const lack = unknown ?? gap;
    if (lack !== undefined && !options.isPartly) return `${this.#name} ${lack}; --partly takes what there is`;
    if (stopping.count > 0) return `${this.#name} has ${stopping.text}; --partly leaves all that out`;
    this.#noteLacks(options);
    if (skipped.count > 0) this.#context.world.complain(`left out: ${skipped.text}`);
    return undefined;
  }

  /** Makes each lack of the file a warning if it is excused, and otherwise an omission. */
  #noteLacks({ match, isPartly, mayUnbless = false }: RestoreOptions): void {
    const { gap, unknown, hasChecksum, blessedKeys } = this.#reader;
    const note = (omissionOf: typeof leftOut, lack: string, isExcused = false): void => {
      if (isExcused) this.#context.world.complain(`${this.#name} ${lack}`);
      else this.#omissions = [...this.#omissions, omissionOf(`${this.#name} ${lack}`)];
    };
    const lack = unknown ?? gap;
    // Even --partly does not excuse a file that cannot be read to its end, since the missing keys cannot be listed.
    if (lack !== undefined) note(leftOut, lack, unknown === undefined);
    if (blessedKeys > 0) note(leftOut, blessedText(blessedKeys), isPartly || mayUnbless);
    // Like Redis, a restore takes a file without a checksum. Only a check is asked whether the file is whole.
    if (!hasChecksum)
      note(unverified, 'has no checksum, so not all damage would show', !this.#isWithoutCluster);
    if (match !== undefined && !this.#hasMatch)
      note(leftOut, `has no key that matches ${quoted(Buffer.from(match))}`);
  }

  /** Yields the wanted records. With `match`, function libraries are left out. */
  async *#records(
    name: string,
    { match }: RestoreOptions,
    isWanted = (_: DumpRecord): boolean => true,
  ): AsyncGenerator<DumpRecord> {
    // Patterns are compared byte by byte, as in Redis.
    const pattern = match === undefined ? undefined : Buffer.from(match).toString('latin1');
    const isMatch = (record: DumpRecord): boolean =>
      pattern === undefined || (!isLibrary(record) && matchesExactly(pattern, record.key.toString('latin1')));
    this.#reader = newReader();
    for await (const record of dumpRecords(name, this.#source, this.#context.world, this.#reader))
      if (isWanted(record) && isMatch(record)) yield record;
  }

  #isExpired({ expiresAtMs }: DumpRecord): boolean {
    return expiresAtMs !== undefined && expiresAtMs <= this.#context.world.wallMs();
  }

  async #write(options: RestoreOptions, loader: Loader): Promise<void> {
    try {
      for await (const record of this.#records('restore', options))
        if (this.#context.call.signal.aborted || !(await this.#take(record, options, loader))) break;
    } catch (error) {
      if (!(error instanceof UsageError || error instanceof DumpError)) throw error;
      const hasChanged = error instanceof DumpError;
      this.#complaint = hasChanged ? `${this.#name} has changed since it was checked` : error.message;
    } finally {
      await loader.end();
    }
  }

  /** Writes or skips one record. Returns false if the restore must stop. */
  async #take(record: DumpRecord, options: RestoreOptions, loader: Loader): Promise<boolean> {
    if (record.isRest !== true) this.#isTaken = false;
    else if (!this.#isTaken) return true; // The value's first part was left out.
    if (!this.#isTaken && this.#isExpired(record)) this.#expired += 1;
    else if (record.goesOn === true && this.#unfitLarge.has(nameOf(record))) this.#leftOut += 1;
    else if (!hasValue(record) || isUnwanted(record, options) || (await this.#misfitOf(record)) !== undefined)
      this.#leftOut += 1;
    else if (!isLibrary(record)) {
      this.#isTaken = true;
      return loader.put(record);
    }
    return true;
  }

  /** Returns why the restore has stopped early, if it has. */
  async #report(
    { stored: restored, kept, refused, failure }: Loader,
    report: Report,
  ): Promise<string | undefined> {
    const { world, call } = this.#context;
    const expired = this.#expired;
    const libraries = this.#libraries.loaded;
    const line = [
      `restored ${this.#withIndexes(restored)}`,
      `${refused} refused`,
      ...(kept === 0 ? [] : [`${kept} kept as they were`]),
      ...(expired === 0 ? [] : [`${expired} had expired`]),
      ...(this.#leftOut === 0 ? [] : [`${this.#leftOut} left out`]),
    ];
    await report({ restored, refused, kept, expired, leftOut: this.#leftOut, libraries }, line.join('; '));
    if (failure === undefined && this.#complaint === undefined && !call.signal.aborted) return undefined;
    const again = `run it again with --merge ${this.#again} to restore the rest`;
    if (failure !== undefined) {
      world.complain(`stopped: ${quoted(failure.item.key)} was not acknowledged; ${again}`);
      throw failure.error;
    }
    const why = this.#complaint === undefined ? 'interrupted' : `stopped: ${this.#complaint}`;
    return `${why}; ${again}`;
  }
}
