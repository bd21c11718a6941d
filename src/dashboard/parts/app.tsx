/** The dashboard's root component, which shows the cluster overview or one of the other pages. */
import { useEffect, useState } from 'preact/hooks';

import { isOneRedis } from '../../status/diagnosis/machines.ts';
import { LazyData } from '../data/parts/lazy-data.tsx';
import { type Present, usePresent } from '../io/diagnosis.ts';
import type { LiveUpdates } from '../io/live.ts';
import { useUpdates } from '../io/updates.ts';
import { type Playing, usePlaying } from '../io/playback.ts';
import { useTabState } from '../io/tab-state.ts';
import { useTheme } from '../io/theme.ts';
import { bytesOf } from '../keys.ts';
import { CommandLine } from './command-line.tsx';
import { Banner } from './findings.tsx';
import { Header, type Page, PAGES } from './header.tsx';
import { LazyReport } from './lazy-report.tsx';
import { Machines } from './machines.tsx';
import { Overview } from './overview.tsx';
import type { RingProps } from './ring.tsx';
import { Statistics } from './statistics.tsx';
import { useVisitor, VisitorNote } from './visitor.tsx';
import { DatabaseChoice } from './widgets.tsx';
import { useKeyPartition } from '../io/key-partition.ts';
import type { Sharding } from '../../common/slot.ts';

const hasOneList = ({ lastStatus }: ToolsProps['present']): boolean =>
  lastStatus !== undefined && isOneRedis(lastStatus);

/** Edits stay offered while the server is out of reach, so that an open editor keeps its buttons. */
const UNKNOWN_VISITOR = { orders: [], mayEdit: true };

export function App({ live }: { readonly live: LiveUpdates }) {
  useUpdates(live);
  const playing = usePlaying(live);
  const page = usePage();
  const present = usePresent(live);
  const [theme, onScheme] = useTheme();
  const [key, look] = useState('');
  const { sceneHistory, trouble } = live;
  const scene = sceneOf(live, playing);
  const visitor = useVisitor(trouble === undefined);
  const { orders, mayEdit } = visitor ?? UNKNOWN_VISITOR;
  const found = useFound(key, scene?.settings);
  if (scene === undefined)
    return (
      <>
        <Header page={page} onScheme={onScheme} />
        <p class="empty">{trouble ?? 'Connecting…'}</p>
      </>
    );
  const { partitions } = scene.settings;
  return (
    <>
      <Header page={page} onScheme={onScheme}>
        <VisitorNote visitor={visitor} />
        {page === 'ring' && partitions > 1 ? <Lookup name={key} onLook={look} /> : undefined}
      </Header>
      <Banner diagnosis={present.diagnosis} hasWarnings={page === 'ring'} />
      {page === 'ring' ? (
        <Overview
          scene={scene}
          sceneHistory={sceneHistory}
          theme={theme}
          playing={playing}
          found={found}
          present={present}
          orders={orders}
        />
      ) : undefined}
      {page === 'statistics' ? <Statistics live={live} isOneList={hasOneList(present)} /> : undefined}
      <Tools
        page={page}
        scene={sceneHistory.latest ?? scene}
        theme={theme}
        present={present}
        isReadOnly={!mayEdit}
      />
    </>
  );
}

const sceneOf = ({ sceneHistory }: LiveUpdates, { isLive, at }: Playing) =>
  (isLive ? sceneHistory.latest : sceneHistory.sceneAt(at)) ?? sceneHistory.latest;

interface ToolsProps extends Pick<RingProps, 'scene' | 'theme'> {
  readonly page: Page;
  readonly present: Present;
  readonly isReadOnly: boolean;
}

/** The pages that always show live data, even during a replay. */
function Tools({ page, scene, theme, present, isReadOnly }: ToolsProps) {
  const { status, lastStatus, diagnosis } = present;
  const count = scene.settings.databases ?? 1;
  const [chosen, select] = useTabState('database', 0);
  const database = chosen < count ? chosen : 0;
  const databases = { count, status, database, onChoose: select };
  return (
    <>
      {page === 'machines' ? (
        <Machines status={status} findings={diagnosis.findings} scene={scene} theme={theme} />
      ) : undefined}
      {page === 'data' ? (
        <LazyData scene={scene} theme={theme} databases={databases} isReadOnly={isReadOnly} />
      ) : undefined}
      {page === 'clients' && lastStatus ? (
        <LazyReport page={page} scene={scene} status={status} isOneList={isOneRedis(lastStatus)} />
      ) : undefined}
      {page === 'search' || page === 'slowlog' || page === 'hotkeys' ? (
        <LazyReport page={page} scene={scene} status={status} isOneList={hasOneList(present)} />
      ) : undefined}
      <CommandLine scene={scene} isShown={page === 'cli'} database={database} onSelect={select}>
        <DatabaseChoice {...databases} />
      </CommandLine>
    </>
  );
}

const Lookup = ({ name, onLook }: { readonly name: string; readonly onLook: (key: string) => void }) => (
  <form class="lookup" role="search" onSubmit={(event) => event.preventDefault()}>
    <input
      type="search"
      placeholder="Where is this key?"
      aria-label="Where is this key?"
      value={name}
      onInput={({ currentTarget }) => onLook(currentTarget.value)}
    />
  </form>
);

function useFound(name: string, sharding: Sharding | undefined) {
  const partition = useKeyPartition(name === '' ? undefined : bytesOf(name), sharding);
  return partition === undefined ? undefined : { name, partition };
}

function usePage(): Page {
  const pageNow = (): Page => PAGES.find(({ address }) => address === `./${location.hash}`)?.page ?? 'ring';
  const [page, turn] = useState(pageNow);
  useEffect(() => {
    const follow = (): void => turn(pageNow());
    addEventListener('hashchange', follow);
    return () => removeEventListener('hashchange', follow);
  }, []);
  return page;
}
