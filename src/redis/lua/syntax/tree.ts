/** The syntax tree of a script. Each name in it is already a variable of this function, one of an outer function, or a global. */
import type { Arithmetic } from '../operators.ts';

export interface Variable {
  readonly name: string;
  readonly slot: number;
  /** An inner function uses it, too. */
  isShared: boolean;
}

/** What an inner function takes from the function around it: a variable there, or what that one has taken itself. */
export interface Capture {
  readonly name: string;
  readonly from: 'local' | 'outer';
  readonly slot: number;
}

export type Constant = undefined | boolean | number | string;

export type Operator = Arithmetic | '..' | '==' | '~=' | '<' | '<=' | '>' | '>=' | 'and' | 'or';

export interface FunctionNode {
  readonly kind: 'function';
  /** Its number among the functions of its text. */
  readonly index: number;
  readonly parameters: readonly Variable[];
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
  readonly name: string;
  /** The function, if an instruction has looked it up. */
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
  /** In the order of the text. An item has no key. */
  readonly entries: readonly { readonly key: Expression | undefined; readonly value: Expression }[];
  readonly line: number;
}

/** What can stand on the left of `=`. */
export type AssignmentTarget =
  | { readonly kind: 'local'; readonly variable: Variable; readonly line: number }
  | { readonly kind: 'outer'; readonly slot: number; readonly name: string; readonly line: number }
  | { readonly kind: 'global'; readonly name: string; readonly line: number }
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
  /** What an instruction has computed of this expression (`flattener.ts`). */
  | { readonly kind: 'saved'; readonly slot: number; readonly of: Expression }
  /** What `...` stands for, as a table with their number in `n`. */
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

export const isPlace = (node: Expression): node is AssignmentTarget =>
  ['local', 'outer', 'global', 'index'].includes(node.kind);
