/**
 * Parses `PIAZZA APPLY id source partition from to commands…`, for both the gateway and the partition owner. The
 * command applies one batch of a live data migration (a "move"). The partition records an offset that says how much of
 * the source it has applied, and the batch advances that offset from `from` to `to`.
 */
import type { Partition } from '../../../common/ids.ts';
import { Failure } from '../../../common/reply.ts';
import { wrongArity } from '../../resp/errors.ts';
import { partitionIn } from '../../resp/parse/partition-args.ts';

export interface Batch {
  /** The id of the move. */
  readonly id: string;
  readonly source: Buffer;
  readonly partition: Partition;
  readonly from: number;
  readonly to: number;
  /** The batch's commands, packed like those of a transaction. */
  readonly pieces: readonly Buffer[];
}

const NAME_BYTES_MAX = 256;

const tooLong = new Failure(`ERR an id or a source has at most ${NAME_BYTES_MAX} bytes`);
const badOffset = new Failure('ERR an offset (mark) must be an integer from 0 to 2^53 - 1');

/** Parses the arguments after APPLY. */
export function batchIn(args: readonly Buffer[], partitions: number | undefined): Batch | Failure {
  const [id, source, index, before, after, ...pieces] = args;
  if (!id || !source || !before || !after) return wrongArity('piazza|apply');
  if (Math.max(id.length, source.length) > NAME_BYTES_MAX) return tooLong;
  const partition = partitionIn(index, partitions);
  if (partition instanceof Failure) return partition;
  const from = markIn(before);
  const to = markIn(after);
  if (from === undefined || to === undefined) return badOffset;
  // If the offset did not change, nothing would record that the batch was applied.
  if (from === to && pieces.length > 0)
    return new Failure('ERR a batch with commands must change the offset (mark)');
  return { id: id.toString('latin1'), source, partition, from, to, pieces };
}

function markIn(arg: Buffer): number | undefined {
  const text = arg.toString('latin1', 0, NAME_BYTES_MAX);
  return /^\d{1,16}$/.test(text) && Number.isSafeInteger(Number(text)) ? Number(text) : undefined;
}

/** Parses `CLEAR id partition`, the arguments after `PIAZZA MOVE`. */
export function clearingIn(
  args: readonly Buffer[],
  partitions: number | undefined,
): Pick<Batch, 'id' | 'partition'> | Failure {
  const [, id, index] = args;
  if (id === undefined || args.length !== 3) return wrongArity('piazza|move');
  if (id.length > NAME_BYTES_MAX) return tooLong;
  const partition = partitionIn(index, partitions);
  return partition instanceof Failure ? partition : { id: id.toString('latin1'), partition };
}
