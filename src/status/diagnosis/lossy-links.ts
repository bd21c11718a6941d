/** Findings about links between the slaves of a ring that lose packets. A slave that is an end of several is named as the cause. */
import { type Finding, listed } from './finding.ts';
import { nameOf, namedReportsOf, type Observations } from './observations.ts';

const WAITS = 'Writes that are replicated there are slow';

export function lossyLinkFindings({ status }: Observations): readonly Finding[] {
  const { lossyLinks = [] } = status;
  if (lossyLinks.length === 0) return [];
  const reports = namedReportsOf(status);
  const namesOf = (ids: readonly string[]): readonly string[] =>
    reports.filter(({ slave }) => slave !== undefined && ids.includes(slave.id)).map(nameOf);
  const common = reports.find(({ slave }) => lossyLinks.every((ends) => ends.some((id) => id === slave?.id)));
  const finding = { level: 'warning', check: 'network' } as const;
  if (lossyLinks.length > 1 && common !== undefined) {
    const others = lossyLinks.flat().filter((id) => id !== common.slave?.id);
    const text = `${nameOf(common)} loses packets on its links to ${listed(namesOf(others))}`;
    return [{ ...finding, text, advice: `check its link and its MTU. ${WAITS}`, machine: common.machine }];
  }
  return lossyLinks.map((ends) => ({
    ...finding,
    text: `the link between ${namesOf(ends).join(' and ')} loses packets`,
    advice: `check the network between the two, and their MTU. ${WAITS}`,
  }));
}
