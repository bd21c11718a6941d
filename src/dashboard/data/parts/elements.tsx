/** A paged table of a collection's elements. Clicking a row opens a dialog to edit or delete the element. */
import { useState } from 'preact/hooks';

import { bytesText } from '../../../common/text/amounts.ts';
import { inGroupsOf, isCut, shownName, shownText, type Text } from '../../replies.ts';
import { useAction, useAsked } from '../../io/requests.ts';
import { bytesOf } from '../../keys.ts';
import { dateAndTime } from '../../io/clock.ts';
import { ErrorMessage } from '../../parts/widgets.tsx';
import { markOf } from '../edit.ts';
import { readPage, type ReadRow, wholeRow, withExpiries } from '../io/elements.ts';
import type { Chosen, Kind } from '../kind.ts';
import { cellOf } from '../kinds.ts';
import { timeInId } from '../stream.ts';
import { ElementDialog } from './element-dialog.tsx';
import { NAMES, type ValueProps } from './fields.tsx';
import { FIRST_PAGE, Pager, Search, type Shown } from './paging.tsx';

interface ElementsProps extends ValueProps {
  readonly kind: Kind;
}

export function Elements({ located, kind, facts, isReadOnly, onChanged }: ElementsProps) {
  const { database, key } = located;
  const [place, go] = useState(FIRST_PAGE);
  const [opened, open] = useState<{ readonly chosen?: Chosen }>();
  const opening = useAction(facts);
  const {
    value: page,
    error,
    isWaiting,
  } = useAsked(async (): Promise<Shown<ReadRow>> => {
    const reader = kind.reader(key, bytesOf(place.search), facts.size);
    const from = place.trail.at(-1) ?? reader.first;
    const { rows, next } = await readPage(database, reader, from);
    return { rows: await withExpiries(located, kind, rows), next, manner: reader.manner, from, place };
  }, [place, facts]);
  const onOpen = (row: ReadRow, rows: readonly ReadRow[]): void =>
    opening.start(async () => {
      const [whole = row] = await withExpiries(located, kind, [await wholeRow(database, row)]);
      open({ chosen: { row: whole, rows, size: facts.size } });
    });
  return (
    <>
      <Search hint={kind.searchHint} go={go}>
        <span class="gap" />
        <button type="button" class="main" hidden={isReadOnly} onClick={() => open({})}>
          Add {kind.units[0]}
        </button>
      </Search>
      <ErrorMessage text={error ?? opening.error} />
      {page && (
        <>
          <div class="rows" key={`${page.place.search} ${page.from}`} aria-busy={isWaiting}>
            <Table kind={kind} rows={page.rows} onOpen={(row) => onOpen(row, page.rows)} />
          </div>
          <Pager page={page} size={facts.size} go={go} />
        </>
      )}
      {opened && (
        <ElementDialog
          located={located}
          kind={kind}
          chosen={opened.chosen}
          isReadOnly={isReadOnly}
          onChanged={onChanged}
          onClose={() => open(undefined)}
        />
      )}
    </>
  );
}

interface TableProps {
  readonly kind: Kind;
  readonly rows: readonly ReadRow[];
  readonly onOpen: (row: ReadRow) => void;
}

function Table({ kind: { id, columns, hasPairs }, rows, onOpen }: TableProps) {
  const hasIds = rows[0]?.id !== undefined;
  const hasTimes = rows.some((row) => expiryText(row) !== '');
  return (
    <table aria-label="Elements">
      <thead>
        <tr>
          {hasIds ? <th class={hasPairs ? 'id long' : 'id'}>{id}</th> : undefined}
          {(hasPairs ? ['Fields'] : columns).map((name) => (
            <th key={name} class={name.toLowerCase()}>
              {name}
            </th>
          ))}
          {hasTimes ? <th class="score">Expires</th> : undefined}
          <th class="action" />
        </tr>
      </thead>
      <tbody>
        {rows.map((row) => (
          <tr key={`${row.id ?? ''} ${markOf(row.cells[0])}`} onClick={() => onOpen(row)}>
            {hasIds ? <Id id={row.id} /> : undefined}
            {hasPairs ? (
              <Pairs cells={row.cells} />
            ) : (
              columns.map((name, column) => (
                <td key={name} class="key">
                  <Cell text={cellOf(name, row.cells[column] ?? '')} isName={NAMES.has(name)} />
                </td>
              ))
            )}
            {hasTimes ? <td class="soft">{expiryText(row)}</td> : undefined}
            <OpenCell />
          </tr>
        ))}
      </tbody>
    </table>
  );
}

/** The Swedish locale formats dates as in ISO 8601. */
const expiryText = ({ expiresAt = 0 }: ReadRow): string =>
  expiresAt > 0 ? new Date(expiresAt).toLocaleString('sv') : '';

/** A click anywhere opens a row. This button lets the keyboard do so, too. */
export const OpenCell = () => (
  <td>
    <button class="soft">Open</button>
  </td>
);

export const Cell = ({ text, isName = false }: { readonly text: Text; readonly isName?: boolean }) => (
  <>
    {isCut(text) ? <small class="cut">{bytesText(text.bytes)}</small> : undefined}
    <bdi>{isName ? shownName(text) : shownText(text)}</bdi>
  </>
);

/** The maximum number of field-value pairs rendered per row. More would not be visible anyway. */
const PAIRS_SHOWN = 12;

const Pairs = ({ cells }: Pick<ReadRow, 'cells'>) => (
  <td class="key">
    {inGroupsOf(2, cells.slice(0, 2 * PAIRS_SHOWN)).map(([field = '', value = ''], at) => (
      <span key={at} class="pair">
        <span class="soft">
          <Cell text={field} isName />
        </span>{' '}
        <Cell text={value} />{' '}
      </span>
    ))}
  </td>
);

function Id({ id = '' }: { readonly id: string | undefined }) {
  const at = timeInId(id);
  return (
    <td class="key soft">
      {id}
      {at !== undefined && <time>{dateAndTime(at)}</time>}
    </td>
  );
}
