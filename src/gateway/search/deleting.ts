/** The commands that delete documents, at a ring's gateway. An index is dropped after its last batch (protocol, Q2). */
import type { Partition } from '../../common/ids.ts';
import { fault } from '../../common/fault.ts';
import { KeyMap } from '../../common/util/key-map.ts';
import { invalidReply } from '../../redis/commands/scatter-gather.ts';
import { type Failure, isList, OK, type Reply } from '../../common/reply.ts';
import { partitionOfKey, UNSHARDED } from '../../common/slot.ts';
import { until } from '../../common/task.ts';
import { addTo } from '../../common/util/add-to.ts';
import { EMPTY } from '../../common/util/empty.ts';
import { bytesOfText } from '../../common/util/short-copy.ts';
import { CommandError } from '../../redis/keyspace/command-error.ts';
import { wrongArity } from '../../redis/resp/errors.ts';
import { CHANGED, checkSparesOlderKeys, OTHER_DATABASE } from '../../redis/search/commands/dropping.ts';
import { checkParsed, UNKNOWN_INDEX } from '../../redis/search/commands/target.ts';
import { searchError } from '../../redis/search/errors.ts';
import { eachRowOf, type Gathered } from '../../redis/search/ring/gathered.ts';
import { ask, checked, inLane, type Search } from './context.ts';
import type { SearchTask } from './search-task.ts';
import { gather } from './queries.ts';
import { type Index, indexOf, queriedIndexOf } from './target.ts';

const DEL = Buffer.from('DEL');
const DROP = Buffer.from('FT.DROPINDEX');
const KEEP = Buffer.from('KEEPDOCS');

/** How many rounds of a drop may gain nothing, because documents are written as quickly as they are deleted. */
const ROUNDS_MAX = 100;

const TOO_BUSY = new CommandError(
  fault('TRYAGAIN', 'some documents are written too often: stop their writers'),
);

export function* ftDel(search: Search): SearchTask<Reply> {
  if (search.args.length > 4) return wrongArity(search.name);
  yield* queriedIndexOf(search, UNKNOWN_INDEX);
  return yield* until<Reply>((then) => search.run([DEL, search.args[2] ?? EMPTY], then));
}

export function* ftDropWithDocuments(search: Search): SearchTask<Reply> {
  const index = yield* indexOf(search, 'write');
  if (index === undefined && search.name.endsWith('ifx')) return OK;
  if (index === undefined) throw searchError(UNKNOWN_INDEX);
  checkParsed(index);
  checkSparesOlderKeys(index);
  if (search.database !== 0) throw OTHER_DATABASE;
  const name = index.args[1] ?? EMPTY;
  yield* deleteDocuments({ ...index, args: [DROP, name] });
  const keeping = search.name.includes('index') ? [] : [KEEP];
  return yield* until<Reply>((then) => search.run([search.args[0] ?? DROP, name, ...keeping], then));
}

/** Once a listing has all documents, later rounds are only for those of them that were written meanwhile. */
function* deleteDocuments(index: Index): SearchTask<void> {
  const { memory } = index;
  let left: KeyMap<true, string> | undefined;
  let fewestUnsent = Infinity;
  for (let vainRounds = 0; left?.size !== 0;) {
    if (vainRounds > ROUNDS_MAX) throw TOO_BUSY;
    const { bytes } = memory;
    const gathered = yield* gather(index);
    const spared = yield* deleteBatch(index, gathered, left);
    const unsent = gathered.shares.reduce((sum, { summary }) => sum + (summary.unsent ?? Infinity), 0);
    left = unsent === 0 ? KeyMap.of(spared) : undefined;
    if (unsent < fewestUnsent) fewestUnsent = unsent;
    else vainRounds += 1;
    memory.release(memory.bytes - bytes);
  }
  yield* checkUnchanged(index);
}

/** The name may have gone to another index meanwhile. */
function* checkUnchanged({ search, args, definition }: Index): SearchTask<void> {
  const now = (yield* indexOf({ ...search, args }, 'write'))?.definition;
  if (now?.serial !== definition.serial || !now.record.equals(definition.record)) throw CHANGED;
}

/** Deletes the keys, or those among `wanted`, and returns those that were written after they were found. */
function* deleteBatch(
  index: Index,
  gathered: Gathered,
  wanted: KeyMap<true, string> | undefined,
): SearchTask<readonly string[]> {
  const { search } = index;
  const sharding = search.gateway.view()?.settings ?? UNSHARDED;
  const byPartition = new Map<Partition, Buffer[]>();
  for (const { key } of eachRowOf(gathered)) {
    if (wanted?.has(key) !== false) addTo(byPartition, partitionOfKey(key, sharding), bytesOfText(key));
    yield;
  }
  if (byPartition.size === 0) return [];
  const paused = yield* until<Failure | undefined>((then) => search.pause('turn', then));
  if (paused !== undefined) throw new CommandError(paused);
  yield* checkUnchanged(index);
  search.noteDeletion();
  const seqs = new Map(
    gathered.shares.flatMap((share) => share.partitions.map((one, place) => [one, share.seqs[place]])),
  );
  const replies: Reply[] = [];
  yield* until((resume) => {
    for (const [partition, keys] of byPartition)
      ask(
        search,
        inLane(partition, true, ['DROPPART', `${partition}`, `${seqs.get(partition)}`, ...keys]),
        (reply) => {
          if (replies.push(reply) === byPartition.size) resume();
        },
      );
  });
  return replies.map(checked).flatMap((reply) => {
    if (!isList(reply)) throw new CommandError(invalidReply);
    return reply.map((key) => (Buffer.isBuffer(key) ? key.toString('latin1') : ''));
  });
}
