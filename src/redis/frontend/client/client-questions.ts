/**
 * The CLIENT subcommands that are broadcast to all servers. A `Spread` says how long to wait for the other servers, and
 * how to merge their replies with the local one.
 */
import { beginsWith, uncertain } from '../../../common/fault.ts';
import { EMPTY } from '../../../common/util/empty.ts';
import { Failure, OK, type Reply, Simple } from '../../../common/reply.ts';
import { isKeyword } from '../../resp/parse/keyword.ts';
import type { MeshReplies, MeshRequest } from '../../mesh/machines.ts';
import { noSuchClient } from './client-kill.ts';

/** How long LIST, KILL and the like wait for other servers. Exceeds the time needed to declare a server dead. */
export const CHANGE_WAIT_MS = 5_000;

/** How long a query waits for the other machines if it can do without a silent one. */
export const LIST_WAIT_MS = 2_000;

export interface Spread extends Pick<MeshRequest, 'waitMs' | 'isConclusive'> {
  merged(own: Reply, outcome: MeshReplies): Reply;
}

export const unanswered = (silent: readonly string[]): string => `no answer from ${silent.join(', ')}`;

/** Merges the replies if every server answered. Otherwise the command's outcome is reported as uncertain. */
export const ifAllAnswered =
  (merged: (replies: readonly Reply[]) => Reply): Spread['merged'] =>
  (own, { replies, silent }) =>
    silent.length > 0
      ? uncertain('unconfirmed', unanswered(silent))
      : (replies.find(isRefusal) ?? merged([own, ...replies]));

/** Whether a server's reply is a real error. "No such client" or "No such user" only means it had nothing to close. */
const isRefusal = (reply: Reply): boolean => reply instanceof Failure && !beginsWith(reply, 'ERR No such ');

const sumOf = (replies: readonly Reply[]): number =>
  replies.reduce<number>((sum, reply) => sum + (typeof reply === 'number' ? reply : 0), 0);

const isOne = (reply: Reply): boolean => reply === 1;
const isOk = (reply: Reply): boolean => reply instanceof Simple;

const idOf = (line: string): number => Number.parseInt(line.slice('id='.length), 10);

/** Merges the machines' client lists in order of id, which is the order of connection. */
function listOf(replies: readonly Reply[]): Reply {
  const lists = replies.filter((reply) => Buffer.isBuffer(reply));
  const lines = lists.flatMap((list) => list.toString('latin1').split('\n').slice(0, -1));
  const sorted = lines.map((line) => ({ line, id: idOf(line) })).sort((a, b) => a.id - b.id);
  return Buffer.from(sorted.map(({ line }) => `${line}\n`).join(''), 'latin1');
}

const list: Spread = { waitMs: CHANGE_WAIT_MS, merged: ifAllAnswered(listOf) };
const everywhere: Spread = { waitMs: CHANGE_WAIT_MS, merged: ifAllAnswered(() => OK) };
const counted: Spread = { waitMs: CHANGE_WAIT_MS, merged: ifAllAnswered(sumOf) };
const byId: Spread = { ...counted, isConclusive: isOne };
const byAddress: Spread = {
  waitMs: CHANGE_WAIT_MS,
  isConclusive: isOk,
  merged: ifAllAnswered((replies) => (replies.some(isOk) ? OK : noSuchClient)),
};

/**
 * How CONFIG REWRITE waits for the other servers. They have already been notified of the rewrite, and each replies with
 * an error if it could not write its config file.
 */
export const rewritten: Spread = everywhere;

/** How to broadcast a CLIENT subcommand. Undefined if the subcommand is purely local. */
export function spreadOf([, arg = EMPTY, ...rest]: readonly Buffer[]): Spread | undefined {
  if (isKeyword(arg, 'list')) return list;
  if (isKeyword(arg, 'pause') || isKeyword(arg, 'unpause')) return everywhere;
  if (isKeyword(arg, 'unblock')) return byId;
  if (!isKeyword(arg, 'kill')) return undefined;
  if (rest.length === 1) return byAddress;
  return rest.length === 2 && isKeyword(rest[0] ?? EMPTY, 'id') ? byId : counted;
}

/** Whether the local reply makes a broadcast unnecessary: the command is invalid, or its single target was local. */
export const isFinal = ({ isConclusive }: Spread, own: Reply): boolean =>
  (own instanceof Failure && own !== noSuchClient) || isConclusive?.(own) === true;
