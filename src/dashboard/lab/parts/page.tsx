/** The laboratory: a page on which users inject faults into a simulated cluster, and watch it recover. */
import { useMemo, useState } from 'preact/hooks';

import type { ClusterEvent } from '../../../common/message/admin.ts';
import { REPLICATIONS } from '../../../common/replication.ts';
import { useUpdates } from '../../io/updates.ts';
import { useTheme } from '../../io/theme.ts';
import { EventLog, Incidents } from '../../parts/events.tsx';
import { Header } from '../../parts/header.tsx';
import { Ring } from '../../parts/ring.tsx';
import type { Lab } from '../io/lab.ts';
import { REPLICAS_MAX, SLAVES_MAX, USUAL } from '../link.ts';
import type { Setup } from '../messages.ts';
import { sceneBefore } from '../tables.ts';
import { Breakage } from './breakage.tsx';
import { Guide } from './guide.tsx';
import { Lanes } from './lanes.tsx';
import { Tables } from './tables.tsx';
import { clock, Transport } from './transport.tsx';

export interface PageProps {
  readonly lab: Lab;
  /** Whether a coordination server serves this page, so that there is a dashboard, too. */
  readonly hasDashboard: boolean;
  /** A notice about the URL that was opened, such as that it comes from another version. */
  readonly remark: string | undefined;
}

export function Page({ lab, hasDashboard, remark }: PageProps) {
  useUpdates(lab);
  const [theme, onScheme] = useTheme();
  const [chosen, onChoose] = useState<string>();
  const { sceneHistory, at, told, trails } = lab;
  const scene = useMemo(() => sceneHistory.sceneAt(at), [sceneHistory, at, told]);
  const trail = trails[0];
  return (
    <>
      <Header page={hasDashboard ? 'lab' : undefined} onScheme={onScheme}>
        <Settings lab={lab} />
      </Header>
      {remark === undefined ? undefined : <p class="notice">{remark}</p>}
      <Verdict lab={lab} />
      {lab.setup.hasFaults ? undefined : <Guide lab={lab} />}
      {scene === undefined ? (
        <p class="empty">Starting a small cluster…</p>
      ) : (
        <main class="lab">
          <Ring
            scene={scene}
            theme={theme}
            chosen={chosen}
            onChoose={onChoose}
            found={trail === undefined ? undefined : { name: 'hello', partition: trail.partition }}
          />
          <Tables scene={scene} before={sceneBefore(sceneHistory, at)} theme={theme} />
          <aside>
            <Breakage lab={lab} scene={scene} theme={theme} chosen={chosen} onChoose={onChoose} />
            <Incidents
              scene={scene}
              clock={clock}
              events={sceneHistory.eventsUntil(at)}
              start={sceneHistory.start}
              onReplay={(from) => void lab.goTo(from).then(() => lab.play())}
            />
            <EventLog clock={clock} events={eventsOf(lab)} />
          </aside>
          <footer>
            <div class="trails">
              <button class="main" onClick={() => void lab.do('write', 0)}>
                Trace a write
              </button>
              {trail === undefined ? (
                <p class="soft">
                  SET hello world: every message and every disk, until the client gets its OK.
                </p>
              ) : undefined}
              {trails.toReversed().map((one) => (
                <Lanes key={`${one.replication} ${one.began}`} trail={one} scene={scene} theme={theme} />
              ))}
            </div>
            <Transport lab={lab} />
          </footer>
        </main>
      )}
    </>
  );
}

/** The cluster's events and the injected faults, newest first. */
function eventsOf({ sceneHistory, faults, at }: Lab): readonly ClusterEvent[] {
  const done = faults
    .filter((fault) => fault.at <= at)
    .map((fault, index) => ({ ...fault, number: -1 - index, level: 'warn', kind: 'fault' }) as const);
  return [...sceneHistory.eventsUntil(at), ...done].sort((a, b) => b.at - a.at);
}

/** A banner with the simulation's progress, its error, or the outcome of a finished run. */
function Verdict({ lab: { told, isBusy, setup, reached, trouble } }: { readonly lab: Lab }) {
  if (trouble !== undefined)
    return (
      <p class="notice" role="alert">
        The simulation has stopped: {trouble}
      </p>
    );
  if (isBusy) return <p class="notice calm">Simulating… {clock(reached)} s</p>;
  if (told?.broken !== undefined)
    return (
      <p class="notice" role="alert">
        <b>Broken at {clock(told.broken.at)} s.</b> <code>{told.broken.why}</code>
      </p>
    );
  if (told?.isOver !== true || !setup.hasFaults) return undefined;
  return <p class="notice calm">Seed {setup.seed} is over, and all is well: every invariant held.</p>;
}

function Settings({ lab }: { readonly lab: Lab }) {
  const { setup } = lab;
  const change = (news: Partial<Setup>): void => void lab.open({ ...setup, ...news });
  const number = (value: string): number | undefined => (value === '' ? undefined : Number(value));
  return (
    <form class="settings" onSubmit={(event) => event.preventDefault()}>
      <label>
        Replication{' '}
        <select
          value={setup.replication ?? ''}
          onChange={({ currentTarget: { value } }) => change({ replication: value || undefined })}
        >
          {setup.hasFaults ? <option value="">the seed’s</option> : undefined}
          {REPLICATIONS.map((name) => (
            <option key={name}>{name}</option>
          ))}
        </select>
      </label>
      <Count
        name="Slaves"
        most={SLAVES_MAX}
        value={setup.slaves}
        onChange={(value) => change({ slaves: number(value) })}
      />
      <Count
        name="Replicas"
        most={REPLICAS_MAX}
        value={setup.copies}
        onChange={(value) => change({ copies: number(value) })}
      />
      <Count
        name="Seed"
        most={1e9}
        value={setup.seed}
        onChange={(value) => change({ seed: number(value) ?? 1 })}
      />
      <label title="Crashes, pauses, network cuts, slow disks and more, as this seed draws them">
        <input
          type="checkbox"
          checked={setup.hasFaults}
          onChange={({ currentTarget: { checked } }) => change(checked ? FROM_SEED : USUAL)}
        />{' '}
        Add this seed’s faults
      </label>
    </form>
  );
}

/**
 * When the seed generates faults, it also chooses the setup, so that the run matches the simulation test of that seed.
 */
const FROM_SEED = { hasFaults: true, replication: undefined, slaves: undefined, copies: undefined };

interface CountProps {
  readonly name: string;
  readonly most: number;
  readonly value: number | undefined;
  readonly onChange: (value: string) => void;
}

const Count = ({ name, most, value, onChange }: CountProps) => (
  <label>
    {name}{' '}
    <input
      type="number"
      min={1}
      max={most}
      value={value ?? ''}
      onChange={({ currentTarget }) => onChange(currentTarget.value)}
    />
  </label>
);
