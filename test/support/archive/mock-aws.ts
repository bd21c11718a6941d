/**
 * S3 and the sources of AWS' roles, on loopback. It checks whose keys a request has and whether they have expired, but no
 * signature: the tests with MinIO do that.
 */
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import { createServer as createSecureServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';

import { pause } from '../processes/program.ts';
import { BUCKET, CREDENTIALS } from './programs.ts';

export const ROLES = ['web identity', 'container', 'pod identity', 'instance', 'profile', 'process'] as const;
export type Role = (typeof ROLES)[number];

const ROLE_ARN = 'arn:aws:iam::123456789012:role/archiver';
const INSTANCE_ROLES = '/latest/meta-data/iam/security-credentials/';
const TOKEN = 'of-this-pod';
const PAGE = 1_000;

type Answer = readonly [status: number, body: string | Buffer, headers?: Record<string, string>];

const refusal = (status: number, code: string): Answer => [status, `<Error><Code>${code}</Code></Error>`];

export class MockAws {
  /** By key. */
  readonly objects = new Map<string, { bytes: Buffer; storedAt: number; storageClass?: string }>();
  /** The XML of `versioning`, `lifecycle` and `object-lock`. */
  readonly settings: Record<string, string> = {};
  /** The `Host` header and the path of each request to S3. */
  readonly urls: string[] = [];
  /** By access key: until when it is valid. */
  readonly issued = new Map<string, number>();
  roleMs = 3_600_000;
  putMs = 0;
  /** For so long an object can be neither replaced nor deleted. */
  lockMs = 0;
  hasVersions = false;
  readonly #server: Server;
  readonly #protocol: string;
  #port = 0;

  constructor(tls?: { readonly key: Buffer; readonly cert: Buffer }) {
    const serve = (request: IncomingMessage, response: ServerResponse): void =>
      void this.#answer(request).then(
        ([status, body, headers]) => response.writeHead(status, headers).end(body),
        (error) => response.destroy(error),
      );
    this.#server = tls === undefined ? createServer(serve) : createSecureServer(tls, serve);
    this.#protocol = tls === undefined ? 'http' : 'https';
  }

  get endpoint(): string {
    return `${this.#protocol}://127.0.0.1:${this.#port}`;
  }

  /** Also after a kill, with the objects that it had. */
  async start(): Promise<void> {
    await once(this.#server.listen(this.#port, '127.0.0.1'), 'listening');
    this.#port = (this.#server.address() as AddressInfo).port;
  }

  async kill(): Promise<void> {
    if (!this.#server.listening) return;
    const closed = once(this.#server.close(), 'close');
    this.#server.closeAllConnections();
    await closed;
  }

  remove(): Promise<void> {
    return this.kill();
  }

  /** The variables that give a program this kind of role. The files that they name are written into `dir`. */
  environmentFor(role: Role, dir: string): Record<string, string> {
    const file = (name: string, text: string): string => {
      writeFileSync(join(dir, name), text);
      return join(dir, name);
    };
    const keys = Object.entries(CREDENTIALS).map(([name, value]) => `${name.toLowerCase()} = ${value}`);
    const profile = (...lines: string[]) => ({
      AWS_PROFILE: 'shop',
      AWS_CONFIG_FILE: file('config', ['[profile base]', ...keys, '[profile shop]', ...lines].join('\n')),
    });
    const sts = { AWS_ENDPOINT_URL_STS: `${this.endpoint}/sts` };
    const container = { AWS_CONTAINER_CREDENTIALS_FULL_URI: `${this.endpoint}/container` };
    const fetching = `fetch(process.argv[2], { headers: { authorization: '${TOKEN}' } }).then((r) => r.text()).then(console.log)`;
    return {
      'web identity': () => ({
        ...sts,
        AWS_ROLE_ARN: ROLE_ARN,
        AWS_WEB_IDENTITY_TOKEN_FILE: file('token', TOKEN),
      }),
      container: () => ({ ...container, AWS_CONTAINER_AUTHORIZATION_TOKEN: TOKEN }),
      'pod identity': () => ({ ...container, AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE: file('token', TOKEN) }),
      instance: () => ({ AWS_EC2_METADATA_DISABLED: '', AWS_EC2_METADATA_SERVICE_ENDPOINT: this.endpoint }),
      profile: () => ({ ...sts, ...profile(`role_arn = ${ROLE_ARN}`, 'source_profile = base') }),
      process: () =>
        profile(
          `credential_process = ${process.execPath} ${file('keys.js', fetching)} ${this.endpoint}/container`,
        ),
    }[role]();
  }

  async #answer(request: IncomingMessage): Promise<Answer> {
    const url = new URL(request.url, `http://${request.headers.host}`);
    const body = await buffer(request);
    if (url.pathname.startsWith('/sts'))
      return this.#assumeRole(request, new URLSearchParams(body.toString()));
    if (url.pathname === '/latest/api/token') return [200, TOKEN];
    if (url.pathname === INSTANCE_ROLES) return [200, 'archiver'];
    if (url.pathname !== '/container' && !url.pathname.startsWith(INSTANCE_ROLES))
      return this.#refusalOfKeys(request) ?? this.#s3(request.method, url, body);
    const { authorization, 'x-aws-ec2-metadata-token': token = authorization } = request.headers;
    return token === TOKEN ? [200, JSON.stringify({ Version: 1, ...this.#issue() })] : [401, ''];
  }

  #issue(): Record<string, string> {
    const id = `ASIA${this.issued.size}`;
    const until = Date.now() + this.roleMs;
    this.issued.set(id, until);
    const Expiration = new Date(until).toISOString();
    return { AccessKeyId: id, SecretAccessKey: 's', Token: `of-${id}`, SessionToken: `of-${id}`, Expiration };
  }

  #assumeRole(request: IncomingMessage, form: URLSearchParams): Answer {
    const action = form.get('Action');
    const isKnown = form.get('WebIdentityToken') === TOKEN || this.#refusalOfKeys(request) === undefined;
    if (!isKnown || form.get('RoleArn') !== ROLE_ARN) return refusal(403, 'AccessDenied');
    const fields = Object.entries(this.#issue()).map(([name, value]) => `<${name}>${value}</${name}>`);
    const result = `<${action}Result><Credentials>${fields.join('')}</Credentials></${action}Result>`;
    return [200, `<${action}Response>${result}</${action}Response>`];
  }

  #refusalOfKeys({ headers }: IncomingMessage): Answer | undefined {
    const id = /Credential=([^/]+)/.exec(headers.authorization ?? '')?.[1] ?? '';
    if (id === CREDENTIALS.AWS_ACCESS_KEY_ID) return undefined;
    if (headers['x-amz-security-token'] !== `of-${id}`) return refusal(403, 'InvalidAccessKeyId');
    return this.issued.get(id) > Date.now() ? undefined : refusal(400, 'ExpiredToken');
  }

  async #s3(method: string, url: URL, bytes: Buffer): Promise<Answer> {
    this.urls.push(url.host + url.pathname);
    const isVirtual = url.hostname.startsWith(`${BUCKET}.`);
    const key = decodeURIComponent(url.pathname).slice(isVirtual ? 1 : BUCKET.length + 2);
    if (key === '') return this.#ofBucket(url.searchParams);
    if (method === 'GET') return this.#get(key);
    if (method === 'PUT') await pause(this.putMs);
    if (Date.now() < (this.objects.get(key)?.storedAt ?? -Infinity) + this.lockMs)
      return refusal(403, 'ObjectLockedByBucketPolicy');
    if (method === 'PUT') this.objects.set(key, { bytes, storedAt: Date.now() });
    else this.objects.delete(key);
    return [200, '', method === 'DELETE' && this.hasVersions ? { 'x-amz-delete-marker': 'true' } : {}];
  }

  #get(key: string): Answer {
    const found = this.objects.get(key);
    if (found === undefined) return refusal(404, 'NoSuchKey');
    return found.storageClass === 'GLACIER' ? refusal(403, 'InvalidObjectState') : [200, found.bytes];
  }

  #ofBucket(query: URLSearchParams): Answer {
    if (!query.has('list-type')) {
      const setting = this.settings[[...query.keys()][0]];
      return setting === undefined ? refusal(404, 'NoSuchConfiguration') : [200, setting];
    }
    const after = query.get('continuation-token') ?? query.get('start-after') ?? '';
    const keys = [...this.objects.keys()].filter((key) => key.startsWith(query.get('prefix')) && key > after);
    const page = keys.sort().slice(0, PAGE);
    const contents = page.map((key) => {
      const { storageClass = 'STANDARD' } = this.objects.get(key);
      return `<Contents><Key>${key}</Key><StorageClass>${storageClass}</StorageClass></Contents>`;
    });
    const more = `<IsTruncated>${keys.length > PAGE}</IsTruncated><NextContinuationToken>${page.at(-1)}</NextContinuationToken>`;
    return [200, `<ListBucketResult>${more}${contents.join('')}</ListBucketResult>`];
  }
}
