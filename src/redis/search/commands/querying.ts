/** Gets the index snapshot for a command, or returns an interim reply that asks for a retry (protocol, Q9 to Q12). */
import { nameOf, keyIn } from '../../../common/ids.ts';
import type { Reply, Simple } from '../../../common/reply.ts';
import { KeyMap } from '../../../common/util/key-map.ts';
import type { SearchSettings } from '../../keyspace/configured.ts';
import { type AllKeys, type Changed, bytesOfEffect } from '../../keyspace/entry.ts';
import type { IndexManager } from '../index/index-manager.ts';
import { SnapshotBuilder } from '../index/snapshot-builder.ts';
import { covers } from '../index/prefix-tree.ts';
import type { SearchIndex } from '../index/search-index.ts';
import type { Snapshot } from '../index/snapshot.ts';
import { MemoryAccount } from '../../../common/memory/account.ts';
import { interimReply, interimIn } from '../steps.ts';
import type { Work } from '../work.ts';
import { type Call, type SearchHost, argAt } from './call.ts';
import type { Job } from './jobs.ts';
import { QUERY_MS_MAX, runJob, TOO_SLOW } from './running.ts';
import { type Target, indexByNameOrAlias } from './target.ts';
import { NOT_BUILT } from '../../keyspace/command-error.ts';
import type { WriteSet } from '../../keyspace/write-set.ts';
import { answeringIndexOf, awaitedIndexOf } from './former-index.ts';
import { isOfKeyType } from '../index/documents.ts';
import { checksum } from '../../../common/util/checksum.ts';
import { SLICE_MS } from '../../../common/scheduler.ts';

/** The `progress` of a query that waits for a build. It is parsed again when the scan ends or the schema changes. */
const waitingFor = ({ record }: Target): string => `building-${checksum(record)}`;

export interface Querying {
  readonly target: Target;
  readonly settings: SearchSettings;
  readonly timeoutMs?: number | undefined;
  /** Whether the query may run although the index lacks a document, as FT.INFO may, which reports that. */
  readonly allowsOmissions?: boolean | undefined;
  readonly query: (snapshot: Snapshot) => Work<Reply>;
}

export function runQuery(call: Call, querying: Querying): Reply {
  const builder = builderOf(call, querying.target);
  if (builder instanceof SnapshotBuilder) return runJob(call, jobOf(call.host, builder, querying));
  return interimIn(builder)?.kind === 'wait' ? interimReply('wait', waitingFor(querying.target)) : builder;
}

export function awaitsScan(call: Call, name: string, progress: string): boolean {
  const target = progress === '' ? undefined : indexByNameOrAlias(call, name);
  if (target?.index === undefined) return false;
  const { unloaded, segment } = target.index;
  const isAwaited = unloaded === undefined && !segment.isFilled && progress === waitingFor(target);
  if (isAwaited) call.host.state.awaited.add(target.index);
  return isAwaited;
}

/**
 * Captures the current state of the index for a query. Returns an interim reply instead if the index is not ready and
 * the command can be retried.
 */
export function builderOf(call: Call, target: Target): SnapshotBuilder | Simple {
  const { writeSet, host, step } = call;
  const index = answeringIndexOf(call, target);
  const keys = writeSet.allKeys();
  const indexManager = host.indexesFor(writeSet);
  const again = (): Simple => interimReply('again', step?.progress);
  if (index === undefined || indexManager === undefined)
    return step === undefined ? fromDocuments(call, target, keys) : again();
  if (!catchUp(call, indexManager, index)) {
    if (index.isDropped) return builderOf(call, target);
    if (step === undefined) throw TOO_SLOW;
    if (index.segment.isFilled) return again();
    host.state.awaited.add(index);
    return interimReply('wait', step.progress);
  }
  const builder = new SnapshotBuilder(index.segment, writeSet, keys.changed, host.scope);
  return step !== undefined && host.isTentative(writeSet) ? again() : builder;
}

/**
 * Whether an index needs more than a slice of work before it can answer a command, or will once its schema or a
 * SWAPDB is committed. The arguments are the name of the index, and then the command, or none for any command.
 */
export function isBuilding(question: Call): boolean {
  const target = indexByNameOrAlias(question, argAt(question, 1));
  if (target === undefined) return false;
  const call = { ...question, name: argAt(question, 2).toLowerCase(), args: question.args.slice(2) };
  const index = awaitedIndexOf(call, target);
  const indexManager = call.host.indexesFor(call.writeSet);
  if (index === undefined || indexManager === undefined) return true;
  if (index.unloaded !== undefined || catchUpBriefly(call.host, indexManager, index)) return false;
  call.host.state.awaited.add(index);
  return true;
}

function catchUp({ host, step, writeSet }: Call, indexManager: IndexManager, index: SearchIndex): boolean {
  if (step !== undefined) return catchUpBriefly(host, indexManager, index);
  const isLate = writeSet.timer();
  if (!isClientsPart(writeSet)) return indexManager.catchUp(index, isLate);
  const isSpent = host.state.inlineBuilds.meter(host.state.clock);
  // Catching up can itself begin a rebuild.
  const isCurrent = indexManager.catchUp(index, () => (!index.isEstablished && isSpent()) || isLate());
  if (isCurrent || index.isEstablished || index.isDropped) return isCurrent;
  throw NOT_BUILT;
}

function catchUpBriefly({ state }: SearchHost, indexManager: IndexManager, index: SearchIndex): boolean {
  // If searches are already waiting, the slave indexes the backlog in the background, so spend little time here.
  const isShort = !index.segment.isFilled || index.isAwaited;
  return indexManager.catchUp(index, state.sliceTimer(isShort ? SLICE_MS.awaitedIndex : SLICE_MS.indexing));
}

/** Whether the command is in a client's transaction or script. One that is replayed from Redis must not fail. */
const isClientsPart = ({ isPart, isFromSource, user }: WriteSet): boolean =>
  isPart && !isFromSource && user?.knowsRealNames !== true;

/**
 * Builds a temporary index over all documents, for a transaction or script that searches an index it has just created.
 */
function fromDocuments(
  { writeSet, host }: Call,
  { schema, record }: Target,
  { committed, changed, isLate }: AllKeys,
): SnapshotBuilder {
  const database = writeSet.databaseMap.stored(0);
  const isSpent = host.state.inlineBuilds.meter(host.state.clock);
  const charge = (): void => {
    if (isClientsPart(writeSet) && isSpent()) throw NOT_BUILT;
  };
  const all: Changed = new KeyMap();
  const memory = new MemoryAccount(host.state.pool);
  try {
    for (const [key, entry] of committed.entriesIn(database, 0)) {
      if (isLate()) throw TOO_SLOW;
      charge();
      if (!isOfKeyType(entry, schema) || changed.has(key) || !covers(schema, nameOf(key))) continue;
      memory.take(bytesOfEffect({ kind: 'put', key, ...entry }));
      all.set(key, entry);
    }
  } finally {
    memory.close();
  }
  for (const [key, entry] of changed) all.set(key, entry);
  const builder = new SnapshotBuilder(host.state.temporaryIndexes.segmentOf(schema, record), writeSet, all);
  // The transaction's own documents come last, and are free: any index would have to add them.
  builder.onStep = (name) => (changed.has(keyIn(database, name)) ? undefined : charge());
  return builder;
}

export function jobOf(
  host: SearchHost,
  builder: SnapshotBuilder,
  { settings, timeoutMs = settings.timeoutMs, allowsOmissions = false, query }: Omit<Querying, 'target'>,
): Job {
  const memory = new MemoryAccount(host.state.pool);
  let frozen: ReturnType<SearchHost['freeze']> | undefined;
  function* work(): Work<Reply> {
    const snapshot = yield* builder.snapshot(settings, memory);
    if (builder.omission !== undefined && !allowsOmissions) throw builder.omission;
    return yield* query(snapshot);
  }
  return {
    work: work(),
    deadline: host.state.clock() + Math.min(timeoutMs || Infinity, QUERY_MS_MAX),
    isSound: () => builder.segment.broken === undefined,
    preserve: () => builder.preserveIn((frozen = host.freeze())),
    close() {
      memory.close();
      frozen?.close();
    },
  };
}
