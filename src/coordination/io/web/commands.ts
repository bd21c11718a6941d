/**
 * An HTTP endpoint at which programs run commands. Unlike at `/console` (`console.ts`), the commands form a pipeline,
 * and the replies are untruncated, plain JSON.
 *
 *     POST /commands   [["GET", "user:42"], ["PTTL", "user:42"]]   ──►   ["Ada", -1]
 *
 * Keys and values are bytes, so each character of a string stands for one byte. An error is `{ "error": "ERR …" }`.
 */
import type { ServerResponse } from 'node:http';
import { pipeline } from 'node:stream/promises';
import { setImmediate as nextTurn } from 'node:timers/promises';

import { type Command, COMMANDS_MAX } from '../../../common/message/console.ts';
import { type ConsoleOptions, run } from './console.ts';
import { REPLY_MS_MAX } from './exchange.ts';
import { jsonPartsOf } from './json-replies.ts';
import { BODY_BYTES_MAX, bodyOf } from './request-body.ts';
import { headersOf, JSON_TYPE, type HttpRoute, sendText } from './server.ts';

/** An HTTP client that reads nothing for this long is disconnected, and its replies are dropped. */
const UNREAD_MS_MAX = 30_000;

export const commandsRoute =
  (options: ConsoleOptions): HttpRoute =>
  async (request, response) => {
    const body = await bodyOf(request);
    if (body === undefined) return sendText(response, 413, `more than ${BODY_BYTES_MAX} bytes`);
    const commands = commandsIn(body);
    if (commands === undefined) return sendText(response, 400, 'a list of commands, each a list of strings');
    const outcome = await run({ commands, pipelineMs: REPLY_MS_MAX }, request, options);
    if ('error' in outcome) sendText(response, outcome.status, outcome.error.replace(/^\w+ /, ''));
    else await sendReplies(response, outcome);
  };

async function sendReplies(response: ServerResponse, replies: readonly Buffer[]): Promise<void> {
  response.setTimeout(UNREAD_MS_MAX, () => response.destroy()).writeHead(200, headersOf(JSON_TYPE));
  // An error means that the HTTP client has disconnected.
  await pipeline(inTurns(jsonPartsOf(replies)), response).catch(() => response.destroy());
}

/** Yields to the event loop after each part, so that heartbeats and elections are not delayed. */
async function* inTurns(parts: Iterable<string>): AsyncGenerator<string> {
  for (const part of parts) {
    yield part;
    await nextTurn();
  }
}

function commandsIn(body: string): readonly Command[] | undefined {
  let value: unknown;
  try {
    value = JSON.parse(body);
  } catch {
    return undefined;
  }
  const isCommand = (command: unknown): command is Command =>
    Array.isArray(command) && command.length > 0 && command.every((arg) => typeof arg === 'string');
  return Array.isArray(value) && value.length <= COMMANDS_MAX && value.every(isCommand) ? value : undefined;
}
