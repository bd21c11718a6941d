/**
 * Scatter-gather commands at a slave: those that look at many partitions (`redis/commands/scatter-gather.ts`). The slave
 * answers their questions itself, for the partitions that it owns. A look is answered at once. A deletion goes the way of
 * every write, and takes as long.
 */
import { flush } from '../../../redis/types/generic/flush-command.ts';
import type { ScatterGather, Question } from '../../../redis/commands/scatter-gather.ts';
import { commandOf, runOf } from '../../../redis/commands/registry.ts';
import { key, keyIn } from '../../../common/ids.ts';
import { invariant } from '../../../common/invariant.ts';
import { Failure, type Reply } from '../../../common/reply.ts';
import { slotOf } from '../../../common/slot.ts';
import type { Instant } from '../../../common/time.ts';
import { isOwnerNow } from '../authority.ts';
import { Client, nobody } from '../client.ts';
import { unlessDamaged } from '../damage-replies.ts';
import type { DataCommands } from '../data-commands.ts';
import { CLUSTERDOWN } from '../../replication/history.ts';
import { clockOf } from '../../replication/replica.ts';
import type { ClientCommand } from '../request.ts';
import { emptyingWrite } from './flush.ts';
import { databasesIn, keysPageOf } from '../scan.ts';
import type { State } from '../../state.ts';

/** The most keys that KEYS returns. It looks at all of them in one turn, in which nobody else is served. */
export const KEYS_MAX = 100_000;

/** `since`: when it was asked. */
export function runAlone(state: State, scatterGather: ScatterGather, now: Instant, since = now): Reply {
  for (let replies: readonly Reply[] = []; ;) {
    const { done, value } = scatterGather.next(replies);
    if (done === true) return value;
    replies = value.map((question) => answerOf(state, question, now, since));
  }
}

/** A partition of another slave has no keys here. */
function answerOf(state: State, question: Question, now: Instant, since: Instant): Reply {
  const replica = state.replicas[question.partition];
  const isOurs = state.view?.configurations[question.partition]?.members[0]?.slave === state.host.self.slave;
  const isElsewhere = !isOurs && replica?.role.kind !== 'owner';
  if (question.kind === 'delete' || question.kind === 'flush' || isElsewhere)
    return question.kind === 'databases' ? [] : [undefined, 0, []];
  if (replica === undefined || !isOwnerNow(replica, now, since)) return CLUSTERDOWN;
  return unlessDamaged(state, replica, () =>
    question.kind === 'databases'
      ? databasesIn(state, question.partition)
      : keysPageOf(state, question, { now: clockOf(replica, now) }),
  );
}

interface ScatterGatherDeps {
  readonly state: State;
  readonly data: DataCommands;
  now(): Instant;
  /** When it was asked. */
  readonly since: Instant;
}

/** FLUSHALL or FLUSHDB at a slave: deletes the keys that it owns, and then says how that went. */
export function flushOwned(
  deps: ScatterGatherDeps,
  { partitions, database }: { readonly partitions: number; readonly database: number | undefined },
  then: (reply: Reply) => void,
): void {
  const scatterGather = flush(partitions, database, () => true);
  const goOn = (replies: readonly Reply[]): void => {
    const { done, value } = scatterGather.next(replies);
    if (done === true) {
      deps.data.noteOutcome(value);
      return then(value);
    }
    const heard: Reply[] = [];
    let left = value.length;
    if (left === 0) return goOn(heard);
    for (const [place, question] of value.entries())
      ask(deps, question, (reply) => {
        heard[place] = reply;
        left -= 1;
        if (left === 0) goOn(heard);
      });
  };
  goOn([]);
}

function ask(deps: ScatterGatherDeps, question: Question, hear: (reply: Reply) => void): void {
  const { state, data } = deps;
  if (question.kind !== 'delete' && question.kind !== 'flush')
    return hear(answerOf(state, question, deps.now(), deps.since));
  // If another slave owns the partition by now, there is nothing left to delete here.
  const answer = (reply: Reply): void => hear(isMoved(reply) ? Number(question.kind === 'flush') : reply);
  const client = new Client({ ...nobody, reply: answer, defer: () => ({ ...nobody.defer(), answer }) });
  data.write(client, question.kind === 'flush' ? emptyingWrite(state, question) : deletionOf(question));
}

function deletionOf({ partition, database, keys }: Question & { readonly kind: 'delete' }): ClientCommand {
  const [first] = keys;
  const run = spec && runOf(spec);
  invariant(first !== undefined && run !== undefined, 'a deletion names a key');
  const names = keys.map((name) => keyIn(database, key(name)));
  return {
    args: [DEL, ...keys],
    database,
    run,
    grows: false,
    partition,
    slot: slotOf(key(first)),
    keys: names,
  };
}

const isMoved = (reply: Reply): boolean => reply instanceof Failure && reply.text.startsWith('MOVED ');

const DEL = Buffer.from('DEL');
const spec = commandOf(DEL);
