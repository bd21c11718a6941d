/**
 * Compiles a function's syntax tree to a list of instructions, for deep calls, coroutines and stepwise runs
 * (`deep-calls.ts`). Each call is an instruction of its own, so nothing of its caller is on the stack while it runs:
 *
 *     return t[1] + f(n - 1)     ─►     saved[0] = t[1]  ·  saved[1] = f(n - 1)  ·  return saved[0] + saved[1]
 *
 * The remaining expressions, which contain no calls, are compiled as usual.
 */
import { unreachable } from '../../../common/invariant.ts';
import {
  afterTurn,
  BREAK,
  type Callee,
  type FlatBody,
  type Instruction,
  type Label,
  type Step,
} from './code.ts';
import { type Compiler, putting, puttingAll } from './compiler.ts';
import { type ExpressionCompiler, NODES_A_STEP } from './expression-compiler.ts';
import { countTurns, eachTurns, type Iterations } from './loops.ts';
import { handOver } from './stepwise-calls.ts';
import { NONE } from '../values.ts';
import { isTrue } from '../operators.ts';
import {
  type Assignment,
  type Binary,
  type Branches,
  type Call,
  type Expression,
  type FunctionNode,
  isCall,
  isLoop,
  isReadLate,
  readsLeftLate,
  type Loop,
  type MethodCall,
  type Statement,
  type TableNode,
} from '../syntax/tree.ts';

export const flatten = ({ body }: FunctionNode, compiler: Compiler): FlatBody =>
  new Flattener(compiler).function(body);

class Flattener {
  readonly #compiler: Compiler;
  readonly #expressions: ExpressionCompiler;
  readonly #instructions: Instruction[] = [];
  readonly #calling = new Map<Expression, boolean>();
  /** The number of slots of `Frame.saved` that are in use. */
  #slots = 0;
  /** The number of syntax tree nodes in the instructions emitted so far. */
  #nodes = 0;

  constructor(compiler: Compiler) {
    this.#compiler = compiler;
    this.#expressions = compiler.expressions;
  }

  function(body: readonly Statement[]): FlatBody {
    this.#block(body, undefined);
    return { instructions: this.#instructions, levels: this.#expressions.deepest };
  }

  #add(run: Step, target?: Label, slot?: number): void {
    const { nodes } = this.#expressions;
    this.#instructions.push({ run, target, slot, steps: 1 + (nodes - this.#nodes) / NODES_A_STEP });
    this.#nodes = nodes;
  }

  /** Points a label at the next instruction. */
  #mark(label: Label = { at: 0 }): Label {
    label.at = this.#instructions.length;
    return label;
  }

  #jumpUnless(test: Expression, target: Label): void {
    const code = this.#expressions.expression(this.#value(test));
    this.#add((frame) => (isTrue(code(frame)) ? undefined : BREAK), target);
  }

  /** Emits a block of statements. `exit` is the label that `break` jumps to. */
  #block(nodes: readonly Statement[], exit: Label | undefined): void {
    const slots = this.#slots;
    for (const node of nodes) {
      if (isLoop(node)) this.#loop(node);
      else if (node.kind === 'if') this.#branches(node, exit);
      else if (node.kind === 'block') this.#block(node.body, exit);
      else if (node.kind === 'run') this.#value(node.call);
      else
        this.#add(
          this.#compiler.statement(this.#withoutCalls(node)),
          node.kind === 'break' ? exit : undefined,
        );
      this.#slots = slots;
    }
  }

  #withoutCalls(node: Statement): Statement {
    if (node.kind === 'assign') return this.#assignment(node);
    if (node.kind !== 'local' && node.kind !== 'return') return node;
    const [only, more] = node.values;
    const isTail = node.kind === 'return' && only !== undefined && more === undefined && isCall(only);
    return { ...node, values: isTail ? [this.#prepared(only)] : this.#values(node.values) };
  }

  #assignment(node: Assignment): Assignment {
    const parts = node.places.flatMap((place) => (place.kind === 'index' ? [place.object, place.key] : []));
    const next = this.#taker([...parts, ...node.values], node.places.length + node.values.length === 2);
    const places = node.places.map((place) =>
      place.kind === 'index' ? { ...place, object: next(), key: next() } : place,
    );
    return { ...node, places, values: node.values.map(next) };
  }

  #branches({ arms, otherwise }: Branches, exit: Label | undefined): void {
    const end: Label = { at: 0 };
    for (const [test, body] of arms) {
      const next: Label = { at: 0 };
      this.#jumpUnless(test, next);
      this.#block(body, exit);
      this.#add(() => BREAK, end);
      this.#mark(next);
    }
    this.#block(otherwise, exit);
    this.#mark(end);
  }

  #loop(node: Loop): void {
    const exit: Label = { at: 0 };
    const turn = this.#head(node, exit);
    this.#block(node.body, exit);
    if (node.kind === 'repeat') this.#jumpUnless(node.test, turn);
    else this.#add(() => BREAK, turn);
    this.#mark(exit);
  }

  /** Emits the head of a loop. Returns the label at which each iteration begins. */
  #head(node: Loop, exit: Label): Label {
    const expressions = this.#expressions;
    switch (node.kind) {
      case 'repeat':
        return this.#mark();
      case 'while': {
        const turn = this.#mark();
        this.#jumpUnless(node.test, exit);
        return turn;
      }
      case 'count': {
        const range = this.#values(node.range).map((bound) => expressions.expression(bound));
        return this.#turns(countTurns(range, putting(node.variable), expressions.site(node.line)), exit);
      }
      case 'each': {
        const values = expressions.list(this.#values(node.values));
        const site = expressions.site(node.line, '(for generator)');
        return this.#turns(eachTurns(puttingAll(node.variables), values, site), exit);
      }
      default:
        return unreachable(node);
    }
  }

  #turns(begin: Iterations, exit: Label): Label {
    const slot = this.#slot();
    this.#add((frame) => void (frame.saved[slot] = begin(frame)));
    const turn = this.#mark();
    this.#add(({ saved, run }) => {
      const next = saved[slot];
      if (typeof next !== 'function') return BREAK;
      const { stepwise }: Callee = next;
      return stepwise === undefined ? afterTurn(next(run)) : handOver(run, stepwise(run, NONE));
    }, exit);
    return turn;
  }

  #slot(): number {
    this.#slots += 1;
    return this.#slots - 1;
  }

  #hasCall(node: Expression): boolean {
    const has =
      this.#calling.get(node) ?? (isCall(node) || partsOf(node).some((part) => this.#hasCall(part)));
    this.#calling.set(node, has);
    return has;
  }

  /** Emits instructions for the calls in an expression, and returns the expression that remains. */
  #value(node: Expression): Expression {
    if (!this.#hasCall(node)) return node;
    if (isCall(node)) {
      const code = this.#expressions.tailCall(this.#prepared(node));
      const slot = this.#slot();
      this.#add(code, undefined, slot);
      return { kind: 'saved', slot, of: node };
    }
    const isChoice = node.kind === 'binary' && (node.operator === 'and' || node.operator === 'or');
    if (isChoice && this.#hasCall(node.right)) return this.#choice(node);
    if (isChoice) return { ...node, left: this.#value(node.left) };
    return withParts(
      node,
      this.#taker(partsOf(node), node.kind === 'index' || (node.kind === 'binary' && readsLeftLate(node))),
    );
  }

  /** Like `#value`, for several expressions. Expressions before a call are saved, to preserve evaluation order. */
  #values(nodes: readonly Expression[], areOperands = false): readonly Expression[] {
    const last = nodes.findLastIndex((node) => this.#hasCall(node));
    return nodes.map((node, at) =>
      at < last && !(areOperands && isReadLate(node)) ? this.#saved(this.#value(node)) : this.#value(node),
    );
  }

  /** Like `#values`, but returns a function that gives the results one by one. */
  #taker(nodes: readonly Expression[], areOperands = false): () => Expression {
    const values = this.#values(nodes, areOperands).values();
    return () => values.next().value ?? NIL;
  }

  /** Emits an instruction that evaluates an expression now, and returns a reference to the saved result. */
  #saved(node: Expression): Expression {
    if (node.kind === 'constant' || node.kind === 'saved') return node;
    const slot = this.#slot();
    this.#save(node, slot);
    return { kind: 'saved', slot, of: node };
  }

  #save(node: Expression, slot: number): void {
    const code = this.#expressions.expression(node);
    this.#add((frame) => void (frame.saved[slot] = code(frame)));
  }

  /** Emits the short-circuit evaluation of `and` or `or`. */
  #choice(node: Binary): Expression {
    const slot = this.#slot();
    const end = { at: 0 };
    const result: Expression = { kind: 'saved', slot, of: node };
    this.#save(this.#value(node.left), slot);
    const { line } = node;
    this.#jumpUnless(
      node.operator === 'and' ? result : { kind: 'unary', operator: 'not', operand: result, line },
      end,
    );
    this.#save(this.#value(node.right), slot);
    this.#mark(end);
    return result;
  }

  /** Emits the calls nested in a call's function and arguments, and returns the call without them. */
  #prepared(node: Call | MethodCall): Call | MethodCall {
    if (node.kind === 'call') {
      const next = this.#taker([node.callee, ...node.args]);
      return { ...node, callee: next(), args: node.args.map(next) };
    }
    const object = this.#saved(this.#value(node.object));
    const key = { kind: 'constant', value: node.name } as const;
    const callee = this.#saved({ kind: 'index', object, key, line: node.line });
    return { ...node, object, callee, args: this.#values(node.args) };
  }
}

const NIL: Expression = { kind: 'constant', value: undefined };

/** The subexpressions of any expression but a call, in evaluation order. */
function partsOf(node: Expression): readonly Expression[] {
  if (node.kind === 'index') return [node.object, node.key];
  if (node.kind === 'binary') return [node.left, node.right];
  if (node.kind === 'unary') return [node.operand];
  if (node.kind === 'single') return [node.inner];
  return node.kind === 'table'
    ? node.entries.flatMap(({ key, value }) => (key ? [key, value] : [value]))
    : [];
}

function withParts(node: Expression, next: () => Expression): Expression {
  if (node.kind === 'index') return { ...node, object: next(), key: next() };
  if (node.kind === 'binary') return { ...node, left: next(), right: next() };
  if (node.kind === 'unary') return { ...node, operand: next() };
  if (node.kind === 'single') return { ...node, inner: next() };
  const entryOf = ({ key }: TableNode['entries'][number]): TableNode['entries'][number] => ({
    key: key && next(),
    value: next(),
  });
  return node.kind === 'table' ? { ...node, entries: node.entries.map(entryOf) } : node;
}
