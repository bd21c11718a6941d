/**
 * Remembers a checksum for each stream that a live migration has copied. The migration learns of changes through CLIENT
 * TRACKING, which does not report XGROUP, XREADGROUP or XACK. So all streams are read again whenever the target must be
 * exactly up to date. Only streams whose checksum has changed are rewritten.
 */
import type { Key } from '../../common/ids.ts';
import { KeyMap } from '../../common/util/key-map.ts';
import { weightOf } from './backlog.ts';

/** Room for about 300,000 names. With more streams, they must be found by a scan. */
const BYTES_MAX = 32 << 20;

export class KnownStreams {
  readonly #byDatabase = new Map<number, KeyMap<number>>();
  readonly #bytesMax: number;
  #bytes = 0;
  #isComplete = true;

  constructor(bytesMax = BYTES_MAX) {
    this.#bytesMax = bytesMax;
  }

  /** Records the checksum of the stream that is being written to a key. Pass undefined for any other value. */
  note(database: number, key: Key, checksum: number | undefined): void {
    const known = this.#byDatabase.get(database) ?? new KeyMap<number>();
    this.#byDatabase.set(database, known);
    if (known.delete(key)) this.#bytes -= weightOf(key);
    if (checksum === undefined) return;
    if (this.#bytes + weightOf(key) > this.#bytesMax) this.#isComplete = false;
    else {
      known.set(key, checksum);
      this.#bytes += weightOf(key);
    }
  }

  checksumOf(database: number, key: Key): number | undefined {
    return this.#byDatabase.get(database)?.get(key);
  }

  /** The streams in a database, or undefined if there were too many to remember. */
  keysIn(database: number): readonly Key[] | undefined {
    return this.#isComplete ? [...(this.#byDatabase.get(database)?.keys() ?? [])] : undefined;
  }
}
