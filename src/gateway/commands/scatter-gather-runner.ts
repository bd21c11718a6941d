/**
 * Runs scatter-gather commands (`redis/commands/scatter-gather.ts`) at the gateway. Their subrequests go through the
 * state machine like clients' commands.
 */
import type { ScatterGather } from '../../redis/commands/scatter-gather.ts';
import type { Reply } from '../../common/reply.ts';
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

/** Sends the scatter-gather command's next subrequests, or gives the client its reply. */
export function runScatterGather(
  host: ScatterGatherHost,
  running: Running,
  replies: readonly Reply[] = [],
): void {
  const { scatterGather, client, ticket } = running;
  const { done, value } = scatterGather.next(replies);
  if (done === true) return ticket.answer(value);
  if (value.length === 0) return goOn(host, running, []);
  const heard: Reply[] = [];
  let left = value.length;
  const hear = (place: number, reply: Reply): void => {
    heard[place] = reply;
    left -= 1;
    if (left === 0) goOn(host, running, heard);
  };
  const commands = value.map((question, place): Routed => {
    const request = host.expect({
      answer: (reply) => hear(place, reply),
      answerRaw: (raw) => hear(place, decodeReply(raw)),
    });
    return { kind: 'single', request, ...commandOf(question) };
  });
  host.ask(client, commands);
}

/** A scatter-gather command ends when its client has left. */
function goOn(host: ScatterGatherHost, running: Running, replies: readonly Reply[]): void {
  if (host.isConnected(running.client)) runScatterGather(host, running, replies);
}
