/** The Search page: a form for trying out queries, and a table of the indexes from the cluster status. */
import type { Status } from '../../../common/message/admin.ts';
import { bytesText } from '../../../common/text/amounts.ts';
import {
  INDEX_HEADINGS,
  indexCountOf,
  type IndexRow,
  indexRowsOf,
} from '../../../status/text/indexes-text.ts';
import { listOf, argOf } from '../../replies.ts';
import { useAsked } from '../../io/requests.ts';
import { runOne } from '../../io/commands.ts';
import { compareKeys } from '../../keys.ts';
import { Table } from '../../parts/report-page.tsx';
import { ErrorMessage } from '../../parts/widgets.tsx';
import { amount, grouped } from '../../state-text.ts';
import { QueryForm } from './query-form.tsx';

export function Indexes({ status }: { readonly status: Status | undefined }) {
  const rows = (status ? indexRowsOf(status) : []).toSorted((a, b) =>
    compareKeys(a.index.name, b.index.name),
  );
  const count = status ? indexCountOf(status) : 0;
  // The names come from FT._LIST, because the status lists only some indexes, and truncates long names.
  const { value: names, error } = useAsked(
    async () =>
      listOf(await runOne(['FT._LIST']))
        .map(argOf)
        .sort(compareKeys),
    [count, rows.map(({ index }) => index.name).join()],
  );
  return (
    <main class="page report">
      <h2>
        Search <small>{status && amount(count, 'index', 'indexes')}</small>
      </h2>
      <ErrorMessage text={error} />
      {names && <QueryForm names={names} />}
      {rows.length > 0 && (
        <Table label="Indexes" headings={INDEX_HEADINGS}>
          {rows.map((row) => (
            <Line key={row.index.name} {...row} />
          ))}
        </Table>
      )}
      {count > rows.length && <p class="soft">{grouped(count - rows.length)} more are not listed.</p>}
    </main>
  );
}

const Line = ({ index, stateText }: IndexRow) => (
  <tr>
    <td class="key">{index.name}</td>
    <td>{grouped(index.documents)}</td>
    <td>{bytesText(index.bytes)}</td>
    <td>
      {grouped(index.failures)} <span class="soft">{index.lastFailure}</span>
    </td>
    <td>{stateText}</td>
  </tr>
);
