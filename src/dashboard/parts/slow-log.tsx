/** The slow commands of all servers in one table. */
import { useState } from 'preact/hooks';

import type { Status } from '../../common/message/admin.ts';
import { roundsText } from '../../status/text/rounds-text.ts';
import { typedText } from '../replies.ts';
import { dateAndTime } from '../io/clock.ts';
import { useReplies } from '../io/servers.ts';
import { shown } from '../keys.ts';
import { briefOf, groupsOf, type Slow, slowLogIn } from '../server-reports.ts';
import { amount, grouped, serverText } from '../state-text.ts';
import { Filter, ReportPage, Table } from './report-page.tsx';

/** The number of entries to ask for: all that a server keeps. */
const ENTRIES = '128';
const SHOWN = 200;

interface Entry extends Slow {
  readonly server: string;
}

const newest = (a: Slow, b: Slow): number => b.at - a.at || Number(b.id) - Number(a.id);
const slowest = (a: Slow, b: Slow): number => b.tookMs - a.tookMs;

const msText = (ms: number): string => `${grouped(Math.round(ms))} ms`;

const textOf = ({ args, client, server }: Entry): string =>
  [briefOf(args), ...client.map(shown), server].join(' ').toLowerCase();

/**
 * `isOneList` means that the cluster acts as a single Redis, so any one server's reply has all entries. Otherwise each
 * server returns only the commands of its own clients.
 */
export function SlowLog({
  isOneList,
  status,
}: {
  readonly isOneList: boolean;
  readonly status: Status | undefined;
}) {
  const rounds = status && roundsText(status);
  const [order, setOrder] = useState('newest');
  const [filter, setFilter] = useState('');
  const replies = useReplies(['SLOWLOG', 'GET', ENTRIES]);
  const entries = replies.replies
    .slice(0, isOneList ? 1 : Infinity)
    .flatMap(({ server, reply }) =>
      slowLogIn(reply).map((slow) => ({ ...slow, server: isOneList ? '' : serverText(server) })),
    )
    .filter((entry) => textOf(entry).includes(filter))
    .sort(order === 'newest' ? newest : slowest);
  const tools = (
    <>
      <Filter onChange={setFilter} />
      <select aria-label="Order" onChange={({ currentTarget }) => setOrder(currentTarget.value)}>
        <option value="newest">Newest first</option>
        <option value="slowest">Slowest first</option>
        <option value="grouped">By command or script</option>
      </select>
    </>
  );
  return (
    <ReportPage
      title="Slow log"
      found={amount(entries.length, 'command', 'commands')}
      replies={replies}
      tools={tools}
    >
      {rounds !== undefined && <p>Over several partitions, {rounds}.</p>}
      {order === 'grouped' ? (
        <Groups entries={entries} />
      ) : (
        <Table
          label="Slow commands"
          headings={['Time', 'Duration', 'Command', 'Client', ...(isOneList ? [] : ['Server'])]}
        >
          {entries.slice(0, SHOWN).map((entry) => (
            <Line key={`${entry.server} ${entry.id}`} entry={entry} />
          ))}
        </Table>
      )}
      <p class="soft">
        {order !== 'grouped' && entries.length > SHOWN && `The ${order} ${SHOWN} are shown. `}
        The time counts from the arrival of a command to its reply, without the time that it was blocked.
      </p>
    </ReportPage>
  );
}

const Groups = ({ entries }: { readonly entries: readonly Slow[] }) => (
  <Table label="Slow commands by name" headings={['Command', 'Count', 'Total', 'Longest']}>
    {groupsOf(entries).map(({ name, count, totalMs, longestMs }) => (
      <tr key={name}>
        <td class="key wide">
          <bdi>{name}</bdi>
        </td>
        <td>{grouped(count)}</td>
        <td>
          <b>{msText(totalMs)}</b>
        </td>
        <td>{msText(longestMs)}</td>
      </tr>
    ))}
  </Table>
);

function Line({ entry: { at, tookMs, args, client, server } }: { readonly entry: Entry }) {
  const [isOpen, open] = useState(false);
  const [address = '', name = ''] = client;
  return (
    <tr>
      <td>{dateAndTime(at)}</td>
      <td>
        <b>{msText(tookMs)}</b>
      </td>
      <td class="key wide">
        <button aria-expanded={isOpen} onClick={() => open(!isOpen)}>
          <bdi>{isOpen ? args.map(typedText).join(' ') : briefOf(args)}</bdi>
        </button>
      </td>
      <td>
        {address} <bdi class="soft">{name === '' ? '' : shown(name)}</bdi>
      </td>
      {server === '' ? undefined : <td>{server}</td>}
    </tr>
  );
}
