/**
 * Detects values above 16 MiB. Older servers refuse them, so for consistency all servers do until the cluster reaches
 * feature version 6.
 */
import { fault } from '../../common/fault.ts';
import { EMPTY } from '../../common/util/empty.ts';
import { EARLIER_VALUE_BYTES_MAX, payloadBytesOf } from '../../common/limits.ts';
import { isKeyword } from '../resp/parse/keyword.ts';

export const tooLargeYet = fault(
  'LIMIT',
  'a value has at most 16 MiB until all servers of the cluster run the new version',
);

export function hasLargeValue(args: readonly Buffer[]): boolean {
  const isRestore = isKeyword(args[0] ?? EMPTY, 'restore');
  const bytesMax = isRestore ? payloadBytesOf(EARLIER_VALUE_BYTES_MAX) : EARLIER_VALUE_BYTES_MAX;
  return args.some(({ length }) => length > bytesMax);
}
