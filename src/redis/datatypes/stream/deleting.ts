/** The commands that acknowledge or delete entries by their ids. */
import { key } from '../../../common/ids.ts';
import { MODIFIED } from '../../../common/key-change.ts';
import { Failure } from '../../../common/reply.ts';
import { ArgumentParser } from '../../resp/parse/argument-parser.ts';
import { type Row, write } from '../row.ts';
import { argument } from '../../keyspace/data.ts';
import type { Write } from '../../keyspace/write-set.ts';
import type { Group } from './group.ts';
import { type Id, isBelow, parseIds } from './id.ts';
import { streamAt } from './opening.ts';
import type { Stream } from './stream.ts';
import { POLICIES, type Policy } from './trimming.ts';

const badCount = new Failure('ERR Number of IDs must be a positive integer');
const fewIds = new Failure('ERR The `numids` parameter must match the number of arguments');
const noIds = new Failure('ERR IDS option is required');

const xdel: Write = (args, writeSet) => {
  const stream = streamAt(args, writeSet);
  if (!stream.exists) return 0;
  const ids = parseIds(args.slice(2));
  return ids instanceof Failure ? ids : ids.filter((id) => stream.delete(id)).length;
};

const xack: Write = (args, writeSet) => {
  const group = streamAt(args, writeSet).group(argument(args, 2));
  if (group === undefined) return 0;
  const ids = parseIds(args.slice(3));
  return ids instanceof Failure ? ids : ids.filter((id) => group.acknowledge(id)).length;
};

interface Deletion {
  readonly policy: Policy;
  readonly args: readonly Buffer[];
}

/** `[KEEPREF|DELREF|ACKED] IDS count id …`, in any order. */
function deletionOf(args: readonly Buffer[], from: number): Deletion | Failure {
  const parser = new ArgumentParser(args, from);
  let policy: Policy | undefined;
  let idArgs: readonly Buffer[] = [];
  while (parser.hasMore) {
    if (parser.take('ids', 1)) {
      const count = parser.atLeast(1, badCount);
      if (count > parser.remaining) parser.fail(fewIds);
      idArgs = parser.several(count);
    } else if (policy !== undefined || (policy = parser.takeOneOf(POLICIES)) === undefined) parser.fail();
  }
  if (idArgs.length === 0) parser.fail(noIds);
  return parser.finish({ policy: policy ?? 'keepref', args: idArgs });
}

/** The result codes that XDELEX and XACKDEL return for each id. */
const MISSING = -1;
const DELETED = 1;
const KEPT = 2;

const needs = (group: Group, id: Id): boolean =>
  isBelow(group.position.lastId, id) || group.deliveryOf(id) !== undefined;

function deleterOf(stream: Stream, policy: Policy): (id: Id) => number {
  const groups = policy === 'keepref' ? [] : stream.groups;
  return (id) => {
    if (policy === 'acked' && groups.some((group) => needs(group, id)))
      return stream.has(id) ? KEPT : MISSING;
    if (policy === 'delref') for (const group of groups) group.acknowledge(id);
    return stream.delete(id) ? DELETED : MISSING;
  };
}

/** Builds XDELEX, or XACKDEL if `isOfGroup`. XACKDEL deletes only the entries that it has acknowledged. */
const deleteBy =
  (isOfGroup: boolean): Write =>
  (args, writeSet) => {
    const stream = streamAt(args, writeSet);
    const deletion = deletionOf(args, isOfGroup ? 3 : 2);
    if (deletion instanceof Failure) return deletion;
    const group = isOfGroup ? stream.group(argument(args, 2)) : undefined;
    if (isOfGroup ? group === undefined : !stream.exists) return deletion.args.map(() => MISSING);
    const ids = parseIds(deletion.args);
    if (ids instanceof Failure) return ids;
    const { size } = stream;
    const remove = deleterOf(stream, deletion.policy);
    const outcomes = ids.map((id) => {
      if (group === undefined) return remove(id);
      return group.acknowledge(id) ? Math.max(DELETED, remove(id)) : MISSING;
    });
    if (stream.size < size) writeSet.tell(key(argument(args, 1)), ['xdel']);
    return outcomes;
  };

export const deletingCommands: readonly Row[] = [
  write('xdel', xdel, 'Delete entries of a stream', { event: 'xdel' }),
  write('xack', xack, 'Acknowledge entries for a group', { event: MODIFIED }),
  write('xdelex', deleteBy(false), 'Delete entries, with a policy for their references in consumer groups', {
    event: MODIFIED,
  }),
  write('xackdel', deleteBy(true), 'Acknowledge entries for a group, and delete them', { event: MODIFIED }),
];
