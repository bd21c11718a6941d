/** Chooses a request's proxy from the environment variables, like curl and the AWS tools. `ALL_PROXY` is ignored. */
import { BlockList, isIP } from 'node:net';

import { isLoopback } from '../../../common/address.ts';
import { type Env, variableIn } from './profile.ts';

/** The proxy's URL, or an empty string for none. A loopback address is always reached directly. */
export function proxyFor(url: URL, env: Env): string {
  const valueOf = (name: string): string => variableIn(env, name, name.toUpperCase()) ?? '';
  const host = url.hostname.replace(/^\[|\]$/g, '');
  const exceptions = valueOf('no_proxy')
    .toLowerCase()
    .split(/[\s,]+/);
  if (isLoopback(host) || exceptions.some((one) => one === '*' || one === url.host || covers(one, host)))
    return '';
  const proxy = valueOf(url.protocol === 'https:' ? 'https_proxy' : 'http_proxy');
  return proxy === '' || proxy.includes('://') ? proxy : `http://${proxy}`;
}

/**
 * Whether a `NO_PROXY` entry matches the host. The entry is a CIDR range, or a domain (leading dot optional), which
 * also matches its subdomains.
 */
function covers(exception: string, host: string): boolean {
  const [, network = '', bits] = /^(.+)\/(\d{1,3})$/.exec(exception) ?? [];
  const version = isIP(network);
  if (version === 0) return exception !== '' && `.${host}`.endsWith(`.${exception.replace(/^\*?\./, '')}`);
  if (isIP(host) !== version || Number(bits) > (version === 4 ? 32 : 128)) return false;
  const family = version === 4 ? 'ipv4' : 'ipv6';
  const range = new BlockList();
  range.addSubnet(network, Number(bits), family);
  return range.check(host, family);
}
