/** The commands that delete documents, at a ring's gateway. An index is dropped after its last batch (protocol, Q2). */
import type { Partition } from '../../common/ids.ts';
import { type Failure, OK, type Reply } from '../../common/reply.ts';
import { partitionOfKey, UNSHARDED } from '../../common/slot.ts';
import { addTo } from '../../common/util/add-to.ts';
import { EMPTY } from '../../common/util/empty.ts';
import { bytesOfText } from '../../common/util/short-copy.ts';
import { CommandError } from '../../redis/keyspace/command-error.ts';
import { wrongArity } from '../../redis/resp/errors.ts';
import { CHANGED, OTHER_DATABASE } from '../../redis/search/commands/dropping.ts';
import { checkParsed, UNKNOWN_INDEX } from '../../redis/search/commands/target.ts';
import { searchError } from '../../redis/search/errors.ts';
import { eachRowOf, type Gathered } from '../../redis/search/ring/gathered.ts';
import { ask, checked, inLane, type Search } from './context.ts';
import { awaited, type Procedure } from './procedure.ts';
import { gather } from './queries.ts';
import { type Index, indexOf, queriedIndexOf } from './target.ts';

const DEL = Buffer.from('DEL');
const DROP = Buffer.from('FT.DROPINDEX');

export function* ftDel(search: Search): Procedure<Reply> {
  if (search.args.length > 4) return wrongArity(search.name);
  yield* queriedIndexOf(search, UNKNOWN_INDEX);
  return yield* awaited<Reply>((then) => search.run([DEL, search.args[2] ?? EMPTY], then));
}

export function* ftDropWithDocuments(search: Search): Procedure<Reply> {
  const index = yield* indexOf(search, 'write');
  if (index === undefined && search.name.endsWith('ifx')) return OK;
  if (index === undefined) throw searchError(UNKNOWN_INDEX);
  checkParsed(index);
  if (search.database !== 0) throw OTHER_DATABASE;
  const name = index.args[1] ?? EMPTY;
  const listing = { ...index, args: [DROP, name] };
  for (let isLast = false; !isLast;) {
    const { bytes } = index.memory;
    const gathered = yield* gather(listing);
    yield* deleteBatch(index, gathered);
    index.memory.release(index.memory.bytes - bytes);
    isLast = gathered.shares.every(({ summary }) => summary.unsent === 0);
    // The name may have gone to another index meanwhile.
    const now = yield* indexOf({ ...search, args: listing.args }, 'write');
    if (now?.record.equals(index.record) !== true) throw CHANGED;
  }
  const keeping = search.name.includes('index') ? [] : [KEEP];
  return yield* awaited<Reply>((then) => search.run([search.args[0] ?? DROP, name, ...keeping], then));
}

const KEEP = Buffer.from('KEEPDOCS');

function* deleteBatch({ search, record }: Index, gathered: Gathered): Procedure<void> {
  const sharding = search.gateway.view()?.settings ?? UNSHARDED;
  const byPartition = new Map<Partition, Buffer[]>();
  for (const { key } of eachRowOf(gathered)) {
    addTo(byPartition, partitionOfKey(key, sharding), bytesOfText(key));
    yield;
  }
  if (byPartition.size === 0) return;
  const paused = yield* awaited<Failure | undefined>((then) => search.pause(true, then));
  if (paused !== undefined) throw new CommandError(paused);
  search.noteDeletion();
  const replies: Reply[] = [];
  yield (resume) => {
    for (const [partition, keys] of byPartition)
      ask(search, inLane(partition, true, ['DROPPART', `${partition}`, record, ...keys]), (reply) => {
        if (replies.push(reply) === byPartition.size) resume();
      });
  };
  replies.forEach(checked);
}
