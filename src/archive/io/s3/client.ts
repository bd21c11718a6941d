/**
 * Requests to S3: signed, and retried after transient failures.
 *
 * This relies on the following statements in the S3 API reference:
 *   - `InternalError`, `SlowDown` (503) and `RequestTimeout` (400) are to be retried with backoff.
 *   - A bucket with Object Lock takes no object without `Content-MD5` or another checksum.
 */
import { createHash } from 'node:crypto';

import { AwsV4Signer } from 'aws4fetch';

import { oneLine } from '../../../common/io/log.ts';
import { EMPTY } from '../../../common/util/empty.ts';
import { messageOf } from '../../../common/util/thrown.ts';
import { ArchiveError } from '../../error.ts';
import { Credentials } from './credentials.ts';
import { awsEndpointOf, type Variant } from './endpoint.ts';
import { Http, type HttpResponse, SILENT } from './http.ts';
import type { Env } from './profile.ts';
import { textOf } from './xml.ts';

/** The maximum number of attempts. The pauses between them add up to about 13 s. */
const TRIES = 8;
const PAUSE_FIRST_MS = 100;

/** How long a server may be silent. An upload gets extra time, at `UPLOAD_BYTES_PER_MS`. */
const SILENCE_MS = 20_000;
const UPLOAD_BYTES_PER_MS = 100;

const SHOWN_MAX = 200;

/** Bounds the cache of signing keys, which gains an entry each time a role's secret rotates. */
const SIGNING_KEYS_MAX = 16;

/** Error codes after which new credentials may help. */
const EXPIRED = ['ExpiredToken', 'TokenRefreshRequired', 'InvalidToken', 'InvalidTokenId'];

const HINTS: Readonly<Record<string, string>> = {
  VirtualHostDomainRequired: '; give --addressing-style virtual',
  SecondLevelDomainForbidden: '; give --addressing-style virtual',
  InvalidObjectState: '; restore the object from its storage class first',
};

export const ADDRESSING_STYLES = ['auto', 'path', 'virtual'] as const;

export interface S3Options extends Partial<Variant> {
  readonly bucket: string;
  /** Empty, or ending in a slash. */
  readonly prefix: string;
  /** Undefined for AWS itself. */
  readonly endpoint: URL | undefined;
  readonly region: string;
  /** Whether the bucket's name goes in the path or in the host name. The default is `auto`. */
  readonly addressingStyle?: (typeof ADDRESSING_STYLES)[number] | undefined;
  /** Certificate authorities that replace the default ones. */
  readonly ca?: Buffer | undefined;
  readonly env: Env;
  readonly signal: AbortSignal;
  sleep(ms: number, signal: AbortSignal): Promise<void>;
  complain(line: string): void;
}

export interface S3Request {
  readonly method: 'GET' | 'PUT' | 'DELETE';
  /** Empty for a request on the bucket itself. */
  readonly key: string;
  readonly query?: Readonly<Record<string, string>>;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: Buffer;
  readonly silenceMs?: number;
}

/** Parses a response. Returns undefined if the body is incomplete. */
type Read<Result> = (response: HttpResponse) => Result | undefined;

export class S3Client {
  readonly place: string;
  readonly #options: S3Options;
  readonly #root: string;
  readonly #http: Http;
  readonly #credentials: Credentials;
  readonly #signingKeys = new Map<string, ArrayBuffer>();

  constructor(options: S3Options) {
    const { bucket, prefix, signal, ca } = options;
    this.#options = options;
    this.#root = rootOf(options);
    this.#http = new Http(signal, ca);
    this.#credentials = new Credentials({ ...options, http: this.#http });
    this.place = `s3://${bucket}/${prefix}`.replace(/\/$/, '');
  }

  /** Resolves with undefined if there is no such key. */
  async make<Result>(call: S3Request, read: Read<Result>): Promise<Result | undefined> {
    const { signal } = this.#options;
    for (let tries = 1; ; tries += 1) {
      try {
        return this.#resultOf(call, await this.#send(call), read);
      } catch (error) {
        if (!(error instanceof ArchiveError) || error.kind !== 'transient') throw error;
        if (tries === TRIES || signal.aborted) throw error;
        // Report a timeout at once, since all tries together would take minutes.
        if (tries === 1 && error.message.endsWith(SILENT))
          this.#options.complain(`${error.message}; trying again`);
      }
      await this.#options.sleep(PAUSE_FIRST_MS * 2 ** (tries - 1) * (0.5 + Math.random()), signal);
    }
  }

  #resultOf<Result>(call: S3Request, response: HttpResponse, read: Read<Result>): Result | undefined {
    const { status, body } = response;
    if (status < 200 || status > 299) {
      const code = textOf('Code', body.toString()) ?? '';
      if (status === 404 && call.method !== 'PUT' && code === 'NoSuchKey' && call.key !== '')
        return undefined;
      if (EXPIRED.includes(code)) this.#credentials.forget();
      throw this.#refusalOf(call, response, code);
    }
    const result = read(response);
    if (result === undefined)
      throw new ArchiveError(`${this.place} gives a list that is broken`, 'transient');
    return result;
  }

  #refusalOf(
    { method, key }: S3Request,
    { status, body, headers }: HttpResponse,
    code: string,
  ): ArchiveError {
    const { prefix, region } = this.#options;
    const message = textOf('Message', body.toString()) ?? '';
    const what = key === '' ? 'LIST' : `${method} ${key.slice(prefix.length)}`;
    const its = String(headers['x-amz-bucket-region'] ?? region);
    const hint = its === region ? (HINTS[code] ?? '') : `; give --region ${its}`;
    const said = oneLine(`${status} ${code} ${message}`.trim().slice(0, SHOWN_MAX) + hint);
    return new ArchiveError(
      `${this.place} refuses ${what}: ${said}`,
      isTransient(status, code) ? 'transient' : 'refused',
    );
  }

  async #send(call: S3Request): Promise<HttpResponse> {
    const { method, body, silenceMs = SILENCE_MS + (body?.length ?? 0) / UPLOAD_BYTES_PER_MS } = call;
    const { url, headers } = await this.#signed(call);
    try {
      return await this.#http.send({ method, url, headers: Object.fromEntries(headers), body, silenceMs });
    } catch (error) {
      const why = `${this.place} cannot be reached at ${url.origin}: ${messageOf(error)}`;
      throw new ArchiveError(why, 'transient');
    }
  }

  async #signed(call: S3Request): Promise<{ url: URL; headers: Headers }> {
    const { method, key, query = {}, body } = call;
    const words = Object.entries(query).map(([name, value]) => `${name}=${encodeURIComponent(value)}`);
    const path = key.split('/').map(encodeURIComponent).join('/');
    const url = `${this.#root}/${path}${words.length > 0 ? '?' : ''}${words.join('&')}`;
    const headers = {
      ...call.headers,
      'x-amz-content-sha256': createHash('sha256')
        .update(body ?? EMPTY)
        .digest('hex'),
      ...(body && { 'content-md5': createHash('md5').update(body).digest('base64') }),
    };
    const keys = await this.#credentials.keys();
    if (this.#signingKeys.size > SIGNING_KEYS_MAX) this.#signingKeys.clear();
    const request = { method, url, headers, region: this.#options.region, service: 's3' };
    return new AwsV4Signer({ ...request, ...keys, cache: this.#signingKeys }).sign();
  }
}

/** 501 is not transient: many servers answer unsupported requests with it. */
const isTransient = (status: number, code: string): boolean =>
  (status >= 500 && status !== 501) ||
  [408, 429].includes(status) ||
  ['RequestTimeout', ...EXPIRED].includes(code);

/**
 * The bucket's base URL. With `auto`, AWS gets the bucket in the host name, unless it has dots, which would not match
 * the TLS certificate. Other servers get it in the path.
 */
function rootOf(options: S3Options): string {
  const { bucket, endpoint, region, addressingStyle = 'auto' } = options;
  const url = endpoint ?? awsEndpointOf(region, options);
  const isVirtual =
    addressingStyle === 'auto'
      ? endpoint === undefined && /^[a-z0-9-]+$/.test(bucket)
      : addressingStyle === 'virtual';
  const path = url.pathname.replace(/\/+$/, '');
  return isVirtual ? `${url.protocol}//${bucket}.${url.host}${path}` : `${url.origin}${path}/${bucket}`;
}
