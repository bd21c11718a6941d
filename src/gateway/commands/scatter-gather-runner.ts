/**
 * Runs scatter-gather commands (`redis/commands/scatter-gather.ts`) at the gateway. Their subrequests go through the
 * state machine like clients' commands, except for the reads that the slave in this process answers (protocol, E11).
 */
import type { Question, ScatterGather } from '../../redis/commands/scatter-gather.ts';
import type { Reply } from '../../common/reply.ts';
import { runTask, type Task, until } from '../../common/task.ts';
import type { LocalSlave } from '../../redis/frontend/session/local-slave.ts';
import type { Ticket } from '../../redis/resp/reply-queue.ts';
import { decodeReply } from '../../redis/resp/scanner.ts';
import { commandOf, isRead, readOf } from '../scatter-gather/subrequests.ts';
import type { Routed } from '../routing.ts';

/** What scatter-gather commands need from the gateway. */
export interface ScatterGatherHost {
  /** Registers a ticket for the reply to a subrequest, and returns the subrequest's number. */
  expect(ticket: Ticket): number;
  ask(client: number, commands: readonly Routed[]): void;
  isConnected(client: number): boolean;
}

export interface Running {
  readonly scatterGather: ScatterGather;
  readonly client: number;
  readonly ticket: Ticket;
  /** Set only if the client has no other command in flight, which a read here could overtake. */
  readonly local?: Pick<LocalSlave, 'look'> | undefined;
}

export function runScatterGather(host: ScatterGatherHost, running: Running): void {
  runTask(gather(host, running));
}

/** Sends the command's subrequests round by round, and gives the client its reply. Ends early if the client has left. */
function* gather(host: ScatterGatherHost, { scatterGather, client, ticket, local }: Running): Task {
  let step = scatterGather.next([]);
  while (step.done !== true) {
    const questions = step.value;
    const here = local && (yield* askHere(local, questions));
    if (local !== undefined && !host.isConnected(client)) return;
    const replies = here ?? (questions.length === 0 ? [] : yield* askAll(host, client, questions));
    if (!host.isConnected(client)) return;
    step = scatterGather.next(replies);
  }
  ticket.answer(step.value);
}

/** Undefined if the subrequests must be forwarded. */
function* askHere(
  local: Pick<LocalSlave, 'look'>,
  questions: readonly Question[],
): Task<Reply[] | undefined> {
  const [question] = questions;
  if (question === undefined || questions.length > 1 || !isRead(question)) return undefined;
  const reply = yield* until<Reply>((resolve) => local.look(readOf(question), resolve));
  return reply === undefined ? undefined : [reply];
}

function askAll(host: ScatterGatherHost, client: number, questions: readonly Question[]): Task<Reply[]> {
  return until((resolve) => {
    const replies: Reply[] = [];
    let left = questions.length;
    const hear = (place: number, reply: Reply): void => {
      replies[place] = reply;
      left -= 1;
      if (left === 0) resolve(replies);
    };
    const commands = questions.map((question, place): Routed => {
      const request = host.expect({
        answer: (reply) => hear(place, reply),
        answerRaw: (raw) => hear(place, decodeReply(raw)),
      });
      return { kind: 'single', request, ...commandOf(question) };
    });
    host.ask(client, commands);
  });
}
