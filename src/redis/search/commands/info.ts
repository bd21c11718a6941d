/**
 * FT.INFO waits until the index is built, since applications derive new key names from `num_docs`, and a partial count
 * would make them reuse names. It reports the progress instead for a new index over many existing documents, and after
 * FT.ALTER, when the former index has the count (protocol, Q10).
 */
import type { Reply } from '../../../common/reply.ts';
import { FailureCounts } from '../index/failure-counts.ts';
import { type IndexStats, infoOf } from '../schema/info.ts';
import type { Cursors } from './cursors.ts';
import type { Segment } from '../index/segment.ts';
import { SnapshotBuilder } from '../index/snapshot-builder.ts';
import type { SearchIndex } from '../index/search-index.ts';
import type { Snapshot } from '../index/snapshot.ts';
import type { Work } from '../work.ts';
import type { Call, SearchCommand } from './call.ts';
import { settingsOf } from './config.ts';
import { CURSORS_MAX } from '../options.ts';
import { noteUse } from './queries.ts';
import { jobOf, builderOf } from './querying.ts';
import { runJob } from './running.ts';
import { queried, type Target } from './target.ts';
import { SLOTS } from '../../../common/ids.ts';

/** With so many documents that are older than their index, RediSearch's `num_docs` is incomplete for a while, too. */
const LONG_BUILD_DOCUMENTS = 1_000;

/** The progress of a build that has scanned the table, and still indexes the writes made meanwhile. */
const CATCHING_UP = 1 - 1 / SLOTS;

const showsProgress = ({ isNew, segment }: SearchIndex): boolean =>
  isNew && segment.live.count >= LONG_BUILD_DOCUMENTS;

export const ftInfo: SearchCommand = (call) => {
  const target = queried(call, 'Unknown index name');
  const { host, writeSet } = call;
  const { index } = target;
  const builder = builderOf(call, target);
  const progress = index && host.indexesFor(writeSet)?.progressOf(index);
  if (!(builder instanceof SnapshotBuilder)) {
    if (index === undefined || progress === undefined || !showsProgress(index)) return builder;
    return infoReply(call, target, index.segment, { documents: index.segment.live.count, progress });
  }
  const { segment } = builder;
  const reached = progressOf(call, target, segment);
  function* query({ count }: Snapshot): Work<Reply> {
    return infoReply(call, target, segment, { documents: count, progress: reached });
  }
  const querying = { settings: settingsOf(call), timeoutMs: 0, allowsOmissions: true, query };
  return runJob(call, jobOf(host, builder, querying));
};

/** The progress of the build after FT.ALTER, if the segment that answers is the former one. */
export function progressOf(
  { host, writeSet }: Call,
  { index }: Target,
  segment: Segment,
): number | undefined {
  if (!segment.isFilled || segment === index?.segment) return undefined;
  return index === undefined ? 0 : (host.indexesFor(writeSet)?.progressOf(index) ?? CATCHING_UP);
}

type OwnStats = Omit<IndexStats, 'documents' | 'progress' | 'cursors'>;

export function statsOf({ host }: Call, target: Target, { fields, end, memory }: Segment): OwnStats {
  noteUse(target);
  const { uses = 1, dialects = new Set<number>(), failures = new FailureCounts() } = target.index ?? {};
  return {
    docCount: end,
    bytes: memory.bytes,
    uses,
    dialects,
    ...failures.in(host.scope?.partitions),
    ...fields.stats,
  };
}

export const cursorStatsOf = (cursors: Cursors, name: string): IndexStats['cursors'] => ({
  ofIndex: cursors.countOf(name),
  ofIndexMax: CURSORS_MAX,
  all: cursors.size,
});

function infoReply(
  call: Call,
  target: Target,
  segment: Segment,
  counts: Pick<IndexStats, 'documents' | 'progress'>,
): Reply {
  const cursors = cursorStatsOf(call.host.state.cursors, target.schema.name);
  return infoOf(target.schema, { cursors, ...statsOf(call, target, segment), ...counts });
}
