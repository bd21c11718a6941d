/** The dashboard's texts about the cluster's state, worded for people who are new to Piazza. */
import { bytesText, counted, durationText } from '../common/text/amounts.ts';
import { SLOTS } from '../common/ids.ts';
import type { ConsoleServer } from '../common/message/console.ts';
import { canRebuild, type Counts, isOpen, type Scene } from './scene.ts';

export const grouped = (count: number): string => count.toLocaleString('en-US');

/** "1 key", "2,306 keys" */
export const amount = (count: number, one: string, many: string): string =>
  `${grouped(count)} ${count === 1 ? one : many}`;

export const capitalized = (text: string): string => text.charAt(0).toUpperCase() + text.slice(1);

/** Capitalizes a text and adds a full stop. A name at its beginning, such as a host's, keeps its case. */
export const sentence = (text: string): string =>
  `${/^[a-z]+[,:]? /.test(text) ? capitalized(text) : text}${text.endsWith('.') ? '' : '.'}`;

/**
 * Whether a slave's id is just its address in another form, so that showing both would be redundant. A `piazza-server`
 * may have such an id.
 */
export const isNamedAfter = (id: string, address: string): boolean => id === address.replace(':', '-');

export const serverText = ({ address, slave = 'gateway' }: ConsoleServer): string =>
  isNamedAfter(slave, address) ? address : `${address} (${slave})`;

const MEANING = {
  healthy: 'Every key has all its replicas.',
  healing: 'Reads and writes go on. Replicas are missing, or are being moved.',
  degraded: 'Reads and writes go on, but there is nowhere to build the missing replicas.',
  unavailable: 'Some keys cannot be read or written.',
};

export type StateWord = 'starting' | Scene['head']['state'];

/**
 * The cluster's state in one word, for the centre of the ring diagram. It also uses the partition counts, because the
 * state that the server reports lags slightly behind them.
 */
export function stateWord(scene: Scene, { unavailable, readOnly, lost }: Counts): StateWord {
  const { head } = scene;
  if (head.isStarting) return 'starting';
  if (lost > 0) return 'unavailable';
  if (unavailable + readOnly > 0) return head.state === 'healthy' ? 'healing' : head.state;
  return lastingState(scene);
}

const lastingState = (scene: Scene): Scene['head']['state'] =>
  scene.head.state === 'healing' && !canRebuild(scene) ? 'degraded' : scene.head.state;

/** What the state means for clients. `lostWith`: the dead slaves that could bring lost partitions back. */
export function meaningOf(scene: Scene, counts: Counts, lostWith: readonly string[]): string {
  const { head, settings } = scene;
  if (head.isStarting) return 'Waiting for the slaves to register.';
  if (counts.lost > 0) return `Some keys cannot be read or written. Bring back ${listed(lostWith, 'or')}.`;
  const closed = closedText(counts, settings.leaseMs);
  return closed ?? MEANING[lastingState(scene)];
}

function closedText({ unavailable, readOnly }: Counts, leaseMs: number): string | undefined {
  if (unavailable + readOnly === 0) return undefined;
  const what =
    unavailable > 0
      ? `${counted(unavailable, 'partition', 'partitions')} cannot be read or written`
      : counted(readOnly, 'partition is read-only', 'partitions are read-only');
  return `${what} for about ${seconds(leaseMs)}.`;
}

/** The slaves that last held the partitions that now have no live replica, as far as the dashboard knows. */
export function lostWith({ rows, slaves }: Scene): readonly string[] {
  const lost = rows.filter(({ phase }) => phase === 'lost').flatMap(({ members }) => members);
  return slaves.map(({ id }) => id).filter((id) => lost.includes(id));
}

export const doneText = ({ settings }: Scene, { done }: Counts): string =>
  `${grouped(done)} of ${grouped(settings.partitions)} partitions done`;

/** `leftMs` is how long healing will take at the present pace, if that is known. */
export function paceText({ head }: Scene, leftMs: number | undefined): string {
  const { copiedBytes, bytesPerSecond } = head;
  return [
    ...(copiedBytes > 0 ? [`${bytesText(copiedBytes)} copied`] : []),
    ...(bytesPerSecond > 0 ? [`${bytesText(bytesPerSecond)}/s`] : []),
    ...(leftMs === undefined || leftMs < 1_000 ? [] : [`about ${durationText(leftMs)} left`]),
  ].join(' · ');
}

export function replicasText({ replicas }: Scene['settings']): string {
  if (replicas === 0) return 'a replica on every slave';
  return replicas === 1 ? 'no second replica' : `${replicas} replicas of each`;
}

/** Where a partition is: "s3 owns it, s2 is a replica." */
export function placeText(scene: Scene, partition: number): string {
  const row = scene.rows[partition];
  if (row === undefined) return '';
  const [owner, ...copies] = row.members;
  const have =
    copies.length === 0
      ? ''
      : `, ${listed(copies, 'and')} ${copies.length === 1 ? 'is a replica' : 'are replicas'}`;
  const owns = owner === undefined ? 'No slave holds it yet' : `${owner} owns it${have}`;
  const learns = row.learner === undefined ? '' : `, and it is being copied to ${row.learner}`;
  const trouble = row.phase === 'lost' || row.phase === 'unavailable' ? '. It is unavailable now' : '';
  return `${owns}${learns}${isOpen(row.phase) ? '' : trouble}.`;
}

export function slotsText({ settings }: Scene, partition: number): string {
  const width = SLOTS / settings.partitions;
  return `partition ${partition} (slots ${partition * width} to ${(partition + 1) * width - 1})`;
}

/** "a, b and c" */
export function listed(words: readonly string[], last: string): string {
  const head = words.slice(0, -1);
  return head.length === 0 ? (words[0] ?? '') : `${head.join(', ')} ${last} ${words.at(-1) ?? ''}`;
}

export const seconds = (ms: number): string => `${(ms / 1_000).toFixed(1)} s`;
