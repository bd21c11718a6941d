/**
 * FT.DROPINDEX and FT.DROP. Documents are deleted in batches, and the schema with the last batch (protocol, Q2). So
 * if a drop is interrupted, the index still exists and the command can be retried.
 */
import { CommandError } from '../../keyspace/command-error.ts';
import { definiteError } from '../../../common/fault.ts';
import { key } from '../../../common/ids.ts';
import { OK, type Reply } from '../../../common/reply.ts';
import { checksum } from '../../../common/util/checksum.ts';
import { wrongArity } from '../../resp/errors.ts';
import { catalogOf, schemaKeyOf, isAliasKey, store } from '../catalog.ts';
import { NEEDS_GATEWAY, searchError } from '../errors.ts';
import { SnapshotBuilder } from '../index/snapshot-builder.ts';
import type { Snapshot } from '../index/snapshot.ts';
import { SEARCH_SETTINGS_PRESET } from '../settings.ts';
import { interimReply } from '../steps.ts';
import type { Work } from '../work.ts';
import { type Call, type SearchCommand, argAt } from './call.ts';
import { jobOf, builderOf } from './querying.ts';
import { runJob } from './running.ts';
import { aliasedIn, checkParsed, type Target, targetOf, UNKNOWN_INDEX } from './target.ts';
import { isVisible } from '../index/visible-docs.ts';

/** A batch must delete more keys than all clients can write in one event-loop turn, or a drop might never end. */
const BATCH = { keys: 2_048, bytes: 4 << 20 };

export const CHANGED = searchError(
  'ERR the index was changed, or its database swapped, while its documents were being deleted: some of them are gone',
);

export const OTHER_DATABASE = new CommandError(
  definiteError('the documents of an index are in database 0: SELECT 0 to delete them'),
);

const HAS_OLDER_KEYS = new CommandError(
  definiteError(
    'this index was created with SKIPINITIALSCAN, but may also have older keys: drop it without its documents',
  ),
);

/** Only an index that has skipped its scan, and was not built since, can tell its documents from the older keys. */
export function checkSparesOlderKeys({ schema, index }: Pick<Target, 'schema'> & Partial<Target>): void {
  if (schema.initialScan !== undefined && index?.isPartial !== true) throw HAS_OLDER_KEYS;
}

export const ftDrop: SearchCommand = (call) => {
  if (call.args.length > 3) return wrongArity(call.name);
  const target = targetOf(call, argAt(call, 1), 'write');
  if (target !== undefined)
    return deletesDocuments(call) ? dropWithDocuments(call, target) : dropSchema(call, target);
  if (call.name.endsWith('ifx')) return OK;
  throw searchError(UNKNOWN_INDEX);
};

/** Some clients send an empty string when there is no option. */
function deletesDocuments(call: Call): boolean {
  const option = argAt(call, 2).toUpperCase();
  if (option === '') return !call.name.includes('index');
  if (!['DD', 'KEEPDOCS', '_FORCEKEEPDOCS'].includes(option))
    throw searchError(`Unknown argument \`${argAt(call, 2)}\``);
  return option === 'DD';
}

function dropSchema({ writeSet, host }: Call, { schema: { name } }: Target): Reply {
  host.state.temporaryIndexes.delete(name);
  for (const [record, { value }] of catalogOf(writeSet.partitionKeys()))
    if (isAliasKey(record) && aliasedIn(value) === name) store(writeSet, record, undefined);
  store(writeSet, schemaKeyOf(name), undefined);
  return OK;
}

function dropWithDocuments(call: Call, target: Target): Reply {
  const { step, host } = call;
  if (call.writeSet.holdsAll !== true) throw NEEDS_GATEWAY;
  checkParsed(target);
  checkSparesOlderKeys(target);
  if (call.writeSet.database !== 0) throw OTHER_DATABASE;
  // Between two batches, the name may be reassigned to another index, or SWAPDB may swap in other data. The drop must
  // then stop, or it would delete the wrong documents.
  const version = `${checksum(target.record)}-${call.writeSet.databaseMap.stored(0)}`;
  if (step !== undefined && step.progress !== '' && step.progress !== version) throw CHANGED;
  const builder = builderOf(call, target);
  if (!(builder instanceof SnapshotBuilder)) return builder;
  // Catching up may have built the index anew.
  checkSparesOlderKeys(target);
  function* query(snapshot: Snapshot): Work<Reply> {
    return (yield* deleteBatch(call, snapshot)) ? dropSchema(call, target) : interimReply('work', version);
  }
  // A batch is one write, so it is not paused.
  return runJob(
    { ...call, step: undefined },
    jobOf(host, builder, { settings: SEARCH_SETTINGS_PRESET, query }),
  );
}

/** Returns true if no document is left. In a transaction or script (no `step`), one batch deletes all documents. */
function* deleteBatch({ writeSet, step }: Call, snapshot: Snapshot): Work<boolean> {
  let deleted = 0;
  for (const name of keysOf(snapshot)) {
    if (step !== undefined && (deleted >= BATCH.keys || writeSet.writtenBytes >= BATCH.bytes)) return false;
    writeSet.delete(key(name));
    deleted += 1;
    yield;
  }
  return true;
}

/** The keys of the next batch, for a ring's gateway to delete. */
export function* batchOf(snapshot: Snapshot): Work<readonly Buffer[]> {
  const names: Buffer[] = [];
  let bytes = 0;
  for (const name of keysOf(snapshot)) {
    bytes += name.length;
    if (names.push(name) >= BATCH.keys || bytes >= BATCH.bytes) break;
    yield;
  }
  return names;
}

function* keysOf(snapshot: Snapshot): Iterable<Buffer> {
  const { visible, end } = snapshot;
  for (let docId = 0; docId < end; docId += visible[docId >>> 5] === 0 ? 32 : 1)
    if (isVisible(visible, docId)) yield snapshot.keyOf(docId);
}
