/** The data browser: keys by prefix or pattern, in folders, and the value of one of them. */
import { useEffect, useState } from 'preact/hooks';

import { bytesText, counted } from '../../../common/text/amounts.ts';
import { messageOf } from '../../../common/util/thrown.ts';
import { hueOf, type Theme } from '../../hues.ts';
import { countKeys, type Facts, factsOf, findKeys, type Found, isString } from '../io/keyspace.ts';
import {
  bytesOf,
  expiryText,
  flatLevel,
  isPattern,
  type Level,
  levelOf,
  partitionOfKey,
  shown,
} from '../../keys.ts';
import type { Scene } from '../../scene.ts';
import { grouped } from '../../words.ts';
import { ValueForm } from './value-form.tsx';

export interface DataProps {
  readonly scene: Scene;
  readonly theme: Theme;
}

const SHOWN = 200;
const TYPING_MS = 200;
const AGAIN_MS = 1_000;

/** What is open beside the list. Without a name it is a new key. */
interface Opened {
  readonly name: string | undefined;
}

export function Data({ scene, theme }: DataProps) {
  const [opened, open] = useState<Opened>();
  const [changes, setChanges] = useState(0);
  const onChanged = (key: string | undefined): void => {
    setChanges((before) => before + 1);
    open(key === undefined ? undefined : { name: key });
  };
  return (
    <main class="data">
      <KeyList scene={scene} theme={theme} changes={changes} opened={opened} open={open} />
      <aside>
        {opened === undefined ? (
          <p class="soft">Select a key to see its value, owner and expiry.</p>
        ) : (
          <ValueForm
            key={opened.name ?? NEW}
            scene={scene}
            theme={theme}
            name={opened.name}
            onChanged={onChanged}
          />
        )}
      </aside>
    </main>
  );
}

/** No key has this name, because its characters are bytes. */
const NEW = '\uffff';

interface KeyListProps extends DataProps {
  /** The number of changes so far: after each, the list is out of date. */
  readonly changes: number;
  readonly opened: Opened | undefined;
  readonly open: (opened: Opened) => void;
}

function KeyList({ scene, theme, changes, opened, open }: KeyListProps) {
  const [typed, type] = useState('');
  const { found, total, error, more } = useKeys(typed, changes);
  const keys = found?.keys ?? [];
  const level = isPattern(typed) ? flatLevel(keys) : levelOf(keys, bytesOf(typed));
  return (
    <section aria-label="Keys">
      <div class="find">
        <input
          type="search"
          value={typed}
          placeholder="Beginning of a key, or a pattern such as *:42"
          aria-label="Keys that begin with this, or match this pattern"
          onInput={({ currentTarget }) => type(currentTarget.value)}
        />
        <button onClick={() => open({ name: undefined })}>New key</button>
      </div>
      <Path typed={typed} onOpen={type} />
      {error === undefined ? undefined : <p class="refusal">{error}</p>}
      <Keys
        scene={scene}
        theme={theme}
        level={level}
        opened={opened?.name}
        isWhole={found?.cursor === undefined}
        open={(name) => open({ name })}
        onFolder={type}
      />
      {error === undefined ? (
        <p class="soft" role="status">
          {found === undefined ? 'Looking for keys…' : completeness(found, total)}{' '}
          {found?.cursor === undefined ? undefined : <button onClick={more}>Look at more</button>}
        </p>
      ) : undefined}
    </section>
  );
}

function completeness({ keys, cursor }: Found, total: number | undefined): string {
  const found = `${counted(keys.length, 'key', 'keys')} found`;
  const all = total === undefined ? '' : ` · ${grouped(total)} in all`;
  return cursor === undefined ? `${found}${all}.` : `${found} so far${all}. This list is not complete.`;
}

interface Keyspace {
  readonly found: Found | undefined;
  readonly total: number | undefined;
  readonly error: string | undefined;
  readonly more: () => void;
}

/** Looks for keys when the user stops typing, and after each change; and again while the cluster cannot say. */
function useKeys(typed: string, changes: number): Keyspace {
  const [state, set] = useState<Omit<Keyspace, 'more'>>({
    found: undefined,
    total: undefined,
    error: undefined,
  });
  /** Returns whether it has found out. */
  const find = async (before: Found | undefined, isWanted: () => boolean): Promise<boolean> => {
    try {
      const [next, total] = [await findKeys(bytesOf(typed), before?.cursor), await countKeys()];
      const keys = [...new Set([...(before?.keys ?? []), ...next.keys])];
      if (isWanted()) set({ found: { ...next, keys }, total, error: undefined });
      return true;
    } catch (thrown) {
      if (isWanted()) set({ found: before, total: undefined, error: messageOf(thrown) });
      return false;
    }
  };
  useEffect(() => {
    let isWanted = true;
    let timer: ReturnType<typeof setTimeout>;
    const lookIn = (ms: number): void => {
      timer = setTimeout(() => void look(), ms);
    };
    const look = async (): Promise<void> => {
      if (!(await find(undefined, () => isWanted)) && isWanted) lookIn(AGAIN_MS);
    };
    lookIn(TYPING_MS);
    return () => {
      isWanted = false;
      clearTimeout(timer);
    };
  }, [typed, changes]);
  return { ...state, more: () => void find(state.found, () => true) };
}

/** The folders that lead to the present one. */
function Path({ typed, onOpen }: { readonly typed: string; readonly onOpen: (prefix: string) => void }) {
  const parts = isPattern(typed) ? [] : [...typed.matchAll(/[^:]*:/g)];
  if (parts.length === 0) return undefined;
  return (
    <p class="path">
      <button onClick={() => onOpen('')}>All keys</button>
      {parts.map(({ 0: name, index }) => (
        <button key={index} onClick={() => onOpen(typed.slice(0, index + name.length))}>
          {name}
        </button>
      ))}
    </p>
  );
}

interface KeysProps extends DataProps {
  readonly level: Level;
  /** Whether all keys were looked at. */
  readonly isWhole: boolean;
  readonly opened: string | undefined;
  readonly open: (key: string) => void;
  readonly onFolder: (prefix: string) => void;
}

function Keys({ scene, theme, level, isWhole, opened, open, onFolder }: KeysProps) {
  const [count, show] = useState(SHOWN);
  const keys = level.keys.slice(0, count);
  const facts = useFacts(keys);
  const ownerOf = (key: string): string | undefined =>
    scene.rows[partitionOfKey(key, scene.settings.partitions)]?.members[0];
  return (
    <>
      <table>
        <thead>
          <tr>
            {['Key', 'Owner', 'Size', 'Expires'].map((name) => (
              <th key={name}>{name}</th>
            ))}
          </tr>
        </thead>
        <tbody>
          {level.folders.map(({ prefix, keys: inside }) => (
            <tr key={prefix} class="folder" onClick={() => onFolder(shown(prefix))}>
              <td>
                <Name text={shown(prefix)} />
              </td>
              <td colSpan={3}>
                {grouped(inside)}
                {isWhole ? '' : ' or more'} keys
              </td>
            </tr>
          ))}
          {keys.map((key) => (
            <tr key={key} class={key === opened ? 'open' : ''} onClick={() => open(key)}>
              <td title={shown(key)}>
                <Name text={shown(key)} />
              </td>
              <td>
                <i class="dot" style={{ background: hueOf(scene, theme, ownerOf(key)) }} />{' '}
                {ownerOf(key) ?? 'none'}
              </td>
              <td>{factText(facts.get(key), sizeText)}</td>
              <td>{factText(facts.get(key), ({ ttlMs }) => expiryText(ttlMs))}</td>
            </tr>
          ))}
        </tbody>
      </table>
      {level.keys.length > count ? (
        <button onClick={() => show(count + SHOWN)}>
          Show {Math.min(SHOWN, level.keys.length - count)} more
        </button>
      ) : undefined}
    </>
  );
}

/** The end of a long name often says more than its middle, so it is never left out. */
const END = 18;

const Name = ({ text }: { readonly text: string }) => (
  <button>
    <span>{text.slice(0, -END)}</span>
    {text.slice(-END)}
  </button>
);

const sizeText = (facts: Facts): string =>
  isString(facts) ? bytesText(facts.bytes) : `${facts.type}, ${bytesText(facts.bytes)}`;

const factText = (facts: Facts | undefined, text: (facts: Facts) => string): string =>
  facts === undefined ? '' : text(facts);

/** Size and expiry of the keys that are shown. */
function useFacts(keys: readonly string[]): ReadonlyMap<string, Facts> {
  const [facts, set] = useState<ReadonlyMap<string, Facts>>(new Map());
  useEffect(() => {
    let isWanted = true;
    void factsOf(keys).then(
      (all) => {
        const known = keys.flatMap((key, index) =>
          all[index] === undefined ? [] : [[key, all[index]] as const],
        );
        if (isWanted) set(new Map(known));
      },
      () => undefined, // The list says what is wrong.
    );
    return () => {
      isWanted = false;
    };
  }, [keys.join('\n')]);
  return facts;
}
