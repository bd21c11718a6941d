/**
 * A wave of reads over several partitions, which goes straight to the owners (protocol, Y9). A reply is passed on once a
 * later check has found its keys unwritten since a moment before all the reads. The reply then holds at the time of that
 * check, and these times follow the wave's order.
 */
import { type Key, keyIn, type Partition, type SlaveId } from '../../common/ids.ts';
import type { Instant } from '../../common/time.ts';
import { addTo } from '../../common/util/add-to.ts';
import { ownerOf, type View } from '../../common/view.ts';
import { qualifiedKeysOf } from '../../redis/commands/part.ts';
import type { ForwardedReply } from '../commands/pending-replies.ts';
import { refusalOf } from '../refusal.ts';
import type { Routed } from '../routing.ts';
import { LARGE_BYTES } from '../state.ts';
import type { Baseline, Probes, Report } from './probes.ts';
import { type Item, mayFollowRule, mayStray } from './work.ts';

export interface ReadsHost {
  readonly probes: Probes;
  view(): View | undefined;
  pass(reply: ForwardedReply): void;
}

/** Replies of this size are checked and passed on without waiting for the rest of their wave. */
const HELD_BYTES_MAX = 4 << 20;

/** A large part takes a link of its own, and so could overtake its baseline. */
const hasLargePart = (routed: Routed): boolean =>
  routed.kind === 'split' && routed.parts.some(({ bytes }) => bytes.length > LARGE_BYTES);

/** Whether the command can be read first, and checked afterwards. Reads for a client's cache are reported only once. */
export const isCheckable = ({ routed, work, isContended }: Item): boolean =>
  routed !== undefined &&
  'write' in routed &&
  !routed.write &&
  !hasLargePart(routed) &&
  work !== undefined &&
  work.context.mark === undefined &&
  !isContended &&
  !work.commands.some(mayFollowRule) &&
  (work.form === 'plain' || (work.form === 'command' && !work.commands.some(({ spec }) => mayStray(spec))));

function partitionsOf({ routed }: Item): readonly Partition[] {
  if (routed?.kind === 'single') return [routed.partition];
  return routed?.kind === 'split' ? routed.parts.map(({ partition }) => partition) : [];
}

function keysOf({ work }: Item): readonly Key[] {
  if (work?.key !== undefined) return [keyIn(work.context.database, work.key)];
  return work?.commands.flatMap(qualifiedKeysOf) ?? [];
}

export class CheckedReads {
  readonly #host: ReadsHost;
  readonly #items: readonly Item[];
  readonly #view: View;
  readonly #end: (unanswered: readonly Item[]) => void;
  readonly #partitions = new Map<SlaveId | undefined, Partition[]>();
  readonly #baselines = new Map<SlaveId, Baseline>();
  /** The replies that have not been passed on, in the places of their commands. */
  readonly #replies: (ForwardedReply | undefined)[];
  /** The numbers of replies that have arrived, and of those that have been passed on. */
  #heard = 0;
  #passed = 0;
  #heldBytes = 0;
  #stage: 'reading' | 'checking' | 'failed' = 'reading';

  /** `end` is called once no read is in flight, with the commands that must be done again. */
  constructor(
    host: ReadsHost,
    items: readonly Item[],
    view: View,
    end: (unanswered: readonly Item[]) => void,
  ) {
    this.#host = host;
    this.#items = items;
    this.#replies = items.map(() => undefined);
    this.#view = view;
    this.#end = end;
  }

  /** Call this before the reads are sent. */
  begin(client: number, now: Instant): void {
    const partitions = new Set<Partition>();
    for (const item of this.#items)
      if (item.routed?.kind === 'single') partitions.add(item.routed.partition);
      else for (const partition of partitionsOf(item)) partitions.add(partition);
    for (const partition of partitions)
      addTo(this.#partitions, ownerOf(this.#view, partition)?.slave, partition);
    for (const slave of this.#partitions.keys())
      if (slave !== undefined) this.#baselines.set(slave, this.#host.probes.baselineAt(slave, client, now));
  }

  /** Returns false if the reply is to none of these commands. */
  hear(reply: ForwardedReply): boolean {
    const place = this.#placeOf(reply.request);
    if (this.#items[place]?.request !== reply.request) return false;
    this.#heard += 1;
    this.#heldBytes += reply.raw?.length ?? 0;
    if (this.#stage !== 'failed') this.#replies[place] = reply;
    this.#goOn();
    return true;
  }

  /** A binary search, since the numbers of a wave's requests rise. */
  #placeOf(request: number): number {
    let from = this.#passed;
    for (let to = this.#items.length; from < to;) {
      const middle = (from + to) >>> 1;
      if ((this.#items[middle]?.request ?? request) < request) from = middle + 1;
      else to = middle;
    }
    return from;
  }

  #goOn(): void {
    const isComplete = this.#heard === this.#items.length;
    if (this.#stage === 'checking') return;
    if (isComplete && (this.#stage === 'failed' || this.#passed === this.#heard))
      return this.#end(this.#items.slice(this.#passed));
    if (this.#stage === 'failed') return;
    if (isComplete) this.#check(this.#items.length);
    else if (this.#heldBytes >= HELD_BYTES_MAX) this.#checkAnswered();
  }

  #checkAnswered(): void {
    let upTo = this.#passed;
    while (this.#replies[upTo] !== undefined) upTo += 1;
    if (upTo > this.#passed) this.#check(upTo);
  }

  #check(upTo: number): void {
    this.#stage = 'checking';
    const reports: Report[] = [];
    const unsure = new Set(this.#partitions.get(undefined));
    let left = this.#baselines.size + 1;
    const heard = (): void => {
      left -= 1;
      if (left === 0) this.#pass(upTo, reports, unsure);
    };
    for (const [slave, baseline] of this.#baselines) {
      const partitions = this.#partitions.get(slave) ?? [];
      const since = partitions.map(
        (partition) => [partition, baseline.report?.seqs.get(partition) ?? -1] as const,
      );
      this.#host.probes.check(
        slave,
        since.filter(([, seq]) => seq >= 0),
        (report) => {
          for (const [partition, seq] of since)
            if (seq < 0 || !report.seqs.has(partition) || report.unsure.has(partition)) unsure.add(partition);
          if (report.written.size > 0) reports.push(report);
          heard();
        },
      );
    }
    heard();
  }

  #pass(upTo: number, reports: readonly Report[], unsure: ReadonlySet<Partition>): void {
    const isWritten = (item: Item): boolean =>
      (unsure.size > 0 && partitionsOf(item).some((partition) => unsure.has(partition))) ||
      (reports.length > 0 && keysOf(item).some((key) => reports.some(({ written }) => written.has(key))));
    // After a change of owners, a read may have been answered before its baseline.
    const isValid = this.#host.view() === this.#view;
    for (; isValid && this.#passed < upTo; this.#passed += 1) {
      const item = this.#items[this.#passed] as Item; // In bounds.
      const reply = this.#replies[this.#passed];
      if (reply === undefined || (isWritten(item) && !isFailure(reply))) break;
      this.#replies[this.#passed] = undefined;
      this.#heldBytes -= reply.raw?.length ?? 0;
      this.#host.pass(reply);
    }
    this.#stage = this.#passed < upTo ? 'failed' : 'reading';
    this.#goOn();
  }
}

/** A refusal shows no data. */
const isFailure = ({ raw }: ForwardedReply): boolean =>
  raw !== undefined && refusalOf(raw, false) !== undefined;
