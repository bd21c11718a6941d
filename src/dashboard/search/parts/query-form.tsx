/** A form that runs FT.SEARCH with the logged-in user's permissions, and shows the first results. */
import { useState } from 'preact/hooks';

import { useAction, useAsked } from '../../io/requests.ts';
import { runOne } from '../../io/commands.ts';
import { bytesOf, shown } from '../../keys.ts';
import { Table } from '../../parts/report-page.tsx';
import { Form, ErrorMessage } from '../../parts/widgets.tsx';
import { amount } from '../../state-text.ts';
import { type Hit, type Results, resultsIn, schemaIn } from '../replies.ts';

const VALUE_BYTES_MAX = 4_096;

export function QueryForm({ names }: { readonly names: readonly string[] }) {
  const [chosen, choose] = useState<string>();
  const [query, type] = useState('');
  const [dialect, setDialect] = useState('2');
  const [found, setFound] = useState<Results & { index: string }>();
  const { start, isRunning, error } = useAction();
  const index = names.find((name) => name === chosen) ?? names[0];
  if (index === undefined) return <p class="soft">FT.CREATE makes an index of hashes or JSON documents.</p>;
  const search = async (): Promise<void> => {
    setFound(undefined);
    const command = ['FT.SEARCH', index, bytesOf(query.trim() || '*'), 'WITHSCORES', 'DIALECT', dialect];
    setFound({ index, ...resultsIn(await runOne(command, { cutAt: VALUE_BYTES_MAX })) });
  };
  return (
    <>
      <Form class="tools query" onSubmit={() => start(search)}>
        <select
          aria-label="Index"
          value={index}
          onChange={({ currentTarget }) => choose(currentTarget.value)}
        >
          {names.map((name) => (
            <option key={name} value={name}>
              {shown(name)}
            </option>
          ))}
        </select>
        <input
          class="key"
          aria-label="Query"
          placeholder="word @tag:{value} @number:[1 10]"
          spellcheck={false}
          value={query}
          onInput={({ currentTarget }) => type(currentTarget.value)}
        />
        <select
          aria-label="Dialect"
          value={dialect}
          onChange={({ currentTarget }) => setDialect(currentTarget.value)}
        >
          {['1', '2', '3', '4'].map((one) => (
            <option key={one} value={one}>
              Dialect {one}
            </option>
          ))}
        </select>
        <button aria-busy={isRunning}>Search</button>
      </Form>
      <Schema key={index} index={index} />
      <ErrorMessage text={error} />
      {found?.index === index && <Hits {...found} />}
    </>
  );
}

function Schema({ index }: { readonly index: string }) {
  const { value, error } = useAsked(async () => schemaIn(await runOne(['FT.INFO', index])), []);
  return <div class="soft key">{error ?? value?.join(' · ')}</div>;
}

const Hits = ({ total, hits }: Results) => (
  <>
    <div role="status">
      {amount(total, 'document matches', 'documents match')}
      {total > hits.length && `; these are the first ${hits.length}`}
    </div>
    {hits.length > 0 && (
      <Table label="Results" headings={['Key', 'Score', 'Document']}>
        {hits.map((hit) => (
          <Line key={hit.key} hit={hit} />
        ))}
      </Table>
    )}
  </>
);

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
