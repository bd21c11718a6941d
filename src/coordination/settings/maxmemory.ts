/**
 * How the options `--maxmemory` and `--maxmemory-policy` relate to `CONFIG SET`: for each of the two, the later change wins.
 *
 * A server restarts whenever its machine does, which must not undo what an operator has set. But an option with another value
 * than before is a new request. So the journal has the options, too.
 */
import { supports, versionHas } from '../../common/feature-version.ts';
import {
  changedMaxmemory,
  isLrm,
  isSameMaxmemory,
  type Maxmemory,
  type MaxmemoryChange,
  NO_MAXMEMORY,
} from '../../common/maxmemory.ts';
import { linesOf, openUsers } from '../../redis/users/users.ts';
import type { UsersRecord } from '../journal.ts';
import type { Shared } from '../membership/order.ts';
import type { State } from '../state.ts';
import { tooEarly } from './too-early.ts';

export function withMaxmemory({ view }: State, shared: Shared, change: MaxmemoryChange): Shared | string {
  const changed = changedMaxmemory(shared.maxmemory ?? NO_MAXMEMORY, change);
  if (!supports(view, 'eviction')) return tooEarly('maxmemory needs');
  if (isLrm(changed.policy) && !supports(view, 'lrm-policies')) return tooEarly(`${changed.policy} needs`);
  return { ...shared, maxmemory: changed };
}

/** Values of a server's options with which nobody asks for a change. */
export interface Unrequested {
  /** CONFIG REWRITE has written them, when they were in force. */
  readonly rewritten?: MaxmemoryChange | undefined;
  /** The server had them before. Those in the journal may be from another server. */
  readonly earlier?: Maxmemory | undefined;
}

/** The record after a start with these options. */
export function withMaxmemoryOptions(
  record: UsersRecord | undefined,
  given: Maxmemory,
  { rewritten, earlier }: Unrequested = {},
): UsersRecord | undefined {
  const { maxmemory = NO_MAXMEMORY, maxmemoryOptions: before = NO_MAXMEMORY } = record ?? {};
  const options = changedMaxmemory(before, without(given, earlier));
  if (isSameMaxmemory(options, before)) return record;
  return {
    lines: linesOf(openUsers),
    ...record,
    version: (record?.version ?? 0) + 1,
    maxmemoryOptions: options,
    maxmemory: changedMaxmemory(maxmemory, without(without(options, before), rewritten)),
  };
}

const without = ({ bytes, policy }: MaxmemoryChange, same: MaxmemoryChange = {}): MaxmemoryChange => ({
  bytes: bytes === same.bytes ? undefined : bytes,
  policy: policy === same.policy ? undefined : policy,
});

/** The options, with the nearest policy that all servers of a cluster at this feature version can read. */
export function optionsAt(level: number, options: Maxmemory, warn: (text: string) => void): Maxmemory {
  if (!isLrm(options.policy) || versionHas(level, 'lrm-policies')) return options;
  const policy = options.policy === 'allkeys-lrm' ? 'allkeys-lru' : 'volatile-lru';
  warn(
    `the policy is ${policy}: when the upgrade is finished, run CONFIG SET maxmemory-policy ${options.policy}`,
  );
  return { ...options, policy };
}

export function maxmemoryText({ bytes, policy }: MaxmemoryChange): string {
  const parts = [
    bytes !== undefined && `maxmemory to ${bytes}`,
    policy !== undefined && `maxmemory-policy to ${policy}`,
  ];
  return `set ${parts.filter((part) => part !== false).join(' and ')}`;
}
