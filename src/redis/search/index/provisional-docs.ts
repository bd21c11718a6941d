/**
 * The docs for versions of documents that are not committed yet. Only the queries that see such a version see its doc,
 * which becomes live if the version is committed.
 */
import type { Key } from '../../../common/ids.ts';
import type { MemoryAccount } from '../../../common/memory/account.ts';
import { KeyMap } from '../../../common/util/key-map.ts';
import type { Entry } from '../../keyspace/entry.ts';
import { isTimed } from '../../keyspace/field-times.ts';
import { isLarge } from '../../keyspace/pages/large.ts';

/**
 * Identifies a version of a document. Normally this is a copy of the key's stored bytes. A large document's content is
 * stored in separate pages, so those bytes do not identify it; the keyspace `Entry` that the write produced is then kept
 * instead, and compared by reference.
 */
type Version = Buffer | Entry;

export interface Provisional {
  readonly docId: number;
  readonly digest: number;
  readonly version: Version;
}

const PROVISIONAL_BYTES = 200;

/** Undefined for a hash with field TTLs, since the fields that it has depend on the time of the query. */
export function versionOf(entry: Entry): Version | undefined {
  if (isTimed(entry)) return undefined;
  return isLarge(entry.value) ? entry : Buffer.from(entry.value);
}

const bytesOf = (name: Key, { version }: Provisional): number =>
  PROVISIONAL_BYTES + name.length + (Buffer.isBuffer(version) ? version.length : 0);

export class ProvisionalDocs {
  bytes = 0;
  readonly #memory: MemoryAccount;
  readonly #byName = new KeyMap<Provisional>();

  constructor(memory: MemoryAccount) {
    this.#memory = memory;
  }

  /** The doc for exactly this version of the document. */
  find(name: Key, entry: Entry): Provisional | undefined {
    const known = this.bytes === 0 ? undefined : this.#byName.get(name);
    const isSame = Buffer.isBuffer(known?.version)
      ? known.version.equals(entry.value)
      : known?.version === entry;
    return isSame ? known : undefined;
  }

  set(name: Key, provisional: Provisional): void {
    this.delete(name);
    this.#memory.take(bytesOf(name, provisional));
    this.bytes += bytesOf(name, provisional);
    this.#byName.set(name, provisional);
  }

  delete(name: Key): void {
    const known = this.bytes === 0 ? undefined : this.#byName.get(name);
    if (known === undefined) return;
    this.#memory.release(bytesOf(name, known));
    this.bytes -= bytesOf(name, known);
    this.#byName.delete(name);
  }
}
