/** The incident cards, each of which shows a recent slave failure and the recovery from it, and the event log. */
import type { ClusterEvent, Shares } from '../../common/message/admin.ts';
import { counted } from '../../common/text/amounts.ts';
import type { Wording } from '../../status/text/wording.ts';
import { timeOfDay } from '../io/clock.ts';
import { type Incident, incidentsOf } from '../incidents.ts';
import { canRebuild, isOpen, type Scene } from '../scene.ts';
import { listed, seconds } from '../state-text.ts';
import { joined, named, type Phrase, phrase, ringText } from '../../common/text/phrase.ts';

interface EventsProps {
  /** Newest first. */
  readonly events: readonly ClusterEvent[];
  /** Formats a timestamp. */
  readonly clock?: (at: number) => string;
}

export interface IncidentsProps extends EventsProps {
  readonly scene: Scene;
  /** The start time of the recording. Earlier incidents cannot be replayed. */
  readonly start: number;
  /** Shows the cluster from this time on. */
  readonly onReplay: (from: number) => void;
  readonly worded?: Wording;
}

const CARDS = 2;
const LINES = 60;

/** A replay starts this long before the slave's failure. */
const LEAD_MS = 1_000;

/** The cards for the latest incidents. Renders nothing if no slave has died since the recording began. */
export function Incidents({
  events,
  scene,
  start,
  onReplay,
  clock = timeOfDay,
  worded = ringText,
}: IncidentsProps) {
  const incidents = incidentsOf(events).filter(({ since }) => since >= start);
  if (incidents.length === 0) return undefined;
  return (
    <section class="incidents" aria-label="Incidents">
      {incidents.slice(0, CARDS).map((incident) => (
        <Card
          key={incident.number}
          incident={incident}
          clock={clock}
          scene={scene}
          worded={worded}
          onReplay={() => onReplay(Math.max(start, incident.since - LEAD_MS))}
        />
      ))}
    </section>
  );
}

export function EventLog({ events, clock = timeOfDay }: EventsProps) {
  return (
    <section>
      <h2>Events</h2>
      <ol class="log">
        {events.slice(0, LINES).map(({ number, at, level, text }) => (
          <li key={number} class={level}>
            <time>{clock(at)}</time>
            <span>{text}</span>
          </li>
        ))}
      </ol>
    </section>
  );
}

interface CardProps {
  readonly incident: Incident;
  readonly scene: Scene;
  readonly worded: Wording;
  readonly onReplay: () => void;
  readonly clock: (at: number) => string;
}

function Card({ incident, clock, scene, worded, onReplay }: CardProps) {
  const { since, deaths, newOwners, end } = incident;
  const names = listed(
    deaths.map(({ slave }) => worded(named(slave))),
    'and',
  );
  const causes = [...new Set(deaths.map(({ why }) => why))];
  const isOver = end !== undefined || scene.head.state === 'healthy';
  const isServing = scene.rows.every(({ phase }) => isOpen(phase));
  return (
    <article>
      <header>
        <b>{names} died</b>
        <time>{clock(since)}</time>
      </header>
      <p>{causes.join('; ')}</p>
      <ol>
        {newOwners === undefined && (isOver || isServing) ? undefined : (
          <Step after={newOwners && newOwners.at - since}>
            {newOwners === undefined ? 'Failover in progress' : 'Failover done'}
            {newOwners === undefined ? undefined : (
              <small>{worded(sharesPhrase(newOwners.shares, scene))}</small>
            )}
          </Step>
        )}
        <Step after={end ? end.at - since : isOver ? 0 : undefined}>
          {isOver ? endText(end) : waitText(scene)}
        </Step>
      </ol>
      <button onClick={onReplay}>Replay</button>
    </article>
  );
}

function waitText(scene: Scene): string {
  if (scene.rows.some(({ learner }) => learner !== undefined)) return 'Missing replicas are being built';
  return canRebuild(scene) ? 'Replicas are missing' : 'Replicas are missing until the failed server returns';
}

function endText(end: Incident['end']): string {
  if (end === undefined) return 'No key was affected';
  return end.hasAllReplicas ? 'All replicas restored' : 'Too few servers remain to restore all replicas';
}

/** `after` is the time from the incident's start to the end of this step; undefined while the step goes on. */
function Step({
  after,
  children,
}: {
  readonly after: number | undefined;
  readonly children: preact.ComponentChildren;
}) {
  return (
    <li class={after === undefined ? 'open' : ''}>
      <b>{after === undefined ? '…' : seconds(after)}</b> {children}
    </li>
  );
}

const SHARES_SHOWN = 6;

function sharesPhrase(shares: Shares, { settings }: Scene): Phrase {
  if (settings.partitions === 1)
    return phrase`${joined(Object.keys(shares).map(named), ', then ')} took over`;
  const all = Object.entries(shares).sort(([, a], [, b]) => b - a);
  const shown = all
    .slice(0, SHARES_SHOWN)
    .map(
      ([slave, count], index) =>
        `${slave} ${index === 0 ? `took over ${counted(count, 'partition', 'partitions')}` : count}`,
    );
  const more = all.length - shown.length;
  return `${shown.join(', ')}${more > 0 ? `, ${more} others the rest` : ''}`;
}
