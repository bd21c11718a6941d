/**
 * Counts changes to the whole cluster's data, for one server's `save` rules.
 *
 * A slave that holds every partition sees all writes itself. Any other server relies on the counts that all slaves report
 * every few seconds.
 *
 * Invariant: the count grows after every change, and never falls. It may also grow when nothing has changed.
 */
import type { View } from '../../../common/view.ts';
import { type Libraries, noLibraries } from '../scripting/libraries.ts';
import type { InfoSection } from '../info/info.ts';

/** What a server knows of the cluster's data. */
export interface KnownData {
  readonly view: View | undefined;
  readonly libraries: Libraries;
  /** The writes that a slave in this process has applied. */
  readonly applied: number;
  /** Whether that slave holds every partition. */
  readonly hasAll: boolean;
}

export class ChangeCount {
  #count = 0;
  #last = { applied: 0, reported: 0, epoch: 0, libraries: noLibraries };

  /** The current count. `info` is the coordination server's INFO about the cluster. */
  of({ view, libraries, applied, hasAll }: KnownData, info: readonly InfoSection[] = []): number {
    const last = this.#last;
    const field = info.flatMap(([, fields]) => fields).find(([name]) => name === 'piazza_records_applied');
    const now = {
      applied,
      reported: Number(field?.[1] ?? last.reported),
      epoch: view?.epoch ?? 0,
      libraries,
    };
    const replicas = Math.max(1, view?.configurations[0]?.members.length ?? 1);
    // Use the absolute difference, because the reported sum falls when a slave dies.
    const reported = Math.ceil(Math.abs(now.reported - last.reported) / replicas);
    this.#count += now.applied - last.applied + (hasAll ? 0 : reported);
    // A new epoch counts as a change, since a returning replica may get a full sync instead of the writes.
    this.#count +=
      Number(now.epoch !== last.epoch) +
      Number(now.libraries !== last.libraries && !isSame(now.libraries.texts, last.libraries.texts));
    this.#last = now;
    return this.#count;
  }
}

const isSame = (a: readonly string[], b: readonly string[]): boolean =>
  a.length === b.length && a.every((text, at) => text === b[at]);
