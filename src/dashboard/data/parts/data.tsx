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

export interface DataProps {
  readonly scene: Scene;
  readonly theme: Theme;
  readonly databases: Parameters<typeof DatabaseChoice>[0];
}

export function Data({ scene, theme, databases }: DataProps) {
  const { database } = databases;
  const [chosen, choose] = useTabState<Located | undefined>('open-key', undefined);
  const [isAdding, setAdding] = useState(false);
  const [listings, onKeysChanged] = useRefresh();
  const [edits, onEdited] = useRefresh();
  const opened = chosen?.database === database ? chosen : undefined;
  const onListChanged = (key: string | undefined): void => {
    choose(key === undefined ? undefined : { database, key });
    onKeysChanged();
  };
  return (
    <main class="data">
      <KeyList
        database={database}
        listings={listings}
        edits={edits}
        opened={opened?.key}
        onOpen={(key) => choose({ database, key })}
        onNew={() => setAdding(true)}
      >
        <DatabaseChoice {...databases} />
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
          onDeleted={() => onListChanged(undefined)}
        />
      )}
      {isAdding ? (
        <NewKey database={database} onAdded={onListChanged} onClose={() => setAdding(false)} />
      ) : undefined}
    </main>
  );
}
