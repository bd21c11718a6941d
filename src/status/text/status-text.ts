/** The status as a page for people, in a terminal and at the HTTP port: the diagnosis, some details, and the tables. */
import type { Diagnosis } from '../diagnosis/diagnosis.ts';
import { isProblem } from '../diagnosis/finding.ts';
import { isLed, isOneRedis } from '../diagnosis/machines.ts';
import type { Status } from '../../common/message/admin.ts';
import { counted, durationText } from '../../common/text/amounts.ts';
import { briefLines } from './findings-text.ts';
import { indexesText } from './indexes-text.ts';
import { quorumText } from './quorum-text.ts';
import { safetyText, zoneSafetyText } from './machines-text.ts';
import type { Color, Paint } from './paint.ts';
import { isMixed, statusTables, versionText } from './status-tables.ts';
import { roundsText } from './rounds-text.ts';
import { waitingText } from '../../common/text/waiting-text.ts';

/** Lost partitions beyond this number are only counted. */
const LOST_SHOWN_MAX = 8;

/** A line of detail, which is left out if its text is undefined. */
type Detail = readonly [text: string | undefined, color: Color];

/** `progress`: a line about the progress of the healing. */
export function statusText(status: Status, diagnosis: Diagnosis, paint: Paint, progress?: string): string {
  const said = new Set(diagnosis.findings.filter(isProblem).map(({ text }) => text));
  const details = detailsOf(status, diagnosis).flatMap(([text, color]) =>
    text === undefined || said.has(text) ? [] : paint(text, color),
  );
  const lines = [...briefLines(diagnosis, paint), ...details, ...(progress === undefined ? [] : [progress])];
  return `${lines.join('\n')}\n\n${statusTables(status, paint)}${indexesText(status, paint)}`;
}

function detailsOf(status: Status, { archived }: Diagnosis): readonly Detail[] {
  const { safety, zoneSafety, journal } = status;
  if (!isLed(status)) return [[shapeText(status), 'dim']];
  const isRing = !isOneRedis(status);
  return [
    [shapeText(status), 'dim'],
    [safetyText(status), safety.isSafe ? 'green' : 'yellow'],
    [zoneSafetyText(status), zoneSafety?.isSafe === true ? 'green' : 'yellow'],
    ...(isRing ? lostDetails(status) : []),
    [isRing ? quorumText(journal) : undefined, 'dim'],
    [roundsText(status), 'dim'],
    [archived, 'dim'],
    [versionText(status), 'dim'],
  ];
}

function shapeText(status: Status): string {
  const { epoch, replication, replicas, partitions } = status;
  const copies =
    replicas === 'all'
      ? 'a replica on every slave'
      : counted(replicas, 'replica of each key', 'replicas of each key');
  const shape = `epoch ${epoch}, ${replication}, ${copies}`;
  return isOneRedis(status)
    ? shape
    : `${shape}, ${counted(partitions, 'partition', 'partitions')}${upText(status)}`;
}

function upText(status: Status): string {
  const { pid, version, uptimeMs } = status.coordination;
  const shown = isMixed(status) ? `, ${version}` : '';
  return `, coordination server (pid ${pid}${shown}) up ${durationText(uptimeMs)}`;
}

function lostDetails({ lost = [] }: Status): readonly Detail[] {
  const shown = lost
    .slice(0, LOST_SHOWN_MAX)
    .map(
      ({ partition, slaves }) =>
        `  lost: partition ${partition}, held by ${slaves.join(', ') || 'no known slave'}`,
    );
  const more = lost.length - shown.length;
  return [...shown, more > 0 ? `  and ${more} more (--json lists them all)` : undefined].map((text) => [
    text,
    'red',
  ]);
}

const waitingWords = ({ waiting, partitions }: Status): readonly string[] =>
  waitingText(waiting, partitions) === undefined
    ? []
    : [`waiting=${waiting.partitions}`, `read-only=${waiting.readOnly}`];

/** A line that changes only when something important has changed, for `--watch` into a pipe. */
export function statusLine(status: Status): string {
  const slaves = status.slaves.map(
    ({ id, state, own, previous }) =>
      `${id}=${state}:${own.partitions}/${own.keys}+${previous.partitions}/${previous.keys}`,
  );
  const lost = status.lost === undefined || status.lost.length === 0 ? [] : [`lost=${status.lost.length}`];
  return [
    status.state,
    `epoch=${status.epoch}`,
    `healing=${status.healing.partitions}`,
    ...waitingWords(status),
    ...lost,
    ...slaves,
  ].join(' ');
}
