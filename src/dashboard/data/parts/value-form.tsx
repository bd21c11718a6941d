/** One key: where it is, its value, and when it expires. Also a new key. */
import { useEffect, useState } from 'preact/hooks';

import { bytesText } from '../../../common/text/amounts.ts';
import { messageOf } from '../../../common/util/thrown.ts';
import { hueOf, type Theme } from '../../hues.ts';
import {
  type Change,
  deleteKey,
  EDITED_BYTES_MAX,
  isString,
  readValue,
  type Value,
  writeValue,
} from '../io/keyspace.ts';
import { bytesOf, partitionOfKey, shown } from '../../keys.ts';
import type { Scene } from '../../scene.ts';
import { type Draft, draftOf, valueOf } from '../value-draft.ts';
import { placeText, slotsText } from '../../words.ts';

export interface ValueFormProps {
  readonly scene: Scene;
  readonly theme: Theme;
  /** Undefined for a new key. */
  readonly name: string | undefined;
  /** The key was written, or deleted (undefined). */
  readonly onChanged: (key: string | undefined) => void;
}

export function ValueForm({ scene, theme, name, onChanged }: ValueFormProps) {
  const [newName, setNewName] = useState('');
  const key = name ?? bytesOf(newName);
  const editor = useEditor(key, name === undefined, onChanged);
  const { value, draft, setDraft, expiry, setExpiry, said, save, remove } = editor;
  const isFixed = value !== undefined && (!isString(value) || value.bytes > EDITED_BYTES_MAX);
  return (
    <form
      class="value"
      onSubmit={(event) => {
        event.preventDefault();
        save();
      }}
    >
      {name === undefined ? (
        <input
          placeholder="Name of the new key"
          aria-label="Name of the new key"
          required
          value={newName}
          onInput={({ currentTarget }) => setNewName(currentTarget.value)}
        />
      ) : (
        <h2 class="key">{shown(key)}</h2>
      )}
      {key === '' ? undefined : <Place scene={scene} theme={theme} name={key} />}
      <textarea
        aria-label="Value"
        spellcheck={false}
        readOnly={isFixed}
        value={draft.text}
        onInput={({ currentTarget }) => setDraft({ ...draft, text: currentTarget.value })}
      />
      <p class="soft">{factsText(value, draft)}</p>
      <div class="row">
        <Expiry value={expiry ?? secondsLeft(value)} onChange={setExpiry} />
        {name === undefined ? undefined : <Delete onDelete={remove} />}
        <button class="main" disabled={isFixed}>
          Save
        </button>
      </div>
      {said === undefined ? undefined : <output>{said}</output>}
    </form>
  );
}

interface Editor {
  readonly value: Value | undefined;
  readonly draft: Draft;
  readonly setDraft: (draft: Draft) => void;
  /** As typed; undefined: not touched. */
  readonly expiry: string | undefined;
  readonly setExpiry: (seconds: string) => void;
  /** What became of the last attempt. */
  readonly said: string | undefined;
  readonly save: () => void;
  readonly remove: () => void;
}

const EMPTY: Draft = { form: 'text', text: '' };

function useEditor(key: string, isNew: boolean, onChanged: ValueFormProps['onChanged']): Editor {
  const [value, setValue] = useState<Value>();
  const [draft, setDraft] = useState(EMPTY);
  const [expiry, setExpiry] = useState<string>();
  const [said, say] = useState<string>();
  const attempt = (what: () => Promise<void>): void => {
    what().catch((error: unknown) => say(messageOf(error)));
  };
  const load = async (): Promise<void> => {
    const read = isNew ? undefined : await readValue(key);
    if (read === undefined) return say(isNew ? undefined : 'This key is gone.');
    setValue(read);
    setDraft(draftOf(read.start));
  };
  const save = async (): Promise<void> => {
    const bytes = valueOf(draft);
    if (bytes === undefined) return say(WRONG_ESCAPE);
    const isWritten = await writeValue({ key, value: bytes, isNew, expiry: expiryOf(expiry, isNew) });
    if (!isWritten)
      return say(isNew ? 'There is such a key already.' : 'This key is gone. Nothing was written.');
    setExpiry(undefined);
    await load();
    say('Saved.');
    onChanged(key);
  };
  const remove = async (): Promise<void> => {
    await deleteKey(key);
    onChanged(undefined);
  };
  useEffect(() => attempt(load), [isNew]);
  return {
    value,
    draft,
    setDraft,
    expiry,
    setExpiry,
    said,
    save: () => attempt(save),
    remove: () => attempt(remove),
  };
}

const WRONG_ESCAPE = 'After a backslash comes n, r, t, another backslash, or x and two digits.';

const Expiry = ({
  value,
  onChange,
}: {
  readonly value: string;
  readonly onChange: (seconds: string) => void;
}) => (
  <label>
    Expires in{' '}
    <input
      type="number"
      min={1}
      placeholder="never"
      value={value}
      onInput={({ currentTarget }) => onChange(currentTarget.value)}
    />{' '}
    s
  </label>
);

/** Untouched, it stays as it is. */
function expiryOf(typed: string | undefined, isNew: boolean): Change['expiry'] {
  if (typed === undefined) return isNew ? 'never' : 'keep';
  return typed === '' ? 'never' : Number(typed);
}

const secondsLeft = (value: Value | undefined): string =>
  value === undefined || value.ttlMs < 0 ? '' : `${Math.ceil(value.ttlMs / 1_000)}`;

function factsText(value: Value | undefined, { form }: Draft): string {
  if (value === undefined) return '';
  if (!isString(value))
    return `A ${value.type} of about ${bytesText(value.bytes)}. Only strings are shown and changed here.`;
  if (value.bytes > EDITED_BYTES_MAX)
    return `The first ${bytesText(EDITED_BYTES_MAX)} of ${bytesText(value.bytes)}: too long to be changed here.`;
  const forms = { text: '', json: ', JSON', escaped: ', binary: \\x00 stands for one byte' };
  return `${bytesText(value.bytes)}${forms[form]}`;
}

function Place({
  scene,
  theme,
  name,
}: {
  readonly scene: Scene;
  readonly theme: Theme;
  readonly name: string;
}) {
  const partition = partitionOfKey(name, scene.settings.partitions);
  const owner = scene.rows[partition]?.members[0];
  return (
    <p class="place">
      <i class="dot" style={{ background: hueOf(scene, theme, owner) }} /> {placeText(scene, partition)}{' '}
      <small>{slotsText(scene, partition)}</small>
    </p>
  );
}

function Delete({ onDelete }: { readonly onDelete: () => void }) {
  const [isAsked, ask] = useState(false);
  if (!isAsked)
    return (
      <button type="button" onClick={() => ask(true)}>
        Delete…
      </button>
    );
  return (
    <span class="ask">
      Delete it for good?{' '}
      <button type="button" onClick={() => ask(false)}>
        Keep
      </button>{' '}
      <button type="button" class="danger" onClick={onDelete}>
        Delete
      </button>
    </span>
  );
}
