/** Resolves names to local variables, upvalues or globals during parsing. */
import { noteWork } from '../../../common/memory/drawing.ts';
import { addTo } from '../../../common/util/add-to.ts';
import type { Capture, AssignmentTarget, Variable } from './tree.ts';
import type { LuaString } from '../lua-string.ts';

export class FunctionScope {
  readonly outer: FunctionScope | undefined;
  readonly captures: Capture[] = [];
  readonly parameters: Variable[] = [];
  /** All variables so far, by slot. */
  readonly variables: Variable[] = [];
  isVararg: boolean;
  /** The implicit variable `arg` of a function with `...`, and whether the function uses it. */
  arg: Variable | undefined;
  usesArg = false;
  usesVarargs = false;
  /** The number of loops that enclose the code being parsed. */
  loops = 0;
  readonly #active: Variable[] = [];
  /** By name: the active variables, of which the last hides the others, and the index in `captures`. */
  readonly #named = new Map<string, Variable[]>();
  readonly #captureSlots = new Map<string, number>();

  constructor(outer: FunctionScope | undefined) {
    this.outer = outer;
    this.isVararg = outer === undefined;
  }

  declare(name: string): Variable {
    const variable = { name, slot: this.variables.length, isShared: false };
    this.variables.push(variable);
    this.#active.push(variable);
    addTo(this.#named, name, variable);
    return variable;
  }

  get count(): number {
    return this.#active.length;
  }

  /** Forgets the variables of a block. */
  leave(count: number): void {
    for (const { name } of this.#active.splice(count)) this.#named.get(name)?.pop();
  }

  placeOf(name: LuaString, line: number): AssignmentTarget {
    const variable = this.#local(name);
    if (variable) return { kind: 'local', variable, line };
    const slot = this.#captured(name);
    return slot === -1 ? { kind: 'global', name, line } : { kind: 'outer', slot, name, line };
  }

  #local(name: string): Variable | undefined {
    const found = this.#named.get(name)?.at(-1);
    if (found !== undefined && found === this.arg) this.usesArg = true;
    return found;
  }

  #captured(name: string): number {
    const known = this.#captureSlots.get(name);
    if (known !== undefined || this.outer === undefined) return known ?? -1;
    const capture = this.outer.#captureOf(name);
    if (capture === undefined) return -1;
    noteWork();
    this.#captureSlots.set(name, this.captures.length);
    return this.captures.push(capture) - 1;
  }

  /** How an inner function reaches this name. Undefined for a global. */
  #captureOf(name: string): Capture | undefined {
    const variable = this.#local(name);
    if (variable) {
      variable.isShared = true;
      return { name, from: 'local', slot: variable.slot };
    }
    const slot = this.#captured(name);
    return slot === -1 ? undefined : { name, from: 'outer', slot };
  }
}
