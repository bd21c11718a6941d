/** Which stages of `npm run guest` have passed for which source, so that a run goes on where the last one has stopped. */
import { notePass, passesIn } from '../../runner/passes.ts';

/** The stage whose disk each one starts from. The others start from `product`. */
const BASES: Readonly<Record<string, string>> = {
  compose: 'image',
  'power-cut': 'image',
  memory: 'image',
  import: 'image',
  chart: 'import',
};

export class Progress {
  readonly #path: string;
  readonly #source: string;
  readonly #checksOf: (stage: string) => string;

  /** `source` is a digest of the product, and `checksOf` gives one of a stage's own code and options. */
  constructor(path: string, source: string, checksOf: (stage: string) => string) {
    this.#path = path;
    this.#source = source;
    this.#checksOf = checksOf;
  }

  hasPassed(stage: string): boolean {
    return passesIn(this.#path)[stage] === this.#digestOf(stage, this.#source);
  }

  /** A stage may run on the disk of an earlier source. It then counts as a pass for that one. */
  async run(stage: string, succeeds: () => Promise<boolean>): Promise<boolean> {
    const base = passesIn(this.#path)[BASES[stage] ?? 'product'];
    const source = stage === 'product' ? this.#source : base?.split(' ')[0];
    notePass(this.#path, stage, undefined);
    const hasPassed = await succeeds();
    if (hasPassed && source !== undefined) notePass(this.#path, stage, this.#digestOf(stage, source));
    return hasPassed;
  }

  #digestOf(stage: string, source: string): string {
    return `${source} ${this.#checksOf(stage)}`;
  }
}
