/**
 * Stores an archive under a prefix of an S3 bucket, using PutObject, GetObject, DeleteObject and ListObjectsV2.
 *
 * This relies on the following statements in the S3 API reference:
 *   - A listing is in byte order, except in directory buckets, and is continued with a token while `IsTruncated`. Its
 *     status may be 200 even if its XML is broken.
 *   - A missing object gives `NoSuchKey` only if the caller may list the whole bucket; otherwise it may give
 *     `AccessDenied`.
 *   - In a versioned bucket, DeleteObject only adds a delete marker, and reports that in a header.
 */
import { ArchiveError } from '../../error.ts';
import type { Bucket, Listed } from '../bucket.ts';
import { type BucketRules, COLD_CLASSES, troublesOf } from './bucket-rules.ts';
import { type S3Request, S3Client, type S3Options } from './client.ts';
import { elementsOf, textOf } from './xml.ts';

/** The timeout of a listing, which can take two minutes if the bucket has many delete markers. */
const LIST_SILENCE_MS = 300_000;

/** Makes a listing show which cold objects are temporarily restored, and so readable. */
const WITH_RESTORE_STATUS = { 'x-amz-optional-object-attributes': 'RestoreStatus' };

interface Page {
  readonly objects: readonly Listed[];
  readonly token: string | undefined;
}

const isRefusal = (error: unknown): boolean => error instanceof ArchiveError && error.kind === 'refused';

export class S3Bucket implements Bucket {
  readonly place: string;
  readonly #prefix: string;
  readonly #client: S3Client;
  #hasLeftMarker = false;

  constructor(options: S3Options) {
    this.#client = new S3Client(options);
    this.#prefix = options.prefix;
    this.place = this.#client.place;
  }

  async get(name: string): Promise<Buffer | undefined> {
    try {
      return await this.#client.make({ method: 'GET', key: this.#prefix + name }, ({ body }) => body);
    } catch (error) {
      if (isRefusal(error) && (await this.#isUnlisted(name))) return undefined;
      throw error;
    }
  }

  /** Whether a listing shows that the object is absent. False if listing is refused. */
  async #isUnlisted(name: string): Promise<boolean> {
    try {
      for await (const found of this.list(name)) if (found.name === name) return false;
      return true;
    } catch (error) {
      if (isRefusal(error)) return false;
      throw error;
    }
  }

  /**
   * A locked bucket refuses to overwrite an object, which happens on a retry after a lost reply or a restart. That
   * counts as success if the stored bytes are the same.
   */
  async put(name: string, body: Buffer): Promise<void> {
    try {
      await this.#client.make({ method: 'PUT', key: this.#prefix + name, body }, () => true);
    } catch (error) {
      if (!isRefusal(error)) throw error;
      // Ignore a failure of this GET: the refusal of the PUT is more informative.
      const stored = await this.get(name).catch(() => undefined);
      if (stored?.equals(body) !== true) throw error;
    }
  }

  async remove(name: string): Promise<void> {
    const isMarker = await this.#client.make(
      { method: 'DELETE', key: this.#prefix + name },
      ({ headers }) => headers['x-amz-delete-marker'] === 'true',
    );
    this.#hasLeftMarker ||= isMarker === true;
  }

  async *list(folder: string, after = ''): AsyncGenerator<Listed> {
    const prefix = this.#prefix;
    let from: S3Request['query'] = after === '' ? {} : { 'start-after': prefix + after };
    for (let last = ''; from !== undefined;) {
      const page = await this.#page(prefix + folder, from);
      for (const { name: key, coldClass } of page.objects) {
        if (!key.startsWith(prefix + folder) || Buffer.from(key).compare(Buffer.from(last)) <= 0)
          throw new ArchiveError(`${this.place} lists other objects than were asked for, or out of order`);
        last = key;
        if (key > prefix + after) yield { name: key.slice(prefix.length), coldClass };
      }
      from = page.token === undefined ? undefined : { 'continuation-token': page.token };
    }
  }

  async #page(prefix: string, from: Readonly<Record<string, string>>): Promise<Page> {
    const query = { 'list-type': '2', prefix, ...from };
    const page = await this.#client.make(
      { method: 'GET', key: '', query, headers: WITH_RESTORE_STATUS, silenceMs: LIST_SILENCE_MS },
      ({ body }) => pageIn(body.toString().trimEnd()),
    );
    if (page === undefined || (page.token !== undefined && page.token === from['continuation-token']))
      throw new ArchiveError(`${this.place} returns a listing that cannot be continued`);
    return page;
  }

  async troubles(neededMs: number): Promise<readonly string[]> {
    const [versioning = '', lifecycle, lock] = await Promise.all(
      ['versioning', 'lifecycle', 'object-lock'].map((name) => this.#setting(name)),
    );
    const isVersioned = this.#hasLeftMarker || textOf('Status', versioning) === 'Enabled';
    const rules: BucketRules = { isVersioned, lifecycle, lock };
    return troublesOf(rules, { prefix: this.#prefix, neededMs });
  }

  /**
   * Reads a bucket setting. Undefined if it is absent, unsupported or forbidden: an archiver does not need this
   * permission.
   */
  async #setting(name: string): Promise<string | undefined> {
    try {
      const call = { method: 'GET', key: '', query: { [name]: '' } } as const;
      return await this.#client.make(call, ({ body }) => body.toString());
    } catch (error) {
      if (isRefusal(error)) return undefined;
      throw error;
    }
  }
}

function pageIn(xml: string): Page | undefined {
  const isTruncated = textOf('IsTruncated', xml);
  const token = textOf('NextContinuationToken', xml);
  if (!/<\/ListBucket(V2)?Result>$/.test(xml)) return undefined;
  const objects = elementsOf('Contents', xml).map(listedIn);
  // A listing that was not understood must not be taken for an empty one.
  if (objects.length !== elementsOf('Key', xml).length) return undefined;
  if (isTruncated === 'false') return { objects, token: undefined };
  return isTruncated === 'true' && token !== undefined ? { objects, token } : undefined;
}

function listedIn(contents: string): Listed {
  const storageClass = textOf('StorageClass', contents) ?? '';
  const isCold = COLD_CLASSES.includes(storageClass) && textOf('RestoreExpiryDate', contents) === undefined;
  return { name: textOf('Key', contents) ?? '', coldClass: isCold ? storageClass : undefined };
}
