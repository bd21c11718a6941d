/** Gives the handler a connection's commands straight from the input buffer, before any of them is parsed. */
import type { Input } from '../../../../common/wire/in-place.ts';
import type { ReplyQueue } from '../../../resp/reply-queue.ts';
import type { WireRequest } from '../../../resp/request.ts';
import type { RespWriter } from '../../../resp/writer.ts';
import type { QueryBuffer } from '../query-buffer.ts';
import type { DispatchBatch } from './batch.ts';
import type { Handler } from './handler.ts';
import type { ConnectionLimits } from './shared.ts';

interface FastClient {
  commandCount: number;
  readonly isSuspended: boolean;
  readonly muted: number;
  readonly outputBytes: number;
  hasRoom(): boolean;
}

export interface FastPath<Connection> {
  readonly deps: { readonly handler: Handler<Connection>; readonly limits: ConnectionLimits };
  readonly queryBuffer: QueryBuffer;
  readonly replies: ReplyQueue<WireRequest>;
  readonly writer: RespWriter;
  readonly batch: DispatchBatch;
  readonly logs: {
    readonly needsEachCommand: boolean;
    noteTogether(input: Input, start: number, ms: number): void;
  };
}

/** Hands commands over, and then has some answered, for as long as either is possible. */
export function handleInPlace<Connection extends FastClient>(
  connection: Connection,
  path: FastPath<Connection>,
  input: Input,
): void {
  if (!path.queryBuffer.isEmpty) return;
  while (input.at < input.end && connection.hasRoom())
    if (path.deps.handler.takeInPlace?.(connection, input) !== true) break;
  // The last command would keep its input alive for as long as the connection is idle.
  path.batch.end();
  if (!path.logs.needsEachCommand) answerInPlace(connection, path, input);
}

function answerInPlace<Connection extends FastClient>(
  connection: Connection,
  { deps, replies, writer, batch, logs }: FastPath<Connection>,
  input: Input,
): void {
  if (replies.length > 0 || connection.isSuspended || connection.muted > 0) return;
  while (input.at < input.end && connection.outputBytes < deps.limits.outputPauseBytes) {
    const startedAt = performance.now();
    const start = input.at;
    const count = deps.handler.answerInPlace?.(connection, input, writer.room()) ?? 0;
    if (count === 0) return;
    batch.claimedAt = startedAt;
    connection.commandCount += count;
    replies.written += count;
    logs.noteTogether(input, start, performance.now() - startedAt);
  }
}
