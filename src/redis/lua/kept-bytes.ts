/**
 * Counts the memory that a function library keeps, by following its values as a garbage collector does (protocol, L14).
 * The sizes are those of V8's objects, roughly. JavaScript cannot tell two equal strings from one, so a string counts
 * at each place that holds it.
 */
import { noteWork } from '../../common/memory/drawing.ts';
import { type Callee, countClosure } from './compiler/code.ts';
import { flatten, STRING_BYTES } from './lua-string.ts';
import { Coroutine, type Counter, Table, type Value } from './values.ts';

const FUNCTION_BYTES = 300;
const NUMBER_BYTES = 16;

class ReachableCounter implements Counter {
  bytes = 0;
  readonly #bytesMax: number;
  readonly #seen = new Set<object>();
  readonly #unvisited: (Table | Coroutine | Callee)[] = [];

  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax;
  }

  count(value: Value): void {
    noteWork();
    if (this.bytes > this.#bytesMax) return;
    if (typeof value === 'string') this.#countString(value);
    else if (typeof value === 'number') this.bytes += value === (value | 0) ? 0 : NUMBER_BYTES;
    else if (value instanceof Table || value instanceof Coroutine || typeof value === 'function')
      if (this.isNew(value)) this.#unvisited.push(value);
  }

  visitAll(): void {
    for (let next = this.#unvisited.pop(); next !== undefined; next = this.#unvisited.pop()) {
      if (typeof next === 'function') this.#visitFunction(next);
      else (next instanceof Table ? next : next.calls).countIn(this);
    }
  }

  /** A rope is flattened, because its nodes may take many times its length. */
  #countString(text: string): void {
    this.bytes += STRING_BYTES + text.length;
    if (this.bytes <= this.#bytesMax) flatten(text);
  }

  #visitFunction({ closure, held }: Callee): void {
    this.bytes += FUNCTION_BYTES;
    for (const value of held?.() ?? []) this.count(value);
    if (closure !== undefined) countClosure(this, closure);
  }

  isNew(object: object): boolean {
    const { size } = this.#seen;
    return this.#seen.add(object).size > size;
  }
}

/**
 * The memory of all that these values lead to. Counting ends soon after it has passed `bytesMax`.
 * @throws OutOfMemory
 */
export function bytesKeptBy(roots: readonly Value[], bytesMax = Infinity): number {
  const counter = new ReachableCounter(bytesMax);
  for (const root of roots) counter.count(root);
  counter.visitAll();
  return counter.bytes;
}
