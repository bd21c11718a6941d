/**
 * Replaces the ring diagram in a cluster with one partition. It shows the cluster's state, the master and the replicas.
 */
import { hasCounted } from '../../status/diagnosis/machines.ts';
import type { Status } from '../../common/message/admin.ts';
import type { PictureSlave, Row } from '../../status/picture.ts';
import { type ProcessReport, processReportsOf } from '../../common/message/process-reports.ts';
import { bytesText } from '../../common/text/amounts.ts';
import { SICKNESS_TEXTS } from '../../status/text/sickness-text.ts';
import { hueOf } from '../hues.ts';
import { amount } from '../state-text.ts';
import { Safety } from './machines.tsx';
import { Middle } from './middle.tsx';
import type { RingProps } from './ring.tsx';

interface ReplicationProps extends Omit<RingProps, 'found'> {
  /** The cluster's current status. Undefined during a replay. */
  readonly status: Status | undefined;
  /** Whether a leading coordination server is reporting. If not, `scene` may be stale. */
  readonly isKnown: boolean;
}

export function Replication(props: ReplicationProps) {
  const { scene, status, leftMs, headline, isKnown } = props;
  const [row] = scene.rows;
  const reports = status === undefined ? [] : processReportsOf(status);
  const master = scene.slaves.find(({ id }) => id === row?.members[0]);
  const others = scene.slaves.filter((slave) => slave !== master);
  const reportOf = ({ id }: PictureSlave): ProcessReport | undefined =>
    reports.find(({ slave }) => slave?.id === id);
  const roleOf = (slave: PictureSlave): Role => {
    if (isKnown) return roleIn(row, slave);
    return reportOf(slave)?.server?.state === 'down' ? 'down' : 'unknown';
  };
  const card = (slave: PictureSlave): preact.JSX.Element => (
    <Machine {...props} slave={slave} role={roleOf(slave)} report={reportOf(slave)} />
  );
  return (
    <section class="replication" aria-label="Replication">
      <Middle scene={scene} leftMs={leftMs} headline={headline} />
      <div class="topology">
        {master && card(master)}
        {others.length === 0 ? undefined : (
          <ul>
            {others.map((slave) => (
              <li key={slave.id} class={roleOf(slave)}>
                {card(slave)}
              </li>
            ))}
          </ul>
        )}
      </div>
      {status && <Safety status={status} />}
    </section>
  );
}

type Role = keyof typeof MEANINGS;

const MEANINGS = {
  master: 'serves the clients',
  replica: 'gets every write',
  syncing: 'is getting a full copy',
  spare: 'holds no data',
  down: 'does not answer',
  unknown: 'without a leader',
};

function roleIn(row: Row | undefined, { id, state }: PictureSlave): Role {
  if (state === 'dead') return 'down';
  const place = row?.members.indexOf(id) ?? -1;
  if (place !== -1) return place === 0 ? 'master' : 'replica';
  return row?.learner === id ? 'syncing' : 'spare';
}

interface MachineProps extends ReplicationProps {
  readonly slave: PictureSlave;
  readonly role: Role;
  readonly report: ProcessReport | undefined;
}

function Machine(props: MachineProps) {
  const { scene, theme, slave, role, report, chosen, onChoose, onOpen } = props;
  const { id, address, state } = slave;
  const hue = hueOf(scene, theme, id);
  const isAbsent = role === 'down' || role === 'unknown';
  const sick = isAbsent ? undefined : report?.slave?.sick;
  return (
    <button
      class={`card machine ${role} ${chosen === id ? 'chosen' : ''}`}
      onClick={() => onOpen?.(id)}
      onMouseEnter={() => onChoose(id)}
      onMouseLeave={() => onChoose(undefined)}
    >
      <span>
        <i class="dot" style={role === 'down' ? {} : { background: hue, borderColor: hue }} /> <b>{role}</b>{' '}
        <small>{state === 'alive' || isAbsent ? MEANINGS[role] : state}</small>
      </span>
      <span class="key">{address}</span>
      {isAbsent ? undefined : <small>{figuresOf(props).join(' · ')}</small>}
      {sick && <small class="refusal">sick: {SICKNESS_TEXTS[sick]}</small>}
    </button>
  );
}

function figuresOf({ slave: { ownKeys, previousKeys }, report, status }: MachineProps): readonly string[] {
  const isCounted = status === undefined || hasCounted(report?.slave, status);
  const keys = isCounted ? [amount(ownKeys + previousKeys, 'key', 'keys')] : [];
  if (report?.usage === undefined) return keys;
  return [...keys, amount(report.usage.clients, 'client', 'clients'), bytesText(report.usage.memoryBytes)];
}
