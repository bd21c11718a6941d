/** Helpers for the sorted set commands: opening the key, formatting members for replies, and storing results. */
import { noteWork } from '../../../common/memory/drawing.ts';
import { key, type Key } from '../../../common/ids.ts';
import { Double, type Reply, Rows } from '../../../common/reply.ts';
import { storeWhole } from '../../keyspace/whole-values.ts';
import type { WriteSet } from '../../keyspace/write-set.ts';
import { argument, type Data } from '../../keyspace/data.ts';
import { namesBy, type Shape, writeName } from '../listing.ts';
import { scoreAt, scoreIn } from './ranks.ts';
import { collectionOfScored, type Scored, SortedSet } from './sorted-set.ts';

/** Opens the sorted set whose key is the first argument. */
export const setOf = (args: readonly Buffer[], data: Data): SortedSet =>
  data.open(key(argument(args, 1)), SortedSet);

export function rowOf({ member, score }: Scored): readonly [Buffer, Double] {
  noteWork();
  return [member, new Double(score)];
}

const withoutScores = namesBy<Scored>(({ member }) => member);

const withScores: Shape<Scored> = {
  replyOf: (members) => new Rows(members.map(rowOf)),
  writeHeader: ({ writer, protocol }, count) => writer.writeHeader('*', protocol === 3 ? count : 2 * count),
  writeElement(to, page, place) {
    const { writer, protocol, prefixBytes } = to;
    if (protocol === 3) writer.writeHeader('*', 2);
    writeName(to, page, place);
    // A B+ tree page stores the score as a prefix of the member. A single record stores it in a separate field.
    const score = prefixBytes > 0 ? scoreIn(page.bytes, page.textStartAt(place)) : scoreAt(page, place);
    writer.write(new Double(score), protocol);
  },
};

export const shapeOf = (hasScores: boolean): Shape<Scored> => (hasScores ? withScores : withoutScores);

export const replyOf = (members: readonly Scored[], hasScores: boolean): Reply =>
  shapeOf(hasScores).replyOf(members);

export const scoreReply = (score: number | undefined): Reply =>
  score === undefined ? undefined : new Double(score);

/**
 * Overwrites a key with the result of a command such as ZUNIONSTORE, and returns the number of members. `members` must
 * be sorted.
 */
export function store(name: Key, members: readonly Scored[], writeSet: WriteSet): number {
  storeWhole(writeSet, name, collectionOfScored(members, writeSet.encodingLimits.zset));
  return members.length;
}
