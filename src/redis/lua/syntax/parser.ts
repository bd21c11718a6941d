/** Parses the text of a script into its syntax tree, in one pass. */
import { ExpressionParser } from './expression-parser.ts';
import { LuaTokens } from './tokens.ts';
import {
  type Expression,
  type FunctionNode,
  isPlace,
  type AssignmentTarget,
  type Statement,
} from './tree.ts';

const ENDS: ReadonlySet<string> = new Set(['end', 'else', 'elseif', 'until', '<eof>']);

interface Parsed {
  readonly main: FunctionNode;
  /** All functions in the text, by index. */
  readonly functions: readonly FunctionNode[];
}

class LuaParser {
  readonly #tokens: LuaTokens;
  readonly #expressions: ExpressionParser;

  constructor(source: string, chunk: string) {
    this.#tokens = new LuaTokens(source, chunk);
    this.#expressions = new ExpressionParser(this.#tokens, () => this.#block());
  }

  text(): Parsed {
    const body = this.#block();
    if (this.#tokens.kind !== '<eof>') this.#tokens.fail("'<eof>' expected");
    const main = this.#expressions.numbered({
      kind: 'function',
      parameters: [],
      variables: this.#expressions.scope.variables,
      isVararg: true,
      captures: [],
      body,
      line: 0,
    });
    return { main, functions: this.#expressions.functions };
  }

  /** Runs `read` in a new block scope, whose variables are forgotten afterwards. */
  #scoped<T>(read: () => T): T {
    const { scope } = this.#expressions;
    const { count } = scope;
    const found = read();
    scope.leave(count);
    return found;
  }

  #block(): readonly Statement[] {
    return this.#scoped(() => this.#statements());
  }

  #statements(): readonly Statement[] {
    const tokens = this.#tokens;
    const all: Statement[] = [];
    while (!ENDS.has(tokens.kind)) {
      const isLast = tokens.kind === 'return' || tokens.kind === 'break';
      all.push(this.#expressions.deeper(() => this.#statement()));
      tokens.accept(';');
      if (isLast) break;
    }
    return all;
  }

  #statement(): Statement {
    const { kind, line } = this.#tokens;
    switch (kind) {
      case 'if':
        return this.#branches(line);
      case 'while':
        return this.#while(line);
      case 'do':
        return { kind: 'block', body: this.#body('do', line) };
      case 'for':
        return this.#scoped(() => this.#for(line));
      case 'repeat':
        return this.#scoped(() => this.#repeat(line));
      case 'function':
        return this.#function(line);
      case 'local':
        return this.#local();
      case 'return':
        return this.#return();
      case 'break':
        return this.#break();
      default:
        return this.#assignmentOrCall();
    }
  }

  /** `do … end` */
  #body(opener: string, line: number): readonly Statement[] {
    this.#tokens.expect('do');
    const body = this.#block();
    this.#tokens.close('end', opener, line);
    return body;
  }

  #loop<T>(read: () => T): T {
    const { scope } = this.#expressions;
    scope.loops += 1;
    const found = read();
    scope.loops -= 1;
    return found;
  }

  #branches(line: number): Statement {
    const tokens = this.#tokens;
    const arms: (readonly [Expression, readonly Statement[]])[] = [];
    do {
      tokens.next();
      const test = this.#expressions.expression();
      tokens.expect('then');
      arms.push([test, this.#block()]);
    } while (tokens.kind === 'elseif');
    const otherwise = tokens.accept('else') ? this.#block() : [];
    tokens.close('end', 'if', line);
    return { kind: 'if', arms, otherwise };
  }

  #while(line: number): Statement {
    this.#tokens.next();
    const test = this.#expressions.expression();
    return { kind: 'while', test, body: this.#loop(() => this.#body('while', line)) };
  }

  #repeat(line: number): Statement {
    this.#tokens.next();
    const body = this.#loop(() => this.#statements());
    this.#tokens.close('until', 'repeat', line);
    return { kind: 'repeat', body, test: this.#expressions.expression() };
  }

  #for(line: number): Statement {
    const tokens = this.#tokens;
    tokens.next();
    const names = [tokens.name()];
    if (tokens.accept('=')) return this.#counting(names[0] ?? '', line);
    while (tokens.accept(',')) names.push(tokens.name());
    if (names.length === 1 && tokens.kind !== 'in') tokens.fail("'=' or 'in' expected");
    tokens.expect('in');
    const values = this.#expressions.list();
    const variables = names.map((name) => this.#expressions.scope.declare(name));
    return { kind: 'each', variables, values, body: this.#loop(() => this.#body('for', line)), line };
  }

  #counting(name: string, opened: number): Statement {
    const tokens = this.#tokens;
    const range = [this.#expressions.expression()];
    tokens.expect(',');
    range.push(this.#expressions.expression());
    if (tokens.accept(',')) range.push(this.#expressions.expression());
    const variable = this.#expressions.scope.declare(name);
    const { line } = tokens;
    return { kind: 'count', variable, range, body: this.#loop(() => this.#body('for', opened)), line };
  }

  #function(line: number): Statement {
    const tokens = this.#tokens;
    tokens.next();
    let place = this.#expressions.scope.placeOf(tokens.name(), line);
    let isMethod = false;
    while (!isMethod && (tokens.kind === '.' || tokens.kind === ':')) {
      isMethod = tokens.kind === ':';
      tokens.next();
      place = { kind: 'index', object: place, key: { kind: 'constant', value: tokens.name() }, line };
    }
    return { kind: 'assign', places: [place], values: [this.#expressions.body(line, isMethod)], line };
  }

  #local(): Statement {
    const tokens = this.#tokens;
    const { scope } = this.#expressions;
    tokens.next();
    const { line } = tokens;
    if (tokens.accept('function')) {
      const variable = scope.declare(tokens.name());
      return { kind: 'local-function', variable, value: this.#expressions.body(line) };
    }
    const names = [tokens.name()];
    while (tokens.accept(',')) names.push(tokens.name());
    const values = tokens.accept('=') ? this.#expressions.list() : [];
    return { kind: 'local', variables: names.map((name) => scope.declare(name)), values };
  }

  #return(): Statement {
    const tokens = this.#tokens;
    tokens.next();
    const isEmpty = ENDS.has(tokens.kind) || tokens.kind === ';';
    return { kind: 'return', values: isEmpty ? [] : this.#expressions.list() };
  }

  #break(): Statement {
    this.#tokens.next();
    if (this.#expressions.scope.loops === 0) this.#tokens.fail('no loop to break');
    return { kind: 'break' };
  }

  #assignmentOrCall(): Statement {
    const tokens = this.#tokens;
    const node = this.#expressions.suffixed();
    if (node.kind === 'call' || node.kind === 'method') return { kind: 'run', call: node };
    const places = [this.#place(node)];
    while (tokens.accept(',')) places.push(this.#place(this.#expressions.suffixed()));
    tokens.expect('=');
    const values = this.#expressions.list();
    return { kind: 'assign', places, values, line: tokens.lastLine };
  }

  #place(node: Expression): AssignmentTarget {
    return isPlace(node) ? node : this.#tokens.fail('syntax error');
  }
}

/** Throws a `SyntaxFaultError` if the text is not valid Lua. */
export const parse = (source: string, chunk: string): Parsed => new LuaParser(source, chunk).text();
