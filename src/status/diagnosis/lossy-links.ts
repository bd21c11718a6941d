/**
 * Findings about links between slaves that lose packets. If several links do, and all have one slave in common, that
 * slave is named as the cause.
 */
import { type Finding, listed } from './finding.ts';
import type { Observations } from './observations.ts';

const findingOf = (text: string): Finding => ({
  level: 'warning',
  check: 'network',
  text,
  advice: 'check the network there, and its MTU. Writes that are replicated over it are slow',
});

const namesOf = (ids: readonly string[]): readonly string[] => ids.map((id) => `slave ${id}`);

export function lossyLinkFindings({ status: { lossyLinks: links = [] } }: Observations): readonly Finding[] {
  const common = links[1]?.find((id) => links.every((ends) => ends.includes(id)));
  if (common === undefined)
    return links.map((ends) => findingOf(`the link between ${namesOf(ends).join(' and ')} loses packets`));
  const others = links.flat().filter((id) => id !== common);
  return [findingOf(`slave ${common} loses packets on its links to ${listed(namesOf(others))}`)];
}
