/** Whether a main loop that is late works or hangs (B1), and which command is to blame (B4). */
import { expect } from 'chai';

import { type LoopHealth, Watchdog } from '../../../src/slave/control/watchdog.ts';

const LOOK_MS = 200;
const TURN_MS_MAX = 30_000;
const COMMAND = 77;

/** A process whose main loop is in one turn, from its start on. */
class Watched {
  readonly #watchdog = new Watchdog();
  readonly #now = { atMs: 0, lateMs: 0, progress: 0, processorMs: 0, residentBytes: 0 };

  readonly #allowanceMs: number;

  constructor(allowanceMs = 0) {
    this.#allowanceMs = allowanceMs;
    this.#watchdog.turnMsMax = TURN_MS_MAX;
    this.turns(LOOK_MS);
  }

  turns(ms: number): LoopHealth {
    return this.#pass(ms, () => (this.#now.lateMs = -LOOK_MS));
  }

  /** `share`: of a processor. */
  works(ms: number, { share = 1, progress = 1, bytes = 0 } = {}): LoopHealth {
    return this.#pass(ms, () => {
      this.#now.progress += progress;
      this.#now.processorMs += share * LOOK_MS;
      this.#now.residentBytes += bytes;
    });
  }

  #pass(ms: number, happen: () => void): LoopHealth {
    const now = this.#now;
    for (let left = ms; left > 0; left -= LOOK_MS) {
      happen();
      now.atMs += LOOK_MS;
      now.lateMs += LOOK_MS;
      this.#watchdog.look({
        ...now,
        work: COMMAND,
        allowanceMs: this.#allowanceMs,
        usage: () => ({ ...now }),
      });
    }
    return this.#watchdog.verdict;
  }
}

describe('the watchdog', () => {
  it('counts work as turns of the loop, however small its share of a processor is', () => {
    const verdict = new Watched().works(100_000, { share: 0.05 });
    expect(verdict).to.deep.equal({ steps: 500, isBusy: true, suspect: 0 });
  });

  it('lets a large command use its allowance without progress, also with a tenth of a processor', () => {
    const watched = new Watched(2_000);
    expect(watched.works(19_000, { progress: 0, share: 0.1 })).to.include({ isBusy: true, suspect: 0 });
    expect(watched.works(2_000, { progress: 0, share: 0.1 })).to.include({ isBusy: false, suspect: COMMAND });
  });

  it('gives no allowance to a loop that does not run', () => {
    expect(new Watched(2_000).works(600, { progress: 0, share: 0 }).isBusy).to.equal(false);
  });

  it('gives the turn of a large command more time in all', () => {
    const watched = new Watched(2_000);
    expect(watched.works(TURN_MS_MAX + 9_000).isBusy).to.equal(true);
    expect(watched.works(2_000).isBusy).to.equal(false);
  });

  it('counts nothing of a command that spins, and blames it', () => {
    expect(new Watched().works(400, { progress: 0 })).to.deep.equal({
      steps: 0,
      isBusy: false,
      suspect: COMMAND,
    });
  });

  it('blames it before the failure timeout, also with a fifth of a processor', () => {
    expect(new Watched().works(400, { progress: 0, share: 0.2 }).suspect).to.equal(COMMAND);
  });

  it('does not blame a command that gets no processor', () => {
    expect(new Watched().works(2_000, { progress: 0, share: 0 }).suspect).to.equal(0);
  });

  it('allows a pause after long work, for as long as that took', () => {
    const watched = new Watched();
    watched.works(1_000);
    expect(watched.works(800, { progress: 0 }).isBusy).to.equal(true);
    expect(watched.works(200, { progress: 0 }).isBusy).to.equal(false);
  });

  it('forgets long work while the loop turns', () => {
    const watched = new Watched();
    watched.works(20_000);
    expect(watched.turns(3_000).isBusy).to.equal(false);
    expect(watched.works(200, { progress: 0 }).isBusy).to.equal(false);
  });

  it('gives up on a turn that notes progress for ever', () => {
    const watched = new Watched();
    const { steps } = watched.works(TURN_MS_MAX + 400);
    expect(watched.works(1_000)).to.deep.equal({ steps, isBusy: false, suspect: COMMAND });
  });

  it('blames a command that takes ever more memory, in case the process ends', () => {
    expect(new Watched().works(2_000, { bytes: 200 << 20 })).to.include({ isBusy: true, suspect: COMMAND });
  });
});
