/** The dashboard: the ring with all that belongs to it, or the data browser. */
import { useEffect, useState } from 'preact/hooks';

import type { Film } from '../film.ts';
import { timeOfDay } from '../io/clock.ts';
import type { Live } from '../io/live.ts';
import { useNews } from '../io/news.ts';
import { useTheme } from '../io/theme.ts';
import { bytesOf, partitionOfKey } from '../keys.ts';
import { countsOf, type Scene } from '../scene.ts';
import { Charts } from './charts.tsx';
import { Data } from '../data/parts/data.tsx';
import { EventLog, Incidents } from './events.tsx';
import { Header } from './header.tsx';
import { type Playing, usePlaying } from '../io/playing.ts';
import { Ring, type RingProps } from './ring.tsx';
import { Slaves } from './slaves.tsx';
import { Timeline } from './timeline.tsx';

export function App({ live }: { readonly live: Live }) {
  useNews(live);
  const playing = usePlaying(live);
  const page = usePage();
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
  const found =
    key === ''
      ? undefined
      : { name: key, partition: partitionOfKey(bytesOf(key), scene.settings.partitions) };
  return (
    <>
      <Header page={page} onScheme={onScheme}>
        {page === 'ring' ? <Lookup onLook={look} /> : undefined}
      </Header>
      {trouble === undefined ? undefined : (
        <p class="notice" role="alert">
          {trouble} Slaves keep serving. This picture is from {timeOfDay(scene.at)}.
        </p>
      )}
      {page === 'data' ? (
        <Data scene={scene} theme={theme} />
      ) : (
        <Overview scene={scene} film={film} theme={theme} playing={playing} found={found} />
      )}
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
}

function Overview({ scene, film, theme, playing, found }: OverviewProps) {
  const [chosen, onChoose] = useState<string>();
  const [opened, open] = useState<string>();
  const onOpen = (slave: string): void => open(slave === opened ? undefined : slave);
  const { at, now, span, isLive } = playing;
  if (isLive && scene.slaves.length === 0) return <NoSlaves peerPort={scene.settings.peerPort} />;
  const from = now - span;
  const events = film.eventsUntil(at);
  const journal = film.samplesIn(0, at).at(-1)?.journal;
  return (
    <main>
      <Ring
        scene={scene}
        theme={theme}
        chosen={chosen}
        onChoose={onChoose}
        onOpen={onOpen}
        found={found}
        leftMs={leftMsOf(film, scene, at)}
      />
      <aside>
        <Incidents scene={scene} events={events} start={film.start} onReplay={playing.play} />
        {journal === undefined ? undefined : <p class="soft">{journal}.</p>}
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

function usePage(): 'ring' | 'data' {
  const pageNow = (): 'ring' | 'data' => (location.hash === '#data' ? 'data' : 'ring');
  const [page, turn] = useState(pageNow);
  useEffect(() => {
    const follow = (): void => turn(pageNow());
    addEventListener('hashchange', follow);
    return () => removeEventListener('hashchange', follow);
  }, []);
  return page;
}
