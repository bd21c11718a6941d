/**
 * How the options `--maxmemory` and `--maxmemory-policy` relate to `CONFIG SET`: for each of the two, the later change wins.
 *
 * A mere restart must not undo an operator's `CONFIG SET`. So a starting server applies only the options that were
 * edited since its last run (M8): a standby sends them to the leader, and a server that becomes the leader commits them
 * itself. The metadata log remembers these edits, so the same edit in every server's config file is applied only once.
 */
import {
  changedMaxmemory,
  type Maxmemory,
  type MaxmemoryChange,
  type MaxmemoryEdit,
  NO_MAXMEMORY,
  type SettledOptions,
} from '../../common/maxmemory.ts';
import { linesOf, openUsers } from '../../redis/acl/users.ts';
import type { AskedMaxmemory, UsersRecord } from '../metadata-log.ts';
import type { Shared } from '../membership/order.ts';
import type { State } from '../state.ts';

export const withMaxmemory = (shared: Shared, change: MaxmemoryChange): Shared => ({
  ...shared,
  maxmemory: changedMaxmemory(shared.maxmemory ?? NO_MAXMEMORY, change),
});

const NAMES = ['bytes', 'policy'] as const;

/** Reduces an edit to the options that `isMeant` selects. Returns undefined if none is left. */
function partOf(edit: MaxmemoryEdit, isMeant: (name: keyof Maxmemory) => boolean): MaxmemoryEdit | undefined {
  const bytes = isMeant('bytes') ? edit.bytes : undefined;
  const policy = isMeant('policy') ? edit.policy : undefined;
  return bytes === undefined && policy === undefined ? undefined : { ...edit, bytes, policy };
}

/**
 * The options that were edited since they were last applied (`settled`). If `settled` is unknown, all count as edited.
 */
export const editOf = (options: Maxmemory, settled: SettledOptions | undefined): MaxmemoryEdit | undefined =>
  partOf({ ...options, writtenAt: settled?.writtenAt }, (name) => options[name] !== settled?.options[name]);

/**
 * The part of an edit that still applies. An option is dropped if the cluster's value has changed since this server
 * started (from `first` to `inForce`), because the later change wins.
 */
export const editLeft = (
  edit: MaxmemoryEdit,
  first: Maxmemory,
  inForce: Maxmemory,
): MaxmemoryEdit | undefined => partOf(edit, (name) => first[name] === inForce[name]);

/**
 * Whether the edit of this option was already applied, because some server has requested the same value since the
 * edited config file was last written by CONFIG REWRITE.
 */
const hasCounted = (name: keyof Maxmemory, edit: MaxmemoryEdit, asked: AskedMaxmemory): boolean =>
  edit[name] === asked[name] && (asked.askedAt?.[name] ?? 0) > (edit.writtenAt ?? -1);

type Bounded = Pick<UsersRecord, 'maxmemory' | 'maxmemoryOptions'>;

/**
 * The `maxmemory` fields after an edit, for the settings record `version`. Undefined if the edit was already applied.
 */
function afterEdit(before: Bounded | undefined, edit: MaxmemoryEdit, version: number): Bounded | undefined {
  const asked: AskedMaxmemory = before?.maxmemoryOptions ?? NO_MAXMEMORY;
  const change = partOf(edit, (name) => !hasCounted(name, edit, asked));
  if (change === undefined) return undefined;
  const askedAt = { ...asked.askedAt };
  for (const name of NAMES) if (change[name] !== undefined) askedAt[name] = version;
  return {
    maxmemoryOptions: { ...changedMaxmemory(asked, change), askedAt },
    maxmemory: changedMaxmemory(before?.maxmemory ?? NO_MAXMEMORY, change),
  };
}

/** Applies the edit that a standby has sent. Returns undefined if it was applied before, and is durable. */
export function withEdit({ users }: State, shared: Shared, edit: MaxmemoryEdit): Shared | undefined {
  const changed = afterEdit(shared, edit, users.version + 1);
  if (changed === undefined && users.durable.version === users.version) return undefined;
  return { ...shared, ...changed };
}

/** Applies this server's own edit to the settings record, when the server becomes the leader. */
export function withMaxmemoryOptions(
  record: UsersRecord | undefined,
  edit: MaxmemoryEdit,
): UsersRecord | undefined {
  const version = (record?.version ?? 0) + 1;
  const changed = afterEdit(record, edit, version);
  return changed === undefined ? record : { lines: linesOf(openUsers), ...record, version, ...changed };
}

export function maxmemoryText({ bytes, policy }: MaxmemoryChange): string {
  const parts = [
    bytes !== undefined && `maxmemory to ${bytes}`,
    policy !== undefined && `maxmemory-policy to ${policy}`,
  ];
  return `set ${parts.filter((part) => part !== false).join(' and ')}`;
}
