/** Small components that several pages share. */
import { useEffect, useRef } from 'preact/hooks';

import type { Status } from '../../common/message/admin.ts';
import { keysByDatabase } from '../machines.ts';
import { grouped } from '../state-text.ts';

export const ErrorMessage = ({ text }: { readonly text: string | undefined }) =>
  text === undefined ? undefined : <output class="refusal">{text}</output>;

export const Headings = ({ names }: { readonly names: readonly string[] }) => (
  <thead>
    <tr>
      {names.map((name) => (
        <th key={name}>{name}</th>
      ))}
    </tr>
  </thead>
);

interface FormProps {
  readonly onSubmit: () => void;
  readonly class?: string;
  readonly children: preact.ComponentChildren;
}

/** A form that submits without leaving the page. */
export const Form = ({ onSubmit, class: name, children }: FormProps) => (
  <form
    class={name}
    onSubmit={(event) => {
      event.preventDefault();
      onSubmit();
    }}
  >
    {children}
  </form>
);

interface DialogProps extends FormProps {
  readonly title: string;
  readonly onClose: () => void;
}

export function Dialog({ title, onClose, onSubmit, class: name, children }: DialogProps) {
  const dialog = useRef<HTMLDialogElement>(null);
  useEffect(() => dialog.current?.showModal(), []);
  return (
    <dialog ref={dialog} class={name} aria-label={title} onClose={onClose}>
      <Form onSubmit={onSubmit}>
        <h2>{title}</h2>
        {children}
      </Form>
    </dialog>
  );
}

interface DatabaseChoiceProps {
  readonly count: number;
  readonly status: Status | undefined;
  readonly database: number;
  readonly onChoose: (database: number) => void;
}

/** Databases from this number on are offered only if they have keys. */
const EMPTY_DATABASES_MAX = 256;

export function DatabaseChoice({ count, status, database, onChoose }: DatabaseChoiceProps) {
  const keys = keysByDatabase(status?.slaves ?? []);
  const first = Array.from({ length: Math.min(count, EMPTY_DATABASES_MAX) }, (_, number) => number);
  const offered = [...new Set([...first, ...keys.keys(), database])].filter((number) => number < count);
  return (
    <select
      class="database"
      aria-label="Database"
      value={database}
      onChange={({ currentTarget }) => onChoose(Number(currentTarget.value))}
    >
      {offered
        .sort((a, b) => a - b)
        .map((number) => (
          <option key={number} value={number}>
            db {number}
            {(keys.get(number) ?? 0) > 0 ? ` · ${grouped(keys.get(number) ?? 0)}` : ''}
          </option>
        ))}
    </select>
  );
}
