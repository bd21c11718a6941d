/**
 * Parses Redis connection URLs as redis-cli does:
 *
 *     redis://[[USER:]PASSWORD@]HOST[:PORT][/DATABASE]        rediss:// with TLS
 *
 * An error message never quotes a URL, because it may contain a password.
 */
import { UsageError } from '../client/errors.ts';

export const REDIS_PORT = 6379;
export const OWN_HOST = '127.0.0.1';

const FORM = 'redis://[[USER:]PASSWORD@]HOST[:PORT][/DATABASE], or the same with rediss://';

/** The credentials extend to the last `@`, so that a password may contain an unencoded `/`, `#` or `@`. */
const URL = /^redis(s?):\/\/(?:(.*)@)?(\[[^\]]+\]|[^:@/?#[\]]*)(?::(\d+))?(?:\/(\d*))?$/is;

/** Settings as unparsed strings, keyed by the name of their command-line option. */
type Options = Readonly<Record<string, string>>;

/** Splits a list of addresses and URLs into plain addresses, and the other settings in the URLs. */
export function withoutUrls(texts: readonly string[]): {
  readonly connect: readonly string[];
  readonly options: Options;
} {
  const entries = texts
    .flatMap((text) => text.split(/,(?=\s*\w+:\/\/)/))
    .map((text) => (text.includes('://') ? urlIn(text.trim()) : { address: text, options: undefined }));
  const [options = {}, ...others] = entries.map((entry) => entry.options).filter((one) => one !== undefined);
  if (others.some((other) => JSON.stringify(other) !== JSON.stringify(options)))
    throw new UsageError('several URLs may differ only in host and port');
  return { connect: entries.map(({ address }) => address), options };
}

function urlIn(text: string): { readonly address: string; readonly options: Options } {
  const found = URL.exec(text);
  if (found === null) throw new UsageError(`a URL must be ${FORM}`);
  const [, secure, login = '', host, port = REDIS_PORT, database] = found;
  const colon = login.indexOf(':');
  const all = {
    user: decoded(login.slice(0, Math.max(0, colon))),
    password: decoded(login.slice(colon + 1)),
    database: database ?? '',
    tls: secure === '' ? '' : 'true',
  };
  return {
    address: `${host === undefined || host === '' ? OWN_HOST : host}:${port}`,
    options: Object.fromEntries(Object.entries(all).filter(([, value]) => value !== '')),
  };
}

function decoded(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch (error) {
    if (!(error instanceof URIError)) throw error;
    throw new UsageError('the user or password in the URL is not percent-encoded UTF-8: write a % as %25');
  }
}
