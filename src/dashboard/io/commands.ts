/** Sends commands to the cluster, through the server that this page comes from. */
import type { ConsoleReply, Command, ConsoleRequest } from '../../common/message/console.ts';
import { errorIn } from '../replies.ts';

export type Options = Omit<ConsoleRequest, 'commands'>;

export const POST = { method: 'POST', headers: { 'content-type': 'application/json' } };

/** Rejects with an `Error` for the user if the server does not answer. */
export async function fetchJson<T>(path: string, init?: RequestInit): Promise<T> {
  const response = await fetch(path, init);
  const body = await response.text();
  if (!response.ok) throw new Error(body.trim());
  return JSON.parse(body) as T; // From our own server.
}

export const run = (
  commands: ConsoleRequest['commands'],
  options: Options = {},
): Promise<readonly ConsoleReply[]> =>
  fetchJson('console', { ...POST, body: JSON.stringify({ ...options, commands }) });

/** Runs one command. Rejects if the reply is an error. */
export async function runOne(command: Command, options: Options = {}): Promise<ConsoleReply> {
  const [reply = []] = await run([command], options);
  const error = errorIn(reply);
  if (error !== undefined) throw new Error(error);
  return reply;
}
