/** Sends the steps of cross-partition transactions, in one message for each owner, and gathers their results. */
import { beginsWith, uncertain } from '../../common/fault.ts';
import type { SlaveId } from '../../common/ids.ts';
import { PART_BYTES_MAX } from '../../common/limits.ts';
import { hasRoom, MEASURED_BYTES, memoryFailure } from '../../common/memory/drawing.ts';
import { Failure, isList, type Reply } from '../../common/reply.ts';
import { addTo } from '../../common/util/add-to.ts';
import { ownerOf, type View } from '../../common/view.ts';
import { decoded, encoded } from '../../common/wire/layout.ts';
import { carrying } from '../../redis/commands/piazza/in-database.ts';
import { OUTCOME, OUTCOMES, type Step, STEPS, type StepsMessage } from '../../redis/keyspace/locks/steps.ts';
import { decodeReply, MALFORMED } from '../../redis/resp/decoder.ts';
import { encodeCommand, weightOf } from '../../redis/resp/writer.ts';
import type { Routed } from '../routing.ts';
import { STEPS_CLIENT } from '../step-links.ts';
import type { Job } from '../transactions/job.ts';
import type { StepResult } from '../transactions/procedure.ts';
import type { ScatterGatherHost } from './scatter-gather-runner.ts';

export interface StepsHost extends ScatterGatherHost {
  view(): View | undefined;
}

const unreadable = uncertain('invalid-reply');

export function sendSteps(
  host: StepsHost,
  message: StepsMessage,
  job: Job | undefined,
  then: (results: readonly StepResult[]) => void,
): void {
  const view = host.view();
  const steps: readonly Step[] = message.steps;
  const byOwner = new Map<SlaveId | undefined, number[]>();
  steps.forEach(({ partition }, place) => addTo(byOwner, view && ownerOf(view, partition)?.slave, place));
  const results: StepResult[] = steps.map(() => unreadable);
  const running = 'attempt' in message ? job : undefined;
  const forEach = forOneOf(byOwner.size, message);
  let left = byOwner.size;
  const commands = Array.from(byOwner, ([slave, places]): Routed => {
    const hear = (whole: Reply): void => {
      const reply = refusalToHold(message, whole) ?? whole;
      const heard = resultsIn(reply);
      const missing = reply instanceof Failure ? resultIn(reply) : unreadable;
      places.forEach((place, index) => (results[place] = heard[index] ?? missing));
      if ((left -= 1) === 0) then(results);
    };
    const some = places.map((place) => steps[place] as Step); // In bounds.
    return {
      kind: 'steps',
      request: host.expect({ answer: hear, answerRaw: (raw) => hear(decodeReply(raw)) }),
      slave,
      partitions: some.map(({ partition }) => partition),
      bytes: bytesOf(withSteps(forEach, some), running),
      scripts: running?.scripts,
    };
  });
  host.ask(job !== undefined && host.isConnected(job.client) ? job.client : STEPS_CLIENT, commands);
}

const withSteps = (message: StepsMessage, some: readonly Step[]): StepsMessage =>
  some.length === message.steps.length ? message : ({ ...message, steps: some } as StepsMessage); // The steps are of the message's kind.

/** The owners answer at the same time, so each gets an equal share of the gateway's memory. */
const forOneOf = (owners: number, message: StepsMessage): StepsMessage =>
  owners > 1 && 'attempt' in message
    ? { ...message, attempt: { ...message.attempt, replyBytesMax: message.attempt.replyBytesMax / owners } }
    : message;

/** Replies are held until their transaction ends. Before its decision, a full gateway can still drop them. */
function refusalToHold({ kind }: StepsMessage, reply: Reply): Failure | undefined {
  const bytes = kind === 'read' || kind === 'lock' ? weightOf(reply) : 0;
  return bytes < MEASURED_BYTES || hasRoom(bytes) ? undefined : memoryFailure();
}

function bytesOf(message: StepsMessage, job: Job | undefined): Buffer {
  const bytes = encoded(STEPS, message);
  const args = [...(job?.as ?? []), 'PIAZZA', 'STEPS'];
  for (let at = 0; at < bytes.length; at += PART_BYTES_MAX)
    args.push(bytes.subarray(at, at + PART_BYTES_MAX));
  return carrying(0, encodeCommand(args), job);
}

function resultsIn(reply: Reply): readonly StepResult[] {
  if (isList(reply)) return reply.map(resultIn);
  return (Buffer.isBuffer(reply) ? decoded(OUTCOMES, reply) : undefined) ?? [];
}

function resultIn(reply: Reply): StepResult {
  if (reply instanceof Failure) return beginsWith(reply, MALFORMED) ? unreadable : reply;
  return (Buffer.isBuffer(reply) ? decoded(OUTCOME, reply) : undefined) ?? unreadable;
}
