/** FT.DEL, FT.GET and FT.MGET, which RediSearch keeps from its version 1. redis-py still sends them. */
import { key } from '../../../common/ids.ts';
import type { Reply } from '../../../common/reply.ts';
import { wrongArity } from '../../resp/errors.ts';
import { argument } from '../../keyspace/data.ts';
import { weightOf } from '../../resp/writer.ts';
import type { Snapshot } from '../index/snapshot.ts';
import type { Work } from '../work.ts';
import type { SearchCommand } from './call.ts';
import { settingsOf } from './config.ts';
import { runQuery } from './querying.ts';
import { queried, UNKNOWN_INDEX } from './target.ts';
import { OBJECT_BYTES } from '../results/replies.ts';

/** `FT.DEL index key [DD]` deletes the key, with or without DD. */
export const ftDel: SearchCommand = (call) => {
  if (call.args.length > 4) return wrongArity(call.name);
  queried(call, UNKNOWN_INDEX);
  return Number(call.writeSet.delete(key(argument(call.args, 2))));
};

export const ftGet: SearchCommand = (call) => {
  const isSingle = call.name === 'ft.get';
  if (isSingle && call.args.length !== 3) return wrongArity(call.name);
  function* query(snapshot: Snapshot): Work<Reply> {
    const replies: Reply[] = [];
    for (const name of call.args.slice(2)) {
      replies.push(fieldsOf(name, snapshot));
      yield;
    }
    return isSingle ? replies[0] : replies;
  }
  return runQuery(call, { target: queried(call, UNKNOWN_INDEX), settings: settingsOf(call), query });
};

/** The fields of an indexed hash. Undefined if the index lacks the key. */
export function fieldsOf(name: Buffer, snapshot: Snapshot): readonly Buffer[] | undefined {
  const docId = snapshot.docIdOf(key(name));
  const document = docId === undefined ? undefined : snapshot.documentOf(docId);
  const fields = document?.kind === 'JSON' ? [] : document?.all();
  snapshot.memory.take(weightOf(fields) + OBJECT_BYTES * (fields?.length ?? 0));
  return fields?.map((text) => Buffer.from(text));
}
