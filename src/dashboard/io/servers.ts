/** Sends a command to every server that accepts clients, and collects the replies. */
import { useEffect, useState } from 'preact/hooks';

import type { ConsoleReply, Command, ConsoleServer } from '../../common/message/console.ts';
import { messageOf } from '../../common/util/thrown.ts';
import { serverText } from '../state-text.ts';
import { useAsked, useRefresh } from './requests.ts';
import { fetchJson, POST, runOne } from './commands.ts';

export const findServers = (): Promise<readonly ConsoleServer[]> => fetchJson('servers', POST);

export interface ServerReplies {
  /** The replies received so far. An unresponsive server does not delay the replies of the others. */
  readonly replies: readonly { readonly server: ConsoleServer; readonly reply: ConsoleReply }[];
  readonly failures: readonly string[];
  /** How many servers were asked. Undefined until the first server has answered or failed. */
  readonly asked: number | undefined;
  readonly reload: () => void;
}

type Outcome = ServerReplies['replies'][number] | string;

const AGAIN_MS = 1_000;

/** Each server is asked again and again for as long as `isInterim` holds for its reply. */
export function useReplies(command: Command, isInterim?: (reply: ConsoleReply) => boolean): ServerReplies {
  const [loads, reload] = useRefresh();
  const { value: servers, error } = useAsked(findServers, [loads]);
  const [byServer, set] = useState<ReadonlyMap<ConsoleServer, Outcome>>(new Map());
  const chosen = servers ?? [];
  useEffect(() => {
    let isWanted = true;
    set(new Map());
    const ask = async (server: ConsoleServer): Promise<void> => {
      const outcome = await outcomeAt(server, command);
      if (!isWanted) return;
      set((before) => new Map(before).set(server, outcome));
      if (typeof outcome !== 'string' && isInterim?.(outcome.reply) === true)
        setTimeout(() => isWanted && void ask(server), AGAIN_MS);
    };
    for (const server of chosen) void ask(server);
    return () => {
      isWanted = false;
    };
  }, [servers]);
  const outcomes = [...byServer.values()];
  const replies = outcomes.filter((outcome) => typeof outcome !== 'string');
  const failures = [
    ...outcomes.filter((outcome) => typeof outcome === 'string'),
    ...(error === undefined ? [] : [error]),
  ];
  const isWaiting =
    error === undefined && (servers === undefined || (chosen.length > 0 && outcomes.length === 0));
  return { replies, failures, asked: isWaiting ? undefined : chosen.length, reload };
}

const outcomeAt = (server: ConsoleServer, command: Command): Promise<Outcome> =>
  runOne(command, { server: server.address }).then(
    (reply) => ({ server, reply }),
    (thrown: unknown) => `${serverText(server)}: ${messageOf(thrown)}`,
  );
