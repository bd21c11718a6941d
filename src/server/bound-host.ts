/** Which of several hosts of `bind` gets the ports between servers, at a start without a record (`joining.ts`). */
import { isAnyHost, isLoopback } from '../common/address.ts';

/** What is known of the machines in `--servers`. */
export interface Listed {
  /** As they are written there. */
  readonly hosts: readonly string[];
  /** Their addresses, as far as DNS gives them now. */
  readonly present: readonly string[];
  /** Where each was last reached. */
  readonly kept: readonly string[];
}

export function hostForServers(
  bind: readonly string[],
  { hosts, present, kept }: Listed,
): string | undefined {
  const outer = bind.filter((host) => !isLoopback(host) || hosts.includes(host));
  // Machines on a network do not arrive at a loopback address, whatever DNS says.
  const usable = outer.length > 0 && ![...present, ...kept].every(isLoopback) ? outer : bind;
  return (
    usable.find((host) => hosts.includes(host) || present.includes(host)) ??
    usable.find(isAnyHost) ??
    usable.find((host) => kept.includes(host)) ??
    outer[0]
  );
}
