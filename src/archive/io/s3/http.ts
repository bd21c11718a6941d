/** The HTTP client for S3 and STS. It supports `HTTPS_PROXY`, `HTTP_PROXY`, `NO_PROXY`, and a custom CA. */
import { Agent, type IncomingHttpHeaders, type IncomingMessage, request } from 'node:http';
import { Agent as SecureAgent, request as requestSecurely } from 'node:https';

import { HttpProxyAgent } from 'http-proxy-agent';
import { HttpsProxyAgent } from 'https-proxy-agent';

import { oneLine } from '../../../common/io/log.ts';
import { codeOf, messageOf } from '../../../common/util/thrown.ts';
import { proxyFor } from './proxy.ts';

export const SILENT = 'no answer in time';

/** The idle timeout is below the five seconds after which many servers close an idle connection. */
const POOL = { keepAlive: true, timeout: 4_000 };

const NO_TLS = 'it does not speak TLS: try http://';
const UNTRUSTED = 'its certificate is of an unknown authority: name that in AWS_CA_BUNDLE or --ca-bundle';

/** Advice for errors whose own message does not say what to do. */
const HINTS: Readonly<Record<string, string>> = {
  EPROTO: NO_TLS,
  ERR_SSL_WRONG_VERSION_NUMBER: NO_TLS,
  ERR_SSL_PACKET_LENGTH_TOO_LONG: NO_TLS,
  DEPTH_ZERO_SELF_SIGNED_CERT: UNTRUSTED,
  SELF_SIGNED_CERT_IN_CHAIN: UNTRUSTED,
  UNABLE_TO_GET_ISSUER_CERT_LOCALLY: UNTRUSTED,
  UNABLE_TO_VERIFY_LEAF_SIGNATURE: UNTRUSTED,
};

export interface HttpRequest {
  readonly method: string;
  readonly url: URL;
  readonly headers: Readonly<Record<string, string>>;
  readonly body?: Buffer | undefined;
  /** How long the server may be silent. */
  readonly silenceMs: number;
}

export interface HttpResponse {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  readonly body: Buffer;
}

export class Http {
  readonly #signal: AbortSignal;
  readonly #trust: { readonly ca?: Buffer };
  /** One connection pool per combination of protocol and proxy. */
  readonly #agents = new Map<string, Agent>();

  /** `ca` replaces the default certificate authorities. */
  constructor(signal: AbortSignal, ca?: Buffer) {
    this.#signal = signal;
    this.#trust = ca === undefined ? {} : { ca };
  }

  /** Resolves with the complete response, or rejects with a message for the operator. Redirects are not followed. */
  async send(asked: HttpRequest): Promise<HttpResponse> {
    const ending = new AbortController();
    const end = (): void => ending.abort(new Error(this.#signal.aborted ? 'interrupted' : SILENT));
    const timer = setTimeout(end, asked.silenceMs);
    const proxy = proxyFor(asked.url, process.env);
    this.#signal.addEventListener('abort', end);
    if (this.#signal.aborted) end();
    try {
      const response = await this.#open(asked, proxy, ending.signal);
      const chunks: Buffer[] = [];
      for await (const chunk of response) {
        chunks.push(chunk as Buffer); // No encoding is set.
        timer.refresh();
      }
      return { status: response.statusCode ?? 0, headers: response.headers, body: Buffer.concat(chunks) };
    } catch (error) {
      const why = reasonOf(ending.signal.aborted ? ending.signal.reason : error);
      throw new Error(proxy === '' ? why : `through the proxy, ${why}`, { cause: error });
    } finally {
      clearTimeout(timer);
      this.#signal.removeEventListener('abort', end);
    }
  }

  #open({ method, url, headers, body }: HttpRequest, proxy: string, signal: AbortSignal) {
    const isSecure = url.protocol === 'https:';
    const options = { method, headers, signal, agent: this.#agentFor(isSecure, proxy), ...this.#trust };
    return new Promise<IncomingMessage>((resolve, reject) => {
      // A request that waits for the proxy's tunnel has no socket yet, and would not notice the abort.
      signal.addEventListener('abort', () => reject(new Error('aborted')));
      (isSecure ? requestSecurely : request)(url, options, resolve).on('error', reject).end(body);
    });
  }

  #agentFor(isSecure: boolean, proxy: string): Agent {
    const name = `${String(isSecure)} ${proxy}`;
    const agent = this.#agents.get(name) ?? this.#newAgent(isSecure, proxy);
    this.#agents.set(name, agent);
    return agent;
  }

  #newAgent(isSecure: boolean, proxy: string): Agent {
    if (proxy === '') return isSecure ? new SecureAgent(POOL) : new Agent(POOL);
    // The proxy URL may contain a password, so the error does not show it.
    if (!/^https?:\/\//i.test(proxy) || !URL.canParse(proxy))
      throw new Error(
        'for which HTTPS_PROXY or HTTP_PROXY must be a URL such as http://proxy.example.com:3128',
      );
    const options = { ...POOL, ...this.#trust };
    return isSecure ? new HttpsProxyAgent(proxy, options) : new HttpProxyAgent(proxy, options);
  }
}

/**
 * Describes an error. Falls back to its code, since connecting to a host with several IP addresses fails without a
 * message.
 */
const reasonOf = (error: unknown): string =>
  HINTS[codeOf(error) ?? ''] ?? (oneLine(messageOf(error)) || (codeOf(error) ?? 'it failed'));
