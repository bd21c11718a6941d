/**
 * Credentials for S3. Static keys come from the environment, or from the profile, which is reread for each request. The
 * AWS SDK's provider chain fetches and renews all other kinds: assumed roles, SSO, `credential_process`, web identity,
 * and container or instance roles.
 */
import { createRequire } from 'node:module';
import { Readable } from 'node:stream';

import type * as Library from '@aws-sdk/credential-provider-node';

import { oneLine } from '../../../common/io/log.ts';
import { messageOf } from '../../../common/util/thrown.ts';
import { ArchiveError } from '../../error.ts';
import { bounded } from './bounded.ts';
import { type Clues, processFaultIn, watchingContainer, whyNoneFound } from './chain-failure.ts';
import type { Http } from './http.ts';
import { type Env, profileOf, variableIn } from './profile.ts';

export interface Keys {
  readonly accessKeyId: string;
  readonly secretAccessKey: string;
  readonly sessionToken?: string;
}

type Chain = () => Promise<Keys>;

interface CredentialsDeps {
  /** Used for static keys and messages. The SDK's chain reads `process.env` directly. */
  readonly env: Env;
  readonly region: string;
  /**
   * The HTTP client for STS and SSO. The endpoints of containers and instances are local, and the chain calls them
   * directly.
   */
  readonly http: Http;
  readonly signal: AbortSignal;
  /** Defaults to `FETCH_MS_MAX`. */
  readonly fetchMsMax?: number;
  complain(line: string): void;
}

/** What AWS' clients hand to their request handler. */
interface SdkRequest {
  readonly method: string;
  readonly protocol: string;
  readonly hostname: string;
  readonly port?: number;
  readonly path: string;
  readonly query?: Record<string, string>;
  readonly headers: Record<string, string>;
  readonly body?: string | Uint8Array;
}

const SILENCE_MS = 20_000;

/**
 * The timeout for fetching credentials. It is long because a `credential_process` may prompt the user, and the SDK
 * tries an unresponsive server three times.
 */
const FETCH_MS_MAX = 90_000;

const NONE_FOUND = 'Could not load credentials from any providers';

const load = createRequire(import.meta.url);

export class Credentials {
  readonly #deps: CredentialsDeps;
  #chain: Chain | undefined;

  constructor(deps: CredentialsDeps) {
    this.#deps = deps;
  }

  async keys(): Promise<Keys> {
    const { env } = this.#deps;
    return keysOf((name) => variableIn(env, name.toUpperCase())) ?? keysOfProfile(env) ?? this.#fromChain();
  }

  /**
   * Drops credentials that S3 has refused. After one failed renewal, the chain would keep returning them for a minute
   * or more.
   */
  forget(): void {
    this.#chain = undefined;
  }

  async #fromChain(): Promise<Keys> {
    const { signal, fetchMsMax: ms = FETCH_MS_MAX } = this.#deps;
    const chain = (this.#chain ??= this.#newChain());
    try {
      const { accessKeyId, secretAccessKey, sessionToken } = await bounded({ ms, signal }, chain);
      return { accessKeyId, secretAccessKey, ...(sessionToken !== undefined && { sessionToken }) };
    } catch (error) {
      if (this.#chain === chain) this.forget();
      throw new ArchiveError(`no credentials for S3: ${oneLine(messageOf(error))}`);
    }
  }

  /** Loads the library lazily: it is slow to load, and fixed keys do not need it. */
  #newChain(): Chain {
    const { env, region, http } = this.#deps;
    const library = load('@aws-sdk/credential-provider-node') as typeof Library; // The package declares these types.
    const quiet = (): undefined => undefined;
    const warn = (line: unknown): void => this.#deps.complain(oneLine(String(line)));
    const requestHandler = { handle: (request: SdkRequest) => relay(http, request) };
    const clues: Clues = {};
    const debug = (line: unknown): void => {
      clues.processFault = processFaultIn(String(line)) ?? clues.processFault;
    };
    const provider = library.defaultProvider({
      ignoreCache: true,
      // eslint-disable-next-line typescript/no-deprecated -- The library calls it "not truly deprecated".
      parentClientConfig: { region, requestHandler },
      logger: { debug, info: quiet, error: quiet, warn },
    });
    return () =>
      watchingContainer(env, clues, provider).catch((error: unknown) => {
        throw messageOf(error).includes(NONE_FOUND) ? new Error(whyNoneFound(env, clues)) : error;
      });
  }
}

async function relay(http: Http, request: SdkRequest): Promise<{ readonly response: object }> {
  const { method, protocol, hostname, port, path, query, headers } = request;
  const url = new URL(`${protocol}//${hostname}${port === undefined ? '' : `:${port}`}${path}`);
  url.search = new URLSearchParams(query).toString();
  const body = request.body === undefined ? undefined : Buffer.from(request.body);
  const reply = await http.send({ method, url, headers, body, silenceMs: SILENCE_MS });
  return {
    response: { statusCode: reply.status, headers: reply.headers, body: Readable.from([reply.body]) },
  };
}

/** If the profile has a role, its keys serve only to assume that role, and are not used directly. */
function keysOfProfile(env: Env): Keys | undefined {
  const profile = profileOf(env);
  return profile.has('role_arn') ? undefined : keysOf((name) => profile.get(name));
}

function keysOf(valueOf: (name: string) => string | undefined): Keys | undefined {
  const accessKeyId = valueOf('aws_access_key_id');
  const secretAccessKey = valueOf('aws_secret_access_key');
  const sessionToken = valueOf('aws_session_token');
  if (accessKeyId === undefined || secretAccessKey === undefined) return undefined;
  if (!/^[!-~]+$/.test(accessKeyId + (sessionToken ?? '')))
    throw new ArchiveError('the access key or session token for S3 has blanks or other odd characters');
  return { accessKeyId, secretAccessKey, ...(sessionToken !== undefined && { sessionToken }) };
}
