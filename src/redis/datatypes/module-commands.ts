/** What the commands of Redis' modules for Bloom filters, time series and vector sets have in common. */
import type { Key } from '../../common/ids.ts';
import { flat } from '../../common/util/add-to.ts';
import { Pairs, PerProtocol, type Reply, Simple } from '../../common/reply.ts';
import { WRONG_TYPE } from '../keyspace/command-error.ts';
import type { Data } from '../keyspace/data.ts';
import type { Elements, Kind } from '../keyspace/elements.ts';

/** A map of named fields. In RESP2 the modules send the names as simple strings. */
export const fieldsReply = (fields: readonly (readonly [name: string, value: Reply])[]): Reply =>
  new PerProtocol(flat(fields.map(([name, value]) => [new Simple(name), value])), new Pairs(fields));

/**
 * Like `data.open`, but returns undefined if the key holds another type, to which the modules have their own replies.
 */
export function openIfOfType<T extends Elements>(data: Data, name: Key, kind: Kind<T>): T | undefined {
  try {
    return data.open(name, kind);
  } catch (error) {
    if (error === WRONG_TYPE) return undefined;
    throw error;
  }
}
