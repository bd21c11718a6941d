/**
 * Encodes the reports of changed keys that slaves send to gateways.
 *
 * In the examples, `colour` and `size` are keys, each followed by its keyspace events. A mark is the id that a gateway
 * gives a command for client-side caching.
 *
 *     changes colour "set expire" size ""       changed keys, from a slave; replicas report them without events
 *     changes colour "2 set"                    the same in database 2
 *     changes colour "2 @mark set"              the same by a command that this gateway has marked
 */
import { databaseOf, type Key, key, keyBytes, keyIn } from '../../../common/ids.ts';
import type { KeyChange } from '../../../common/key-change.ts';
import { isMarkOf, markIn } from '../../../common/mark.ts';
import { noteProgress } from '../../../common/progress.ts';
import type { Reply } from '../../../common/reply.ts';

const CHANGES = Buffer.from('changes');

/**
 * Encodes changes for the gateway named `server`. Command ids (marks) are included only if that gateway issued them.
 */
export function argsOfChanges(changes: readonly KeyChange[], server?: string): readonly Buffer[] {
  const args: Buffer[] = [CHANGES];
  for (const { key: name, events, by } of changes) {
    noteProgress();
    const database = databaseOf(name);
    const head = `${database === 0 ? '' : `${database} `}${isMarkOf(by, server) ? `@${by} ` : ''}`;
    args.push(keyBytes(name), Buffer.from(`${head}${events.join(' ')}`.trimEnd()));
  }
  return args;
}

/** Undefined if these arguments are not a list of changes. */
export function changesFrom(args: readonly Reply[]): readonly KeyChange[] | undefined {
  const [first, ...rest] = args;
  if (!Buffer.isBuffer(first) || !first.equals(CHANGES) || rest.length % 2 !== 0) return undefined;
  const changes: KeyChange[] = [];
  for (let index = 0; index < rest.length; index += 2) {
    noteProgress();
    const name = rest[index];
    const events = rest[index + 1];
    if (!Buffer.isBuffer(name) || !Buffer.isBuffer(events)) return undefined;
    changes.push(changeFrom(key(name), events.toString('latin1')));
  }
  return changes;
}

/** Parses `[database] [@mark] events…`. This is unambiguous, since no event is a number or begins with `@`. */
function changeFrom(name: Key, text: string): KeyChange {
  const events = text === '' ? [] : text.split(' ');
  const database = /^\d{1,5}$/.test(events[0] ?? '') ? Number(events.shift()) : 0;
  const by = events[0]?.startsWith('@') === true ? markIn(events.shift()?.slice(1) ?? '') : undefined;
  return by === undefined
    ? { key: keyIn(database, name), events }
    : { key: keyIn(database, name), events, by };
}
