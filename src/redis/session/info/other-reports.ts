/**
 * What the other machines of one Redis have counted (`report.ts`). They are asked before each command that shows it.
 *
 * One question is under way at a time, and all commands that come meanwhile share the next. So a thousand clients that connect at
 * once, and each send INFO, cost the others little. A machine that is silent counts with its last report, until it is dead.
 */
import { isList, type Reply } from '../../../common/reply.ts';
import type { Machines } from '../../pubsub/machines.ts';
import type { BlockingKeys } from './blocking-keys.ts';
import type { InfoSection } from './info.ts';
import { fieldsOf, type Heard } from './merged-info.ts';
import { type Details, type Report, reportIn } from './report.ts';

/**
 * How long to wait for reports. Health checks send INFO, and give up after a second. Only the first command waits for a
 * machine that hangs.
 */
const WAIT_MS = 400;

/** The counts with which every answer begins. A machine of an earlier version answers with nothing else. */
const COUNTS = ['connected_clients', 'blocked_clients', 'tracking_clients'];

interface Known extends Heard {
  readonly blockingKeys: BlockingKeys;
  readonly details: Details | undefined;
}

export function answerWith(report: Report): Reply {
  const clients = new Map(fieldsOf(report.sections, 'Clients'));
  return [...COUNTS.map((name) => Number(clients.get(name) ?? 0)), Buffer.from(JSON.stringify(report))];
}

function reportInAnswer(answer: Reply): Report {
  const parts = isList(answer) ? answer : [];
  const json = parts[COUNTS.length];
  const counts = COUNTS.map((name, at) => [name, typeof parts[at] === 'number' ? parts[at] : 0] as const);
  return (
    (Buffer.isBuffer(json) ? reportIn(json.toString()) : undefined) ?? { sections: [['Clients', counts]] }
  );
}

export class OtherReports {
  readonly #machines: Machines;
  readonly #known = new Map<string, Known>();
  #waiting: (() => void)[] = [];
  #needsDetails = false;
  #isAsking = false;

  constructor(machines: Machines) {
    this.#machines = machines;
  }

  get all(): readonly Heard[] {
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

  /** Calls `then` once the reports have everything that the other machines know now, perhaps before this returns. */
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
    const words = ['counts', this.#needsDetails ? 'details' : 'sections'].map((word) => Buffer.from(word));
    [this.#waiting, this.#needsDetails, this.#isAsking] = [[], false, true];
    const answered = new Set<string>();
    const onAnswer = (answer: Reply, machine: string): void => {
      const {
        sections,
        blockingKeys = [],
        details = this.#known.get(machine)?.details,
      } = reportInAnswer(answer);
      this.#known.set(machine, { sections, blockingKeys, details, isFresh: true });
      answered.add(machine);
    };
    this.#machines.ask({ words, waitMs: WAIT_MS, skipsLate: true, onAnswer }, () => {
      for (const [machine, known] of this.#known)
        this.#known.set(machine, { ...known, isFresh: answered.has(machine) });
      for (const then of waiting) then();
      this.#isAsking = false;
      if (this.#waiting.length > 0) this.#ask();
    });
  }
}
