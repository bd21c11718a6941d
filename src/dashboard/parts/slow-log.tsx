/** The slow commands of all servers in one table. Each server logs those of its own clients, so none is there twice. */
import { useEffect, useState } from 'preact/hooks';

import type { ConsoleServer } from '../../common/message/console.ts';
import { messageOf } from '../../common/util/thrown.ts';
import { typedText } from '../answers.ts';
import { useAsked, useRefresh } from '../io/asking.ts';
import { findServers, type Slow, slowLogOf } from '../io/servers.ts';
import { shown } from '../keys.ts';
import { amount, grouped, serverText } from '../words.ts';
import { Headings, Refusal } from './widgets.tsx';

const SHOWN = 200;

const ORDERS = {
  newest: (a: Slow, b: Slow) => b.at - a.at || Number(b.id) - Number(a.id),
  slowest: (a: Slow, b: Slow) => b.tookMs - a.tookMs,
};

export function SlowLog() {
  const [loads, load] = useRefresh();
  const [order, setOrder] = useState<keyof typeof ORDERS>('newest');
  const { value: servers, error } = useAsked(findServers, [loads]);
  const logs = useLogs(servers);
  const entries = logs.flatMap((log) => (typeof log === 'string' ? [] : log)).sort(ORDERS[order]);
  const failures = logs.filter((log) => typeof log === 'string');
  return (
    <main class="page slow-log">
      <header class="tools">
        <h2>
          Slow log{' '}
          <small role="status">
            {amount(entries.length, 'command', 'commands')} from {logs.length - failures.length} of{' '}
            {amount(servers?.length ?? 0, 'server', 'servers')}
            {entries.length > SHOWN ? `; the ${order} ${SHOWN} are shown` : ''}
          </small>
        </h2>
        <span class="gap" />
        <select
          aria-label="Order"
          onChange={({ currentTarget }) => setOrder(currentTarget.value === 'slowest' ? 'slowest' : 'newest')}
        >
          <option value="newest">Newest first</option>
          <option value="slowest">Slowest first</option>
        </select>
        <button onClick={load}>Reload</button>
      </header>
      {[error, ...failures].map((text) => (
        <Refusal key={text} text={text} />
      ))}
      <div class="card rows">
        <table aria-label="Slow commands">
          <Headings names={['Time', 'Duration', 'Command', 'Client', 'Server']} />
          <tbody>
            {entries.slice(0, SHOWN).map((entry) => (
              <Entry key={`${entry.server.address} ${entry.id}`} entry={entry} />
            ))}
          </tbody>
        </table>
      </div>
      <p class="soft">
        The time counts from the arrival of a command to its reply, without the time that it was blocked.
      </p>
    </main>
  );
}

/** For each server that has answered so far, its entries or an error. A silent one holds up no other. */
function useLogs(servers: readonly ConsoleServer[] | undefined): readonly (readonly Slow[] | string)[] {
  const [logs, set] = useState<readonly (readonly Slow[] | string)[]>([]);
  useEffect(() => {
    let isWanted = true;
    set([]);
    for (const server of servers ?? [])
      void slowLogOf(server)
        .catch((thrown: unknown) => `${serverText(server)}: ${messageOf(thrown)}`)
        .then((log) => isWanted && set((before) => [...before, log]));
    return () => {
      isWanted = false;
    };
  }, [servers]);
  return logs;
}

const when = new Intl.DateTimeFormat('en-GB', { dateStyle: 'medium', timeStyle: 'medium' });

function Entry({ entry: { at, tookMs, words, client, server } }: { readonly entry: Slow }) {
  const [address = '', name = ''] = client;
  return (
    <tr>
      <td>{when.format(at)}</td>
      <td>
        <b>{grouped(Math.round(tookMs))} ms</b>
      </td>
      <td class="key">
        <bdi>{words.map(typedText).join(' ')}</bdi>
      </td>
      <td>
        {address} <small>{shown(name)}</small>
      </td>
      <td>{serverText(server)}</td>
    </tr>
  );
}
