/** Runs the guided tour of the laboratory (a simulated cluster) strictly step by step, however fast the user clicks. */
import type { Step } from '../scenes.ts';
import type { Lab } from './lab.ts';

export class Tour {
  readonly #lab: Lab;
  #last: Promise<void> = Promise.resolve();
  /**
   * The simulated time at which the previous step ends. The next step must not start earlier, as it builds on that
   * step.
   */
  #end = 0;

  constructor(lab: Lab) {
    this.#lab = lab;
  }

  begin(step: Step): void {
    this.#last = this.#last.then(() => this.#perform(step));
  }

  async #perform({ setup, acts = [], play }: Step): Promise<void> {
    const lab = this.#lab;
    if (setup !== undefined) await lab.open(setup);
    else if (lab.at < this.#end) await lab.goTo(this.#end);
    for (const { kind, slave = 0 } of acts) await lab.do(kind, slave);
    this.#end = lab.at + (play?.ms ?? 0);
    if (play !== undefined) lab.playFor(play.ms, play.speed);
  }
}
