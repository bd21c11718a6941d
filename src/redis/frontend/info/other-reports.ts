/**
 * A cache of the other servers' statistics (`report.ts`), refreshed before each command that shows them.
 *
 * Only one refresh is in flight at a time, and commands that arrive meanwhile share the next refresh. So a burst of
 * INFO commands puts little load on the other servers. If a server does not answer, its last report is used until it is
 * declared dead.
 */
import type { Reply } from '../../../common/reply.ts';
import type { Machines } from '../../mesh/machines.ts';
import type { BlockingKeys } from './blocking-keys.ts';
import type { InfoSection } from './info.ts';
import type { MachineInfo } from './merged-info.ts';
import { type Details, type Report, reportIn } from './report.ts';

/**
 * How long to wait for reports. Health checks send INFO, and give up after a second. Only the first command waits for a
 * machine that hangs.
 */
const WAIT_MS = 400;

interface Known extends MachineInfo {
  readonly blockingKeys: BlockingKeys;
  readonly details: Details | undefined;
}

export const answerWith = (report: Report): Reply => Buffer.from(JSON.stringify(report));

/** A reply that is no valid report counts as a report without sections. */
const reportInReply = (reply: Reply): Report =>
  (Buffer.isBuffer(reply) ? reportIn(reply.toString()) : undefined) ?? { sections: [] };

export class OtherReports {
  readonly #machines: Machines;
  readonly #known = new Map<string, Known>();
  #waiting: (() => void)[] = [];
  #needsDetails = false;
  #isAsking = false;

  constructor(machines: Machines) {
    this.#machines = machines;
  }

  get all(): readonly MachineInfo[] {
    return Array.from(this.#known.values(), ({ sections, isFresh, details }) => {
      const commands: InfoSection = ['Commandstats', details?.commands ?? []];
      return { sections: [...sections, commands], isFresh };
    });
  }

  get blockingKeys(): BlockingKeys {
    return [...this.#known.values()].flatMap(({ blockingKeys }) => blockingKeys);
  }

  get details(): readonly Details[] {
    return [...this.#known.values()].flatMap(({ details }) => details ?? []);
  }

  /** Fetches fresh reports from the other servers and calls `then`, possibly synchronously. */
  refresh(needsDetails: boolean, then: () => void): void {
    this.#waiting.push(then);
    this.#needsDetails ||= needsDetails;
    if (!this.#isAsking) this.#ask();
  }

  lost(machine: string): void {
    this.#known.delete(machine);
  }

  #ask(): void {
    const waiting = this.#waiting;
    const args = ['counts', this.#needsDetails ? 'details' : 'sections'].map((arg) => Buffer.from(arg));
    [this.#waiting, this.#needsDetails, this.#isAsking] = [[], false, true];
    const answered = new Set<string>();
    const onReply = (reply: Reply, machine: string): void => {
      const {
        sections,
        blockingKeys = [],
        details = this.#known.get(machine)?.details,
      } = reportInReply(reply);
      this.#known.set(machine, { sections, blockingKeys, details, isFresh: true });
      answered.add(machine);
    };
    this.#machines.ask({ args, waitMs: WAIT_MS, skipsLate: true, onReply }, () => {
      for (const [machine, known] of this.#known)
        this.#known.set(machine, { ...known, isFresh: answered.has(machine) });
      for (const then of waiting) then();
      this.#isAsking = false;
      if (this.#waiting.length > 0) this.#ask();
    });
  }
}
