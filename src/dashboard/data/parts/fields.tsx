/** The form controls of the data browser. */
import { useState } from 'preact/hooks';

import { WHOLE_BYTES_MAX } from '../../../common/message/console.ts';
import { bytesText } from '../../../common/text/amounts.ts';
import { bytesOf, shown } from '../../keys.ts';
import { isCut, type Text } from '../../replies.ts';
import { type Facts, type Located, typeNameOf } from '../io/keyspace.ts';
import { SCORE } from '../kinds.ts';
import { type Draft, draftOf } from '../value-draft.ts';

/** The props of the components that show the value of a key. */
export interface ValueProps {
  readonly located: Located;
  /** The key's type, size and TTL. Each reload creates a new object, which reruns the effects that depend on it. */
  readonly facts: Facts;
  /** Whether the user may change nothing, so that no change is offered. */
  readonly isReadOnly: boolean;
  readonly onChanged: () => void;
}

export const Type = ({ type }: { readonly type: string }) => (
  <span class={`type ${type}`} title={type}>
    {typeNameOf(type)}
  </span>
);

interface FieldProps {
  readonly name: string;
  readonly draft: Draft;
  /** The value that the server has. */
  readonly stored?: Text | undefined;
  /** Called on each edit. Without it, the field is read-only. */
  readonly onChange: ((draft: Draft) => void) | undefined;
}

const FORMS = { text: '', json: 'JSON', escaped: 'binary: \\x00 stands for one byte' };

/** The labels of what identifies a key or an element. */
export const NAMES: ReadonlySet<string> = new Set(['Name', 'Field', 'Member']);

const HINT_LENGTH_MAX = 200;

/** Says how a name will be listed, if it has characters that its field does not show. */
function hintOf(name: string, { form, text }: Draft): string {
  if (form !== 'text' || !NAMES.has(name) || text === '') return FORMS[form];
  const listed = shown(bytesOf(text));
  return listed === text ? '' : `is ${listed.slice(0, HINT_LENGTH_MAX)}`;
}

/** Enter ends a name, and goes on to the next field. A line break in a name takes Shift and Enter. */
function onNameKey(event: KeyboardEvent & { readonly currentTarget: HTMLTextAreaElement }): void {
  if (event.key !== 'Enter' || event.shiftKey || event.isComposing) return;
  event.preventDefault();
  const fields = [...(event.currentTarget.form?.querySelectorAll('textarea') ?? [])];
  fields[fields.indexOf(event.currentTarget) + 1]?.focus();
}

const LINES_MAX = 16;
const LINE_LENGTH = 70;

/**
 * A labelled text field. It is always a `textarea`, because an `input` would drop line breaks, which even key names may
 * contain.
 */
export function Field({ name, draft, stored, onChange }: FieldProps) {
  const lines = draft.text.split('\n', LINES_MAX).length + Math.floor(draft.text.length / LINE_LENGTH);
  return (
    <label class="field">
      <span>
        {name}{' '}
        <small>
          {isCut(stored)
            ? `the first ${bytesText(WHOLE_BYTES_MAX)} of ${bytesText(stored.bytes)}: too long to be changed here`
            : hintOf(name, draft)}
        </small>
      </span>
      <textarea
        aria-label={name}
        spellcheck={false}
        rows={Math.min(LINES_MAX, lines)}
        required={name === SCORE}
        readOnly={onChange === undefined}
        value={draft.text}
        onKeyDown={NAMES.has(name) ? onNameKey : undefined}
        onInput={({ currentTarget }) => onChange?.({ ...draft, text: currentTarget.value })}
      />
    </label>
  );
}

interface FieldsProps {
  /** The labels, which repeat if there are more drafts than labels. */
  readonly names: readonly string[];
  readonly drafts: readonly Draft[];
  readonly stored?: readonly Text[] | undefined;
  readonly onChange: ((drafts: readonly Draft[]) => void) | undefined;
}

export const Fields = ({ names, drafts, stored, onChange }: FieldsProps) => (
  <>
    {drafts.map((draft, at) => (
      <Field
        key={at}
        name={names[at % names.length] ?? ''}
        draft={draft}
        stored={stored?.[at]}
        onChange={onChange && ((changed) => onChange(drafts.with(at, changed)))}
      />
    ))}
  </>
);

export const BLANK: Draft = { form: 'text', text: '' };

interface PairButtonsProps {
  readonly drafts: readonly Draft[];
  readonly onChange: (drafts: readonly Draft[]) => void;
}

export const PairButtons = ({ drafts, onChange }: PairButtonsProps) => (
  <div class="tools">
    <button type="button" onClick={() => onChange([...drafts, BLANK, BLANK])}>
      Another field
    </button>
    {drafts.length > 2 ? (
      <button type="button" onClick={() => onChange(drafts.slice(0, -2))}>
        Remove the last one
      </button>
    ) : undefined}
  </div>
);

interface SecondsProps {
  readonly value: string;
  /** Without it, the field is read-only. */
  readonly onChange: ((seconds: string) => void) | undefined;
}

export const Seconds = ({ value, onChange }: SecondsProps) => (
  <label class="seconds">
    Time to live{' '}
    <input
      type="number"
      min={1}
      placeholder="no limit"
      value={value}
      readOnly={onChange === undefined}
      onInput={({ currentTarget }) => onChange?.(currentTarget.value)}
    />{' '}
    s
  </label>
);

/** The value that another client has written since the user began to edit. */
export const StoredNow = ({ value }: { readonly value: Text }) => (
  <Field name="Stored now" draft={draftOf(value)} stored={value} onChange={undefined} />
);

/** The first button stays in its place when the question appears, so that it keeps the keyboard's focus. */
export function Delete({ what, onDelete }: { readonly what: string; readonly onDelete: () => void }) {
  const [isAsked, ask] = useState(false);
  return (
    <span class="ask">
      <button type="button" class={isAsked ? '' : 'danger'} onClick={() => ask(!isAsked)}>
        {isAsked ? 'Keep' : `Delete ${what}…`}
      </button>{' '}
      {isAsked && (
        <button type="button" class="danger" onClick={onDelete}>
          Delete for good
        </button>
      )}
    </span>
  );
}
