/**
 * Bounds the memory of all ACL users. Every server parses them at each start, in each of its threads, and cannot refuse
 * them then. So the command that would add too much is refused.
 */
import { fault } from '../../common/fault.ts';
import { shareOfMemory } from '../../common/memory/limits.ts';
import type { Failure } from '../../common/reply.ts';
import { ALLOWED_NAME_BYTES, KNOWN_MAX } from './command-rules.ts';
import { countOf } from './rule-count.ts';
import type { Users } from './users.ts';

const SELECTOR_BYTES = 500;
const RULE_BYTES = 100;

/** A user's text is in its line, in its rules, and in the messages that distribute it. */
const TEXT_COPIES = 4;

const tooLarge = fault('LIMIT', 'all users together may take a sixteenth of the memory, and at most 256 MiB');

function heapBytesOf(users: Users): number {
  const all = [...users.values()];
  const grants = all.flatMap((user) => user.grants);
  // Selectors with the same command rules share one set, but only while the cache holds all of those sets.
  const distinct = new Map(
    grants.filter(({ allowed }) => allowed.size > 0).map((grant) => [grant.commands.join(' '), grant]),
  );
  const counted = distinct.size < KNOWN_MAX ? [...distinct.values()] : grants;
  const names = counted.reduce((sum, { allowed }) => sum + allowed.size, 0);
  const rules = all.reduce(
    (sum, user) => sum + RULE_BYTES * countOf(user) + TEXT_COPIES * user.line.length,
    0,
  );
  return SELECTOR_BYTES * grants.length + ALLOWED_NAME_BYTES * names + rules;
}

/** A change may overstep the limit by this factor if it adds no user, so that passwords can still be rotated. */
const CHANGE_FACTOR = 1.25;

/** The error if the users grow beyond their share of the memory. */
export function growthFailureOf(before: Users, after: Users): Failure | undefined {
  const bytes = heapBytesOf(after);
  const bytesMax = (shareOfMemory() / 4) * (after.size > before.size ? 1 : CHANGE_FACTOR);
  // `off` is one character longer than `on`, and must always pass.
  return bytes > bytesMax && bytes > heapBytesOf(before) + TEXT_COPIES ? tooLarge : undefined;
}
