/** Where a script's operations stand, and how error messages describe their operands. */
import { isTrue } from '../operators.ts';
import type { Call, Expression, MethodCall } from '../syntax/tree.ts';
import type { Chunk, Site } from '../values.ts';

/** The site of a call or another operation, and the description of its operand. */
export interface Described {
  readonly site: Site;
  readonly what: string | undefined;
}

/** Strips an expression of parentheses, and of each `and` or `or` whose constant left side selects the right side. */
function bareOf(node: Expression): Expression {
  if (node.kind === 'single') return bareOf(node.inner);
  if (node.kind === 'saved') return bareOf(node.of);
  if (node.kind !== 'binary' || (node.operator !== 'and' && node.operator !== 'or')) return node;
  const isSettled = node.left.kind === 'constant' && isTrue(node.left.value) === (node.operator === 'and');
  return isSettled ? bareOf(node.right) : node;
}

/** Describes a value for error messages, by the variable or field that it came from, such as `local 'x'`. */
export function whatOf(given: Expression): string | undefined {
  const node = bareOf(given);
  if (node.kind === 'local') return `local '${node.variable.name}'`;
  if (node.kind === 'outer') return `upvalue '${node.name}'`;
  if (node.kind === 'global') return `global '${node.name}'`;
  return node.kind === 'index' ? `field '${nameOf(node)}'` : undefined;
}

function nameOf(given: Expression): string {
  const node = bareOf(given);
  if (node.kind === 'local') return node.variable.name;
  if (node.kind === 'outer' || node.kind === 'global') return node.name;
  const key = node.kind === 'index' ? bareOf(node.key) : undefined;
  // Cut the name at a zero byte, as Lua's C code does.
  return key?.kind === 'constant' && typeof key.value === 'string' ? key.value.replace(/\0[^]*/, '') : '?';
}

/** The method that a call has looked up. */
export const methodAt = (site: Site): Described => ({ site, what: `method '${site.name}'` });

/** Scripts stay in memory for a long time, so equal sites are shared. */
export class Sites {
  readonly #chunk: Chunk;
  readonly #last = new Map<string, Site>();

  constructor(chunk: Chunk) {
    this.#chunk = chunk;
  }

  at(line: number, name = '?'): Site {
    const last = this.#last.get(name);
    if (last?.line === line) return last;
    const site = { chunk: this.#chunk, line, name };
    this.#last.set(name, site);
    return site;
  }

  /** For a method, it describes the object. */
  ofCall(node: Call | MethodCall): Described {
    if (node.kind === 'call')
      return { site: this.at(node.line, nameOf(node.callee)), what: whatOf(node.callee) };
    return { site: { ...this.at(node.line, node.name), isMethod: true }, what: whatOf(node.object) };
  }
}
