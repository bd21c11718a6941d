/**
 * Asks the owners for their log positions, and for the keys that were written behind earlier ones (protocol, Y9). The
 * waves of all connections share these requests.
 */
import type { Partition, SlaveId } from '../../common/ids.ts';
import type { Reply } from '../../common/reply.ts';
import type { Clock } from '../../common/runner.ts';
import type { Instant } from '../../common/time.ts';
import { KeyMap } from '../../common/util/key-map.ts';
import { decoded, encoded } from '../../common/wire/layout.ts';
import { decodeReply } from '../../redis/resp/decoder.ts';
import { encodeCommand } from '../../redis/resp/writer.ts';
import { LOG_PLACES, WRITTEN } from '../../redis/rounds/written.ts';
import type { ScatterGatherHost } from '../commands/scatter-gather-runner.ts';
import { OWN_REQUESTS } from '../state.ts';

/** What a slave has said of the partitions that it owns. */
export class Report {
  readonly seqs = new Map<Partition, number>();
  /** The partitions in which any key may have been written. */
  readonly unsure = new Set<Partition>();
  readonly written = new KeyMap<true>();

  constructor(reply: Reply) {
    for (const { partition, seq, keys } of (Buffer.isBuffer(reply) ? decoded(WRITTEN, reply) : undefined) ??
      []) {
      this.seqs.set(partition, seq);
      if (keys === undefined) this.unsure.add(partition);
      else for (const key of keys) this.written.set(key, true);
    }
  }
}

/** Log positions from before the reads that follow on the slave's link. */
export interface Baseline {
  readonly at: Instant;
  /** Undefined until the slave has answered, which it does before those reads. */
  report: Report | undefined;
}

interface Check {
  readonly since: Map<Partition, number>;
  readonly listeners: ((report: Report) => void)[];
}

interface Prober {
  baseline: Baseline | undefined;
  isChecking: boolean;
  /** The check that is sent when the present one has its reply. */
  next: Check | undefined;
}

/** An older baseline would take too many earlier writes for conflicts. */
const BASELINE_MS_MAX = 1;

export class Probes {
  readonly #host: Pick<ScatterGatherHost, 'expect' | 'ask'>;
  readonly #clock: Pick<Clock, 'now'>;
  readonly #probers = new Map<SlaveId, Prober>();

  constructor(host: Pick<ScatterGatherHost, 'expect' | 'ask'>, clock: Pick<Clock, 'now'>) {
    this.#host = host;
    this.#clock = clock;
  }

  /** Call this when the view changes. */
  reset(): void {
    this.#probers.clear();
  }

  #proberOf(slave: SlaveId): Prober {
    const prober = this.#probers.get(slave) ?? { baseline: undefined, isChecking: false, next: undefined };
    this.#probers.set(slave, prober);
    return prober;
  }

  /** Call this before the client's reads are sent. */
  baselineAt(slave: SlaveId, client: number, now: Instant): Baseline {
    const prober = this.#proberOf(slave);
    const known = prober.baseline;
    if (known !== undefined && now - known.at < BASELINE_MS_MAX && known.report?.seqs.size !== 0)
      return known;
    const baseline: Baseline = (prober.baseline = { at: now, report: undefined });
    this.#ask({ slave, client, isInLine: true }, new Map(), (report) => (baseline.report = report));
    return baseline;
  }

  /** Calls `hear` with a report that the slave makes after this call, and that covers the writes behind `since`. */
  check(slave: SlaveId, since: Iterable<readonly [Partition, number]>, hear: (report: Report) => void): void {
    const prober = this.#proberOf(slave);
    const next: Check = (prober.next ??= { since: new Map(), listeners: [] });
    for (const [partition, seq] of since)
      next.since.set(partition, Math.min(seq, next.since.get(partition) ?? seq));
    next.listeners.push(hear);
    if (!prober.isChecking) this.#sendCheck(slave, prober);
  }

  #sendCheck(slave: SlaveId, prober: Prober): void {
    const check = prober.next;
    prober.next = undefined;
    prober.isChecking = check !== undefined;
    if (check === undefined) return;
    this.#ask({ slave, client: OWN_REQUESTS, isInLine: false }, check.since, (report) => {
      prober.baseline = { at: this.#clock.now(), report };
      for (const hear of check.listeners) hear(report);
      this.#sendCheck(slave, prober);
    });
  }

  #ask(
    {
      slave,
      client,
      isInLine,
    }: { readonly slave: SlaveId; readonly client: number; readonly isInLine: boolean },
    since: ReadonlyMap<Partition, number>,
    then: (report: Report) => void,
  ): void {
    const places = encoded(
      LOG_PLACES,
      Array.from(since, ([partition, seq]) => ({ partition, seq })),
    );
    const request = this.#host.expect({
      answer: (reply) => then(new Report(reply)),
      answerRaw: (raw) => then(new Report(decodeReply(raw))),
    });
    this.#host.ask(client, [
      { kind: 'part', request, slave, isInLine, bytes: encodeCommand(['PIAZZA', 'WRITTEN', places]) },
    ]);
  }
}
