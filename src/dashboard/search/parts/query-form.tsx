/** A form for a query on one of the indexes. */
import { useState } from 'preact/hooks';

import { shown } from '../../keys.ts';
import { Form } from '../../parts/widgets.tsx';
import { type Query, QueryResults } from './query-results.tsx';

export function QueryForm({ names }: { readonly names: readonly string[] }) {
  const [chosen, choose] = useState<string>();
  const [query, type] = useState('');
  const [dialect, setDialect] = useState('2');
  const [sent, send] = useState<Query>();
  const index = names.find((name) => name === chosen) ?? names[0];
  if (index === undefined) return <p class="soft">FT.CREATE makes an index of hashes or JSON documents.</p>;
  const search = (): void =>
    send({ index, text: query.trim() || '*', dialect, number: (sent?.number ?? 0) + 1 });
  return (
    <>
      <Form class="tools query" onSubmit={search}>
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
        <button>Search</button>
      </Form>
      <QueryResults key={index} index={index} query={sent?.index === index ? sent : undefined} />
    </>
  );
}
