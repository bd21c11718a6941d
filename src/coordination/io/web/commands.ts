/**
 * Runs commands at the gateway, as those of any other client.
 *
 *     POST /commands   [["GET", "user:42"], ["PTTL", "user:42"]]   ──►   ["Ada", -1]
 *
 * Keys and values are bytes, so each character of a string stands for one byte. An error is `{ "error": "ERR …" }`.
 */
import type { IncomingMessage } from 'node:http';

import type { Address } from '../../../common/address.ts';
import { commandOf } from '../../../redis/commands/registry.ts';
import { EMPTY } from '../../../common/util/empty.ts';
import type { ClusterSecret } from '../../../common/io/cluster-secret.ts';
import { COMMANDS_MAX } from '../../../common/message/console.ts';
import { Double, Failure, Pairs, Push, type Reply, Simple } from '../../../common/reply.ts';
import { decodeReply } from '../../../redis/protocol/decoder.ts';
import { wouldBlock } from './console-rules.ts';
import { exchange } from './exchange.ts';
import { JSON_TYPE, type Route, send, sendText } from './server.ts';

/** A value of a megabyte, in which JSON may need six characters for each byte. */
export const BODY_BYTES_MAX = 8 * 1024 * 1024;

export interface CommandOptions {
  /** The gateway. */
  readonly at: () => Address;
  /** With it, connections to the gateway are encrypted. */
  readonly secret: ClusterSecret | undefined;
  /** Whether commands may change anything. */
  readonly mayWrite: () => boolean;
}

export const commandsRoute =
  ({ at, secret, mayWrite }: CommandOptions): Route =>
  async (request, response) => {
    const body = await bodyOf(request);
    if (body === undefined) return sendText(response, 413, `more than ${BODY_BYTES_MAX} bytes`);
    const commands = commandsIn(body);
    if (commands === undefined) return sendText(response, 400, 'a list of commands, each a list of strings');
    if (!mayWrite() && !commands.every(isReading))
      return sendText(response, 403, 'this page may not change anything: see --http-writes');
    if (commands.some(wouldBlock))
      return sendText(response, 400, 'a command would block: use its non-blocking form');
    const replies = await exchange(request, { at: at(), secret, commands });
    if (typeof replies === 'string') sendText(response, 502, `the gateway did not answer: ${replies}`);
    else send(response, 200, JSON_TYPE, JSON.stringify(replies.map((raw) => jsonOf(decodeReply(raw)))));
  };

/** Undefined if it is too long, or if the client goes away. */
export async function bodyOf(request: IncomingMessage): Promise<string | undefined> {
  const parts: Buffer[] = [];
  let size = 0;
  try {
    // Whatever its length, it is read to its end. Otherwise the connection is reset, and the client misses the answer.
    for await (const part of request as AsyncIterable<Buffer>) {
      size += part.length;
      if (size <= BODY_BYTES_MAX) parts.push(part);
    }
  } catch {
    return undefined;
  }
  return size > BODY_BYTES_MAX ? undefined : Buffer.concat(parts).toString();
}

function commandsIn(body: string): readonly (readonly Buffer[])[] | undefined {
  let value: unknown;
  try {
    value = JSON.parse(body);
  } catch {
    return undefined;
  }
  const isText = (word: unknown): word is string => typeof word === 'string';
  const isCommand = (command: unknown): command is readonly string[] =>
    Array.isArray(command) && command.length > 0 && command.every(isText);
  if (!Array.isArray(value) || value.length > COMMANDS_MAX || !value.every(isCommand)) return undefined;
  return value.map((words) => words.map((word) => Buffer.from(word, 'latin1')));
}

function isReading([name = EMPTY]: readonly Buffer[]): boolean {
  const spec = commandOf(name);
  return spec?.kind === 'read' || spec?.flags.includes('readonly') === true;
}

/** A reply as a value for JSON. */
function jsonOf(reply: Reply): unknown {
  if (reply instanceof Buffer) return reply.toString('latin1');
  if (reply instanceof Failure) return { error: reply.text };
  if (reply instanceof Simple) return reply.text;
  if (reply instanceof Double) return reply.value;
  if (reply instanceof Push) return reply.elements.map(jsonOf);
  if (reply instanceof Pairs)
    return Object.fromEntries(reply.entries.map(([name, value]) => [name, jsonOf(value)]));
  if (typeof reply === 'bigint') return String(reply);
  if (Array.isArray(reply)) return (reply as readonly Reply[]).map(jsonOf);
  // eslint-disable-next-line no-restricted-syntax -- JSON has no other word for it
  return reply ?? null;
}
