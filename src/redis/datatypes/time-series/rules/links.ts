/**
 * The links between the source of a compaction rule and its destination.
 *
 * Each of the two stores the other's key, and a rule is *live* only while both agree. So DEL, expiry, eviction and
 * MOVE need not know about rules, and a restore may bring the two series in any order. A crafted dump cannot make a
 * rule write to a series whose owner has not agreed to it.
 *
 * In a ring the two may be in different partitions. A command that looks at the other one then strays, and its gateway
 * has the conductor run it (protocol, Y1). A sample that closes no bucket does not look.
 */
import { type Key, key, keyBytes } from '../../../../common/ids.ts';
import { Failure } from '../../../../common/reply.ts';
import { CommandError } from '../../../keyspace/command-error.ts';
import type { Data } from '../../../keyspace/data.ts';
import { isOfType } from '../../../keyspace/entry.ts';
import type { WriteSet } from '../../../keyspace/write-set.ts';
import { Series } from '../series.ts';
import type { Rule } from './rule.ts';

/** A series that exists, with its key and the data that it belongs to. */
export interface Named<On extends Data = Data> {
  readonly name: Key;
  readonly series: Series;
  readonly data: On;
}

const APART = new CommandError(
  new Failure(
    'CROSSSLOT a compaction rule links this series to another partition: send the command to a gateway, or use the same {tag} in both keys',
    'unsupported',
  ),
);

function partnerOf({ name, data }: Named, partner: Buffer | undefined): Series | undefined {
  const other = partner && key(partner);
  if (other === undefined || other === name) return undefined;
  return isOfType(data.beside(other, APART), Series.type) ? data.open(other, Series) : undefined;
}

/** The destination of a rule, if the rule is live. */
export function destinationOf(source: Named, { destination }: Rule): Series | undefined {
  const series = partnerOf(source, destination);
  return series?.source?.equals(keyBytes(source.name)) === true ? series : undefined;
}

/** The rules that are live. */
export const rulesOf = (source: Named): readonly Rule[] =>
  source.series.rules.filter((rule) => destinationOf(source, rule) !== undefined);

/** The live rule that writes to this series, and the series that has the rule. */
export function sourceOf(destination: Named): { readonly series: Series; readonly rule: Rule } | undefined {
  const series = partnerOf(destination, destination.series.source);
  const rule = series?.rules.find((one) => key(one.destination) === destination.name);
  return series && rule && { series, rule };
}

/** Points the partners of a series that is about to be renamed at its new key. */
export function relink(name: Key, newName: Key, data: WriteSet): void {
  const named = { name, series: data.open(name, Series), data };
  const source = sourceOf(named)?.series;
  const destinations = named.series.rules.flatMap((rule) => destinationOf(named, rule) ?? []);
  const rules = rulesOf(named);
  // The new key could bring a dead rule back to life.
  if (rules.length < named.series.rules.length) named.series.setRules(rules);
  if (source === undefined && destinations.length === 0) return;
  const renamed = keyBytes(newName);
  for (const destination of destinations) destination.setSource(renamed);
  source?.setRules(
    source.rules.map((rule) => (key(rule.destination) === name ? { ...rule, destination: renamed } : rule)),
  );
  // By default, each changed partner would get an event of RENAME, too.
  data.tell(name, ['rename_from']);
  data.tell(newName, ['rename_to']);
}

/** Removes the rules of a series that COPY has made, since their destinations belong to the original. */
export function unlink(name: Key, data: WriteSet): void {
  data.open(name, Series).setRules([]);
}
