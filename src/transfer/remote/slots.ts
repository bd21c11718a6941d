/** Reads what a Redis Cluster answers to `CLUSTER SLOTS`. A *shard* is a master with its replicas and its slots. */
import type { Address } from '../../common/address.ts';
import { isList, type Reply } from '../../common/reply.ts';

/** The first slot and the last. */
export type SlotRange = readonly [number, number];

export interface Shard {
  readonly master: Address;
  readonly replicas: readonly Address[];
  /** Ascending ranges, with adjacent ones merged. */
  readonly slots: readonly SlotRange[];
}

/** The shards, ordered by first slot, or undefined if the reply is malformed. `asked` is the host that replied. */
export function shardsIn(reply: Reply, asked: string): readonly Shard[] | undefined {
  if (!isList(reply)) return undefined;
  const rows = reply.map((row) => rowOf(row, asked)).filter((row) => row !== undefined);
  if (rows.length < reply.length) return undefined;
  const shards = new Map<string, Shard>();
  for (const { range, master, replicas } of rows.sort((one, other) => one.range[0] - other.range[0])) {
    const name = `${master.host} ${master.port}`;
    shards.set(name, { master, replicas, slots: joined(shards.get(name)?.slots ?? [], range) });
  }
  return [...shards.values()];
}

/** As in `CLUSTER NODES`: `0-5460 7000`. */
export const slotsText = (slots: readonly SlotRange[]): string =>
  slots.map(([first, last]) => (first === last ? `${first}` : `${first}-${last}`)).join(' ');

function joined(ranges: readonly SlotRange[], next: SlotRange): readonly SlotRange[] {
  const last = ranges.at(-1);
  return last?.[1] === next[0] - 1 ? [...ranges.slice(0, -1), [last[0], next[1]]] : [...ranges, next];
}

function rowOf(
  row: Reply,
  asked: string,
): (Omit<Shard, 'slots'> & { readonly range: SlotRange }) | undefined {
  if (!isList(row)) return undefined;
  const [first, last, ...nodes] = row;
  const [master, ...replicas] = nodes.map((node) => addressOf(node, asked));
  if (typeof first !== 'number' || typeof last !== 'number' || master === undefined) return undefined;
  return { range: [first, last], master, replicas: replicas.filter((replica) => replica !== undefined) };
}

/** A node without a host name is on the host that was asked. */
function addressOf(node: Reply, asked: string): Address | undefined {
  if (!isList(node)) return undefined;
  const [name, port] = node;
  const host = name instanceof Buffer ? name.toString() : '';
  return typeof port === 'number' ? { host: host === '' || host === '?' ? asked : host, port } : undefined;
}
