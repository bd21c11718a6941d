/**
 * Runs scatter-gather commands (`redis/commands/scatter-gather.ts`) at the gateway. Their subrequests go through the
 * state machine like clients' commands.
 */
import type { Question, ScatterGather } from '../../redis/commands/scatter-gather.ts';
import type { Reply } from '../../common/reply.ts';
import { runTask, type Task, until } from '../../common/task.ts';
import type { Ticket } from '../../redis/resp/reply-queue.ts';
import { decodeReply } from '../../redis/resp/scanner.ts';
import { commandOf } from '../scatter-gather/subrequests.ts';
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
}

export function runScatterGather(host: ScatterGatherHost, running: Running): void {
  runTask(gather(host, running));
}

/** Sends the command's subrequests round by round, and gives the client its reply. Ends early if the client has left. */
function* gather(host: ScatterGatherHost, { scatterGather, client, ticket }: Running): Task {
  let step = scatterGather.next([]);
  while (step.done !== true) {
    const replies = step.value.length === 0 ? [] : yield* askAll(host, client, step.value);
    if (!host.isConnected(client)) return;
    step = scatterGather.next(replies);
  }
  ticket.answer(step.value);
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
