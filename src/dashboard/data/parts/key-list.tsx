/** Lists the keys of a database that match a prefix or pattern. Keys with a common `prefix:` are shown as a folder. */
import { useEffect, useMemo, useState } from 'preact/hooks';

import { bytesText } from '../../../common/text/amounts.ts';
import { messageOf } from '../../../common/util/thrown.ts';
import { useAsked } from '../../io/requests.ts';
import { useTabState } from '../../io/tab-state.ts';
import {
  bytesOf,
  expiryText,
  flatLevel,
  isPattern,
  type Level,
  levelOf,
  patternOf,
  prefixPattern,
  shown,
} from '../../keys.ts';
import { Headings, ErrorMessage } from '../../parts/widgets.tsx';
import { shownText } from '../../replies.ts';
import { amount, grouped } from '../../state-text.ts';
import { type Facts, factsOf, findKeys, type FoundKeys, unitsOf } from '../io/keyspace.ts';
import { Type } from './fields.tsx';

const SHOWN = 100;
const TYPING_MS = 200;
const AGAIN_MS = 1_000;

interface KeyListProps {
  readonly database: number;
  /** Refresh counters: `listings` changes when keys were added or deleted, and `edits` when a value has changed. */
  readonly listings: number;
  readonly edits: number;
  readonly opened: string | undefined;
  readonly onOpen: (key: string) => void;
  /** Undefined if the user may not add keys. */
  readonly onNew: (() => void) | undefined;
  readonly onReload: () => void;
  readonly children: preact.ComponentChildren;
}

/**
 * The state of the search field. `pattern` and `prefix` cannot always be derived from `typed`, because a folder's name
 * may be binary, or contain glob characters.
 */
interface Search {
  readonly typed: string;
  readonly pattern: string;
  /** The literal key prefix, or undefined if the user typed a glob pattern. */
  readonly prefix: string | undefined;
}

const searchFor = (typed: string): Search => ({
  typed,
  pattern: patternOf(bytesOf(typed)),
  prefix: isPattern(typed) ? undefined : bytesOf(typed),
});

export function KeyList(props: KeyListProps) {
  const { database, listings, onNew, onReload, children } = props;
  const [{ typed, pattern, prefix }, search] = useTabState('key-search', searchFor(''));
  const onFolder = (name: string): void =>
    search({ typed: shownText(name), pattern: prefixPattern(name), prefix: name });
  const { found, error, more } = useKeys(database, { typed, pattern, prefix }, listings);
  const level = useMemo(
    () => (prefix === undefined ? flatLevel(found?.keys ?? []) : levelOf(found?.keys ?? [], prefix)),
    [found, prefix],
  );
  return (
    <section class="keys" aria-label="Keys">
      <div class="tools">
        {children}
        <input
          type="search"
          value={typed}
          placeholder="Prefix or pattern"
          aria-label="Keys that begin with this, or match this pattern"
          onInput={({ currentTarget }) => search(searchFor(currentTarget.value))}
          onKeyDown={({ key, isComposing }) => key === 'Enter' && !isComposing && onReload()}
        />
        {onNew && <button onClick={onNew}>New key</button>}
      </div>
      <Path prefix={prefix ?? ''} onOpen={onFolder} />
      <ErrorMessage text={error} />
      <Keys
        {...props}
        key={`${database} ${pattern}`}
        level={level}
        isWhole={found?.cursor === undefined}
        onFolder={onFolder}
        summaryWithout={(gone) =>
          error === undefined && <Summary found={found} gone={gone} onMore={more} onReload={onReload} />
        }
      />
    </section>
  );
}

interface SummaryProps extends Pick<KeyListProps, 'onReload'> {
  readonly found: FoundKeys | undefined;
  /** How many of the keys that were found no longer exist. */
  readonly gone: number;
  readonly onMore: () => void;
}

const Summary = ({ found, gone, onMore, onReload }: SummaryProps) => (
  <p class="soft" role="status">
    {found === undefined ? 'Looking for keys…' : completeness(found, gone)}{' '}
    {found?.cursor === undefined ? undefined : <button onClick={onMore}>Scan more</button>}{' '}
    {found && <button onClick={onReload}>Scan again</button>}
  </p>
);

const completeness = ({ keys, cursor }: FoundKeys, gone: number): string =>
  `${amount(keys.length - gone, 'key', 'keys')} found${cursor === undefined ? '.' : ' so far. This list is not complete.'}`;

interface Keyspace {
  readonly found?: FoundKeys | undefined;
  readonly error?: string;
}

/** Lists keys when the user stops typing, and after each change. Retries while the cluster answers with an error. */
function useKeys(
  database: number,
  { typed, pattern, prefix }: Search,
  listings: number,
): Keyspace & { readonly more: () => void } {
  const question = `${database} ${pattern}`;
  const [state, set] = useState<Keyspace & { readonly question?: string }>({});
  const [further, goOn] = useState<FoundKeys>();
  const known = state.question === question ? state : {};
  useEffect(() => {
    let isWanted = true;
    let timer: ReturnType<typeof setTimeout>;
    const before = further === known.found ? further : undefined;
    const look = async (): Promise<void> => {
      try {
        const { keys, cursor } = await findKeys(database, pattern, before?.cursor, prefix);
        if (isWanted)
          set({ question, found: { keys: [...new Set([...(before?.keys ?? []), ...keys])], cursor } });
      } catch (thrown) {
        if (!isWanted) return;
        const error = messageOf(thrown);
        set({ question, found: before, error });
        if (!error.startsWith('NOPERM ')) timer = setTimeout(() => void look(), AGAIN_MS);
      }
    };
    timer = setTimeout(() => void look(), typed === '' ? 0 : TYPING_MS);
    return () => {
      isWanted = false;
      clearTimeout(timer);
    };
  }, [question, prefix, listings, further]);
  return { ...known, more: () => goOn(known.found) };
}

/** Breadcrumbs for the current folder. */
function Path({ prefix, onOpen }: { readonly prefix: string; readonly onOpen: (prefix: string) => void }) {
  const parts = [...prefix.matchAll(/[^:]*:/g)];
  if (parts.length === 0) return undefined;
  return (
    <p class="path">
      <button onClick={() => onOpen('')}>All keys</button>
      {parts.map(({ 0: name, index }) => (
        <button key={index} onClick={() => onOpen(prefix.slice(0, index + name.length))}>
          {shown(name)}
        </button>
      ))}
    </p>
  );
}

interface KeysProps extends KeyListProps {
  readonly level: Level;
  /** Whether the scan has covered all keys of the database. */
  readonly isWhole: boolean;
  readonly onFolder: (prefix: string) => void;
  /** Renders the line below the list, given how many of the listed keys no longer exist. */
  readonly summaryWithout: (gone: number) => preact.ComponentChildren;
}

function Keys({ database, edits, level, isWhole, opened, onOpen, onFolder, summaryWithout }: KeysProps) {
  const [count, show] = useState(SHOWN);
  const folders = level.folders.slice(0, count);
  const keys = level.keys.slice(0, count - folders.length);
  const { value: facts } = useAsked(async () => {
    const all = await factsOf(database, keys);
    return new Map(keys.map((key, at) => [key, all[at]]));
  }, [level, count, edits]);
  const left = level.folders.length + level.keys.length - count;
  const gone = keys.filter((key) => facts?.has(key) === true && facts.get(key) === undefined).length;
  return (
    <>
      <div class="card rows">
        <table>
          <Headings names={['Key', 'Type', 'Size', 'Expires']} />
          <tbody>
            {folders.map(({ prefix, keys: inside }) => (
              <tr key={`folder ${prefix}`} class="folder" onClick={() => onFolder(prefix)}>
                <Name text={shown(prefix)} />
                <td />
                <td colSpan={2}>
                  {grouped(inside)}
                  {isWhole ? '' : ' or more'} keys
                </td>
              </tr>
            ))}
            {keys.map((key) => (
              <tr key={`key ${key}`} class={key === opened ? 'open' : ''} onClick={() => onOpen(key)}>
                <Name text={shown(key)} />
                {facts?.has(key) === true ? <FactCells facts={facts.get(key)} /> : <td colSpan={3} />}
              </tr>
            ))}
          </tbody>
        </table>
        {left > 0 ? (
          <button class="more" onClick={() => show(count + SHOWN)}>
            Show {Math.min(SHOWN, left)} more
          </button>
        ) : undefined}
      </div>
      {summaryWithout(gone)}
    </>
  );
}

/** How many final characters of a long name are always shown. The end often says more than the middle. */
const END = 12;
const START = 200;

function Name({ text }: { readonly text: string }) {
  // Do not split a surrogate pair.
  const at = Math.max(0, text.length - END - (/[\udc00-\udfff]/.test(text.at(-END) ?? '') ? 1 : 0));
  return (
    <td title={text.slice(0, START)}>
      <button class="key" aria-label={text.slice(0, START)}>
        <span>{text.slice(0, Math.min(at, START))}</span>
        {text.slice(at)}
      </button>
    </td>
  );
}

const FactCells = ({ facts }: { readonly facts: Facts | string | undefined }) =>
  typeof facts === 'object' ? (
    <>
      <td>
        <Type type={facts.type} />
      </td>
      <td>{unitsOf(facts.type) ? grouped(facts.size) : bytesText(facts.size)}</td>
      <td>{expiryText(facts.ttlMs)}</td>
    </>
  ) : (
    <td colSpan={3} class="soft" title={facts}>
      {facts ?? 'gone'}
    </td>
  );
