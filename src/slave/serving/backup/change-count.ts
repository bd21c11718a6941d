/**
 * Counts changes to the whole cluster's data, for one server's `save` rules.
 *
 * A slave that holds every partition sees all writes itself. Otherwise it relies on the counts that all slaves report
 * every few seconds.
 *
 * Invariant: the count grows after every change, and never falls. It may also grow when nothing has changed.
 */
import { hasMember } from '../../../common/view.ts';
import { noLibraries } from '../../../redis/frontend/scripting/libraries.ts';
import type { InfoSection } from '../../../redis/frontend/info/info.ts';
import type { State } from '../../state.ts';

export class ChangeCount {
  #count = 0;
  #last = { applied: 0, reported: 0, epoch: 0, libraries: noLibraries };

  /** The current count. `info` is the coordination server's INFO about the cluster. */
  of({ host, view, config }: State, info: readonly InfoSection[] = []): number {
    const last = this.#last;
    const field = info.flatMap(([, fields]) => fields).find(([name]) => name === 'piazza_records_applied');
    const now = {
      applied: host.appliedRecords + host.mergedWrites,
      reported: Number(field?.[1] ?? last.reported),
      epoch: view?.epoch ?? 0,
      libraries: config.scripts.libraries,
    };
    const hasAll = view?.configurations.every((one) => hasMember(one, config.self)) !== false;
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
