/** Reads the servers' replies to HOTKEYS GET, in the form in which the page gets them. */
import type { ConsoleReply } from '../common/message/console.ts';
import { type HotKeysSummary, summedHotKeys, type TextReply } from '../status/hot-keys.ts';
import { argOf, isList } from './replies.ts';

export type { HotKey, HotKeysSummary } from '../status/hot-keys.ts';

const textReplyOf = (reply: ConsoleReply): TextReply =>
  isList(reply) ? reply.map(textReplyOf) : argOf(reply);

export const hotKeysIn = (replies: readonly ConsoleReply[]): HotKeysSummary =>
  summedHotKeys(replies.map(textReplyOf));
