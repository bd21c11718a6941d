/** Lines about a ring's rounds, for the status, the dashboard and `forfeit`. */
import type { Status } from '../../common/message/admin.ts';
import type { RoundTime } from '../../common/message/round-usage.ts';
import { counted } from '../../common/text/amounts.ts';
import { LATELY, msText, roundTimeText } from '../../common/text/round-time.ts';

/** Under load some round is always running, so only one of this age is mentioned. */
const MENTIONED_MS = 200;

const sumOf = <T>(items: readonly T[], countOf: (item: T) => number): number =>
  items.reduce((sum, item) => sum + countOf(item), 0);

const longestOf = (times: readonly (RoundTime | undefined)[]): RoundTime | undefined =>
  times.reduce((most, one) => ((one?.ms ?? 0) > (most?.ms ?? 0) ? one : most), undefined);

/** The sums of the slaves that report. Undefined if there have been no rounds. */
export function roundsText({ slaves }: Status): string | undefined {
  const rounds = slaves.flatMap(({ usage }) => usage?.rounds ?? []);
  const seals = slaves.flatMap(({ usage }) => usage?.seals ?? []);
  const completed = sumOf(rounds, (one) => one.completed);
  const abandoned = sumOf(rounds, (one) => one.abandoned);
  const jobs = counted(
    sumOf(rounds, (one) => one.jobs),
    'job',
    'jobs',
  );
  const running = longestOf(rounds.map((one) => one.running));
  const slowest = longestOf(rounds.map((one) => one.slowest));
  const old = sumOf(seals, (one) => one.old);
  const oldestMs = Math.max(0, ...seals.map((one) => one.oldestMs));
  const texts = [
    completed + abandoned > 0 && `${completed} with ${jobs}, ${abandoned} abandoned`,
    running !== undefined && running.ms >= MENTIONED_MS && `one has run for ${roundTimeText(running)}`,
    slowest !== undefined && `the slowest ${LATELY} took ${roundTimeText(slowest)}`,
    old > 0 && `${counted(old, 'old seal', 'old seals')}, of up to ${msText(oldestMs)}`,
  ].filter((text) => text !== false);
  return texts.length === 0 ? undefined : `rounds: ${texts.join('; ')}`;
}

/** What forfeiting these partitions would do to an unfinished round. Only the loss of the ledger drops seals (Y7). */
export function tornLines(status: Status, partitions: readonly number[]): readonly string[] {
  const lost = new Set(status.lost?.map(({ partition }) => partition));
  const forfeited = new Set(partitions.filter((partition) => lost.has(partition)));
  const others = status.partitions - forfeited.size;
  if (forfeited.size === 0 || others === 0) return [];
  if (!forfeited.has(0)) return ['transactions that have used them keep their writes in other partitions'];
  const live = status.slaves.filter(({ state }) => state !== 'dead');
  const seals = sumOf(live, ({ usage }) => usage?.seals?.old ?? 0);
  const unknown =
    others - sumOf(live, ({ usage, own }) => Math.min(own.partitions, usage?.seals?.partitions ?? 0));
  const lines = [
    seals > 0 &&
      `${counted(seals, 'seal', 'seals')} in other partitions would be dropped without the decisions of partition 0: acknowledged writes and transactions may lose these parts`,
    unknown > 0 &&
      `${counted(unknown, 'other partition has', 'other partitions have')} not reported: it is unknown which transactions would be torn there`,
  ].filter((line) => line !== false);
  return lines.length > 0
    ? lines
    : ['a few seconds ago, no other partition was waiting for a decision of partition 0'];
}
