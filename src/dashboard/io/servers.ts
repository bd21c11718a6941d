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

export function useReplies(command: Command): ServerReplies {
  const [loads, reload] = useRefresh();
  const { value: servers, error } = useAsked(findServers, [loads]);
  const [outcomes, set] = useState<readonly Outcome[]>([]);
  const chosen = servers ?? [];
  useEffect(() => {
    let isWanted = true;
    set([]);
    for (const server of chosen)
      void runOne(command, { server: server.address })
        .then(
          (reply): Outcome => ({ server, reply }),
          (thrown: unknown) => `${serverText(server)}: ${messageOf(thrown)}`,
        )
        .then((outcome) => isWanted && set((before) => [...before, outcome]));
    return () => {
      isWanted = false;
    };
  }, [servers]);
  const replies = outcomes.filter((outcome) => typeof outcome !== 'string');
  const failures = [
    ...outcomes.filter((outcome) => typeof outcome === 'string'),
    ...(error === undefined ? [] : [error]),
  ];
  const isWaiting =
    error === undefined && (servers === undefined || (chosen.length > 0 && outcomes.length === 0));
  return { replies, failures, asked: isWaiting ? undefined : chosen.length, reload };
}
