/**
 * The writes that store the keys of a file. They are idempotent: each sets a whole value and an absolute expiry time.
 *
 * A string is written with SET, the fastest command, and a collection with RESTORE. A batch of strings without expiry
 * uses MSET, and any other batch uses a script.
 */
import { payloadOf } from '../../redis/dumps/payload.ts';
import type { KeyRecord } from '../../common/key-record.ts';
import { addAll } from '../../common/util/add-to.ts';
import { RefusedError, UncertainError } from '../../client/errors.ts';
import type { Args } from '../../client/args.ts';

/** The command that stores one record. With `keeps`, an existing key is not overwritten. */
export function restoring(record: KeyRecord, keeps = false): Args {
  const { key, value, expiresAtMs } = record;
  if (record.isCollection !== true) {
    const expiry = expiresAtMs === undefined ? [] : ['PXAT', String(expiresAtMs)];
    return ['SET', key, value, ...expiry, ...(keeps ? ['NX'] : [])];
  }
  const options = keeps ? ['ABSTTL'] : ['ABSTTL', 'REPLACE'];
  return ['RESTORE', key, String(expiresAtMs ?? 0), payloadOf(record), ...options];
}

/**
 * Runs one command per key. ARGV has `keep` or `replace`, which says what happens to existing keys, and then for each
 * key an argument count and the command's arguments without the key. Returns the number of existing keys that were
 * kept.
 */
const SCRIPT = `
local kept, at = 0, 2
for _, key in ipairs(KEYS) do
  local last = at + tonumber(ARGV[at])
  if ARGV[1] == 'keep' and redis.call('EXISTS', key) == 1 then kept = kept + 1
  else redis.call(ARGV[at + 1], key, unpack(ARGV, at + 2, last)) end
  at = last + 1
end
return kept`;

/**
 * Like `restoring`, for several keys of one partition. If the command is a script, it replies with the number of keys
 * kept.
 */
export function restoringAll(records: readonly KeyRecord[], keeps: boolean): Args {
  const isPlain =
    !keeps && records.every((one) => one.isCollection !== true && one.expiresAtMs === undefined);
  const args: Args[number][] = isPlain
    ? ['MSET']
    : ['EVAL', SCRIPT, `${records.length}`, ...records.map(({ key }) => key), keeps ? 'keep' : 'replace'];
  for (const record of records)
    if (isPlain) args.push(record.key, record.value);
    else {
      const command = restoring(record);
      args.push(`${command.length - 1}`, command[0] ?? '');
      addAll(args, command.slice(2));
    }
  return args;
}

/**
 * Whether RESTORE failed because the key exists. After a retry the error is uncertain, since the first attempt may have
 * stored the key. The key exists either way.
 */
export const isThere = (error: unknown): boolean =>
  (error instanceof RefusedError && error.code === 'BUSYKEY') ||
  (error instanceof UncertainError && error.message.includes(' BUSYKEY '));
