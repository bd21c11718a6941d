/**
 * Merges the INFO of several servers that act as one Redis.
 *
 * | source | fields |
 * | --- | --- |
 * | the sum over all servers | counters of clients, commands, errors and key accesses |
 * | the master | the rest of `Memory`, `Stats` and `CPU`, `Keyspace`, and the sections of search |
 * | the server that received INFO | its process, its dumps, and values that are the same on every server |
 */
import { type InfoField, type InfoSection, isOfSearch } from './info.ts';

/** The field of the `Piazza` section that says whether a server is the master. */
export const IS_MASTER = 'is_master';

export interface MachineInfo {
  readonly sections: readonly InfoSection[];
  /** Whether the machine has answered the latest request for its report. */
  readonly isFresh: boolean;
}

const OF_MASTER: readonly string[] = ['Memory', 'Stats', 'CPU'];

/** The sections in which each field is a list such as `calls=1,usec=5`, and machines may have different fields. */
const LISTED: readonly string[] = ['Commandstats', 'Errorstats'];

const SUMMED =
  /^(\w+_clients$|total_(?!system)|clients_in_|instantaneous_|rejected_|keyspace_|expired_|evicted_keys|client_\w+_disconnections|acl_|tracking_|mem_clients_)/;

const LARGEST = /^client_recent_/;

export const fieldsOf = (sections: readonly InfoSection[], title: string): readonly InfoField[] =>
  sections.find(([one]) => one === title)?.[1] ?? [];

export function mergedInfo(
  own: readonly InfoSection[],
  others: readonly MachineInfo[],
): readonly InfoSection[] {
  const all = [{ sections: own, isFresh: true }, ...others];
  const master = masterAmong(all);
  return own.map(([title, fields]): InfoSection => {
    const ofAll = all.map(({ sections }) => new Map(fieldsOf(sections, title)));
    if (LISTED.includes(title)) return [title, summedLists(ofAll)];
    // For `Keyspace`, the local replica is more accurate than a stale report from the master.
    const isMasters =
      title === 'Keyspace' ? master?.isFresh === true : OF_MASTER.includes(title) || isOfSearch(title);
    const base = isMasters ? fieldsOf(master?.sections ?? own, title) : fields;
    return [title, base.map((field) => together(field, ofAll))];
  });
}

/** The master's report. During a failover two machines may claim to be the master. */
function masterAmong(all: readonly MachineInfo[]): MachineInfo | undefined {
  const figureOf = ({ sections }: MachineInfo, name: string): number =>
    Number(new Map(fieldsOf(sections, 'Piazza')).get(name) ?? 0);
  const newest = Math.max(...all.map((one) => figureOf(one, 'view_epoch')));
  const masters = all.filter((one) => figureOf(one, IS_MASTER) === 1);
  return (
    masters.find((one) => figureOf(one, 'view_epoch') === newest) ??
    masters.find(({ isFresh }) => isFresh) ??
    masters[0]
  );
}

function together(
  [name, value]: InfoField,
  ofAll: readonly ReadonlyMap<string, string | number>[],
): InfoField {
  const stats = ofAll.map((fields) => Number(fields.get(name) ?? 0));
  if (LARGEST.test(name)) return [name, Math.max(...stats)];
  if (!SUMMED.test(name)) return [name, value];
  const sum = stats.reduce((a, b) => a + b, 0);
  return [name, typeof value === 'number' ? sum : sum.toFixed(2)];
}

function summedLists(ofAll: readonly ReadonlyMap<string, string | number>[]): readonly InfoField[] {
  const sums = new Map<string, Map<string, number>>();
  for (const [name, text] of ofAll.flatMap((fields) => [...fields])) {
    const parts = sums.get(name) ?? new Map<string, number>();
    for (const [, part = '', figure] of `${text}`.matchAll(/(\w+)=([\d.]+)/g))
      parts.set(part, (parts.get(part) ?? 0) + Number(figure));
    sums.set(name, parts);
  }
  return [...sums].sort(([a], [b]) => (a < b ? -1 : 1)).map(([name, parts]) => [name, listOf(parts)]);
}

function listOf(parts: ReadonlyMap<string, number>): string {
  const each = ((parts.get('usec') ?? 0) / Math.max(1, parts.get('calls') ?? 0)).toFixed(2);
  return Array.from(parts, ([part, sum]) => `${part}=${part === 'usec_per_call' ? each : sum}`).join(',');
}
