/** Redis 8.8 does not replicate a VADD that changes a member, so a move by PSYNC refuses vector sets. */
import { quoted } from '../../common/text/quoted.ts';
import { VECTOR_SET_ID } from '../../redis/datatypes/vector-set/dumps/rdb-reader.ts';
import { exactLengthOf } from '../../redis/rdb/plain.ts';
import { MODULE_VALUE } from '../../redis/rdb/values/module.ts';

export const vectorSetRefusal = (name: Buffer): string =>
  `${quoted(name)} is a vector set, and Redis does not replicate all changes of those: use --by scan, or leave them out with --skip`;

const PAYLOAD_START = Buffer.concat([Buffer.of(MODULE_VALUE), exactLengthOf(VECTOR_SET_ID)]);

/** `payload` is a reply to DUMP. */
export const isVectorSet = (payload: Buffer): boolean =>
  payload.subarray(0, PAYLOAD_START.length).equals(PAYLOAD_START);

/** Whether a replicated command makes its first key a vector set. `name` must be in lower case. */
export const writesVectorSet = (name: string, [, , , payload]: readonly Buffer[]): boolean =>
  name === 'vadd' || (name === 'restore' && payload !== undefined && isVectorSet(payload));
