/**
 * The list of slaves. For each it shows the numbers of owned and replicated partitions, the recent heartbeats, and a
 * button to drain or forget the slave.
 *
 * The list is also the text alternative to the ring diagram.
 */
import { useEffect, useMemo, useRef, useState } from 'preact/hooks';

import type { PictureSlave } from '../../status/picture.ts';
import type { SceneHistory } from '../scene-history.ts';
import { hueOf, type Theme } from '../hues.ts';
import { timeOfDay } from '../io/clock.ts';
import { type Held, heldOf, NO_PARTITIONS, type Scene } from '../scene.ts';
import { grouped, isNamedAfter } from '../state-text.ts';
import { Heartbeats, WINDOWS } from './heartbeats.tsx';
import { type AdminAction, OrderDialog } from './order-dialog.tsx';

export interface SlavesProps {
  readonly scene: Scene;
  readonly sceneHistory: SceneHistory;
  /** The time that is shown. */
  readonly at: number;
  readonly theme: Theme;
  readonly chosen: string | undefined;
  readonly onChoose: (slave: string | undefined) => void;
  /** The slave whose details are shown. */
  readonly opened: string | undefined;
  readonly onOpen: (slave: string) => void;
  /** Whether live data is shown. Slaves cannot be drained or forgotten during a replay. */
  readonly isLive: boolean;
  /** The orders that the visitor may give. */
  readonly orders: readonly AdminAction['kind'][];
  /** Whether a leading coordination server is reporting. If not, `scene` may be stale. */
  readonly isKnown: boolean;
  /** Whether the cluster acts as one Redis. Slaves are then listed as machines, by address. */
  readonly areMachines: boolean;
}

/** With more slaves than this, each gets only one line, and unhealthy slaves are listed first. */
const TALL_MAX = 6;

export function Slaves(props: SlavesProps) {
  const { scene, sceneHistory, at, isLive, orders, isKnown, areMachines } = props;
  const { slaves, settings } = scene;
  const held = useMemo(() => heldOf(scene), [scene]);
  const [order, give] = useState<AdminAction>();
  const isLong = slaves.length > TALL_MAX;
  const shown = isLong ? slaves.toSorted((a, b) => rankOf(a) - rankOf(b)) : slaves;
  const most = Math.max(1, ...[...held.values()].map(({ own, copies }) => own + copies));
  const windows = isKnown ? sceneHistory.windowsUntil(at, WINDOWS) : [];
  const alive = slaves.filter(({ state }) => state !== 'dead').length;
  const usual = Math.max(1, Math.floor(settings.failureTimeoutMs / settings.heartbeatMs));
  return (
    <section class={`slaves ${isLong ? 'long' : ''} ${settings.partitions === 1 ? 'single' : ''}`}>
      <h2>
        {areMachines ? 'Machines' : 'Slaves'}{' '}
        <small>{isKnown ? `${alive} of ${slaves.length} alive` : 'not known who is alive'}</small>
      </h2>
      <ul>
        {shown.map((slave) => (
          <Slave
            key={slave.id}
            {...props}
            slave={slave}
            most={most}
            held={held.get(slave.id) ?? NO_PARTITIONS}
            heartbeats={<Heartbeats slave={slave.id} windows={windows} usual={usual} />}
            onOrder={
              isLive && orders.includes(slave.state === 'dead' ? 'forget' : 'drain') ? give : undefined
            }
          />
        ))}
      </ul>
      {order === undefined ? undefined : (
        <OrderDialog order={order} scene={scene} onClose={() => give(undefined)} />
      )}
    </section>
  );
}

const rankOf = ({ state }: PictureSlave): number => (state === 'alive' ? 1 : 0);

interface SlaveProps extends SlavesProps {
  readonly slave: PictureSlave;
  readonly held: Held;
  /** The most partitions that any slave holds. */
  readonly most: number;
  readonly heartbeats: preact.JSX.Element;
  readonly onOrder: ((order: AdminAction) => void) | undefined;
}

function Slave(props: SlaveProps) {
  const { scene, theme, slave, held, most, chosen, onChoose, heartbeats, opened, onOpen } = props;
  const isOpen = opened === slave.id;
  const isDead = slave.state === 'dead';
  const hue = hueOf(scene, theme, slave.id);
  const copies = isDead ? 0 : held.copies;
  const width = (count: number): string => `${(100 * count) / most}%`;
  return (
    <li
      class={`${slave.state} ${chosen === slave.id ? 'chosen' : ''}`}
      onMouseEnter={() => onChoose(slave.id)}
      onMouseLeave={() => onChoose(undefined)}
    >
      <button
        class="line"
        aria-expanded={isOpen}
        onClick={() => onOpen(slave.id)}
        onFocus={() => onChoose(slave.id)}
        onBlur={() => onChoose(undefined)}
      >
        <i class="dot" style={isDead ? {} : { background: hue, borderColor: hue }} />
        <b>{nameOf(props)}</b>
        <em>{props.isKnown ? noteOn(props) : 'unknown'}</em>
      </button>
      {heartbeats}
      <div class="tables" aria-hidden="true">
        <span style={{ width: width(held.own), background: hue }} />
        <span class="copies" style={{ width: width(copies), background: hue }} />
      </div>
      <small>
        owner {held.own} · replica {copies}
      </small>
      {isOpen ? <Details {...props} /> : undefined}
    </li>
  );
}

const nameOf = ({ slave, areMachines }: SlaveProps): string => (areMachines ? slave.address : slave.id);

function noteOn({ slave, at, areMachines }: SlaveProps): string {
  const { id, state, address, backAt, isLowOnSpace } = slave;
  if (state === 'dead' && areMachines) return 'down';
  if (state === 'suspect') return 'silent';
  if (state !== 'alive') return state;
  if (isLowOnSpace === true) return 'its disk is almost full';
  const backIn = Math.ceil(((backAt ?? at) - at) / 1_000);
  if (backIn > 0) return `owner again in ${backIn} s`;
  return areMachines || isNamedAfter(id, address) ? '' : address;
}

function Details(props: SlaveProps) {
  const { slave, held, sceneHistory, at, onOrder, areMachines, isKnown } = props;
  const { id, state, address, pid, zone, ownKeys, previousKeys } = slave;
  const isDead = state === 'dead';
  const keys = areMachines
    ? grouped(ownKeys + previousKeys)
    : `${grouped(ownKeys)} as owner, ${grouped(previousKeys)} as replica`;
  const death = isDead
    ? sceneHistory.eventsUntil(at).find((event) => event.kind === 'declared-dead' && event.slave === id)
    : undefined;
  const isCounted = isKnown && !isDead && slave.countedPartitions === held.own;
  const box = useRef<HTMLDivElement>(null);
  // A click on the ring opens the details too, while the incidents may have pushed this list out of sight.
  useEffect(() => box.current?.parentElement?.scrollIntoView({ block: 'nearest' }), []);
  return (
    <div class="details" ref={box}>
      <dl>
        <dt>Address</dt>
        <dd>{address}</dd>
        <dt>Process</dt>
        <dd>{pid}</dd>
        {zone === undefined ? undefined : <dt>Zone</dt>}
        {zone === undefined ? undefined : <dd>{zone}</dd>}
        <dt>Keys</dt>
        <dd>{isCounted ? keys : '–'}</dd>
      </dl>
      {death === undefined ? undefined : (
        <p>
          Dead since {timeOfDay(death.at)}: {death.why}. Start it again with the same name and directory, or
          forget it if it will not return.
        </p>
      )}
      {onOrder === undefined ? undefined : (
        <button
          onClick={() => onOrder({ kind: isDead ? 'forget' : 'drain', slave: id, name: nameOf(props) })}
        >
          {isDead ? 'Forget…' : 'Drain…'}
        </button>
      )}
    </div>
  );
}
