/** The fields of an index, and the pages of a query's results. FT.SEARCH runs with the logged-in user's permissions. */
import { useState } from 'preact/hooks';

import { PAGE_ROWS } from '../../data/kind.ts';
import { FIRST_PAGE, type PagePosition, Pager, type Shown } from '../../data/parts/paging.tsx';
import { runOne } from '../../io/commands.ts';
import { useAsked } from '../../io/requests.ts';
import { bytesOf } from '../../keys.ts';
import { Table } from '../../parts/report-page.tsx';
import { ErrorMessage } from '../../parts/widgets.tsx';
import { amount } from '../../state-text.ts';
import { hintsFor } from '../hints.ts';
import { type Hit, resultsIn, schemaIn } from '../replies.ts';
import { syntaxHintsFor } from '../syntax-hints.ts';

const VALUE_BYTES_MAX = 4_096;

export interface Query {
  readonly index: string;
  readonly text: string;
  readonly dialect: string;
  /** Counts the searches, so that the same query can be run again. */
  readonly number: number;
}

export function QueryResults({
  index,
  query,
}: {
  readonly index: string;
  readonly query: Query | undefined;
}) {
  const { value: schema, error } = useAsked(async () => schemaIn(await runOne(['FT.INFO', index])), [query]);
  const hints = query && schema ? hintsFor(query.text, schema) : [];
  return (
    <>
      <div class="soft key">{error ?? schema?.map(({ name, type }) => `@${name} ${type}`).join(' · ')}</div>
      <Hints hints={hints} />
      {query && <Hits key={query.number} query={query} />}
    </>
  );
}

const Hints = ({ hints }: { readonly hints: readonly string[] }) => (
  <>
    {hints.map((hint) => (
      <p key={hint} role="note">
        <b>{hint}</b>
      </p>
    ))}
  </>
);

async function search(
  { index, text, dialect }: Query,
  place: PagePosition,
): Promise<Shown<Hit> & { total: number }> {
  const from = place.trail.at(-1) ?? '0';
  const options = ['WITHSCORES', 'LIMIT', from, `${PAGE_ROWS}`, 'DIALECT', dialect];
  const reply = await runOne(['FT.SEARCH', index, bytesOf(text), ...options], { cutAt: VALUE_BYTES_MAX });
  const { total, hits } = resultsIn(reply);
  // A reply with large documents is truncated, so the next page begins after the last one that has arrived.
  const end = Number(from) + hits.length;
  const next = hits.length > 0 && end < total ? `${end}` : undefined;
  return { total, rows: hits, next, manner: 'indexed', from, place };
}

function Hits({ query }: { readonly query: Query }) {
  const [place, go] = useState(FIRST_PAGE);
  const { value: page, error } = useAsked(() => search(query, place), [place]);
  if (error !== undefined)
    return (
      <>
        <ErrorMessage text={error} />
        {error.includes('Syntax error') && <Hints hints={syntaxHintsFor(query.text)} />}
      </>
    );
  if (page === undefined) return <div class="soft">Searching…</div>;
  return (
    <>
      <div role="status">{amount(page.total, 'document matches', 'documents match')}</div>
      {page.total > page.rows.length && <Pager page={page} size={page.total} go={go} />}
      {page.rows.length > 0 && (
        <Table label="Results" headings={['Key', 'Score', 'Document']}>
          {page.rows.map((hit) => (
            <Line key={hit.key} hit={hit} />
          ))}
        </Table>
      )}
    </>
  );
}

function Line({ hit: { key, score, content } }: { readonly hit: Hit }) {
  const [isOpen, open] = useState(false);
  return (
    <tr>
      <td class="key">
        <bdi>{key}</bdi>
      </td>
      <td>{Number(score.toPrecision(4))}</td>
      <td class="key wide">
        <button aria-expanded={isOpen} onClick={() => open(!isOpen)}>
          <bdi>{isOpen ? content : content.replaceAll('\n', ' · ')}</bdi>
        </button>
      </td>
    </tr>
  );
}
