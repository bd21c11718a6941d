/** The `=~` of filters. A match cannot be interrupted, so each is bounded before it begins. */
import type { Budget } from '../budget.ts';
import { type Node, textOf } from '../document/node.ts';
import { limit } from '../errors.ts';
import { unquoted } from '../text/strings.ts';
import { compilePattern, type Pattern } from './re2.ts';

/** A repetition such as `{1000}` multiplies what a pattern is compiled to. */
const PATTERN_BYTES_MAX = 4_096;

/** Characters of the string times instructions of the pattern. At worst that takes a few hundred milliseconds. */
const STEPS_MAX = 1 << 23;

const TOO_LONG = limit('the pattern of =~ has at most 4 KiB');
const TOO_COSTLY = limit('the string is too long for this pattern of =~');

/** Compiling counts as reading so many bytes, which makes the budget look at the clock. */
const COMPILING_BYTES = 1 << 20;

/** Patterns may come from the document, and differ for each child. */
const KEPT_MAX = 64;

/** The patterns of one command. */
export class Patterns {
  readonly #budget: Budget;
  readonly #compiled = new Map<string, Pattern | undefined>();

  constructor(budget: Budget) {
    this.#budget = budget;
  }

  /**
   * Both are strings. As in RedisJSON, a pattern with a syntax error matches nothing.
   * @throws Refusal if it would take too long.
   */
  matches(string: Node, source: Node): boolean {
    const pattern = this.#patternOf(source);
    if (pattern === undefined) return false;
    const steps = (string.end - string.at) * pattern.programSize();
    if (steps > STEPS_MAX) throw TOO_COSTLY;
    this.#budget.spend(steps);
    return pattern.test(unquoted(textOf(string)).toString());
  }

  #patternOf(node: Node): Pattern | undefined {
    if (node.end - node.at > PATTERN_BYTES_MAX) throw TOO_LONG;
    const source = unquoted(textOf(node)).toString();
    if (!this.#compiled.has(source)) {
      this.#budget.spend(COMPILING_BYTES);
      if (this.#compiled.size === KEPT_MAX) this.#compiled.clear();
      this.#compiled.set(source, compilePattern(source));
    }
    return this.#compiled.get(source);
  }
}
