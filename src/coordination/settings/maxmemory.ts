/**
 * How the options `--maxmemory` and `--maxmemory-policy` relate to `CONFIG SET`: for each of the two, the later change wins.
 *
 * A server restarts whenever its machine does, which must not undo what an operator has set. So a server asks for something only
 * if its options were edited, and only for what differs from the last word of the files. That is the later of these two:
 *
 *     what a leader has last taken from its options   in the journal, so an edit of all files counts once
 *     what CONFIG REWRITE has written here            in the server's own directory, because each file may have other values
 */
import { supports, versionHas } from '../../common/feature-version.ts';
import {
  changedMaxmemory,
  isLrm,
  isSameMaxmemory,
  type Maxmemory,
  type MaxmemoryChange,
  NO_MAXMEMORY,
  type SettledOptions,
} from '../../common/maxmemory.ts';
import { linesOf, openUsers } from '../../redis/users/users.ts';
import type { AskedMaxmemory, UsersRecord } from '../journal.ts';
import type { Shared } from '../membership/order.ts';
import type { State } from '../state.ts';
import { tooEarly } from './too-early.ts';

export function withMaxmemory({ view }: State, shared: Shared, change: MaxmemoryChange): Shared | string {
  const changed = changedMaxmemory(shared.maxmemory ?? NO_MAXMEMORY, change);
  if (!supports(view, 'eviction')) return tooEarly('maxmemory needs');
  if (isLrm(changed.policy) && !supports(view, 'lrm-policies')) return tooEarly(`${changed.policy} needs`);
  return { ...shared, maxmemory: changed };
}

/** What is settled after a start with `options`. `writing`: of a CONFIG REWRITE that a crash has cut short. */
export function settledAtStart(
  options: Maxmemory,
  before: SettledOptions,
  writing?: SettledOptions,
): SettledOptions {
  if (writing !== undefined && isSameMaxmemory(options, writing.options)) return writing;
  return isSameMaxmemory(options, before.options) ? before : { ...before, isEdited: true };
}

function lastWordOn(name: keyof Maxmemory, asked: AskedMaxmemory, settled?: SettledOptions): Maxmemory {
  if (settled?.writtenAt === undefined) return asked;
  return settled.writtenAt >= (asked.askedAt?.[name] ?? 0) ? settled.options : asked;
}

/** The record once a server leads whose options were edited. */
export function withMaxmemoryOptions(
  record: UsersRecord | undefined,
  options: Maxmemory,
  settled?: SettledOptions,
): UsersRecord | undefined {
  const asked: AskedMaxmemory = record?.maxmemoryOptions ?? NO_MAXMEMORY;
  const version = (record?.version ?? 0) + 1;
  const askedAt = { ...asked.askedAt };
  let change: MaxmemoryChange | undefined;
  for (const name of ['bytes', 'policy'] as const) {
    if (options[name] === lastWordOn(name, asked, settled)[name]) continue;
    change = { ...change, [name]: options[name] };
    askedAt[name] = version;
  }
  if (change === undefined) return record;
  return {
    lines: linesOf(openUsers),
    ...record,
    version,
    maxmemoryOptions: { ...changedMaxmemory(asked, change), askedAt },
    maxmemory: changedMaxmemory(record?.maxmemory ?? NO_MAXMEMORY, change),
  };
}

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
