/**
 * Chooses the `bind` address on which the server-to-server ports listen, unless an earlier start has recorded that
 * choice (`joining.ts`).
 */
import { isAnyHost, isLoopback } from '../common/address.ts';

/** What is known of the machines in `--servers`. */
export interface Listed {
  /** The hosts as written in `--servers`. */
  readonly hosts: readonly string[];
  /** The addresses that DNS currently gives for the hosts. */
  readonly present: readonly string[];
  /** The address at which each host was last reached. */
  readonly kept: readonly string[];
}

export function hostForServers(
  bind: readonly string[],
  { hosts, present, kept }: Listed,
): string | undefined {
  const outer = bind.filter((host) => !isLoopback(host) || hosts.includes(host));
  // Remote machines cannot connect to a loopback address, whatever DNS says.
  const usable = outer.length > 0 && ![...present, ...kept].every(isLoopback) ? outer : bind;
  return (
    usable.find((host) => hosts.includes(host) || present.includes(host)) ??
    usable.find(isAnyHost) ??
    usable.find((host) => kept.includes(host)) ??
    outer[0]
  );
}
