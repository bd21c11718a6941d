/** Access to an archive in its bucket: which cluster it belongs to, its catalog, and its decrypted objects. */
import { decoderOf } from '../../common/message/json.ts';
import { integer, optional, record, type Shape, text } from '../../common/wire/shape.ts';
import { Catalog } from '../catalog.ts';
import { ArchiveError, LostArchiveError } from '../error.ts';
import type { Head } from '../objects.ts';
import type { ArchiveSegment } from '../segment-tree.ts';
import type { Bucket } from './bucket.ts';
import { type ArchiveKey, FORMAT, LATER_VERSION, type Opened, unseal } from './envelope.ts';
import { ABOUT, baseIn, FOLDERS, logFrom, partIn, segmentIn } from './names.ts';

/** The number of objects that are prefetched. */
const AHEAD = 8;

export interface About {
  readonly format: number;
  readonly cluster: string;
  /** A fingerprint of the encryption key (`ArchiveKey.check`). Absent if the archive is not encrypted. */
  readonly key?: string | undefined;
}

export const decodeAbout = decoderOf(
  record<About>({ format: integer(1, Infinity), cluster: text(256), key: optional(text(256)) }),
);

interface CatalogOptions {
  /** Called for each listed name that is not an archive object's. */
  readonly onOther?: (name: string) => Promise<void>;
  readonly withCold?: boolean;
}

export class Archive {
  readonly bucket: Bucket;
  readonly key: ArchiveKey | undefined;

  constructor(bucket: Bucket, key: ArchiveKey | undefined) {
    this.bucket = bucket;
    this.key = key;
  }

  /**
   * Reads `archive.json`. Undefined if it does not exist.
   * @throws ArchiveError if this program or this key cannot read the archive.
   */
  async about(): Promise<About | undefined> {
    const bytes = await this.bucket.get(ABOUT);
    if (bytes === undefined) return undefined;
    const about = decodeAbout(bytes.toString());
    if (about === undefined) throw this.#final(`has an ${ABOUT} that was altered, or is of another program`);
    if (about.format > FORMAT) throw this.#final(LATER_VERSION);
    if (about.key === this.key?.check) return about;
    if (about.key === undefined) throw this.#final('is not encrypted: leave out --key-file');
    throw this.#final(
      this.key === undefined ? 'is encrypted: give --key-file' : 'is encrypted with another key',
    );
  }

  /**
   * Checks that the archive belongs to this cluster (A11). With `mayCreate`, creates the archive if its location is
   * empty.
   */
  async claim(cluster: string, mayCreate: boolean): Promise<void> {
    if (mayCreate && (await this.about()) === undefined && (await this.catalog()).isEmpty) {
      const about: About = { format: FORMAT, cluster, key: this.key?.check };
      await this.bucket.put(ABOUT, Buffer.from(`${JSON.stringify(about)}\n`));
    }
    const about = await this.about();
    if (about === undefined)
      throw new LostArchiveError(
        `${this.bucket.place} has lost its ${ABOUT}: put it back, or begin anew with an empty place and an empty --dir`,
      );
    if (about.cluster !== cluster)
      throw this.#final(
        `is the archive of another cluster (${about.cluster}): choose a new place for this one`,
      );
  }

  /**
   * Lists the archive's objects. A base backup's manifest is written last and listed first, so a listed manifest never
   * lacks objects that were still being written. Objects in cold storage cannot be read, and are left out unless
   * `withCold` is set.
   */
  async catalog({ onOther, withCold = false }: CatalogOptions = {}): Promise<Catalog> {
    const catalog = new Catalog();
    for (const folder of [FOLDERS.base, FOLDERS.part, FOLDERS.log])
      for await (const { name, coldClass } of this.bucket.list(folder)) {
        if (coldClass !== undefined) catalog.noteCold(coldClass);
        if ((withCold || coldClass === undefined) && !enter(catalog, name)) await onOther?.(name);
      }
    return catalog;
  }

  /** The newest readable segment that ends at `from` or later. */
  async newestSegment(from: number): Promise<ArchiveSegment | undefined> {
    let newest: ArchiveSegment | undefined;
    for await (const { name, coldClass } of this.bucket.list(FOLDERS.log, logFrom(from)))
      if (coldClass === undefined) newest = segmentIn(name) ?? newest;
    return newest;
  }

  async read<Its extends Head>(name: string, shape: Shape<Its>): Promise<Opened<Its>> {
    return this.#open(name, await this.bucket.get(name), shape);
  }

  /** Yields the objects in order, each with its index. */
  async *readAll<Its extends Head>(
    names: readonly string[],
    shape: Shape<Its>,
  ): AsyncGenerator<readonly [number, Opened<Its>]> {
    const coming: Promise<Buffer | undefined>[] = [];
    for (const [index, name] of names.entries()) {
      for (const later of names.slice(index + coming.length, index + AHEAD)) {
        const bytes = this.bucket.get(later);
        // A failed prefetch is reported later, when it is awaited.
        bytes.catch(() => undefined);
        coming.push(bytes);
      }
      yield [index, await this.#open(name, await coming.shift(), shape)];
    }
  }

  #open<Its extends Head>(name: string, bytes: Buffer | undefined, shape: Shape<Its>): Promise<Opened<Its>> {
    if (bytes === undefined) throw new ArchiveError(`${name} is missing`);
    return unseal(name, bytes, shape, this.key);
  }

  #final(why: string): ArchiveError {
    return new ArchiveError(`${this.bucket.place} ${why}`, 'final');
  }
}

/** Adds an object to the catalog. Returns false if the name is not an archive object's. */
function enter(catalog: Catalog, name: string): boolean {
  const segment = segmentIn(name);
  if (segment !== undefined) catalog.segments.add(segment);
  const base = baseIn(name);
  if (base !== undefined) catalog.bases.push(base);
  const part = partIn(name);
  if (part === undefined) return segment !== undefined || base !== undefined;
  const { id, begunAt, number } = part;
  const parts = catalog.parts.get(id) ?? { id, begunAt, numbers: new Set() };
  parts.numbers.add(number);
  catalog.parts.set(id, parts);
  return true;
}
