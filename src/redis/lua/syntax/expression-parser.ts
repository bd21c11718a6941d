/**
 * Parses expressions. The statements of a function expression are parsed by a callback from `parser.ts`.
 *
 * The parser knows no run-time values, and its only limit is the nesting depth of the text.
 */
import { FunctionScope } from './scope.ts';
import type { LuaTokens } from './tokens.ts';
import type {
  Call,
  Constant,
  Expression,
  FunctionNode,
  MethodCall,
  Operator,
  Statement,
  TableNode,
  Unary,
} from './tree.ts';

/** Left and right binding power. */
const POWERS: Readonly<Record<Operator, readonly [number, number]>> = {
  or: [1, 1],
  and: [2, 2],
  '<': [3, 3],
  '>': [3, 3],
  '<=': [3, 3],
  '>=': [3, 3],
  '~=': [3, 3],
  '==': [3, 3],
  '..': [5, 4],
  '+': [6, 6],
  '-': [6, 6],
  '*': [7, 7],
  '/': [7, 7],
  '%': [7, 7],
  '^': [10, 9],
};
const UNARY_POWER = 8;

/** The maximum nesting depth, as in Lua. Deeper trees would use up the stack. */
const LEVELS_MAX = 200;

const isOperator = (kind: string): kind is Operator => Object.hasOwn(POWERS, kind);
const isUnary = (kind: string): kind is Unary['operator'] => kind === 'not' || kind === '-' || kind === '#';

/** Folds a unary operator on a constant where Lua does, and otherwise returns undefined. */
function settled(operator: Unary['operator'], value: Constant): Constant {
  if (operator === 'not') return value === undefined || value === false;
  return operator === '-' && typeof value === 'number' && value !== 0 ? -value : undefined;
}

/**
 * The statement that declares a vararg function's implicit `arg`, if it is used. As in Lua 5.1, `arg` holds the extra
 * arguments only if the function does not use `...`, and is nil otherwise.
 */
function argOf({ arg, usesArg, usesVarargs }: FunctionScope): readonly Statement[] {
  if (arg === undefined || !usesArg) return [];
  return [{ kind: 'local', variables: [arg], values: usesVarargs ? [] : [{ kind: 'arg' }] }];
}

export class ExpressionParser {
  readonly #tokens: LuaTokens;
  readonly #block: () => readonly Statement[];
  scope = new FunctionScope(undefined);
  /** The functions parsed so far, by index. */
  readonly functions: FunctionNode[] = [];
  #levels = 0;

  constructor(tokens: LuaTokens, block: () => readonly Statement[]) {
    this.#tokens = tokens;
    this.#block = block;
  }

  /** Parses a recursive construct, and enforces the nesting limit. */
  deeper<T>(read: () => T): T {
    this.#levels += 1;
    if (this.#levels > LEVELS_MAX) this.#tokens.fail('chunk has too many syntax levels', '');
    const found = read();
    this.#levels -= 1;
    return found;
  }

  list(): readonly Expression[] {
    const all = [this.expression()];
    while (this.#tokens.accept(',')) all.push(this.expression());
    return all;
  }

  /** Parses an expression, consuming only operators whose binding power is above `limit`. */
  expression(limit = 0): Expression {
    return this.deeper(() => {
      const tokens = this.#tokens;
      let left = isUnary(tokens.kind) ? this.#unary(tokens.kind) : this.#simple();
      for (;;) {
        const { kind: operator } = tokens;
        if (!isOperator(operator) || POWERS[operator][0] <= limit) return left;
        tokens.next();
        const right = this.expression(POWERS[operator][1]);
        // As in Lua, an operator gets the line number on which its right operand ends.
        left = { kind: 'binary', operator, left, right, line: tokens.lastLine };
      }
    });
  }

  #unary(operator: Unary['operator']): Expression {
    this.#tokens.next();
    const operand = this.expression(UNARY_POWER);
    const known = operand.kind === 'constant' ? settled(operator, operand.value) : undefined;
    if (known !== undefined) return { kind: 'constant', value: known };
    return { kind: 'unary', operator, operand, line: this.#tokens.lastLine };
  }

  #simple(): Expression {
    const tokens = this.#tokens;
    const { kind } = tokens;
    switch (kind) {
      case 'number':
        return this.#constant(tokens.number);
      case 'string':
        return this.#constant(tokens.text);
      case 'nil':
        return this.#constant(undefined);
      case 'true':
      case 'false':
        return this.#constant(kind === 'true');
      case '{':
        return this.#table();
      case '...':
        if (!this.scope.isVararg) tokens.fail("cannot use '...' outside a vararg function");
        tokens.next();
        this.scope.usesVarargs = true;
        return { kind: 'varargs' };
      case 'function': {
        const { line } = tokens;
        tokens.next();
        return this.body(line);
      }
      default:
        return this.suffixed();
    }
  }

  #constant(value: Constant): Expression {
    this.#tokens.next();
    return { kind: 'constant', value };
  }

  /** Parses a name or a parenthesized expression, with all the calls and index operations that follow it. */
  suffixed(): Expression {
    const tokens = this.#tokens;
    let left = this.#primary();
    for (;;) {
      const { line } = tokens;
      if (tokens.accept('.')) {
        const key = { kind: 'constant', value: tokens.name() } as const;
        left = { kind: 'index', object: left, key, line: tokens.lastLine };
      } else if (tokens.accept('[')) {
        const key = this.expression();
        tokens.expect(']');
        left = { kind: 'index', object: left, key, line: tokens.lastLine };
      } else if (tokens.accept(':')) left = this.#method(left, line);
      else if (['(', 'string', '{'].includes(tokens.kind)) left = this.#call(left, line);
      else return left;
    }
  }

  #call(callee: Expression, line: number): Call {
    return { kind: 'call', callee, args: this.#args(), line };
  }

  #method(object: Expression, line: number): MethodCall {
    return { kind: 'method', object, name: this.#tokens.name(), args: this.#args(), line };
  }

  #primary(): Expression {
    const tokens = this.#tokens;
    const { line } = tokens;
    if (tokens.kind === 'name') return this.scope.placeOf(tokens.name(), line);
    if (!tokens.accept('(')) tokens.fail('unexpected symbol');
    const inner = this.expression();
    tokens.close(')', '(', line);
    return { kind: 'single', inner };
  }

  #args(): readonly Expression[] {
    const tokens = this.#tokens;
    if (tokens.kind === 'string') return [this.#constant(tokens.text)];
    if (tokens.kind === '{') return [this.#table()];
    const { line } = tokens;
    if (tokens.kind !== '(') tokens.fail('function arguments expected');
    if (line !== tokens.lastLine) tokens.fail('ambiguous syntax (function call x new statement)');
    tokens.next();
    const args = tokens.kind === ')' ? [] : this.list();
    tokens.close(')', '(', line);
    return args;
  }

  #table(): TableNode {
    const tokens = this.#tokens;
    const { line } = tokens;
    const entries: TableNode['entries'][number][] = [];
    tokens.expect('{');
    while (tokens.kind !== '}') {
      const isField = tokens.kind === '[' || (tokens.kind === 'name' && tokens.peek() === '=');
      const key = isField ? this.#key() : undefined;
      entries.push({ key, value: this.expression() });
      if (!tokens.accept(',') && !tokens.accept(';')) break;
    }
    tokens.close('}', '{', line);
    return { kind: 'table', entries, line };
  }

  #key(): Expression {
    const tokens = this.#tokens;
    let key: Expression;
    if (tokens.accept('[')) {
      key = this.expression();
      tokens.expect(']');
    } else key = { kind: 'constant', value: tokens.name() };
    tokens.expect('=');
    return key;
  }

  /** Parses a function's parameter list and body. A method gets an implicit first parameter, `self`. */
  body(line: number, isMethod = false): FunctionNode {
    const tokens = this.#tokens;
    const scope = new FunctionScope(this.scope);
    this.scope = scope;
    if (isMethod) scope.parameters.push(scope.declare('self'));
    tokens.expect('(');
    if (tokens.kind !== ')') this.#parameters();
    tokens.expect(')');
    const statements = this.#block();
    tokens.close('end', 'function', line);
    this.scope = scope.outer ?? scope;
    const { parameters, variables, isVararg, captures } = scope;
    const body = [...argOf(scope), ...statements];
    return this.numbered({ kind: 'function', parameters, variables, isVararg, captures, body, line });
  }

  numbered(read: Omit<FunctionNode, 'index'>): FunctionNode {
    const node = { index: this.functions.length, ...read };
    this.functions.push(node);
    return node;
  }

  #parameters(): void {
    const { scope } = this;
    do {
      if (this.#tokens.accept('...')) {
        scope.isVararg = true;
        scope.arg = scope.declare('arg');
        return;
      }
      if (this.#tokens.kind !== 'name') this.#tokens.fail("<name> or '...' expected");
      scope.parameters.push(scope.declare(this.#tokens.name()));
    } while (this.#tokens.accept(','));
  }
}
