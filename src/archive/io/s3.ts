/**
 * A prefix in a bucket of S3, by four calls of its API: PutObject, GetObject, DeleteObject and ListObjectsV2.
 *
 * What the API's reference says, and this relies on:
 *   - A list is in the order of the keys' bytes, except in directory buckets, and goes on by a token while `IsTruncated`. Its status
 *     may be 200 though its XML is broken.
 *   - A missing object is `NoSuchKey` only for those who may list the bucket; others get `AccessDenied`.
 *   - `InternalError`, `SlowDown` (503) and `RequestTimeout` (400) are to be tried again, later and later.
 *   - A bucket with Object Lock takes no object without `Content-MD5` or another checksum.
 */
import { createHash } from 'node:crypto';

import { AwsV4Signer } from 'aws4fetch';

import { oneLine } from '../../common/io/log.ts';
import { EMPTY } from '../../common/util/empty.ts';
import { codeOf, messageOf } from '../../common/util/thrown.ts';
import { ArchiveError } from '../error.ts';
import type { Bucket } from './bucket.ts';
import { credentialsIn, type Env } from './credentials.ts';

/** Together the pauses between them take about 13 s. */
const TRIES = 8;
const PAUSE_FIRST_MS = 100;

/** A server may be silent for so long, and longer while it takes an object at this rate. */
const SILENCE_MS = 20_000;
const UPLOAD_BYTES_PER_MS = 100;

const SHOWN_MAX = 200;

const SILENT = 'no answer in time';

/** For failures of `fetch` that do not say what is wrong. */
const HINTS: Readonly<Record<string, string>> = {
  'bad port': 'Node.js does not speak HTTP to this port: let the server listen on another',
  ERR_SSL_WRONG_VERSION_NUMBER: 'it does not speak TLS: try http://',
  ERR_SSL_PACKET_LENGTH_TOO_LONG: 'it does not speak TLS: try http://',
};

export interface S3Options {
  readonly bucket: string;
  /** Empty, or ending in a slash. */
  readonly prefix: string;
  /** Undefined: that of AWS. */
  readonly endpoint: URL | undefined;
  readonly region: string;
  readonly env: Env;
  readonly signal: AbortSignal;
  sleep(ms: number, signal: AbortSignal): Promise<void>;
  complain(line: string): void;
}

interface Call {
  readonly method: 'GET' | 'PUT' | 'DELETE';
  /** Empty: the bucket itself. */
  readonly key: string;
  readonly query?: Readonly<Record<string, string>>;
  readonly body?: Buffer;
}

interface Response {
  readonly status: number;
  readonly body: Buffer;
  readonly region: string | undefined;
}

interface Page {
  readonly keys: readonly string[];
  readonly token: string | undefined;
}

export class S3Bucket implements Bucket {
  readonly place: string;
  readonly #options: S3Options;
  readonly #root: string;
  /** Of the signer, for its keys. */
  readonly #cache = new Map<string, ArrayBuffer>();

  constructor(options: S3Options) {
    const { bucket, prefix } = options;
    this.#options = options;
    this.#root = rootOf(options);
    this.place = `s3://${bucket}/${prefix}`.replace(/\/$/, '');
  }

  get(name: string): Promise<Buffer | undefined> {
    return this.#call({ method: 'GET', key: this.#options.prefix + name }, (body) => body);
  }

  async put(name: string, body: Buffer): Promise<void> {
    await this.#call({ method: 'PUT', key: this.#options.prefix + name, body }, () => true);
  }

  async remove(name: string): Promise<void> {
    await this.#call({ method: 'DELETE', key: this.#options.prefix + name }, () => true);
  }

  async *list(folder: string, after = ''): AsyncGenerator<string> {
    const { prefix } = this.#options;
    let from: Call['query'] = after === '' ? {} : { 'start-after': prefix + after };
    for (let last = ''; from !== undefined;) {
      const query: Call['query'] = { 'list-type': '2', prefix: prefix + folder, ...from };
      const page: Page | undefined = await this.#call({ method: 'GET', key: '', query }, pageIn);
      if (page === undefined || (page.token !== undefined && page.token === from['continuation-token']))
        throw new ArchiveError(`${this.place} gives a list that does not go on`);
      for (const key of page.keys) {
        if (!key.startsWith(prefix + folder) || Buffer.from(key).compare(Buffer.from(last)) <= 0)
          throw new ArchiveError(`${this.place} lists other objects than were asked for, or out of order`);
        last = key;
        if (key > prefix + after) yield key.slice(prefix.length);
      }
      from = page.token === undefined ? undefined : { 'continuation-token': page.token };
    }
  }

  /** Undefined: there is no such key. `read` gives undefined for a body that is not whole. */
  async #call<Result>(call: Call, read: (body: Buffer) => Result | undefined): Promise<Result | undefined> {
    const { signal } = this.#options;
    for (let tries = 1; ; tries += 1) {
      try {
        return this.#resultOf(call, await this.#send(call), read);
      } catch (error) {
        if (!(error instanceof ArchiveError) || error.kind !== 'transient') throw error;
        if (tries === TRIES || signal.aborted) throw error;
        // All tries together would take minutes.
        if (tries === 1 && error.message.endsWith(SILENT))
          this.#options.complain(`${error.message}; trying again`);
      }
      await this.#options.sleep(PAUSE_FIRST_MS * 2 ** (tries - 1) * (0.5 + Math.random()), signal);
    }
  }

  #resultOf<Result>(call: Call, response: Response, read: (body: Buffer) => Result | undefined) {
    const { status, body } = response;
    if (status < 200 || status > 299) {
      const isAbsent = status === 404 && call.method !== 'PUT' && codeIn(body) === 'NoSuchKey';
      if (isAbsent && call.key !== '') return undefined;
      throw this.#refusalOf(call, response);
    }
    const result = read(body);
    if (result === undefined)
      throw new ArchiveError(`${this.place} gives a list that is broken`, 'transient');
    return result;
  }

  #refusalOf({ method, key }: Call, { status, body, region }: Response): ArchiveError {
    const code = codeIn(body);
    const message = textsOf('Message', body.toString())[0] ?? '';
    const what = key === '' ? 'LIST' : `${method} ${key.slice(this.#options.prefix.length)}`;
    const hint = region === undefined || region === this.#options.region ? '' : `; give --region ${region}`;
    const said = oneLine(`${status} ${code ?? ''} ${message}`.trim().slice(0, SHOWN_MAX) + hint);
    const isTransient = status >= 500 || status === 429 || status === 408 || code === 'RequestTimeout';
    return new ArchiveError(`${this.place} refuses ${what}: ${said}`, isTransient ? 'transient' : 'refused');
  }

  async #send(call: Call): Promise<Response> {
    const { method, body } = call;
    const { url, headers } = await this.#signed(call);
    const { signal } = this.#options;
    const ending = new AbortController();
    const end = (): void => ending.abort(new Error(signal.aborted ? 'interrupted' : SILENT));
    const timer = setTimeout(end, SILENCE_MS + (body?.length ?? 0) / UPLOAD_BYTES_PER_MS);
    signal.addEventListener('abort', end);
    if (signal.aborted) end();
    try {
      const request = { method, headers, redirect: 'manual', signal: ending.signal } as const;
      const response = await fetch(url, { ...request, ...(body && { body }) });
      const chunks: Uint8Array[] = [];
      for await (const chunk of response.body ?? []) {
        chunks.push(chunk as Uint8Array); // A body consists of those.
        timer.refresh();
      }
      const region = response.headers.get('x-amz-bucket-region') ?? undefined;
      return { status: response.status, body: Buffer.concat(chunks), region };
    } catch (error) {
      throw new ArchiveError(
        `${this.place} cannot be reached at ${url.origin}: ${causeOf(error)}`,
        'transient',
      );
    } finally {
      clearTimeout(timer);
      signal.removeEventListener('abort', end);
    }
  }

  async #signed({ method, key, query = {}, body }: Call): Promise<{ url: URL; headers: Headers }> {
    const { region, env } = this.#options;
    const words = Object.entries(query).map(([name, value]) => `${name}=${encodeURIComponent(value)}`);
    const path = key.split('/').map(encodeURIComponent).join('/');
    const url = `${this.#root}/${path}${words.length > 0 ? '?' : ''}${words.join('&')}`;
    const headers = {
      'x-amz-content-sha256': createHash('sha256')
        .update(body ?? EMPTY)
        .digest('hex'),
      ...(body && { 'content-md5': createHash('md5').update(body).digest('base64') }),
    };
    const credentials = await credentialsIn(env);
    const request = { method, url, headers, region, service: 's3', cache: this.#cache };
    return new AwsV4Signer({ ...request, ...credentials }).sign();
  }
}

function causeOf(error: unknown): string {
  const cause = error instanceof Error && error.cause !== undefined ? error.cause : error;
  return HINTS[codeOf(cause) ?? messageOf(cause)] ?? oneLine(messageOf(cause));
}

/** AWS wants the bucket in the host's name, unless its dots would not match the certificate. Other servers take it in the path. */
function rootOf({ bucket, endpoint, region }: S3Options): string {
  if (endpoint !== undefined) return `${endpoint.href.replace(/\/+$/, '')}/${bucket}`;
  const host = `s3.${region}.amazonaws.com${region.startsWith('cn-') ? '.cn' : ''}`;
  return /^[a-z0-9-]+$/.test(bucket) ? `https://${bucket}.${host}` : `https://${host}/${bucket}`;
}

const ENTITIES: Readonly<Record<string, string>> = { amp: '&', lt: '<', gt: '>', quot: '"', apos: "'" };

/** Of the elements of this name, none of which has others inside. */
const textsOf = (name: string, xml: string): readonly string[] =>
  Array.from(xml.matchAll(new RegExp(`<${name}>([^<]*)</${name}>`, 'g')), ([, text = '']) =>
    text.replaceAll(/&(?:#(x[\da-f]{1,5}|\d{1,6})|(\w+));/gi, (all, code?: string, word?: string) =>
      code === undefined
        ? (ENTITIES[word ?? ''] ?? all)
        : String.fromCodePoint(Number(code.replace(/x/i, '0x'))),
    ),
  );

const codeIn = (body: Buffer): string | undefined => textsOf('Code', body.toString())[0];

function pageIn(body: Buffer): Page | undefined {
  const xml = body.toString().trimEnd();
  const [isTruncated] = textsOf('IsTruncated', xml);
  const [token] = textsOf('NextContinuationToken', xml);
  if (!/<\/ListBucket(V2)?Result>$/.test(xml)) return undefined;
  if (isTruncated === 'false') return { keys: textsOf('Key', xml), token: undefined };
  return isTruncated === 'true' && token !== undefined ? { keys: textsOf('Key', xml), token } : undefined;
}
