/** Findings about the host names by which servers reach each other. */
import { parseRedisAddress } from '../../common/address.ts';
import { NAME_TROUBLES, type NameTrouble } from '../../common/dns-cache.ts';
import { type Finding, listed } from './finding.ts';
import { nameOf, namedReportsOf, type Observations } from './observations.ts';

const TEXTS: Readonly<Record<NameTrouble, string>> = {
  slow: 'DNS answers slowly or not at all for',
  unresolved: 'DNS has no address for',
  wrong: 'no server answers at the address that DNS gives for',
};

const ADVICE =
  'check the name servers: servers go on with the last good addresses, but cannot follow one that changes';

export function dnsFindings({ status }: Observations): readonly Finding[] {
  const reports = namedReportsOf(status);
  const living = reports.filter(({ isAlive }) => isAlive);
  // Only live machines' names count, since a dead machine often loses its DNS name, as a pod does.
  const ofLiving = new Set(living.map(({ machine }) => parseRedisAddress(machine)?.host ?? machine));
  return NAME_TROUBLES.flatMap((trouble): readonly Finding[] => {
    const namesAt = ({ usage }: (typeof living)[number]): readonly string[] =>
      (usage?.dns ?? [])
        .filter((one) => one.trouble === trouble && (trouble === 'slow' || ofLiving.has(one.name)))
        .map(({ name }) => name);
    const names = [...new Set(living.flatMap(namesAt))];
    const where = living.filter((report) => namesAt(report).length > 0).map(nameOf);
    const text = `${TEXTS[trouble]} ${listed(names)}, as seen from ${listed(where)}`;
    return names.length === 0 ? [] : [{ level: 'warning', check: 'dns', text, advice: ADVICE }];
  });
}
