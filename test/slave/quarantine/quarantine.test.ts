/** Which work a series of crashes proves fatal, and for how long it is refused (B4, B6). */
import { expect } from 'chai';

import { type Key, slaveId } from '../../../src/common/ids.ts';
import { after, instant } from '../../../src/common/time.ts';
import {
  type CrashRecord,
  NO_CRASHES,
  NO_WORK,
  type Work,
} from '../../../src/slave/quarantine/crash-record.ts';
import { Quarantine } from '../../../src/slave/quarantine/quarantine.ts';

const COMMAND = 77;
const DOCUMENT = 'd:1' as Key;
const MINUTE_MS = 60_000;

/** One directory, and the processes that run on it. */
class Machine {
  readonly clocks = { now: instant(0), wall: 1_000_000 };
  quarantine = new Quarantine(this.clocks);
  #kept: CrashRecord = NO_CRASHES;

  crash(work: Work = NO_WORK, isOutOfMemory = false): Work {
    return this.restart({ evidence: work === NO_WORK ? undefined : { work, isOutOfMemory } });
  }

  restart(crash?: Parameters<Quarantine['restore']>[2]): Work {
    const keep = (record: CrashRecord): void => void (this.#kept = record);
    this.clocks.now = instant(0);
    this.quarantine = new Quarantine(this.clocks);
    return this.quarantine.restore(
      { keep, show: () => undefined, trace: () => undefined },
      this.#kept,
      crash,
    );
  }

  wait(ms: number, { isLinked = true, isBuilding = false } = {}): void {
    this.clocks.now = after(this.clocks.now, ms);
    this.clocks.wall += ms;
    this.quarantine.review(() => isLinked, isBuilding);
  }
}

describe('the quarantine', () => {
  let machine: Machine;
  const termMs = (): number | undefined => machine.quarantine.termMsOf(COMMAND);

  beforeEach(() => {
    machine = new Machine();
    machine.restart();
  });

  it('takes work that has exhausted the memory at its first crash, and keeps it through restarts', () => {
    expect([machine.crash(DOCUMENT, true), machine.crash(COMMAND, true)]).to.deep.equal([DOCUMENT, COMMAND]);
    machine.wait(MINUTE_MS - 1);
    machine.restart();
    expect([termMs(), [...machine.quarantine.documents]]).to.deep.equal([MINUTE_MS, [DOCUMENT]]);
    machine.wait(1);
    expect(termMs()).to.equal(undefined);
  });

  it('takes another command at its second crash in a row, and a document at its third', () => {
    const series = [COMMAND, COMMAND, DOCUMENT, DOCUMENT, DOCUMENT].map((work) => machine.crash(work));
    expect(series).to.deep.equal([NO_WORK, COMMAND, NO_WORK, NO_WORK, DOCUMENT]);
  });

  it('takes no command that is finished between the crashes', () => {
    for (let round = 0; round < 5; round += 1) {
      expect(machine.crash(COMMAND)).to.equal(NO_WORK);
      machine.quarantine.beginCommand(COMMAND);
      machine.quarantine.endCommand();
    }
  });

  it('takes no document if the slave has stayed up between the crashes', () => {
    for (let round = 0; round < 5; round += 1) {
      expect(machine.crash(DOCUMENT)).to.equal(NO_WORK);
      machine.wait(5 * MINUTE_MS);
    }
  });

  it('counts the crashes in a document that another index, or a first step, has finished', () => {
    const series = [1, 2, 3].map(() => {
      machine.quarantine.beginDocument(DOCUMENT);
      machine.quarantine.endDocument();
      return machine.crash(DOCUMENT);
    });
    expect(series.at(-1)).to.equal(DOCUMENT);
  });

  it('sees no crash loop in one crash', () => {
    const afterEach = [1, 2].map(() => (machine.crash(DOCUMENT), machine.quarantine.isInCrashLoop));
    expect(afterEach).to.deep.equal([false, true]);
  });

  it('reports a fatal command once, and only within a minute of the death', () => {
    const reportsAfter = (downMs: number, unregisteredMs: number): (number | undefined)[] => {
      machine.restart({ evidence: { work: COMMAND, isOutOfMemory: true }, at: machine.clocks.wall - downMs });
      machine.wait(unregisteredMs);
      return [machine.quarantine.takeUntold(), machine.quarantine.takeUntold()];
    };
    expect(reportsAfter(30_000, 29_000)).to.deep.equal([COMMAND, undefined]);
    expect(reportsAfter(30_000, 30_000)).to.deep.equal([undefined, undefined]);
    expect(reportsAfter(2 * MINUTE_MS, 0)).to.deep.equal([undefined, undefined]);
  });

  it('traces from the second crash on, until the slave has stayed up and built its indexes', () => {
    const afterEach = [1, 2].map(() => (machine.crash(), machine.quarantine.isTracing));
    expect(afterEach).to.deep.equal([false, true]);
    machine.wait(10 * MINUTE_MS, { isBuilding: true });
    expect(machine.quarantine.isTracing).to.equal(true);
    machine.wait(1);
    expect(machine.quarantine).to.include({ isTracing: false, isActive: false });
  });

  it('lengthens the term with each death, up to a day, but not with each report of one', () => {
    const minutes = [1, 2, 3, 4, 5, 6].map(() => {
      machine.quarantine.refuse(COMMAND);
      machine.quarantine.refuse(COMMAND);
      const ms = termMs() ?? 0;
      machine.wait(ms);
      return ms / MINUTE_MS;
    });
    expect(minutes).to.deep.equal([1, 10, 100, 1_000, 1_440, 1_440]);
    machine.wait(1_440 * MINUTE_MS);
    expect(machine.quarantine.isActive).to.equal(false);
  });

  describe("of another slave's suspect", () => {
    beforeEach(() => {
      machine.quarantine.linkedOnce.add(slaveId('b'));
      machine.quarantine.hear([{ slave: slaveId('b'), command: COMMAND }]);
    });

    it('does not begin for a link that was never open', () => {
      machine.quarantine.hear([{ slave: slaveId('c'), command: COMMAND }]);
      machine.wait(100, { isLinked: false });
      expect(termMs()).to.equal(undefined);
    });

    it('begins when the link to that slave closes', () => {
      machine.wait(100);
      expect(termMs()).to.equal(undefined);
      machine.wait(100, { isLinked: false });
      expect(termMs()).to.equal(MINUTE_MS);
    });

    it('does not begin once the suspicion is withdrawn', () => {
      machine.quarantine.hear([]);
      machine.wait(100, { isLinked: false });
      expect(termMs()).to.equal(undefined);
    });

    it('does not begin long after the last word of it', () => {
      machine.wait(MINUTE_MS, { isLinked: false });
      expect(termMs()).to.equal(undefined);
    });
  });
});
