/**
 * HOTKEYS at several machines that act as one Redis. Each machine tracks its own clients. START, STOP and RESET run at
 * all machines, and GET adds up their results (`client/other-clients.ts`).
 */
import { isNil, OK, type Reply } from '../../../common/reply.ts';
import { EMPTY } from '../../../common/util/empty.ts';
import { isKeyword } from '../../resp/parse/keyword.ts';
import { CHANGE_WAIT_MS, ifAllAnswered, LIST_WAIT_MS, type Spread } from '../client/client-questions.ts';
import type { HotKeys } from './hot-keys.ts';
import { replyOfResult, resultIn, sumOfResults } from './result.ts';

/** STOP answers nil only if no machine was tracking. */
const change: Spread = {
  waitMs: CHANGE_WAIT_MS,
  merged: ifAllAnswered((replies) => (replies.every(isNil) ? undefined : OK)),
};

/** How to broadcast a subcommand of HOTKEYS. Undefined for HELP. */
export function hotKeysSpreadOf([, arg = EMPTY]: readonly Buffer[], hotKeys: HotKeys): Spread | undefined {
  if (isKeyword(arg, 'help')) return undefined;
  if (!isKeyword(arg, 'get')) return change;
  return { waitMs: LIST_WAIT_MS, merged: (_, { replies }) => replyOfAll(hotKeys, replies) };
}

function replyOfAll({ result }: HotKeys, replies: readonly Reply[]): Reply {
  const others = replies.map((reply) => (Buffer.isBuffer(reply) ? resultIn(reply.toString()) : undefined));
  const results = [result, ...others].filter((one) => one !== undefined);
  return results.length === 0 ? undefined : replyOfResult(results.reduce(sumOfResults));
}

/** Answers another machine's HOTKEYS command. GET has the result as JSON, with more keys than a client gets. */
export function answerToMachine(args: readonly Buffer[], hotKeys: HotKeys): Reply {
  if (!isKeyword(args[1] ?? EMPTY, 'get')) return hotKeys.answer(args, false);
  const { result } = hotKeys;
  return result && Buffer.from(JSON.stringify(result));
}
