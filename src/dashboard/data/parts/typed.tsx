/** What the user has typed into the panel of a key and not saved, and the question before that is dropped. */
import { useEffect, useState } from 'preact/hooks';

import type { Text } from '../../replies.ts';
import { Dialog } from '../../parts/widgets.tsx';
import type { Draft } from '../value-draft.ts';

export interface Typed {
  /** The draft of a string, and the stored value that the user has begun to edit. */
  readonly value?: { readonly over: Text | undefined; readonly draft: Draft } | undefined;
  /** The time to live. It is empty for no limit. */
  readonly seconds?: string | undefined;
}

export interface Typing {
  readonly typed: Typed;
  /** Changes the given fields. */
  readonly type: (change: Typed) => void;
  /** Drops what is typed, and then runs the action. If anything is typed, the user is asked first. */
  readonly leave: (action: () => void) => void;
}

/** Also returns the dialog with the question, while that is open. */
export function useTyping(): readonly [Typing, preact.ComponentChildren] {
  const [typed, set] = useState<Typed>({});
  const [asked, ask] = useState<{ readonly action: () => void }>();
  const isUnsaved = typed.value !== undefined || typed.seconds !== undefined;
  useEffect(() => {
    const warn = (event: Event): void => event.preventDefault();
    if (isUnsaved) addEventListener('beforeunload', warn);
    return () => removeEventListener('beforeunload', warn);
  }, [isUnsaved]);
  const discard = (action: () => void): void => {
    set({});
    ask(undefined);
    action();
  };
  const typing: Typing = {
    typed,
    type: (change) => set((before) => ({ ...before, ...change })),
    leave: (action) => (isUnsaved ? ask({ action }) : action()),
  };
  return [
    typing,
    asked && <Question onKeep={() => ask(undefined)} onDiscard={() => discard(asked.action)} />,
  ];
}

const Question = ({ onKeep, onDiscard }: Readonly<Record<'onKeep' | 'onDiscard', () => void>>) => (
  <Dialog title="Discard what you have typed?" onClose={onKeep} onSubmit={onKeep}>
    <footer>
      <button class="main">Keep editing</button>
      <button type="button" class="danger" onClick={onDiscard}>
        Discard
      </button>
    </footer>
  </Dialog>
);
