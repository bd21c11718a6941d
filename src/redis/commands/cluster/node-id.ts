/**
 * Node ids as in Redis: 40 hex digits, derived from a name, the same on every machine.
 *
 * Clients treat the ids as opaque names. They are not secret, and a collision in 160 bits is very unlikely.
 */
import { hash32 } from '../../../common/util/hash.ts';
import type { SlaveId } from '../../../common/ids.ts';

/** A node id consists of this many 32-bit hashes, one after the other. */
const LANES = [0, 1, 2, 3, 4];

export const nodeIdOfSlave = (id: SlaveId): string => nodeId(`slave ${id}`);

/** The node id of a slave's read port, which clients see as a separate replica node. */
export const nodeIdOfReads = (id: SlaveId): string => nodeId(`reads ${id}`);

/** The id of the shard that a slave's two nodes form. `masterId` is the node id of its main port. */
export const shardIdOf = (masterId: string): string => nodeId(`shard ${masterId}`);

/** A gateway has no id, so its address is used. */
export const nodeIdOfGateway = (host: string, port: number): string => nodeId(`gateway ${host}:${port}`);

const nodeId = (name: string): string =>
  LANES.map((lane) => hash32(`${name} ${lane}`).toString(16).padStart(8, '0')).join('');
