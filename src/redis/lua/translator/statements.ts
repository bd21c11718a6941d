/** Translates the statements of one function. They behave exactly as those of `../compiler/compiler.ts`. */
import { invariant, unreachable } from '../../../common/invariant.ts';
import type { Body } from '../compiler/code.ts';
import { chargedOf } from '../compiler/sizes.ts';
import {
  type Assignment,
  type AssignmentTarget,
  type Branches,
  type Counting,
  type Expression,
  type FunctionNode,
  isCall,
  isLoop,
  type Iterating,
  type Loop,
  isReadLate,
  type Statement,
  type Variable,
} from '../syntax/tree.ts';
import { called, type Context, ExpressionTranslator } from './expressions.ts';
import type { Variables } from './names.ts';

/** The memory for the JavaScript of a statement, apart from its names. */
const STATEMENT_BYTES = 50;

/** The statement that charges for giving values to so many names, if these are not free. */
const chargeFor = (count: number): string =>
  chargedOf(count) === 0 ? '' : `${called('chargeNames', `${chargedOf(count)}`)};`;

export class StatementTranslator {
  readonly #context: Context;
  readonly #loopSteps: Iterator<number, undefined>;
  readonly #variables: Variables;
  readonly #expressions: ExpressionTranslator;
  /** The number of loops and branches around the present statement. */
  #depth = 0;

  constructor(context: Context, variables: Variables, { loopSteps }: Body) {
    this.#loopSteps = loopSteps.values();
    this.#context = context;
    this.#variables = variables;
    this.#expressions = new ExpressionTranslator(context, variables);
  }

  /** The text of a `Step` that runs the function's body. */
  function({ parameters, body }: FunctionNode): string {
    const taken = parameters.map(
      ({ slot, isShared }) =>
        `${this.#variables.holderOf({ slot })}=${isShared ? 'frame.boxes' : 'locals'}[${slot}];`,
    );
    const block = this.#block(body);
    return `frame=>{var {run,locals,outer}=frame;${this.#variables.declaration}${taken.join('')}${block}}`;
  }

  #block(nodes: readonly Statement[]): string {
    return nodes.map((node) => this.#statement(node)).join('');
  }

  #inner(nodes: readonly Statement[]): string {
    this.#depth += 1;
    const text = this.#block(nodes);
    this.#depth -= 1;
    return text;
  }

  #statement(node: Statement): string {
    this.#context.meter.take(STATEMENT_BYTES);
    if (isLoop(node)) return this.#loop(node);
    switch (node.kind) {
      case 'run':
        return `${this.#expressions.call(node.call)};`;
      case 'assign':
        return this.#assignment(node);
      case 'local':
        return this.#locals(node.variables, node.values);
      case 'local-function': {
        const declared = this.#variables.initialized(node.variable, 'void 0');
        return `${declared}${this.#variables.accessTo(node.variable)}=${this.#expressions.function(node.value)};`;
      }
      case 'if':
        return this.#branches(node);
      case 'block':
        return this.#block(node.body);
      case 'return':
        return `return ${this.#returned(node.values)};`;
      case 'break':
        return 'break;';
      default:
        return unreachable(node);
    }
  }

  #returned(values: readonly Expression[]): string {
    const [only] = values;
    if (only === undefined || values.length > 1) return this.#expressions.list(values);
    return isCall(only) ? this.#expressions.tailCall(only) : `(${this.#expressions.many(only)})??NIL`;
  }

  /** V8 would parse a chain of `else if` recursively, so each arm leaves a labelled block instead. */
  #branches({ arms, otherwise }: Branches): string {
    const label = `l${this.#depth}`;
    const texts = arms.map(
      ([test, body]) => `if(${this.#expressions.test(test)}){${this.#inner(body)}break ${label}}`,
    );
    return `${label}:{${texts.join('')}${this.#inner(otherwise)}}`;
  }

  #locals(variables: readonly Variable[], values: readonly Expression[]): string {
    const [variable] = variables;
    const [value] = values;
    if (variable !== undefined && value !== undefined && variables.length + values.length === 2)
      return this.#variables.initialized(variable, this.#expressions.one(value));
    return `t=${this.#expressions.list(values)};${this.#spread(variables)}`;
  }

  /** Initializes the variables from the array in `t`. */
  #spread(variables: readonly Variable[]): string {
    const puts = variables.map((variable, at) => this.#variables.initialized(variable, `t[${at}]`));
    return chargeFor(variables.length) + puts.join('');
  }

  #assignment({ places, values, line }: Assignment): string {
    const operands = places.flatMap((place) =>
      place.kind === 'index' ? [place.object, place.key].map((node) => this.#expressions.one(node)) : [],
    );
    const [place] = places;
    const [value] = values;
    if (place !== undefined && value !== undefined && places.length + values.length === 2) {
      const all = [...operands, this.#expressions.one(value)].join();
      const areLate = place.kind === 'index' ? [place.object, place.key].map(isReadLate) : [];
      if (!areLate.includes(true)) return this.#stored(place, all, line);
      const final = operands.map((operand, at) => (areLate[at] === true ? operand : `t[${at}]`));
      return `t=[${all}];${this.#stored(place, `${final.join()},t[2]`, line)}`;
    }
    // As in Lua, first the targets' tables and keys are evaluated, then all values, and then these are assigned from
    // right to left.
    const evaluated = [...operands, this.#expressions.list(values)];
    let taken = 0;
    const stores = places.map((each, at) => {
      const given = `t[${operands.length}][${at}]`;
      if (each.kind !== 'index') return this.#stored(each, given, line);
      taken += 2;
      return this.#stored(each, `t[${taken - 2}],t[${taken - 1}],${given}`, line);
    });
    return `t=[${evaluated.join()}];${chargeFor(places.length)}${stores.toReversed().join('')}`;
  }

  /** `operands`: the value; for a field, its table and key come first. */
  #stored(place: AssignmentTarget, operands: string, line: number): string {
    const expressions = this.#expressions;
    if (place.kind === 'global') return `${called('refuseGlobal', operands, expressions.site(line))};`;
    if (place.kind === 'outer')
      return `${called('assign', this.#variables.boxOf({ from: 'outer', slot: place.slot }), operands)};`;
    // Coroutines run no translated code, so the boxes of local variables belong to the present run.
    if (place.kind === 'local') return `${expressions.one(place)}=${operands};`;
    return `${called('store', `[${operands}]`, expressions.described(line, place.object))};`;
  }

  /** `head` runs in each turn, between the charge to the meter and the body. */
  #turn(body: readonly Statement[], head = ''): string {
    const text = this.#inner(body);
    const steps = this.#loopSteps.next().value;
    invariant(steps !== undefined, 'the compiler has seen each loop');
    return `{run.meter.spend(${steps});${head}${text}}`;
  }

  #loop(node: Loop): string {
    switch (node.kind) {
      case 'while':
        return `while(${this.#expressions.test(node.test)})${this.#turn(node.body)}`;
      case 'repeat':
        return `do${this.#turn(node.body)}while(!(${this.#expressions.test(node.test)}));`;
      case 'count':
        return this.#counting(node);
      case 'each':
        return this.#iterating(node);
      default:
        return unreachable(node);
    }
  }

  #counting({ variable, range, body, line }: Counting): string {
    const [at, limit, step] = this.#variables.ofLoop(this.#depth);
    const [from, to, by = '1'] = range.map((bound) => this.#expressions.one(bound));
    return [
      `t=${called('rangeIn', `[${[from, to, by].join()}]`, this.#expressions.site(line))};`,
      `for(${at}=t[0],${limit}=t[1],${step}=t[2];${step}>0?${at}<=${limit}:${at}>=${limit};${at}+=${step})`,
      this.#turn(body, this.#variables.initialized(variable, at)),
    ].join('');
  }

  #iterating({ variables, values, body, line }: Iterating): string {
    const [next, state, control] = this.#variables.ofLoop(this.#depth);
    const run = called('at', this.#expressions.site(line, '(for generator)'));
    const advance = `t=listOf(${next}(${run},${state},${control}));if((${control}=t[0])===void 0)break;`;
    return [
      `t=${this.#expressions.list(values)};`,
      `for(${state}=t[1],${control}=t[2],${next}=callableOf(${run},t[0]);;)`,
      this.#turn(body, advance + this.#spread(variables)),
    ].join('');
  }
}
