/**
 * Runs one partition's share of a cross-partition transaction on a write set of its own. Nothing takes effect: the step
 * that asked for the trial decides what becomes of its effects.
 */
import { isHidden, type Key } from '../../../common/ids.ts';
import { invariant } from '../../../common/invariant.ts';
import { draw, noteWork } from '../../../common/memory/drawing.ts';
import { Failure, isList, type Reply } from '../../../common/reply.ts';
import { runOn } from '../../../redis/commands/run.ts';
import type { Attempt, Copy, Outcome, Share, Step } from '../../../redis/keyspace/locks/steps.ts';
import { needsPages } from '../../../redis/keyspace/whole-values.ts';
import { type Effect, type Write, WriteSet } from '../../../redis/keyspace/write-set.ts';
import { encodeReply, weightOf } from '../../../redis/resp/writer.ts';
import type { Replica } from '../../replication/replica.ts';
import type { State } from '../../state.ts';
import type { KeyClaims } from './claims.ts';
import { copyOfKey } from './copies.ts';
import type { MessageBudget } from './message-budget.ts';
import { type Environment, isForeign, type StepView, stepViewOf } from './step-view.ts';

/** A step that runs commands, with all that it needs at the owner. */
export interface RunStep {
  readonly state: State;
  readonly attempt: Attempt;
  readonly share: Share;
  /** The share's commands as one write, which checks the watches first. */
  readonly transaction: Write;
  /** Shared by all steps of a message. */
  readonly budget: MessageBudget;
  readonly claims: KeyClaims;
}

export interface Trial {
  readonly writeSet: WriteSet;
  /** The effects of the commands, also those on copies. */
  readonly effects: readonly Effect[];
  /** The partition's own keys that were read, written or watched, and the pages that were written. */
  readonly keys: readonly Key[];
  readonly replies: readonly Buffer[];
  readonly copies: readonly Copy[];
  /** Why the step cannot go on, provided that none of `keys` is locked. */
  readonly obstacle: Outcome | Failure | undefined;
}

export function replicaAt({ replicas }: State, { partition }: Step): Replica {
  const replica = replicas[partition];
  invariant(replica !== undefined, 'a step is evaluated where its partition is');
  return replica;
}

export function trialOf(step: RunStep, base: WriteSet, environment: Environment = base): Trial {
  const { attempt, share, budget } = step;
  const view = stepViewOf(base, share.copies, environment, step.state.config.scripts);
  const writeSet = new WriteSet(view, 0, base.user);
  base.onUndo(() => writeSet.undoVariables());
  const left = budget.copiesFor(share);
  const { bytes: allowed } = left;
  const copies = share.wanted.map((key) => copyOfKey(key, writeSet, left, attempt.copyBytesMax));
  const unchanged = moveCopiesToPages(view, writeSet);
  writeSet.lookups = base.lookups;
  const reply = runOn(writeSet, { kind: 'write', write: step.transaction }, []);
  const effects = writeSet.effects.filter((effect) => unchanged?.has(effect) !== true);
  for (const { key } of effects) {
    noteWork();
    if (!isForeign(key, base)) view.used.set(key, key);
    else if (!view.copies.has(key)) view.needed.set(key, key);
  }
  const obstacle =
    obstacleOf(attempt, view, reply) ??
    budget.charge(share, { copied: allowed - left.bytes, replied: weightOf(reply) });
  const protocol = attempt.isResp3 ? 3 : 2;
  const replies =
    obstacle === undefined && isList(reply) ? reply.map((one) => encodedReply(one, protocol)) : [];
  return { writeSet, effects, keys: view.used.list(), replies, copies, obstacle };
}

/** The copies of a reply on its way through an outcome and the link. */
const REPLY_COPIES = 3;

function encodedReply(reply: Reply, protocol: 2 | 3): Buffer {
  noteWork();
  draw(REPLY_COPIES * weightOf(reply));
  return encodeReply(reply, protocol);
}

/** Gives large copies the form that commands expect. Returns the effects that this has on the copies' keys. */
function moveCopiesToPages({ copies }: StepView, writeSet: WriteSet): ReadonlySet<Effect> | undefined {
  if (copies.size === 0) return undefined;
  for (const copy of copies.list())
    if (copy.kind === 'value' && copy.isCollection && needsPages(copy.value, writeSet))
      writeSet.put(copy.key, copy);
  return new Set(writeSet.effects.filter(({ key }) => !isHidden(key)));
}

function obstacleOf({ isOneCommand }: Attempt, { needed }: StepView, reply: Reply): Trial['obstacle'] {
  if (needed.size > 0) return { kind: 'needs', keys: needed.list() };
  if (reply instanceof Failure) return reply;
  if (!isList(reply)) return { kind: 'changed' };
  return isOneCommand ? reply.find((one) => one instanceof Failure) : undefined;
}
