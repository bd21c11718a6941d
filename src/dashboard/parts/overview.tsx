/**
 * The overview page: the ring diagram (or, with one partition, the master and its replicas), recent events, and charts
 * of the last minutes.
 */
import { useState } from 'preact/hooks';

import { isLed, isOneRedis } from '../../status/diagnosis/machines.ts';
import { wordedEvents, wordingOf } from '../../status/text/wording.ts';
import type { SceneHistory } from '../scene-history.ts';
import type { Present } from '../io/diagnosis.ts';
import type { Playing } from '../io/playback.ts';
import { useAbsence } from '../io/key-absence.ts';
import { countsOf, type Scene } from '../scene.ts';
import { sentence } from '../state-text.ts';
import { Charts } from './charts.tsx';
import { EventLog, Incidents } from './events.tsx';
import { Replication } from './replication.tsx';
import { Ring, type RingProps } from './ring.tsx';
import { Slaves, type SlavesProps } from './slaves.tsx';
import { Timeline } from './timeline.tsx';

interface OverviewProps extends Pick<RingProps, 'scene' | 'theme' | 'found'>, Pick<SlavesProps, 'orders'> {
  readonly sceneHistory: SceneHistory;
  readonly playing: Playing;
  readonly present: Present;
}

export function Overview({ scene, sceneHistory, theme, playing, found, present, orders }: OverviewProps) {
  const [chosen, onChoose] = useState<string>();
  const [opened, open] = useState<string>();
  const onOpen = (slave: string): void => open(slave === opened ? undefined : slave);
  const { at, now, span, isLive } = playing;
  const { lastStatus } = present;
  const areMachines = lastStatus !== undefined && isOneRedis(lastStatus);
  if (isLive && scene.slaves.length === 0 && !areMachines)
    return <NoSlaves peerPort={scene.settings.peerPort} />;
  const { status, headline, isKnown } = shownAt(playing, present, sceneHistory);
  const from = now - span;
  const events = sceneHistory.eventsUntil(at);
  const worded = wordingOf(lastStatus);
  const picture = {
    scene,
    theme,
    chosen,
    onChoose,
    onOpen,
    headline,
    leftMs: leftMsOf(sceneHistory, scene, at),
  };
  const list = {
    scene,
    sceneHistory,
    at,
    theme,
    chosen,
    onChoose,
    opened,
    onOpen,
    isLive,
    orders,
    isKnown,
    areMachines,
  };
  const isRing = scene.settings.partitions > 1;
  return (
    <main class={isKnown ? '' : 'stale'}>
      {isRing ? (
        <RingWithLookup {...picture} found={found} isLive={isLive} />
      ) : (
        <Replication {...picture} status={status} isKnown={isKnown} />
      )}
      <aside>
        {isKnown && (
          <Incidents
            scene={scene}
            events={events}
            start={sceneHistory.start}
            onReplay={playing.play}
            worded={worded}
          />
        )}
        {isRing && <Voters sceneHistory={sceneHistory} at={at} />}
        {(isKnown || isRing) && <Slaves {...list} />}
        {!isKnown && <p class="soft">The events below end when a leader was last heard.</p>}
        <EventLog events={wordedEvents(events, lastStatus)} />
      </aside>
      <footer>
        <Charts samples={sceneHistory.samplesIn(from, at)} from={from} to={now} />
        <Timeline sceneHistory={sceneHistory} playing={playing} worded={worded} />
      </footer>
    </main>
  );
}

/**
 * The status and headline for the time shown. A replay has no status, because the status is not recorded. `isKnown` is
 * false if no leading coordination server was reporting at that time, so that the picture may be stale.
 */
function shownAt({ isLive, at }: Playing, { status, diagnosis }: Present, sceneHistory: SceneHistory) {
  if (isLive) return { status, headline: diagnosis.headline, isKnown: status !== undefined && isLed(status) };
  const sample = sceneHistory.samplesIn(at, at).at(-1);
  const isKnown = sample === undefined || sample.commands !== undefined;
  return { status: undefined, headline: isKnown ? undefined : NOT_RECORDED, isKnown };
}

const NOT_RECORDED = {
  condition: 'unknown',
  effect: 'no leader was reachable at this time',
  tone: 'unknown',
} as const;

/** Whether a key exists is not recorded, so a replay shows only its place. */
function RingWithLookup({ isLive, ...ring }: RingProps & { readonly isLive: boolean }) {
  return <Ring {...ring} isAbsent={useAbsence(isLive ? ring.found?.name : undefined)} />;
}

function Voters({ sceneHistory, at }: { readonly sceneHistory: SceneHistory; readonly at: number }) {
  const journal = sceneHistory.samplesIn(0, at).at(-1)?.journal;
  return journal === undefined ? undefined : <p class="soft">{sentence(journal)}</p>;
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

/** Estimates the remaining recovery time from the rate of progress over the last `PACE_MS`. */
function leftMsOf(sceneHistory: SceneHistory, scene: Scene, at: number): number | undefined {
  if (scene.head.state !== 'healing') return undefined;
  const before = sceneHistory.sceneAt(at - PACE_MS);
  const done = countsOf(scene).done;
  const gained = before === undefined ? 0 : done - countsOf(before).done;
  return gained <= 0 ? undefined : (PACE_MS * (scene.settings.partitions - done)) / gained;
}
