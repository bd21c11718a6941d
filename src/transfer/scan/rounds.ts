/**
 * Copies the data of a live migration that uses SCAN instead of replication. After a full scan, each *round* copies the
 * keys that the source has reported as changed through client tracking (`backlog.ts`). An instance uses one pair of
 * connections to source and target, and is not reusable after an error.
 */
import type { Key } from '../../common/ids.ts';
import { slotOf } from '../../common/slot.ts';
import { addAll } from '../../common/util/add-to.ts';
import { checksum } from '../../common/util/checksum.ts';
import { KeyMap } from '../../common/util/key-map.ts';
import { contentOf } from '../../redis/dumps/payload.ts';
import { WriteWindow } from '../window.ts';
import type { IsSkipped } from '../skipped-keys.ts';
import { batchesOf } from '../remote/database.ts';
import { keysInAll } from '../remote/keyspace.ts';
import type { RemoteKey } from '../remote/values.ts';
import { isStream } from '../parts.ts';
import { type KeyBacklog, weightOf } from './backlog.ts';
import { KnownStreams } from './known-streams.ts';
import type { Ends } from './endpoints.ts';

/** The progress of the rounds. */
export interface Tally {
  /** The keys found by the current scan, and the number that the source had when it began. */
  keys: number;
  keysInAll: number;
  /**
   * Whether a full scan began while the target already had keys. Keys that the source no longer has are then found by
   * scanning the target, and deleted. But SCAN skips expired keys, so these may remain in a Piazza target's key count.
   */
  hasRescanned: boolean;
}

export interface Setting {
  readonly backlog: KeyBacklog;
  readonly isSkipped: IsSkipped;
  readonly tally: Tally;
}

type Work = (keys: readonly Key[]) => Promise<void>;

export class CopyRounds {
  readonly #ends: Ends;
  readonly #setting: Setting;
  readonly #window = new WriteWindow();
  /** Database 0, and every database in which either side has had keys. */
  readonly #databases = new Set([0]);
  #streams = new KnownStreams();
  /** The function libraries as last copied, in JSON. */
  #libraries: string | undefined;
  #failure: { readonly error: unknown } | undefined;

  constructor(ends: Ends, setting: Setting) {
    this.#ends = ends;
    this.#setting = setting;
  }

  /**
   * Deletes the keys that exist only at the target, and copies all keys of the source. Stops early if another scan
   * becomes due.
   */
  async scan(): Promise<void> {
    const { source, target } = this.#ends;
    const { backlog, tally } = this.#setting;
    backlog.beginScan();
    this.#streams = new KnownStreams();
    const ours = await source.counts();
    const theirs = await target.counts();
    for (const database of [...ours.keys(), ...theirs.keys()]) this.#databases.add(database);
    tally.keys = 0;
    tally.keysInAll = keysInAll(ours);
    tally.hasRescanned ||= theirs.size > 0;
    await this.#copyLibraries();
    await target.setCatalog(await source.catalog());
    for (const database of theirs.keys())
      await this.#scanOne(target.scan(database), (keys) => this.#prune(database, keys));
    // `ours` lists only the source's databases with a non-zero key count. Database 0 is scanned whatever its count.
    for (const database of new Set([0, ...ours.keys()]))
      await this.#scanOne(source.scan(database), async (keys) => {
        await this.#copy(database, keys);
        tally.keys += keys.length;
      });
  }

  /**
   * Copies the keys reported as changed. A report does not include the database, so each key is read in every database.
   */
  async copyReported(): Promise<void> {
    const keys = this.#setting.backlog.take();
    if (keys.length === 0) return;
    for (const database of (await this.#ends.source.counts()).keys()) this.#databases.add(database);
    for (const database of this.#databases) await this.#add(keys, (batch) => this.#copy(database, batch));
    await this.#drain();
  }

  /** Copies what client tracking does not report: functions, search indexes and consumer groups. */
  async copyUnreported(): Promise<void> {
    const { source, target } = this.#ends;
    await this.#copyLibraries();
    await target.setCatalog(await source.catalog());
    for (const database of source.reports === 'not-groups' ? this.#databases : []) {
      const known = this.#streams.keysIn(database);
      for await (const page of known === undefined ? source.scan(database, 'stream') : [known])
        await this.#add(page, (keys) => this.#copy(database, keys, 'if-changed'));
    }
    await this.#drain();
  }

  async #scanOne(pages: AsyncIterable<readonly Key[]>, work: Work): Promise<void> {
    const { source, target } = this.#ends;
    const { backlog } = this.#setting;
    let keys: Key[] = [];
    let bytes: number = 0;
    for await (const page of pages) {
      if (backlog.isScanDue) break;
      addAll(keys, page);
      bytes += page.reduce((sum, key) => sum + weightOf(key), 0);
      if (bytes >= backlog.scannedBytesMax) {
        await this.#add(keys, work);
        keys = [];
        bytes = 0;
        // Ping both sides, to keep idle connections open, and to stop early if one has broken, which would invalidate
        // this scan.
        await Promise.all([source.flush(false), target.check()]);
      }
      if (backlog.isCrowded) await this.copyReported();
    }
    await this.#add(keys, work);
    await this.#drain();
  }

  async #prune(database: number, keys: readonly Key[]): Promise<void> {
    const { source, target } = this.#ends;
    const gone = await source.missing(database, keys);
    for (const key of gone) this.#streams.note(database, key, undefined);
    await target.write(
      database,
      gone.map((key) => ({ key, value: undefined })),
    );
  }

  async #copy(database: number, keys: readonly Key[], when?: 'if-changed'): Promise<void> {
    const { source, target } = this.#ends;
    const streams = this.#streams;
    for await (const group of source.read(database, keys)) {
      const wanted = group.filter((found) => {
        const sum = streamChecksumOf(found);
        const isKnown = sum !== undefined && sum === streams.checksumOf(database, found.key);
        streams.note(database, found.key, sum);
        return when === undefined || !isKnown;
      });
      await target.write(database, wanted);
    }
  }

  async #copyLibraries(): Promise<void> {
    const texts = await this.#ends.source.libraries();
    if (texts === undefined || JSON.stringify(texts) === this.#libraries) return;
    await this.#ends.target.setLibraries(texts);
    this.#libraries = JSON.stringify(texts);
  }

  /**
   * Starts `work` on batches of the keys, without awaiting its end. Work on a key waits for earlier work on that key,
   * so an older value cannot overwrite a newer one.
   */
  async #add(keys: readonly Key[], work: Work): Promise<void> {
    const { isSkipped } = this.#setting;
    for (const batch of batchesOf(bySlot([...KeyMap.of(keys).keys()].filter((key) => !isSkipped(key))))) {
      const perform = (): Promise<boolean> =>
        work(batch).then(
          () => true,
          (error: unknown) => {
            this.#failure ??= { error };
            return false;
          },
        );
      if (!(await this.#window.add({ keys: batch, bytes: 0, perform }))) await this.#drain();
    }
  }

  async #drain(): Promise<void> {
    await this.#window.drain();
    if (this.#failure !== undefined) throw this.#failure.error;
  }
}

/** Sorts keys by slot, so that a batch goes to few partitions, each of which writes its keys together. */
const bySlot = (keys: readonly Key[]): readonly Key[] =>
  keys
    .map((key) => ({ key, slot: slotOf(key) }))
    .sort((one, other) => one.slot - other.slot)
    .map(({ key }) => key);

function streamChecksumOf({ value }: RemoteKey): number | undefined {
  if (value === undefined || 'chunks' in value) return undefined;
  if ('pages' in value) return value.groupsChecksum;
  return isStream(value.payload) ? checksum(contentOf(value.payload)) : undefined;
}
