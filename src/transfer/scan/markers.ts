/**
 * Waits until a write-blocked (fenced) Piazza has delivered all its client tracking reports. A PING cannot prove that,
 * since slaves send reports to the gateway over separate links. But each partition's reports are ordered, so a *marker*
 * key is set and deleted in every partition, and the markers' reports are awaited.
 */
import { randomUUID } from 'node:crypto';

import { type Key, key as keyOf } from '../../common/ids.ts';
import { partitionOfKey } from '../../common/slot.ts';
import { AnswerError, RefusedError, TimeoutError } from '../../client/errors.ts';
import type { MoveApi } from '../cluster/move-api.ts';
import { ConditionVariable } from '../condition.ts';
import type { Listener } from '../remote/tracking.ts';
import { spreadDatabaseOf } from '../../common/slot-rules.ts';

/** How long to wait for the markers' reports. A gateway reports a lost link much sooner. */
const REPORTS_MS_MAX = 10_000;

/** Wraps a listener, and hides the markers from it. */
export class Markers implements Listener {
  readonly #listener: Listener;
  readonly #cluster: MoveApi;
  readonly #prefix = `piazza:move:marker:${randomUUID()}:`;
  readonly #awaited = new Set<Key>();
  readonly #changes = new ConditionVariable();
  #serial = 0;

  constructor(listener: Listener, cluster: MoveApi) {
    this.#cluster = cluster;
    this.#listener = listener;
  }

  changed(key: Key): void {
    if (!key.startsWith(this.#prefix)) return this.#listener.changed(key);
    this.#awaited.delete(key);
    this.#changes.notify();
  }

  missed(): void {
    this.#listener.missed();
    this.#awaited.clear();
    this.#changes.notify();
  }

  /**
   * Writes the markers, and waits for their reports. Does nothing once the fence is being lifted, when `fenceId`
   * returns undefined.
   */
  async awaitReports(fenceId: () => string | undefined): Promise<void> {
    const id = fenceId();
    try {
      if (id !== undefined) await this.#mark(id);
    } catch (error) {
      if (!(error instanceof RefusedError) || fenceId() === id) throw error;
    }
  }

  async #mark(id: string): Promise<void> {
    const cluster = this.#cluster;
    this.#awaited.clear();
    const markers = new Map<number, Key>();
    // Slot rules must not keep the markers together, so they have tags, and a database without a rule.
    const database = spreadDatabaseOf(cluster.together);
    while (markers.size < cluster.partitions) {
      const marker = keyOf(Buffer.from(`${this.#prefix}{${(this.#serial += 1)}}`));
      markers.set(partitionOfKey(marker, cluster, database), marker);
    }
    for (const marker of markers.values()) this.#awaited.add(marker);
    await Promise.all(
      Array.from(markers, async ([partition, marker]) => {
        const commands = [
          ['SET', marker, ''],
          ['DEL', marker],
        ].map((args) => ({ database, args }));
        const written = await cluster.write({ id, partition, commands });
        if (written.kind !== 'done') throw new AnswerError(`a marker was refused: ${written.error}`);
      }),
    );
    if (!(await this.#changes.until(() => this.#awaited.size === 0, AbortSignal.timeout(REPORTS_MS_MAX))))
      throw new TimeoutError('the cluster has not reported its last changes');
  }
}
