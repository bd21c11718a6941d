/** The syntax tree of a Lua script. Every name is already resolved to a local variable, an upvalue or a global. */
import type { LuaString } from '../lua-string.ts';
import type { Arithmetic } from '../operators.ts';

export interface Variable {
  readonly name: string;
  readonly slot: number;
  /** Whether an inner function captures this variable. */
  isShared: boolean;
}

/** An upvalue: a local variable of the enclosing function, or one of that function's own upvalues. */
export interface Capture {
  readonly name: string;
  readonly from: 'local' | 'outer';
  readonly slot: number;
}

export type Constant = undefined | boolean | number | LuaString;

export type Operator = Arithmetic | '..' | '==' | '~=' | '<' | '<=' | '>' | '>=' | 'and' | 'or';

export interface FunctionNode {
  readonly kind: 'function';
  /** The function's index among all functions in the script's text. */
  readonly index: number;
  readonly parameters: readonly Variable[];
  /** All variables that the function declares, with its parameters. */
  readonly variables: readonly Variable[];
  readonly isVararg: boolean;
  readonly captures: readonly Capture[];
  readonly body: readonly Statement[];
  readonly line: number;
}

export interface Call {
  readonly kind: 'call';
  readonly callee: Expression;
  readonly args: readonly Expression[];
  readonly line: number;
}

export interface MethodCall {
  readonly kind: 'method';
  readonly object: Expression;
  readonly name: LuaString;
  /** The method, if an earlier instruction has already looked it up (`compiler/flattener.ts`). */
  readonly callee?: Expression;
  readonly args: readonly Expression[];
  readonly line: number;
}

export interface Binary {
  readonly kind: 'binary';
  readonly operator: Operator;
  readonly left: Expression;
  readonly right: Expression;
  readonly line: number;
}

export interface Unary {
  readonly kind: 'unary';
  readonly operator: 'not' | '-' | '#';
  readonly operand: Expression;
  readonly line: number;
}

export interface TableNode {
  readonly kind: 'table';
  /** The entries in source order. A positional item has no key. */
  readonly entries: readonly { readonly key: Expression | undefined; readonly value: Expression }[];
  readonly line: number;
}

/** What can stand on the left of `=`. */
export type AssignmentTarget =
  | { readonly kind: 'local'; readonly variable: Variable; readonly line: number }
  | { readonly kind: 'outer'; readonly slot: number; readonly name: string; readonly line: number }
  | { readonly kind: 'global'; readonly name: LuaString; readonly line: number }
  | { readonly kind: 'index'; readonly object: Expression; readonly key: Expression; readonly line: number };

export type Expression =
  | AssignmentTarget
  | FunctionNode
  | Call
  | MethodCall
  | Binary
  | Unary
  | TableNode
  | { readonly kind: 'constant'; readonly value: Constant }
  | { readonly kind: 'single'; readonly inner: Expression }
  | { readonly kind: 'varargs' }
  /** The result of the expression `of`, which an earlier instruction has saved (`flattener.ts`). */
  | { readonly kind: 'saved'; readonly slot: number; readonly of: Expression }
  /** The implicit table `arg`: the values of `...`, with their count in `n`. */
  | { readonly kind: 'arg' };

export interface Counting {
  readonly kind: 'count';
  readonly variable: Variable;
  readonly range: readonly Expression[];
  readonly body: readonly Statement[];
  readonly line: number;
}

export interface Iterating {
  readonly kind: 'each';
  readonly variables: readonly Variable[];
  readonly values: readonly Expression[];
  readonly body: readonly Statement[];
  readonly line: number;
}

export interface Assignment {
  readonly kind: 'assign';
  readonly places: readonly AssignmentTarget[];
  readonly values: readonly Expression[];
  readonly line: number;
}

export interface Branches {
  readonly kind: 'if';
  readonly arms: readonly (readonly [Expression, readonly Statement[]])[];
  readonly otherwise: readonly Statement[];
}

export type Statement =
  | Assignment
  | Branches
  | Counting
  | Iterating
  | { readonly kind: 'run'; readonly call: Call | MethodCall }
  | {
      readonly kind: 'local';
      readonly variables: readonly Variable[];
      readonly values: readonly Expression[];
    }
  | { readonly kind: 'local-function'; readonly variable: Variable; readonly value: FunctionNode }
  | { readonly kind: 'block'; readonly body: readonly Statement[] }
  | { readonly kind: 'while'; readonly test: Expression; readonly body: readonly Statement[] }
  | { readonly kind: 'repeat'; readonly test: Expression; readonly body: readonly Statement[] }
  | { readonly kind: 'return'; readonly values: readonly Expression[] }
  | { readonly kind: 'break' };

export type Loop = Extract<Statement, { kind: 'while' | 'repeat' | 'count' | 'each' }>;

export const isLoop = (node: Statement): node is Loop =>
  ['while', 'repeat', 'count', 'each'].includes(node.kind);

export const isCall = (node: Expression): node is Call | MethodCall =>
  node.kind === 'call' || node.kind === 'method';

/** Whether the expression gives any number of values, if it is the last of a list. */
export const isMany = (node: Expression): boolean =>
  isCall(node) || node.kind === 'varargs' || (node.kind === 'saved' && isCall(node.of));

/**
 * Whether this operand must be read after the operands that follow it. Lua copies no local variable that is an operand
 * of arithmetic, a comparison or an index, so `n + f()` has the value that `f` leaves in `n`.
 */
export const isReadLate = (node: Expression): boolean =>
  node.kind === 'single' ? isReadLate(node.inner) : node.kind === 'local' && node.variable.isShared;

/** Whether the left operand is read after the right one has been evaluated. */
export const readsLeftLate = ({ operator, left }: Binary): boolean =>
  isReadLate(left) && operator !== 'and' && operator !== 'or' && operator !== '..';

export const isPlace = (node: Expression): node is AssignmentTarget =>
  ['local', 'outer', 'global', 'index'].includes(node.kind);
