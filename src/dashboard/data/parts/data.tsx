/** The data browser: a list of a database's keys, and a panel with the selected key's value. */
import { useState } from 'preact/hooks';

import type { Theme } from '../../hues.ts';
import { useRefresh } from '../../io/requests.ts';
import { useTabState } from '../../io/tab-state.ts';
import { DatabaseChoice } from '../../parts/widgets.tsx';
import type { Scene } from '../../scene.ts';
import type { Located } from '../io/keyspace.ts';
import { KeyList } from './key-list.tsx';
import { KeyPanel } from './key-panel.tsx';
import { NewKey } from './new-key.tsx';
import { useTyping } from './typed.tsx';

export interface DataProps {
  readonly scene: Scene;
  readonly theme: Theme;
  readonly databases: Parameters<typeof DatabaseChoice>[0];
  readonly isReadOnly: boolean;
}

export function Data({ scene, theme, databases, isReadOnly }: DataProps) {
  const { database } = databases;
  const [chosen, choose] = useTabState<Located | undefined>('open-key', undefined);
  const [isAdding, setAdding] = useState(false);
  const [listings, onKeysChanged] = useRefresh();
  const [edits, onEdited] = useRefresh();
  const opened = chosen?.database === database ? chosen : undefined;
  const [typing, question] = useTyping();
  const onOpen = (key: string): void => {
    if (key !== opened?.key) typing.leave(() => choose({ database, key }));
  };
  const onAdded = (key: string): void => {
    onOpen(key);
    onKeysChanged();
  };
  const onDeleted = (): void => {
    typing.type({ value: undefined, seconds: undefined });
    choose(undefined);
    onKeysChanged();
  };
  return (
    <main class="data">
      <KeyList
        database={database}
        listings={listings}
        edits={edits}
        opened={opened?.key}
        onOpen={onOpen}
        onNew={isReadOnly ? undefined : () => setAdding(true)}
        onReload={onKeysChanged}
      >
        <DatabaseChoice {...databases} onChoose={(other) => typing.leave(() => databases.onChoose(other))} />
      </KeyList>
      {opened === undefined ? (
        <p class="empty">Select a key to see and change its value.</p>
      ) : (
        <KeyPanel
          key={`${database} ${opened.key}`}
          scene={scene}
          theme={theme}
          located={opened}
          onEdited={onEdited}
          onDeleted={onDeleted}
          typing={typing}
          isReadOnly={isReadOnly}
        />
      )}
      {isAdding ? (
        <NewKey database={database} onAdded={onAdded} onClose={() => setAdding(false)} />
      ) : undefined}
      {question}
    </main>
  );
}
