/** What ZUNIONSTORE, ZRANGESTORE and their relatives do with the members that they find. */
import type { Key } from '../../../common/ids.ts';
import type { Draft } from '../../keyspace/draft.ts';
import { collectionOfScored, type Scored } from './sorted-set.ts';

/** They replace whatever is there, and must be in their order. Returns how many they are. */
export function store(name: Key, members: readonly Scored[], draft: Draft): number {
  draft.store(name, collectionOfScored(members));
  return members.length;
}
