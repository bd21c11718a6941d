/**
 * `PIAZZA APPLY`: replays a batch of commands from the source of a move (a live migration from Redis). The same write
 * advances the partition's applied offset in that source's stream.
 *
 * The applied offset is stored in a hidden key whose expiry time has already passed. No key expires during a move into
 * the cluster, so the key lasts as long as the move, and is cleaned up automatically afterwards.
 *
 * Invariants (protocol T3, T4)
 *   1. The commands are done if and only if the applied offset changes from `from` to `to`, in the same log entry.
 *   2. The reply is the resulting applied offset. After an error reply, nothing has changed.
 *   3. Exception: a batch of one FLUSHDB or FLUSHALL deletes only some keys per call, and advances the offset once
 *      no key is left.
 */
import { key, type Key, keyElsewhere, APPLIED_OFFSETS, keyIn } from '../../../common/ids.ts';
import { failedInBatch, mismatchText, type MoveStage } from '../../../common/move.ts';
import { Failure, isList, OK, type Reply } from '../../../common/reply.ts';
import { filterIsFull } from '../../../redis/datatypes/bloom/adding.ts';
import { checkCommand, keysOf } from '../../../redis/commands/check.ts';
import { isKeyword } from '../../../redis/resp/parse/keyword.ts';
import { type Part, runPart } from '../../../redis/commands/part.ts';
import { type Batch, batchIn } from '../../../redis/commands/piazza/batch.ts';
import type { CommandSpec } from '../../../redis/commands/registry.ts';
import type { WriteSet } from '../../../redis/keyspace/write-set.ts';
import { CommandError, TOO_MUCH, TOO_SLOW } from '../../../redis/keyspace/command-error.ts';
import { isScript } from '../../../redis/frontend/scripting/script-args.ts';
import { type Unchecked, uncheckedIn } from '../../../redis/frontend/transactions/packed-commands.ts';
import { refusalOfMissingPath } from '../../../redis/datatypes/json/missing-paths.ts';
import type { State } from '../../state.ts';
import { type ClientCommand, partitionCommand } from '../../request.ts';
import { clearSome } from './move-clearing.ts';

const APPLY = Buffer.from('APPLY');

/**
 * The move stages in which batches are accepted. A move out of this cluster (`out`) uses batches only to write marker
 * keys: when it gets the change notification for a marker, it has received all earlier ones. Keys expire normally in
 * that stage, so its applied offsets vanish at once.
 */
const TAKES_BATCHES: readonly MoveStage[] = ['in', 'out'];

const malformed = new Failure('ERR the commands of this batch are not packed correctly');
const notOnKeys = new Failure('ERR a batch takes only commands on keys, and of scripts only EVAL');
const elsewhere = new Failure('CROSSSLOT one of its keys is in another partition');
const noDatabase = new Failure('ERR DB index is out of range');

/** `args`: what follows APPLY. */
export function batchWrite(state: State, args: readonly Buffer[]): ClientCommand | Failure {
  const partitions = state.view?.settings.partitions;
  const batch = batchIn(args, partitions);
  if (batch instanceof Failure) return batch;
  const { partition, pieces } = batch;
  // A move waits for earlier writes by reading the applied offset, and a seal may hold such a write (Y5).
  const awaitsLocks = batch.from === batch.to;
  const write = (_: unknown, writeSet: WriteSet): Reply => apply(state, batch, writeSet);
  const run = { kind: 'write', isLocal: true, awaitsLocks, write } as const;
  return { ...partitionCommand(state, partition, run, [APPLY, ...args]), grows: pieces.length > 0 };
}

function apply(state: State, batch: Batch, writeSet: WriteSet): Reply {
  const { move } = state;
  const { id, from, to, pieces } = batch;
  // A batch with `from` equal to `to` only reads the applied offset after earlier writes, and is allowed at every
  // stage.
  if (move?.id !== id || (from !== to && !TAKES_BATCHES.includes(move.stage)))
    return new Failure(`ERR ${mismatchText(move, id)}`);
  writeSet.isFromSource = true;
  const appliedOffset = appliedOffsetOf(writeSet, batch);
  if (appliedOffset !== from || from === to) return appliedOffset;
  const commands = uncheckedIn(pieces);
  if (commands === undefined) return malformed;
  const rest = carryOut(state, batch, writeSet, commands);
  if (rest !== 0) return rest instanceof Failure ? rest : appliedOffset;
  writeSet.set(appliedOffsetKey(batch), Buffer.from(`${id} ${to}`), Math.floor(writeSet.now));
  return to;
}

/**
 * Runs the commands. Returns 0 if the batch is complete, or the number of keys that an unfinished flush has deleted.
 */
function carryOut(
  state: State,
  { partition }: Batch,
  writeSet: WriteSet,
  commands: readonly Unchecked[],
): number | Failure {
  const flush = flushIn(commands);
  if (flush !== undefined) return clearSome(state, partition, writeSet, flush.database);
  runAll(writeSet, commands, state.view?.settings.partitions === 1);
  return 0;
}

function flushIn([first, second]: readonly Unchecked[]): { readonly database?: number } | undefined {
  const name = first?.args[0];
  if (first === undefined || name === undefined || second !== undefined) return undefined;
  if (isKeyword(name, 'flushdb')) return { database: first.database };
  return isKeyword(name, 'flushall') ? {} : undefined;
}

const appliedOffsetKey = ({ source }: Batch): Key => keyElsewhere(APPLIED_OFFSETS, key(source));

/** The applied offset for the batch's source. An offset from an earlier move counts as 0. */
function appliedOffsetOf(writeSet: WriteSet, batch: Batch): number {
  const [id, appliedOffset] =
    writeSet.get(appliedOffsetKey(batch))?.value.toString('latin1').split(' ') ?? [];
  return id === batch.id ? Number(appliedOffset) : 0;
}

/** @throws CommandError if the batch must be undone. */
function runAll(writeSet: WriteSet, commands: readonly Unchecked[], holdsAll: boolean): void {
  const isLate = writeSet.timer();
  for (const [index, command] of commands.entries()) {
    // The sender splits a slow batch and retries. A single command cannot be split, so it has no time limit.
    if (index > 0 && isLate()) throw TOO_SLOW;
    const reply = errorIn(run(writeSet, command, holdsAll));
    // A shortage is not the command's fault, so the sender tries the batch again.
    if (reply instanceof Failure && reply.kind === 'shortage') throw new CommandError(reply);
    if (reply instanceof Failure) throw new CommandError(failedInBatch(index, reply.text));
  }
}

/**
 * A command such as TS.MADD has a reply for each item, and has failed if any item has. Only a full Bloom filter was just
 * as full at the source, which logs such a command all the same.
 */
const errorIn = (reply: Reply): Reply =>
  (isList(reply) ? reply : [reply]).find((item) => item instanceof Failure && item !== filterIsFull);

const isOnKeys = (spec: CommandSpec): boolean =>
  (spec.kind === 'write' || spec.kind === 'read') && (!isScript(spec) || spec.name === 'eval');

/**
 * A script that failed at the source kept its earlier writes. So its error is ignored here too, unless it hit a limit
 * of Piazza, or used what Piazza lacks.
 */
const ofScript = (reply: Reply): Reply =>
  reply instanceof Failure && reply.kind !== 'ordinary' ? reply : OK;

function run(writeSet: WriteSet, { args, database }: Unchecked, holdsAll: boolean): Reply {
  const checked = checkCommand(args);
  if (checked instanceof Failure) return checked;
  const { spec } = checked;
  if (!isOnKeys(spec)) return notOnKeys;
  if (database > 0 && database >= (writeSet.databases ?? 0)) return noDatabase;
  if (!holdsAll && !keysOf(spec, args).every((name) => writeSet.holds(keyIn(database, name))))
    return elsewhere;
  try {
    return runLogged(writeSet, { spec, args, database });
  } catch (error) {
    // `TOO_MUCH` concerns the whole batch, not this command.
    if (!(error instanceof CommandError) || error === TOO_MUCH) throw error;
    return error.failure;
  }
}

function runLogged(writeSet: WriteSet, part: Required<Part>): Reply {
  const { spec, args, database } = part;
  const refusal = refusalOfMissingPath(spec.name, args, () => writeSet.beginCommand(database));
  const reply = refusal ?? runPart(writeSet, part);
  return isScript(spec) ? ofScript(reply) : reply;
}
