/** Sends a command to every server that accepts clients, and collects the answers. */
import { useEffect, useState } from 'preact/hooks';

import type { Answer, Command, ConsoleServer } from '../../common/message/console.ts';
import { messageOf } from '../../common/util/thrown.ts';
import { serverText } from '../words.ts';
import { useAsked, useRefresh } from './asking.ts';
import { fetchJson, POST, runOne } from './commands.ts';

export const findServers = (): Promise<readonly ConsoleServer[]> => fetchJson('servers', POST);

export interface Answers {
  /** The answers received so far. An unresponsive server does not delay the answers of the others. */
  readonly answers: readonly { readonly server: ConsoleServer; readonly answer: Answer }[];
  readonly failures: readonly string[];
  /** How many servers were asked. Undefined until the first server has answered or failed. */
  readonly asked: number | undefined;
  readonly reload: () => void;
}

type Outcome = Answers['answers'][number] | string;

export function useAnswers(command: Command): Answers {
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
          (answer): Outcome => ({ server, answer }),
          (thrown: unknown) => `${serverText(server)}: ${messageOf(thrown)}`,
        )
        .then((outcome) => isWanted && set((before) => [...before, outcome]));
    return () => {
      isWanted = false;
    };
  }, [servers]);
  const answers = outcomes.filter((outcome) => typeof outcome !== 'string');
  const failures = [
    ...outcomes.filter((outcome) => typeof outcome === 'string'),
    ...(error === undefined ? [] : [error]),
  ];
  const isWaiting =
    error === undefined && (servers === undefined || (chosen.length > 0 && outcomes.length === 0));
  return { answers, failures, asked: isWaiting ? undefined : chosen.length, reload };
}
