/**
 * The names in translated code. A script's constant becomes `k` and its place in a list, and a variable `v` and its slot.
 * Each use of a name is charged to the translation's meter.
 */
import type { Meter } from '../../../common/memory/meter.ts';
import type { Capture, Variable } from '../syntax/tree.ts';

/** The memory for one use of a name: its text, and V8's code and feedback for the operation around it. */
const NAME_BYTES = 180;

export class Constants {
  readonly values: unknown[] = [];
  readonly #places = new Map<unknown, number>();
  readonly #meter: Meter;

  constructor(meter: Meter) {
    this.#meter = meter;
  }

  nameOf(value: unknown): string {
    this.#meter.take(NAME_BYTES);
    const place = this.#places.get(value) ?? this.values.push(value) - 1;
    this.#places.set(value, place);
    return `k${place}`;
  }

  get declaration(): string {
    return this.values.map((_, place) => `var k${place}=constants[${place}];`).join('');
  }
}

/** The variables of one function. A variable that inner functions capture holds a box, as in a `Frame`. */
export class Variables {
  readonly #onStackMax: number;
  readonly #meter: Meter;
  readonly #names = new Set<string>();

  /** Only `onStackMax` variables are JavaScript's own, and so take room on its stack. The others stay in the frame. */
  constructor(onStackMax: number, meter: Meter) {
    this.#meter = meter;
    this.#onStackMax = onStackMax;
  }

  get declaration(): string {
    return `var ${['t', ...this.#names].join()};`;
  }

  /** What holds the variable's value, or its box. */
  holderOf({ slot }: Pick<Variable, 'slot'>): string {
    return slot < this.#onStackMax ? this.#declared(`v${slot}`) : this.#used(`locals[${slot}]`);
  }

  accessTo(variable: Variable): string {
    return `${this.holderOf(variable)}${variable.isShared ? '.value' : ''}`;
  }

  boxOf(capture: Pick<Capture, 'from' | 'slot'>): string {
    return capture.from === 'local' ? this.holderOf(capture) : this.#used(`outer[${capture.slot}]`);
  }

  /** The statement that gives a variable its first value, and a new box. */
  initialized(variable: Variable, value: string): string {
    return `${this.holderOf(variable)}=${variable.isShared ? `newBox(run,${value})` : value};`;
  }

  /** The three hidden variables of a `for` loop inside `depth` others. */
  ofLoop(depth: number): readonly [string, string, string] {
    return [this.#declared(`a${depth}`), this.#declared(`b${depth}`), this.#declared(`c${depth}`)];
  }

  #declared(name: string): string {
    this.#names.add(name);
    return this.#used(name);
  }

  #used(name: string): string {
    this.#meter.take(NAME_BYTES);
    return name;
  }
}
