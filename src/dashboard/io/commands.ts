/** Sends commands to the cluster, through the server that this page comes from. */
import type { ConsoleReply, Command, ConsoleRequest } from '../../common/message/console.ts';
import { errorIn } from '../replies.ts';

export type Options = Omit<ConsoleRequest, 'commands'>;

export const POST = { method: 'POST', headers: { 'content-type': 'application/json' } };

/** A server answers each command within seconds, if only with an error. The rest is for a slow network. */
const ANSWER_MS_MAX = 60_000;

/** A request may have been carried out although its answer was lost. */
const NO_ANSWER = 'The server did not answer, so the outcome is unknown.';

/** The statuses with which a proxy says that the server behind it did not answer. */
const PROXY_FAILURES: ReadonlySet<number> = new Set([502, 504]);

/** Rejects with an `Error` for the user if the server refuses, or does not answer. */
export async function fetchJson<T>(path: string, init?: RequestInit): Promise<T> {
  const { response, body } = await fetch(path, { signal: AbortSignal.timeout(ANSWER_MS_MAX), ...init })
    .then(async (answer) => ({ response: answer, body: await answer.text() }))
    .catch((cause: unknown) => {
      throw new Error(NO_ANSWER, { cause });
    });
  if (!response.ok) throw new Error(PROXY_FAILURES.has(response.status) ? NO_ANSWER : body.trim());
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
