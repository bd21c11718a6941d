/**
 * Translates expressions. The variable `t` holds a value only until the next expression is evaluated.
 *
 * Operands are evaluated, sites are set and the meter is charged exactly as in `../compiler/expression-compiler.ts`.
 */
import { unreachable } from '../../../common/invariant.ts';
import type { Meter } from '../../../common/memory/meter.ts';
import type { Body } from '../compiler/code.ts';
import { shapeOf } from '../compiler/constructors.ts';
import { type Globals, isShort } from '../compiler/expression-compiler.ts';
import { methodAt, type Sites, whatOf } from '../compiler/sites.ts';
import {
  type AssignmentTarget,
  type Binary,
  type Call,
  type Expression,
  type FunctionNode,
  isCall,
  isMany,
  isPlace,
  isReadLate,
  readsLeftLate,
  type MethodCall,
  type Operator,
  type TableNode,
  type Unary,
} from '../syntax/tree.ts';
import { isLongKey } from '../values.ts';
import type { Constants, Variables } from './names.ts';
import type { KeyedShape, Operation, RuntimeName } from './runtime.ts';
import type { LuaString } from '../lua-string.ts';

/** What the translations of all functions of a script share. */
export interface Context {
  readonly meter: Meter;
  readonly sites: Sites;
  readonly globals: Globals;
  readonly bodies: readonly Body[];
  readonly constants: Constants;
}

const OPERATORS: Readonly<Record<Exclude<Operator, 'and' | 'or'>, RuntimeName>> = {
  '+': 'add',
  '-': 'subtract',
  '*': 'multiply',
  '/': 'divide',
  '%': 'modulo',
  '^': 'raise',
  '..': 'concatenate',
  '==': 'equal',
  '~=': 'unequal',
  '<': 'less',
  '<=': 'atMost',
  '>': 'greater',
  '>=': 'atLeast',
};

/** The memory for the JavaScript of an expression, apart from its names. */
const NODE_BYTES = 150;

/** A call of the runtime. */
export const called = (name: RuntimeName, ...args: readonly string[]): string =>
  `${name}(run,${args.join()})`;

export class ExpressionTranslator {
  readonly #context: Context;
  readonly #variables: Variables;

  constructor(context: Context, variables: Variables) {
    this.#context = context;
    this.#variables = variables;
  }

  constant(value: unknown): string {
    return this.#context.constants.nameOf(value);
  }

  site(line: number, name?: string): string {
    return this.constant(this.#context.sites.at(line, name));
  }

  /** The site of an operation on `operand`, with that operand's description for errors. */
  described(line: number, operand?: Expression): string {
    return this.constant({ site: this.#context.sites.at(line), what: operand && whatOf(operand) });
  }

  /** Whether the value counts as true. The value itself is left in `t`. */
  test(node: Expression): string {
    return `(t=${this.one(node)})!==void 0&&t!==false`;
  }

  one(node: Expression): string {
    this.#context.meter.take(NODE_BYTES);
    if (isPlace(node)) return this.#place(node);
    if (isCall(node)) return `first(${this.call(node)})`;
    switch (node.kind) {
      case 'constant':
        return this.constant(node.value);
      case 'single':
        return this.one(node.inner);
      case 'varargs':
        return 'frame.varargs[0]';
      case 'arg':
        return 'argCode(frame)';
      case 'function':
        return this.function(node);
      case 'table':
        return this.#table(node);
      case 'unary':
        return this.#unary(node);
      case 'binary':
        return this.#binary(node);
      case 'saved':
        throw new Error('only the flattener saves results');
      default:
        return unreachable(node);
    }
  }

  /** All values of a call or of `...`. */
  many(node: Expression): string {
    if (node.kind === 'varargs') return 'frame.varargs';
    return isCall(node) ? this.call(node) : this.one(node);
  }

  /** An array of the values. It must not be changed if the last expression gives any number of them. */
  list(nodes: readonly Expression[]): string {
    const last = nodes.at(-1);
    if (last === undefined) return 'NONE';
    if (!isMany(last)) return this.#array(nodes);
    if (nodes.length === 1) return `listOf(${this.many(last)})`;
    return called('joined', this.#array(nodes.slice(0, -1)), this.many(last));
  }

  #array(nodes: readonly Expression[]): string {
    return `[${nodes.map((node) => this.one(node)).join()}]`;
  }

  function({ index, captures }: FunctionNode): string {
    const boxes = captures.map((capture) => this.#variables.boxOf(capture));
    return called('closureFor', this.constant(this.#context.bodies[index]), `[${boxes.join()}]`);
  }

  call(node: Call | MethodCall): string {
    const { callee, args, calling } = this.#partsOf(node);
    const begun = called('begun', callee, calling);
    if (node.kind === 'method' || !isShort(node.args)) return called('apply', begun, args(), calling);
    // The site is set when all arguments are known.
    const given = ['run', ...node.args.map((arg) => this.one(arg))];
    return `${begun}(${given.with(-1, `(t=${given.at(-1)},run.site=${calling}.site,t)`).join()})`;
  }

  tailCall(node: Call | MethodCall): string {
    const { callee, args, calling } = this.#partsOf(node);
    return called('tailCall', callee, args(), calling);
  }

  /** The `callee` of a method leaves the object in `t`, from where `args` takes it. */
  #partsOf(node: Call | MethodCall): { callee: string; args: () => string; calling: string } {
    const calling = this.#context.sites.ofCall(node);
    if (node.kind === 'call')
      return {
        callee: this.one(node.callee),
        args: () => this.list(node.args),
        calling: this.constant(calling),
      };
    const { object, name, args } = node;
    return {
      callee: called('element', `t=${this.one(object)}`, this.constant(name), this.constant(calling)),
      args: () => this.#withSelf(args),
      calling: this.constant(methodAt(calling.site)),
    };
  }

  #withSelf(args: readonly Expression[]): string {
    const last = args.at(-1);
    if (last !== undefined && isMany(last)) return `[t,...${this.list(args)}]`;
    return `[${['t', ...args.map((arg) => this.one(arg))].join()}]`;
  }

  #place(node: AssignmentTarget): string {
    switch (node.kind) {
      case 'local':
        return this.#variables.accessTo(node.variable);
      case 'outer':
        return `${this.#variables.boxOf({ from: 'outer', slot: node.slot })}.value`;
      case 'global':
        return this.#global(node.name, node.line);
      case 'index': {
        const { object, key, line } = node;
        const getter = key.kind === 'constant' && !isLongKey(key.value) ? 'field' : 'element';
        return called(getter, this.#pair(object, key, isReadLate(object)), this.described(line, object));
      }
      default:
        return unreachable(node);
    }
  }

  #global(name: LuaString, line: number): string {
    const { globals } = this.#context;
    const ofRun = globals.ofRun(name);
    if (ofRun !== undefined) return `${this.constant(ofRun)}(${called('at', this.site(line))})`;
    const value = globals.shared.get(name);
    if (value !== undefined) return this.constant(value);
    return called('element', this.constant(globals.shared), this.constant(name), this.described(line));
  }

  #unary({ operator, operand, line }: Unary): string {
    if (operator === 'not') return `!(${this.test(operand)})`;
    return called(operator === '#' ? 'length' : 'negate', this.one(operand), this.described(line, operand));
  }

  /** Two arguments, of which the first may have to be read after the second. */
  #pair(left: Expression, right: Expression, isLeftLate: boolean): string {
    const first = this.one(left);
    const second = this.one(right);
    return isLeftLate ? `(t=${second},${first}),t` : `${first},${second}`;
  }

  #binary(node: Binary): string {
    const { operator, left, right, line } = node;
    if (operator === 'and') return `(${this.test(left)}?${this.one(right)}:t)`;
    if (operator === 'or') return `(${this.test(left)}?t:${this.one(right)})`;
    const of: Operation = { site: this.#context.sites.at(line), whats: [whatOf(left), whatOf(right)] };
    return called(OPERATORS[operator], this.#pair(left, right, readsLeftLate(node)), this.constant(of));
  }

  #table(node: TableNode): string {
    const shape = shapeOf(node, this.#context.sites.at(node.line));
    const values = node.entries.map(({ value }) => value);
    if (shape.hashSize === 0) {
      const items = shape.isOpen ? `[...${this.list(values)}]` : this.#array(values);
      return called('tableOfItems', items, this.constant(shape));
    }
    const closed = shape.isOpen ? node.entries.slice(0, -1) : node.entries;
    const evaluated = closed.flatMap(({ key, value }) => (key === undefined ? [value] : [key, value]));
    const isOfField = closed.flatMap(({ key }) => (key === undefined ? [false] : [true, true]));
    const keyed: KeyedShape = { ...shape, isOfField };
    const rest = this.list(values.slice(closed.length));
    return called('keyedTable', this.#array(evaluated), rest, this.constant(keyed));
  }
}
