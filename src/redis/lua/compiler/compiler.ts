/** Compiles the statements in a script's syntax tree to code (`code.ts`). */
import { unreachable } from '../../../common/invariant.ts';
import { assign, newBox } from '../box.ts';
import { ending } from './calls.ts';
import { BREAK, type Frame, type ManyCode, type Source, type Step } from './code.ts';
import { ExpressionCompiler, type Globals, LARGE } from './expression-compiler.ts';
import { whatOf } from './sites.ts';
import { chargedOf, chargeNames, TARGET_BYTES } from './sizes.ts';
import { countCode, eachCode, type Put, repeatCode, whileCode } from './loops.ts';
import { isTrue, setIndex } from '../operators.ts';
import {
  type Assignment,
  type Branches,
  type Expression,
  type FunctionNode,
  isCall,
  isLoop,
  type Loop,
  type AssignmentTarget,
  isReadLate,
  type Statement,
  type Variable,
} from '../syntax/tree.ts';
import { type Chunk, fail, READ_ONLY, type Site } from '../values.ts';

export class Compiler {
  readonly expressions: ExpressionCompiler;

  constructor(chunk: Chunk, globals: Globals, source: Source) {
    this.expressions = new ExpressionCompiler(chunk, globals, (nodes) => this.#block(nodes), source);
  }

  #block(nodes: readonly Statement[]): Step {
    const steps = nodes.map((node) =>
      this.expressions.deeper(0, isLoop(node) || node.kind === 'if' ? LARGE : 1, () => this.statement(node)),
    );
    const [only] = steps;
    if (only === undefined) return () => undefined;
    if (steps.length === 1) return only;
    return (frame) => {
      for (const step of steps) {
        const end = step(frame);
        if (end !== undefined) return end;
      }
      return undefined;
    };
  }

  statement(node: Statement): Step {
    if (isLoop(node)) return this.#loop(node);
    switch (node.kind) {
      case 'run':
        return ignoring(this.expressions.call(node.call));
      case 'assign':
        return this.#assignment(node);
      case 'local':
        return this.#locals(node.variables, node.values);
      case 'local-function':
        return this.#localFunction(node.variable, node.value);
      case 'if':
        return this.#branches(node);
      case 'block':
        return this.#block(node.body);
      case 'return':
        return this.#return(node.values);
      case 'break':
        return () => BREAK;
      default:
        return unreachable(node);
    }
  }

  #loop(node: Loop): Step {
    const before = this.expressions.nodes;
    switch (node.kind) {
      case 'while':
        return whileCode(this.expressions.expression(node.test), this.expressions.turn(node.body, before));
      case 'repeat':
        return repeatCode(this.expressions.expression(node.test), this.expressions.turn(node.body, before));
      case 'count': {
        const range = node.range.map((bound) => this.expressions.expression(bound));
        return countCode(
          range,
          putting(node.variable),
          this.expressions.turn(node.body),
          this.expressions.site(node.line),
        );
      }
      case 'each': {
        const site = this.expressions.site(node.line, '(for generator)');
        const values = this.expressions.list(node.values);
        return eachCode(puttingAll(node.variables), values, this.expressions.turn(node.body), site);
      }
      default:
        return unreachable(node);
    }
  }

  #return(values: readonly Expression[]): Step {
    const [only] = values;
    if (only === undefined || values.length > 1) return this.expressions.list(values);
    return isCall(only) ? this.expressions.tailCall(only) : ending(this.expressions.many(only));
  }

  #branches({ arms, otherwise }: Branches): Step {
    const tests = arms.map(([test, body]) => [this.expressions.expression(test), this.#block(body)] as const);
    const last = this.#block(otherwise);
    return (frame) => {
      for (const [test, body] of tests) if (isTrue(test(frame))) return body(frame);
      return last(frame);
    };
  }

  #locals(variables: readonly Variable[], values: readonly Expression[]): Step {
    const puts = puttingAll(variables);
    const [put] = puts;
    const [value] = values;
    if (put !== undefined && value !== undefined && puts.length === 1 && values.length === 1) {
      const code = this.expressions.expression(value);
      return (frame) => {
        put(frame, code(frame));
        return undefined;
      };
    }
    const all = this.expressions.list(values);
    return (frame) => {
      const given = all(frame);
      for (const [place, each] of puts.entries()) each(frame, given[place]);
      return undefined;
    };
  }

  /** A local function can call itself, so its variable is declared before the function is created. */
  #localFunction(variable: Variable, node: FunctionNode): Step {
    const declare = putting(variable);
    const code = this.expressions.function(node);
    const { slot, isShared } = variable;
    return (frame) => {
      declare(frame, undefined);
      const value = code(frame);
      const box = isShared ? frame.boxes[slot] : undefined;
      if (box) box.value = value;
      else frame.locals[slot] = value;
      return undefined;
    };
  }

  #assignment({ places, values, line }: Assignment): Step {
    const [place] = places;
    const [value] = values;
    if (place !== undefined && value !== undefined && places.length === 1 && values.length === 1) {
      const prepare = this.#target(place, line, true);
      const code = this.expressions.expression(value);
      return (frame) => {
        const put = prepare(frame);
        put(frame, code(frame));
        return undefined;
      };
    }
    // As in Lua, first the targets' tables and keys are evaluated, then all values, and then these are assigned from
    // right to left.
    const targets = places.map((each) => this.#target(each, line));
    const charged = chargedOf(places.length);
    this.expressions.noteHeld(places.length);
    this.expressions.noteHeld(places.filter(({ kind }) => kind === 'index').length, TARGET_BYTES);
    const all = this.expressions.list(values);
    return (frame) => {
      const puts = targets.map((prepare) => prepare(frame));
      const given = all(frame);
      if (charged > 0) chargeNames(frame.run, charged);
      for (let at = puts.length - 1; at >= 0; at -= 1) puts[at]?.(frame, given[at]);
      return undefined;
    };
  }

  /** Compiles an assignment target. The code evaluates the target, and returns a function that stores a value there. */
  #target(node: AssignmentTarget, line: number, isOnly = false): (frame: Frame) => Put {
    const site = this.expressions.site(line);
    if (node.kind !== 'index') {
      const put = this.#setting(node, site);
      return () => put;
    }
    const object = this.expressions.expression(node.object);
    const key = this.expressions.expression(node.key);
    const what = whatOf(node.object);
    const isObjectLate = isOnly && isReadLate(node.object);
    const isKeyLate = isOnly && isReadLate(node.key);
    return (frame) => {
      const table = object(frame);
      const name = key(frame);
      return ({ run }, value) => {
        run.site = site;
        setIndex(
          run,
          { object: isObjectLate ? object(frame) : table, key: isKeyLate ? key(frame) : name, what },
          value,
        );
      };
    };
  }

  #setting(node: Exclude<AssignmentTarget, { kind: 'index' }>, site: Site): Put {
    if (node.kind === 'global') {
      return ({ run }) => {
        run.site = site;
        fail(run, READ_ONLY);
      };
    }
    if (node.kind === 'local' && !node.variable.isShared) {
      const { slot } = node.variable;
      return (frame, value) => void (frame.locals[slot] = value);
    }
    const isLocal = node.kind === 'local';
    const slot = isLocal ? node.variable.slot : node.slot;
    return (frame, value) => {
      const box = (isLocal ? frame.boxes : frame.outer)[slot];
      if (box) assign(frame.run, box, value);
    };
  }
}

const ignoring =
  (code: ManyCode): Step =>
  (frame) => {
    code(frame);
    return undefined;
  };

/**
 * Returns the code that declares and initializes a variable. Each loop iteration gets a fresh variable, so that a
 * closure does not see the next iteration's value.
 */
export function putting({ slot, isShared }: Variable): Put {
  if (isShared) return (frame, value) => void (frame.boxes[slot] = newBox(frame.run, value));
  return (frame, value) => void (frame.locals[slot] = value);
}

/** Like `putting`, for a list of variables. The code for the first one charges for all. */
export function puttingAll(variables: readonly Variable[]): readonly Put[] {
  const puts = variables.map(putting);
  const [put] = puts;
  const charged = chargedOf(puts.length);
  if (put === undefined || charged === 0) return puts;
  return puts.with(0, (frame, value) => {
    chargeNames(frame.run, charged);
    put(frame, value);
  });
}
