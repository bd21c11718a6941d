/** INFO at the Sentinel port: the sections that a Sentinel of Redis has. */
import { formatAddress } from '../../../common/address.ts';
import type { InfoField, InfoSection } from '../info/info.ts';
import type { Topology } from './topology.ts';

/** The sections to show. `Replication` is omitted, since libraries take a server that has it for a master. */
const KEPT: ReadonlySet<string> = new Set(['Server', 'Clients', 'Stats', 'CPU']);

interface SentinelFacts {
  readonly clients: number;
  readonly names: readonly string[];
  readonly topology: Topology | undefined;
}

/** Builds the Sentinel's INFO from `common`, the sections that every server has. */
export function sentinelInfo(common: readonly InfoSection[], facts: SentinelFacts): readonly InfoSection[] {
  const kept = common
    .filter(([title]) => KEPT.has(title))
    .map(([title, fields]): InfoSection => {
      if (title === 'Clients') return [title, [['connected_clients', facts.clients], ...fields]];
      return [title, fields.map(([name, value]) => [name, name.endsWith('_mode') ? 'sentinel' : value])];
    });
  return [...kept, ['Sentinel', sentinelFields(facts)]];
}

function sentinelFields({ names, topology }: SentinelFacts): readonly InfoField[] {
  const masters = topology === undefined ? [] : names.map((name) => masterLine(name, topology));
  return [
    ['sentinel_masters', masters.length],
    ['sentinel_tilt', 0],
    ['sentinel_tilt_since_seconds', -1],
    ['sentinel_running_scripts', 0],
    ['sentinel_scripts_queue_length', 0],
    ['sentinel_simulate_failure_flags', 0],
    ...masters.map((line, index): InfoField => [`master${index}`, line]),
  ];
}

const masterLine = (name: string, { master, replicas, sentinels }: Topology): string =>
  `name=${name},status=${master.health === 'down' ? 'odown' : 'ok'},address=${formatAddress(master)},` +
  `slaves=${replicas.length},sentinels=${sentinels.length + 1}`;
