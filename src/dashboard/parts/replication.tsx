/** A cluster with one partition, in place of the ring: its state, its master, and the replicas that it sends writes to. */
import type { Status } from '../../common/message/admin.ts';
import type { PictureSlave, Row } from '../../common/message/picture.ts';
import { type ProcessReport, processReportsOf } from '../../common/message/process-reports.ts';
import { bytesText } from '../../common/text/amounts.ts';
import { hueOf } from '../hues.ts';
import { SERVER_ROLES } from '../machines.ts';
import { amount } from '../words.ts';
import { Safety } from './machines.tsx';
import { Middle } from './middle.tsx';
import type { RingProps } from './ring.tsx';

interface ReplicationProps extends Omit<RingProps, 'found'> {
  /** Undefined while the past is shown. */
  readonly status: Status | undefined;
}

export function Replication(props: ReplicationProps) {
  const { scene, status, leftMs } = props;
  const [row] = scene.rows;
  const reports = status === undefined ? [] : processReportsOf(status);
  const master = scene.slaves.find(({ id }) => id === row?.members[0]);
  const others = scene.slaves.filter((slave) => slave !== master);
  const card = (slave: PictureSlave): preact.JSX.Element => (
    <Machine
      {...props}
      slave={slave}
      role={roleIn(row, slave)}
      report={reports.find((report) => report.slave?.id === slave.id)}
    />
  );
  return (
    <section class="replication" aria-label="Replication">
      <Middle scene={scene} leftMs={leftMs} />
      <div class="topology">
        {master && card(master)}
        {others.length === 0 ? undefined : (
          <ul>
            {others.map((slave) => (
              <li key={slave.id} class={roleIn(row, slave)}>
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
  master: 'takes the writes',
  replica: 'gets every write',
  syncing: 'is getting a full copy',
  spare: 'holds no data',
  dead: 'does not answer',
};

function roleIn(row: Row | undefined, { id, state }: PictureSlave): Role {
  if (state === 'dead') return 'dead';
  const place = row?.members.indexOf(id) ?? -1;
  if (place !== -1) return place === 0 ? 'master' : 'replica';
  return row?.learner === id ? 'syncing' : 'spare';
}

interface MachineProps extends ReplicationProps {
  readonly slave: PictureSlave;
  readonly role: Role;
  readonly report: ProcessReport | undefined;
}

function Machine({ scene, theme, slave, role, report, chosen, onChoose, onOpen }: MachineProps) {
  const { id, address, state } = slave;
  const hue = hueOf(scene, theme, id);
  return (
    <button
      class={`card machine ${role} ${chosen === id ? 'chosen' : ''}`}
      onClick={() => onOpen?.(id)}
      onMouseEnter={() => onChoose(id)}
      onMouseLeave={() => onChoose(undefined)}
    >
      <span>
        <i class="dot" style={role === 'dead' ? {} : { background: hue, borderColor: hue }} /> <b>{role}</b>{' '}
        <small>{state === 'alive' || state === 'dead' ? MEANINGS[role] : state}</small>
      </span>
      <span class="key">{address}</span>
      {role === 'dead' ? undefined : <small>{figuresOf(slave, report).join(' · ')}</small>}
      {report?.server && (
        <small class={report.server.state === 'down' ? 'refusal' : ''}>
          coordination: {SERVER_ROLES[report.server.state]}
        </small>
      )}
    </button>
  );
}

function figuresOf(
  { ownKeys, previousKeys }: PictureSlave,
  report: ProcessReport | undefined,
): readonly string[] {
  const keys = amount(ownKeys + previousKeys, 'key', 'keys');
  if (report?.usage === undefined) return [keys];
  return [keys, amount(report.usage.clients, 'client', 'clients'), bytesText(report.usage.memoryBytes)];
}
