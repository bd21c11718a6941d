/** Resolves names to local variables, upvalues or globals during parsing. */
import type { Capture, AssignmentTarget, Variable } from './tree.ts';

export class FunctionScope {
  readonly outer: FunctionScope | undefined;
  readonly captures: Capture[] = [];
  readonly parameters: Variable[] = [];
  isVararg: boolean;
  /** The implicit variable `arg` of a function with `...`, and whether the function uses it. */
  arg: Variable | undefined;
  usesArg = false;
  usesVarargs = false;
  /** The number of loops that enclose the code being parsed. */
  loops = 0;
  #size = 0;
  readonly #active: Variable[] = [];

  constructor(outer: FunctionScope | undefined) {
    this.outer = outer;
    this.isVararg = outer === undefined;
  }

  declare(name: string): Variable {
    const variable = { name, slot: this.#size, isShared: false };
    this.#size += 1;
    this.#active.push(variable);
    return variable;
  }

  get count(): number {
    return this.#active.length;
  }

  /** Forgets the variables of a block. */
  leave(count: number): void {
    this.#active.length = count;
  }

  placeOf(name: string, line: number): AssignmentTarget {
    const variable = this.#local(name);
    if (variable) return { kind: 'local', variable, line };
    const slot = this.#captured(name);
    return slot === -1 ? { kind: 'global', name, line } : { kind: 'outer', slot, name, line };
  }

  #local(name: string): Variable | undefined {
    const found = this.#active.findLast((variable) => variable.name === name);
    if (found !== undefined && found === this.arg) this.usesArg = true;
    return found;
  }

  #captured(name: string): number {
    const known = this.captures.findIndex((capture) => capture.name === name);
    if (known !== -1 || this.outer === undefined) return known;
    const variable = this.outer.#local(name);
    if (variable) {
      variable.isShared = true;
      return this.captures.push({ name, from: 'local', slot: variable.slot }) - 1;
    }
    const slot = this.outer.#captured(name);
    return slot === -1 ? -1 : this.captures.push({ name, from: 'outer', slot }) - 1;
  }
}
