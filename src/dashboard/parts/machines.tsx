/** The Machines page: a table with a row for each server process, showing its roles and resource usage. */
import type { Finding } from '../../status/diagnosis/finding.ts';
import { hasCounted, isLed, isOneRedis, roleOf } from '../../status/diagnosis/machines.ts';
import type { SlaveStatus, Status } from '../../common/message/admin.ts';
import { type ProcessReport, processReportsOf } from '../../common/message/process-reports.ts';
import type { Usage } from '../../common/message/usage.ts';
import { bytesText, durationText } from '../../common/text/amounts.ts';
import { quorumText } from '../../status/text/quorum-text.ts';
import { safetyText, zoneSafetyText } from '../../status/text/machines-text.ts';
import { hueOf, type Theme } from '../hues.ts';
import { dateAndTime } from '../io/clock.ts';
import { addressOf, maxmemoryText, roleText, SERVER_ROLES } from '../machines.ts';
import type { Scene } from '../scene.ts';
import { grouped, isNamedAfter, sentence } from '../state-text.ts';
import { Findings } from './findings.tsx';
import { Headings } from './widgets.tsx';

interface MachinesProps {
  readonly status: Status | undefined;
  readonly findings: readonly Finding[];
  readonly scene: Scene;
  readonly theme: Theme;
}

const HEADINGS = [
  'Address',
  'Role',
  'Coordination',
  'Keys',
  'Disk',
  'Memory',
  'Clients',
  'Version',
  'Up',
  'Last scrub',
];

export function Machines({ status, findings, scene, theme }: MachinesProps) {
  if (status === undefined) return <p class="empty">Waiting for the status…</p>;
  const reports = processReportsOf(status);
  const alive = reports.filter(({ isAlive }) => isAlive).length;
  const count = `${alive} of ${reports.length} ${isOneRedis(status) ? 'alive' : 'processes alive'}`;
  return (
    <main class="page machines">
      <header class="tools">
        <h2>
          Machines <small>{isLed(status) ? count : 'without a leader, little is known'}</small>
        </h2>
        <span class="gap" />
        <Safety status={status} />
      </header>
      <div class="card rows">
        <table aria-label="Machines">
          <Headings names={HEADINGS} />
          <tbody>
            {reports.map((report) => (
              <Process
                key={report.slave?.id ?? addressOf(report)}
                report={report}
                status={status}
                hue={hueOf(scene, theme, report.slave?.id)}
              />
            ))}
          </tbody>
        </table>
      </div>
      {!isOneRedis(status) && <p class="soft">{sentence(quorumText(status.journal))}</p>}
      <Facts status={status} />
      <Findings findings={findings} />
    </main>
  );
}

function Facts({ status }: { readonly status: Status }) {
  const { keys, lastBackupAt, archive } = status;
  return (
    <dl aria-label="Cluster">
      <dt>Keys</dt>
      <dd>{keys === undefined || !isLed(status) ? NONE : grouped(keys)}</dd>
      <dt>maxmemory</dt>
      <dd>{maxmemoryText(status)}</dd>
      <dt>Last backup</dt>
      <dd>{lastBackupAt === 0 ? 'never' : dateAndTime(lastBackupAt)}</dd>
      <dt>Archived up to</dt>
      <dd>
        {archive === undefined || archive.upTo === 0 || !isLed(status) ? NONE : dateAndTime(archive.upTo)}
      </dd>
    </dl>
  );
}

export function Safety({ status }: { readonly status: Status }) {
  if (!isLed(status)) return undefined;
  const line = (text: string | undefined, safety: Status['zoneSafety']) =>
    text && <p class={safety?.isSafe === true ? 'safe' : 'unsafe'}>{sentence(text)}</p>;
  return (
    <>
      {line(safetyText(status), status.safety)}
      {line(zoneSafetyText(status), status.zoneSafety)}
    </>
  );
}

interface ProcessProps {
  readonly report: ProcessReport;
  readonly status: Status;
  readonly hue: string;
}

const NONE = '–';

function Process({ report, status, hue }: ProcessProps) {
  const { slave, server, usage, version = NONE } = report;
  const isAlive = roleOf(report, status) !== 'down';
  return (
    <tr class={isAlive ? '' : 'down'}>
      <td>
        <i class="dot" style={isAlive ? { background: hue, borderColor: hue } : {}} />{' '}
        <b>{addressOf(report)}</b>
        <small>{nameOf(report)}</small>
      </td>
      <td>
        {roleText(report, status) ?? NONE}
        {slave !== undefined && isLed(status) && <small>{noteOn(slave)}</small>}
      </td>
      <td>{server === undefined ? NONE : SERVER_ROLES[server.state]}</td>
      <td>{slave && hasCounted(slave, status) ? grouped(slave.own.keys + slave.previous.keys) : NONE}</td>
      <Figures usage={usage} />
      <td>{version}</td>
      <Times report={report} />
    </tr>
  );
}

const Times = ({ report: { usage, slave } }: Pick<ProcessProps, 'report'>) => (
  <>
    <td>{usage === undefined ? NONE : durationText(usage.uptimeMs)}</td>
    <td>{slave?.scrubbedAt === undefined ? NONE : dateAndTime(slave.scrubbedAt)}</td>
  </>
);

const noteOn = ({ state, sick }: SlaveStatus): string =>
  [
    ...(state === 'alive' || state === 'dead' ? [] : [state]),
    ...(sick === undefined ? [] : [`sick: ${sick}`]),
  ].join(', ');

function nameOf({ slave, server }: ProcessReport): string {
  const named = (slave ?? server)?.zone;
  const zone = named === undefined ? '' : ` in zone ${named}`;
  if (slave === undefined) return `coordination server${zone}`;
  const id = isNamedAfter(slave.id, slave.address) ? '' : ` ${slave.id}`;
  return `${server === undefined ? 'slave' : 'piazza-server'}${id}${zone}`;
}

function Figures({ usage }: { readonly usage: Usage | undefined }) {
  if (usage === undefined) return [0, 1, 2].map((column) => <td key={column}>{NONE}</td>);
  const { disk, dataBytes, memoryBytes, memoryLimitBytes, clients } = usage;
  return (
    <>
      <td>
        {disk === undefined ? (
          NONE
        ) : (
          <Gauge used={disk.totalBytes - disk.freeBytes} total={disk.totalBytes}>
            {bytesText(disk.freeBytes)} free{' '}
            {dataBytes === undefined ? undefined : <span class="soft">· {bytesText(dataBytes)} of data</span>}
          </Gauge>
        )}
      </td>
      <td>
        <Gauge used={memoryBytes} total={memoryLimitBytes}>
          {bytesText(memoryBytes)} <span class="soft">of {bytesText(memoryLimitBytes)}</span>
        </Gauge>
      </td>
      <td>{grouped(clients)}</td>
    </>
  );
}

interface GaugeProps {
  readonly used: number;
  readonly total: number;
  readonly children: preact.ComponentChildren;
}

/** The fill level from which a gauge has the warning colour. */
const NEARLY_FULL = 0.9;

const Gauge = ({ used, total, children }: GaugeProps) => (
  <>
    {children}
    <progress class={used >= NEARLY_FULL * total ? '' : 'roomy'} value={used} max={total} aria-label="used" />
  </>
);
