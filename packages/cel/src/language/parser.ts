import { CompilationError } from './errors.ts';
import { expandMacro, MacroError } from './macros.ts';
import {
  newCall,
  newIdent,
  newLiteral,
  newMethodCall,
  type Expr,
  type ListExpr,
  type MapExpr,
  type Struct,
} from './syntax.ts';
import { tokenize, type Token } from './tokens.ts';

/**
 * Parses an expression.
 * @throws {CompilationError} if the text is not a valid expression
 */
export function parseExpression(text: string): Expr {
  if (text.length > maxLength)
    throw new CompilationError('', [{ at: 0, message: `expression code point size exceeds limit: ${maxLength}` }]);
  return new Parser(text).parse();
}

const maxLength = 100_000;
const maxDepth = 250;

/** Binary operators by precedence, the weakest first. */
const levels: readonly (readonly string[])[] = [
  ['<', '<=', '>', '>=', '==', '!=', 'in'],
  ['+', '-'],
  ['*', '/', '%'],
];

const reserved = new Set(
  'as break const continue else for function if import let loop package namespace return var void while'.split(' '),
);

const expressionStarts =
  "{'[', '{', '(', '.', '-', '!', 'true', 'false', 'null', NUM_FLOAT, NUM_INT, NUM_UINT, STRING, BYTES, IDENTIFIER}";

class Parser {
  readonly #text: string;
  readonly #tokens: readonly Token[];
  #next = 0;
  #depth = 0;

  constructor(text: string) {
    this.#text = text;
    this.#tokens = tokenize(text);
  }

  parse(): Expr {
    const expression = this.#expression();
    const { kind, text } = this.#token;
    if (kind !== 'end') this.#fail(`mismatched input '${text}' expecting <EOF>`);
    return expression;
  }

  get #token(): Token {
    return this.#tokens[this.#next]!;
  }

  #fail(message: string, at: number = this.#token.at): never {
    throw new CompilationError(this.#text, [{ at, message: `Syntax error: ${message}` }]);
  }

  #isAt(symbol: string): boolean {
    const { kind, text } = this.#token;
    return kind === 'symbol' && text === symbol;
  }

  /** Consumes a symbol if it is next, and returns its position. */
  #take(symbol: string): number | undefined {
    return this.#isAt(symbol) ? this.#tokens[this.#next++]!.at : undefined;
  }

  #expect(symbol: string): number {
    return this.#take(symbol) ?? this.#fail(`mismatched input '${this.#token.text}' expecting '${symbol}'`);
  }

  #name(): string {
    const { kind, text } = this.#token;
    if (kind !== 'name') this.#fail(`mismatched input '${text}' expecting IDENTIFIER`);
    this.#next++;
    return text.startsWith('`') ? text.slice(1, -1) : text;
  }

  #expression(): Expr {
    if (++this.#depth > maxDepth)
      throw new CompilationError(this.#text, [{ at: this.#token.at, message: 'max recursion depth exceeded' }]);
    const condition = this.#logical('||', () => this.#logical('&&', () => this.#binary(0)));
    const at = this.#take('?');
    let result = condition;
    if (at !== undefined) {
      const whenTrue = this.#logical('||', () => this.#logical('&&', () => this.#binary(0)));
      this.#expect(':');
      result = newCall(at, '_?_:_', condition, whenTrue, this.#expression());
    }
    this.#depth--;
    return result;
  }

  /**
   * Parses terms that are joined by `&&` or `||`. They become a balanced tree, as in cel-go, so that long chains do not
   * nest deeply.
   */
  #logical(symbol: '||' | '&&', term: () => Expr): Expr {
    const terms = [term()];
    const positions: number[] = [];
    for (let at = this.#take(symbol); at !== undefined; at = this.#take(symbol)) {
      positions.push(at);
      terms.push(term());
    }
    const tree = (from: number, to: number): Expr => {
      if (from === to) return terms[from]!;
      const middle = Math.floor((from + to) / 2);
      return newCall(positions[middle]!, `_${symbol}_`, tree(from, middle), tree(middle + 1, to));
    };
    return tree(0, terms.length - 1);
  }

  #binary(level: number): Expr {
    const operators = levels[level];
    if (operators === undefined) return this.#unary();
    let left = this.#binary(level + 1);
    let count = 0;
    for (;;) {
      const { kind, text, at } = this.#token;
      if (kind !== 'symbol' || !operators.includes(text)) return left;
      if (++count > maxDepth) throw new CompilationError(this.#text, [{ at, message: 'max recursion depth exceeded' }]);
      this.#next++;
      left = newCall(at, text === 'in' ? '@in' : `_${text}_`, left, this.#binary(level + 1));
    }
  }

  /** Parses the signs `!` and `-` before a value. An even number of them has no effect. */
  #unary(): Expr {
    const { at, text } = this.#token;
    if (!this.#isAt('!') && !this.#isAt('-')) return this.#member(this.#primary());
    let count = 0;
    while (this.#take(text) !== undefined) count++;
    const { kind, value } = this.#token;
    const isNegated = count % 2 === 1;
    if (text === '-' && isNegated && kind === 'literal' && (typeof value === 'bigint' || typeof value === 'number')) {
      this.#next++;
      return this.#member(newLiteral(at, -value));
    }
    const operand = this.#member(this.#primary());
    return isNegated ? newCall(at, text === '!' ? '!_' : '-_', operand) : operand;
  }

  /** Parses the selections, calls and indexes after a value. */
  #member(start: Expr): Expr {
    let target = start;
    let count = 0;
    for (;;) {
      if (++count > maxDepth) this.#fail('max recursion depth exceeded');
      const dot = this.#take('.');
      if (dot !== undefined) target = this.#selection(target, dot);
      else {
        const at = this.#take('[');
        if (at === undefined) return target;
        const operator = this.#take('?') === undefined ? '_[_]' : '_[?_]';
        const index = this.#expression();
        this.#expect(']');
        target = newCall(at, operator, target, index);
      }
    }
  }

  #selection(target: Expr, dot: number): Expr {
    if (this.#take('?') !== undefined) {
      const { at } = this.#token;
      return newCall(dot, '_?._', target, newLiteral(at, this.#name()));
    }
    const name = this.#name();
    const open = this.#take('(');
    if (open === undefined) return { op: 'select', at: dot, operand: target, field: name, isTest: false };
    const args = this.#arguments();
    try {
      return expandMacro(target, name, args, open) ?? newMethodCall(open, target, name, ...args);
    } catch (error) {
      if (!(error instanceof MacroError)) throw error;
      throw new CompilationError(this.#text, [error]);
    }
  }

  #arguments(): Expr[] {
    const args: Expr[] = [];
    if (this.#take(')') !== undefined) return args;
    do args.push(this.#expression());
    while (this.#take(',') !== undefined);
    this.#expect(')');
    return args;
  }

  #primary(): Expr {
    const { kind, at, value, text } = this.#token;
    if (kind === 'literal') {
      this.#next++;
      if (value === 2n ** 63n) this.#invalid(at, 'invalid int literal');
      return newLiteral(at, value);
    }
    if (this.#take('(') !== undefined) {
      const inner = this.#expression();
      this.#expect(')');
      return inner;
    }
    if (this.#isAt('[')) return this.#list();
    if (this.#isAt('{')) return this.#map();
    const isAbsolute = this.#take('.') !== undefined;
    if (this.#token.kind !== 'name') this.#fail(`mismatched input '${text}' expecting ${expressionStarts}`);
    return this.#identifier(isAbsolute);
  }

  #invalid(at: number, message: string): never {
    throw new CompilationError(this.#text, [{ at, message }]);
  }

  #identifier(isAbsolute: boolean): Expr {
    const struct = this.#structName();
    if (struct !== undefined) return this.#struct(struct);
    const { at } = this.#token;
    const name = this.#name();
    if (reserved.has(name)) this.#invalid(at, `reserved identifier: ${name}`);
    const open = this.#take('(');
    if (open === undefined) return newIdent(at, isAbsolute ? `.${name}` : name);
    const args = this.#arguments();
    return name === 'has' && args.length === 1 ? this.#has(args[0]!, open) : newCall(open, name, ...args);
  }

  #has(selection: Expr, at: number): Expr {
    if (selection.op === 'select') return { ...selection, at, isTest: true };
    // The last selection must not be optional: `has(a.?b.c)` is valid, but `has(a.?b)` is not.
    return this.#invalid(selection.at, 'invalid argument to has() macro');
  }

  /** Returns the qualified name before a `{`, which begins a struct. Returns undefined if there is none. */
  #structName(): string | undefined {
    const names: string[] = [];
    for (let i = this.#next; this.#tokens[i]!.kind === 'name'; i += 2) {
      names.push(this.#tokens[i]!.text);
      const { kind, text } = this.#tokens[i + 1]!;
      if (kind !== 'symbol') return undefined;
      if (text === '{') {
        this.#next = i + 1;
        return names.join('.');
      }
      if (text !== '.') return undefined;
    }
    return undefined;
  }

  #struct(name: string): Struct {
    const at = this.#expect('{');
    const fields: Struct['fields'][number][] = [];
    while (!this.#isAt('}')) {
      const isOptional = this.#take('?') !== undefined;
      const field = this.#name();
      const colon = this.#expect(':');
      fields.push({ at: colon, name: field, value: this.#expression(), isOptional });
      if (this.#take(',') === undefined) break;
    }
    this.#expect('}');
    return { op: 'struct', at, name, fields };
  }

  #list(): ListExpr {
    const at = this.#expect('[');
    const items: ListExpr['items'][number][] = [];
    while (!this.#isAt(']')) {
      const isOptional = this.#take('?') !== undefined;
      items.push({ value: this.#expression(), isOptional });
      if (this.#take(',') === undefined) break;
    }
    this.#expect(']');
    return { op: 'list', at, items };
  }

  #map(): MapExpr {
    const at = this.#expect('{');
    const entries: MapExpr['entries'][number][] = [];
    while (!this.#isAt('}')) {
      const isOptional = this.#take('?') !== undefined;
      const key = this.#expression();
      this.#expect(':');
      entries.push({ key, value: this.#expression(), isOptional });
      if (this.#take(',') === undefined) break;
    }
    this.#expect('}');
    return { op: 'map', at, entries };
  }
}
