/**
 * HOTKEYS at several machines that act as one Redis. Each machine tracks its own clients. START, STOP and RESET run at
 * all machines, and GET adds up their results (`client/other-clients.ts`).
 */
import { isNil, OK, type Reply } from '../../../common/reply.ts';
import { EMPTY } from '../../../common/util/empty.ts';
import { isKeyword } from '../../resp/parse/keyword.ts';
import { CHANGE_WAIT_MS, ifAllAnswered, type Spread } from '../client/client-questions.ts';
import type { HotKeys } from './hot-keys.ts';
import { type HotKeysResult, replyOfResult, resultIn, sumOfResults } from './result.ts';
import type { WeightedKey } from './sketch.ts';

/** The most bytes of keys in a list that is sent to another machine. JSON may take six times as many. */
const SENT_BYTES_MAX = 128 << 10;

/** STOP answers nil only if no machine was tracking. */
const change: Spread = {
  waitMs: CHANGE_WAIT_MS,
  merged: ifAllAnswered((replies) => (replies.every(isNil) ? undefined : OK)),
};

/** How to broadcast a subcommand of HOTKEYS. Undefined for HELP. */
export function hotKeysSpreadOf([, arg = EMPTY]: readonly Buffer[], hotKeys: HotKeys): Spread | undefined {
  if (isKeyword(arg, 'help')) return undefined;
  if (!isKeyword(arg, 'get')) return change;
  return {
    waitMs: CHANGE_WAIT_MS,
    merged: ifAllAnswered(([own, ...replies]) => replyOfAll(hotKeys.resultBehind(own), replies)),
  };
}

function replyOfAll(result: HotKeysResult | undefined, replies: readonly Reply[]): Reply {
  const others = replies.map((reply) => (Buffer.isBuffer(reply) ? resultIn(reply.toString()) : undefined));
  const results = [result, ...others].filter((one) => one !== undefined);
  return results.length === 0 ? undefined : replyOfResult(results.reduce(sumOfResults));
}

/** Answers another machine's HOTKEYS command. GET has the result as JSON, with more keys than a client gets. */
export function answerToMachine(args: readonly Buffer[], hotKeys: HotKeys): Reply {
  if (!isKeyword(args[1] ?? EMPTY, 'get')) return hotKeys.answer(args, false);
  const { result } = hotKeys;
  if (result === undefined) return undefined;
  const sent = { ...result, byTime: sentOf(result.byTime), byBytes: sentOf(result.byBytes) };
  return Buffer.from(JSON.stringify(sent));
}

function sentOf(heaviestFirst: readonly WeightedKey[]): readonly WeightedKey[] {
  let bytes = 0;
  return heaviestFirst.filter(({ key }) => (bytes += key.length) <= SENT_BYTES_MAX);
}
