/** The dashboard: the overview of the cluster, and the pages beside it. */
import { useEffect, useState } from 'preact/hooks';

import type { Status } from '../../common/message/admin.ts';
import { Data } from '../data/parts/data.tsx';
import type { Film } from '../film.ts';
import { timeOfDay } from '../io/clock.ts';
import type { Live } from '../io/live.ts';
import { useNews } from '../io/news.ts';
import { type Playing, usePlaying } from '../io/playing.ts';
import { useStatus } from '../io/status.ts';
import { useTheme } from '../io/theme.ts';
import { partitionOfKey } from '../../common/slot.ts';
import { bytesOf } from '../keys.ts';
import { downText } from '../machines.ts';
import { countsOf, type Scene } from '../scene.ts';
import { capitalized } from '../words.ts';
import { Charts } from './charts.tsx';
import { CommandLine } from './command-line.tsx';
import { EventLog, Incidents } from './events.tsx';
import { Header, type Page, PAGES } from './header.tsx';
import { Machines } from './machines.tsx';
import { Replication } from './replication.tsx';
import { Ring, type RingProps } from './ring.tsx';
import { Slaves } from './slaves.tsx';
import { SlowLog } from './slow-log.tsx';
import { Timeline } from './timeline.tsx';
import { DatabaseChoice } from './widgets.tsx';

export function App({ live }: { readonly live: Live }) {
  useNews(live);
  const playing = usePlaying(live);
  const page = usePage();
  const status = useStatus();
  const [theme, onScheme] = useTheme();
  const [key, look] = useState('');
  const { film, trouble } = live;
  const scene = (playing.isLive ? film.latest : film.sceneAt(playing.at)) ?? film.latest;
  if (scene === undefined)
    return (
      <>
        <Header page={page} onScheme={onScheme} />
        <p class="empty">{trouble ?? 'Connecting…'}</p>
      </>
    );
  const { partitions } = scene.settings;
  const found = key === '' ? undefined : { name: key, partition: partitionOfKey(bytesOf(key), partitions) };
  return (
    <>
      <Header page={page} onScheme={onScheme}>
        {page === 'ring' && partitions > 1 ? <Lookup onLook={look} /> : undefined}
      </Header>
      <Notice trouble={trouble} at={scene.at} status={status} />
      {page === 'ring' ? (
        <Overview scene={scene} film={film} theme={theme} playing={playing} found={found} status={status} />
      ) : undefined}
      <Tools page={page} scene={film.latest ?? scene} theme={theme} status={status} />
    </>
  );
}

interface NoticeProps {
  readonly trouble: string | undefined;
  readonly at: number;
  readonly status: Status | undefined;
}

function Notice({ trouble, at, status }: NoticeProps) {
  const text =
    trouble === undefined
      ? status && downText(status)
      : `${trouble} Slaves keep serving. This picture is from ${timeOfDay(at)}.`;
  return (
    text && (
      <p class="notice" role="alert">
        {text}
      </p>
    )
  );
}

interface ToolsProps extends Pick<RingProps, 'scene' | 'theme'> {
  readonly page: Page;
  readonly status: Status | undefined;
}

/** The pages that show only the present. */
function Tools({ page, scene, theme, status }: ToolsProps) {
  const [database, select] = useState(0);
  const choice = (
    <DatabaseChoice
      count={scene.settings.databases ?? 1}
      status={status}
      database={database}
      onChoose={select}
    />
  );
  return (
    <>
      {page === 'machines' ? <Machines status={status} scene={scene} theme={theme} /> : undefined}
      {page === 'data' ? (
        <Data scene={scene} theme={theme} database={database}>
          {choice}
        </Data>
      ) : undefined}
      {page === 'slowlog' ? <SlowLog /> : undefined}
      <CommandLine scene={scene} isShown={page === 'cli'} database={database} onSelect={select}>
        {choice}
      </CommandLine>
    </>
  );
}

const Lookup = ({ onLook }: { readonly onLook: (key: string) => void }) => (
  <form class="lookup" role="search" onSubmit={(event) => event.preventDefault()}>
    <input
      type="search"
      placeholder="Where is this key?"
      aria-label="Where is this key?"
      onInput={({ currentTarget }) => onLook(currentTarget.value)}
    />
  </form>
);

interface OverviewProps extends Pick<RingProps, 'scene' | 'theme' | 'found'> {
  readonly film: Film;
  readonly playing: Playing;
  readonly status: Status | undefined;
}

function Overview({ scene, film, theme, playing, found, status }: OverviewProps) {
  const [chosen, onChoose] = useState<string>();
  const [opened, open] = useState<string>();
  const onOpen = (slave: string): void => open(slave === opened ? undefined : slave);
  const { at, now, span, isLive } = playing;
  if (isLive && scene.slaves.length === 0) return <NoSlaves peerPort={scene.settings.peerPort} />;
  const from = now - span;
  const events = film.eventsUntil(at);
  const isRing = scene.settings.partitions > 1;
  const journal = isRing ? film.samplesIn(0, at).at(-1)?.journal : undefined;
  const picture = { scene, theme, chosen, onChoose, onOpen, leftMs: leftMsOf(film, scene, at) };
  return (
    <main>
      {isRing ? (
        <Ring {...picture} found={found} />
      ) : (
        <Replication {...picture} status={isLive ? status : undefined} />
      )}
      <aside>
        <Incidents scene={scene} events={events} start={film.start} onReplay={playing.play} />
        {journal === undefined ? undefined : <p class="soft">{capitalized(journal)}.</p>}
        <Slaves
          scene={scene}
          film={film}
          at={at}
          theme={theme}
          chosen={chosen}
          onChoose={onChoose}
          opened={opened}
          onOpen={onOpen}
          isLive={isLive}
        />
        <EventLog events={events} />
      </aside>
      <footer>
        <Charts samples={film.samplesIn(from, at)} from={from} to={now} />
        <Timeline film={film} playing={playing} />
      </footer>
    </main>
  );
}

const NoSlaves = ({ peerPort = 17_000 }: { readonly peerPort: number | undefined }) => (
  <div class="empty">
    <p>No slaves yet. Start one:</p>
    <code>
      slave-server --id a --coordination {location.hostname}:{peerPort}
    </code>
  </div>
);

const PACE_MS = 4_000;

/** How long healing will take if it goes on as in the last seconds. */
function leftMsOf(film: Film, scene: Scene, at: number): number | undefined {
  if (scene.head.state !== 'healing') return undefined;
  const before = film.sceneAt(at - PACE_MS);
  const done = countsOf(scene).done;
  const gained = before === undefined ? 0 : done - countsOf(before).done;
  return gained <= 0 ? undefined : (PACE_MS * (scene.settings.partitions - done)) / gained;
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
