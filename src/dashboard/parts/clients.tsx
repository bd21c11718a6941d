/** The page that lists the client connections of all servers, from CLIENT LIST. */
import { useState } from 'preact/hooks';

import { bytesText, durationText } from '../../common/text/amounts.ts';
import { useReplies } from '../io/servers.ts';
import { shown } from '../keys.ts';
import { clientsIn, distinctClientsOf, type Fields } from '../server-reports.ts';
import { amount } from '../state-text.ts';
import { Filter, ReportPage, Table } from './report-page.tsx';

const SHOWN = 500;

const seconds = (value: string): string => durationText(1_000 * Number(value));

const COLUMNS: readonly (readonly [heading: string, field: string, textOf: (value: string) => string])[] = [
  ['Address', 'addr', shown],
  ['Name', 'name', shown],
  ['User', 'user', shown],
  ['Library', 'lib-name', shown],
  ['Last command', 'cmd', shown],
  ['Database', 'db', shown],
  ['Age', 'age', seconds],
  ['Idle', 'idle', seconds],
  ['Unread replies', 'omem', (value) => bytesText(Number(value))],
  ['Server', 'laddr', shown],
];

const ORDERS = [
  ['age', 'Oldest first'],
  ['idle', 'Longest idle first'],
  ['omem', 'Most unread replies first'],
] as const;

const cellsOf = (client: Fields): readonly string[] =>
  COLUMNS.map(([, field, textOf]) => {
    const value = client.get(field) ?? '';
    return value === '' ? '–' : textOf(value);
  });

/** `isOneList` means that the cluster acts as a single Redis, so any one server's reply lists all clients. */
export function Clients({ isOneList }: { readonly isOneList: boolean }) {
  const [order, setOrder] = useState<string>('age');
  const [filter, setFilter] = useState('');
  const replies = useReplies(['CLIENT', 'LIST']);
  const lists = replies.replies.slice(0, isOneList ? 1 : Infinity).map(({ reply }) => clientsIn(reply));
  const rows = distinctClientsOf(lists)
    .sort((a, b) => Number(b.get(order)) - Number(a.get(order)))
    .map(cellsOf)
    .filter((cells) => cells.join(' ').toLowerCase().includes(filter));
  const tools = (
    <>
      <Filter onChange={setFilter} />
      <select aria-label="Order" onChange={({ currentTarget }) => setOrder(currentTarget.value)}>
        {ORDERS.map(([field, name]) => (
          <option key={field} value={field}>
            {name}
          </option>
        ))}
      </select>
    </>
  );
  const isCut = lists.some((list) => list.isCut);
  const found = `${isCut ? 'at least ' : ''}${amount(rows.length, 'connection', 'connections')}`;
  return (
    <ReportPage title="Clients" found={found} replies={replies} tools={tools}>
      <Table label="Clients" headings={COLUMNS.map(([heading]) => heading)}>
        {rows.slice(0, SHOWN).map((cells, row) => (
          <tr key={row}>
            {cells.map((cell, column) => (
              <td key={column}>
                <bdi>{cell}</bdi>
              </td>
            ))}
          </tr>
        ))}
      </Table>
      {(isCut || rows.length > SHOWN) && <p class="soft">Not all are shown: use CLIENT LIST in redis-cli.</p>}
    </ReportPage>
  );
}
