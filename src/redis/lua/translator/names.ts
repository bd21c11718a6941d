/**
 * The names in translated code. This is the only way for anything of a script to get there, and it passes only numbers:
 * a constant becomes `k` and its place in a list, and a variable `v` and its slot.
 */
import type { Capture, Variable } from '../syntax/tree.ts';

export class Constants {
  readonly values: unknown[] = [];
  readonly #places = new Map<unknown, number>();

  nameOf(value: unknown): string {
    // A `Map` takes -0 for 0.
    const key = Object.is(value, -0) ? this : value;
    const place = this.#places.get(key) ?? this.values.push(value) - 1;
    this.#places.set(key, place);
    return `k${place}`;
  }

  get declaration(): string {
    return `var ${this.values.map((_, place) => `k${place}=constants[${place}]`).join()};`;
  }
}

/** The variables of one function. A variable that inner functions capture holds a box, as in a `Frame`. */
export class Variables {
  readonly #onStackMax: number;
  readonly #names = new Set<string>();

  /** Only `onStackMax` variables are JavaScript's own, and so take room on its stack. The others stay in the frame. */
  constructor(onStackMax: number) {
    this.#onStackMax = onStackMax;
  }

  get declaration(): string {
    return `var ${['t', ...this.#names].join()};`;
  }

  /** What holds the variable's value, or its box. */
  holderOf({ slot }: Pick<Variable, 'slot'>): string {
    return slot < this.#onStackMax ? this.#declared(`v${slot}`) : `locals[${slot}]`;
  }

  valueOf(variable: Variable): string {
    return `${this.holderOf(variable)}${variable.isShared ? '.value' : ''}`;
  }

  boxOf(capture: Pick<Capture, 'from' | 'slot'>): string {
    return capture.from === 'local' ? this.holderOf(capture) : `outer[${capture.slot}]`;
  }

  /** The statement that gives a variable its first value, and a new box. */
  initialized(variable: Variable, value: string): string {
    return `${this.holderOf(variable)}=${variable.isShared ? `{value:${value}}` : value};`;
  }

  /** The three hidden variables of a `for` loop inside `depth` others. */
  ofLoop(depth: number): readonly [string, string, string] {
    return [this.#declared(`a${depth}`), this.#declared(`b${depth}`), this.#declared(`c${depth}`)];
  }

  #declared(name: string): string {
    this.#names.add(name);
    return name;
  }
}
