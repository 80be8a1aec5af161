/** One step of a path, such as `.name`, `[0]` or `[?(@.x==1)]`. */
export type JsonPathStep =
  // For `['a.b']`, upstream reads `.a.b`. These are the `parts`, which apply if no key has the whole name.
  | { readonly kind: 'field'; readonly name: string; readonly parts?: readonly string[] }
  | { readonly kind: 'wildcard' }
  | { readonly kind: 'recursive' }
  | {
      readonly kind: 'slice';
      readonly from?: number;
      readonly to?: number;
      readonly step?: number;
      readonly index: boolean;
    }
  | {
      readonly kind: 'filter';
      readonly left: FilterOperand;
      readonly operator: FilterOperator;
      readonly right?: FilterOperand;
    }
  | { readonly kind: 'union'; readonly parts: readonly JsonPathStep[] };

export type FilterOperator = 'exists' | '==' | '!=' | '<' | '<=' | '>' | '>=';
export type FilterOperand = { readonly literal: string | number | boolean } | JsonPath;

export interface JsonPath {
  /** Whether the path starts with `$`, the whole document. Other paths start at the current value. */
  readonly root: boolean;
  readonly steps: readonly JsonPathStep[];
}

export type JsonPathNode =
  | { readonly kind: 'text'; readonly text: string }
  | { readonly kind: 'path'; readonly path: JsonPath }
  | { readonly kind: 'range'; readonly path: JsonPath; readonly body: readonly JsonPathNode[] };

export class JsonPathError extends Error {}

/** The text of a filter is read once for each filter around it. */
const maxFilterDepth = 10;

/**
 * Parses a template of `-o jsonpath`: text with expressions in braces, which are paths, `range PATH`, `end` or quoted
 * text. The syntax is documented on the page "JSONPath Support" of kubernetes.io. Throws JsonPathError.
 */
export function parseJsonPathTemplate(template: string): JsonPathNode[] {
  const root: JsonPathNode[] = [];
  const open: { path: JsonPath; body: JsonPathNode[] }[] = [];
  const add = (node: JsonPathNode): void => void (open.at(-1)?.body ?? root).push(node);
  let at = 0;
  while (at < template.length) {
    const brace = template.indexOf('{', at);
    if (brace < 0) {
      add({ kind: 'text', text: template.slice(at) });
      break;
    }
    if (brace > at) add({ kind: 'text', text: template.slice(at, brace) });
    const close = closingBrace(template, brace);
    const action = template.slice(brace + 1, close).trim();
    at = close + 1;
    if (action === 'end') {
      const done = open.pop();
      if (!done) throw new JsonPathError('not in range, nothing to end');
      add({ kind: 'range', ...done });
    } else if (/^range\s/.test(action)) {
      open.push({ path: parseJsonPath(action.slice(5).trim()), body: [] });
    } else {
      for (const node of parseAction(action)) add(node);
    }
  }
  if (open.length > 0) throw new JsonPathError('not enough end');
  return root;
}

function closingBrace(template: string, from: number): number {
  let quote = '';
  for (let i = from + 1; i < template.length; i++) {
    const c = template[i];
    if (c === '\\' && quote) i++;
    else if (quote) quote = c === quote ? '' : quote;
    else if (c === '"' || c === "'") quote = c;
    else if (c === '}') return i;
  }
  throw new JsonPathError(quote ? 'unterminated quoted string' : 'unclosed action');
}

function parseAction(action: string): JsonPathNode[] {
  const nodes: JsonPathNode[] = [];
  let rest = action;
  while (rest !== '') {
    const quoted = /^(["'])((?:\\.|(?!\1)[^\\])*)\1/.exec(rest);
    if (quoted) {
      nodes.push({ kind: 'text', text: unquote(quoted[0]) });
      rest = rest.slice(quoted[0].length).trimStart();
      continue;
    }
    const reader = new PathReader(rest, 0);
    nodes.push({ kind: 'path', path: reader.read() });
    rest = rest.slice(reader.at).trimStart();
  }
  return nodes;
}

/** Parses a path without braces, such as `.spec.containers[0].name`. */
export function parseJsonPath(text: string): JsonPath {
  return parseNestedPath(text, 0);
}

/** @param depth the number of filters around the path */
function parseNestedPath(text: string, depth: number): JsonPath {
  const reader = new PathReader(text, depth);
  const path = reader.read();
  if (reader.at < text.length)
    throw new JsonPathError(`unrecognized character in action: ${charName(text[reader.at])}`);
  return path;
}

const relaxedPattern = /^\{\.?([^{}]+)\}$|^\.?([^{}]+)$/;

/** Parses a path for custom columns or --sort-by, which can be written as `x.y`, `.x.y`, `{x.y}` or `{.x.y}`. */
export function parseRelaxedJsonPath(text: string): JsonPathNode[] {
  if (text === '') return [];
  const match = relaxedPattern.exec(text);
  const inner = match?.[1] ?? match?.[2];
  if (inner === undefined) {
    throw new JsonPathError(
      "unexpected path string, expected a 'name1.name2' or '.name1.name2' or '{name1.name2}' or '{.name1.name2}'",
    );
  }
  return parseJsonPathTemplate(inner.startsWith('[') ? `{${inner}}` : `{.${inner}}`);
}

function charName(c: string | undefined): string {
  return `U+${(c?.codePointAt(0) ?? 0).toString(16).toUpperCase().padStart(4, '0')} '${c ?? ''}'`;
}

function unquote(quoted: string): string {
  const names: Record<string, string> = { n: '\n', t: '\t', r: '\r', b: '\b', f: '\f', v: '\v', a: '\x07', '0': '\0' };
  return quoted.slice(1, -1).replace(/\\(u[\da-fA-F]{4}|x[\da-fA-F]{2}|.)/g, (_, escape: string) => {
    if (escape.length > 1) return String.fromCharCode(Number.parseInt(escape.slice(1), 16));
    return names[escape] ?? escape;
  });
}

class PathReader {
  readonly text: string;
  readonly #filterDepth: number;
  at = 0;

  constructor(text: string, filterDepth: number) {
    this.text = text;
    this.#filterDepth = filterDepth;
  }

  read(): JsonPath {
    let root = false;
    const first = this.text[this.at];
    if (first === '$' || first === '@') {
      root = first === '$';
      this.at++;
    } else if (first !== '.' && first !== '[' && first !== '*') {
      const name = /^[\w-]+/.exec(this.text.slice(this.at))?.[0];
      if (name === undefined) throw new JsonPathError(`unrecognized character in action: ${charName(first)}`);
      throw new JsonPathError(`unrecognized identifier ${name}`);
    }
    return { root, steps: this.#steps() };
  }

  #steps(): JsonPathStep[] {
    const steps: JsonPathStep[] = [];
    for (;;) {
      const c = this.text[this.at];
      if (c === '.') {
        this.at++;
        if (this.text[this.at] === '.') {
          this.at++;
          steps.push({ kind: 'recursive' });
          if (this.text[this.at] === '[') continue;
        }
        if (this.text[this.at] === '*') {
          this.at++;
          steps.push({ kind: 'wildcard' });
        } else if (this.text[this.at] !== '[') {
          const name = this.#name();
          if (name !== '') steps.push({ kind: 'field', name });
        }
      } else if (c === '[') {
        steps.push(this.#bracket());
      } else if (c === '*') {
        this.at++;
        steps.push({ kind: 'wildcard' });
      } else {
        return steps;
      }
    }
  }

  #name(): string {
    let name = '';
    for (; this.at < this.text.length; this.at++) {
      const c = this.text[this.at] ?? '';
      if (c === '\\') name += this.text[++this.at] ?? '';
      else if (/[\s.[\]$@{},'"]/.test(c)) break;
      else name += c;
    }
    return name;
  }

  #bracket(): JsonPathStep {
    const end = this.#bracketEnd();
    const inner = this.text.slice(this.at + 1, end).trim();
    this.at = end + 1;
    const filter = /^\?\s*\(([\s\S]*)\)$/.exec(inner);
    if (filter) return parseFilter(filter[1] ?? '', this.#filterDepth + 1);
    const parts = splitOutsideQuotes(inner, ',');
    if (parts.length === 1) return parseSubscript(parts[0] ?? '');
    return { kind: 'union', parts: parts.map(parseSubscript) };
  }

  #bracketEnd(): number {
    let depth = 0;
    let quote = '';
    for (let i = this.at; i < this.text.length; i++) {
      const c = this.text[i];
      if (c === '\\' && quote) i++;
      else if (quote) quote = c === quote ? '' : quote;
      else if (c === '"' || c === "'") quote = c;
      else if (c === '[') depth++;
      else if (c === ']' && --depth === 0) return i;
    }
    throw new JsonPathError(this.text[this.at + 1] === '?' ? 'unterminated filter' : 'unterminated array');
  }
}

function parseSubscript(raw: string): JsonPathStep {
  const text = raw.trim();
  if (text === '*') return { kind: 'wildcard' };
  if (/^(['"]).*\1$/s.test(text)) {
    const parts = text.slice(1, -1).split(/(?<!\\)\./);
    return { kind: 'field', name: unquote(text), parts: parts.map((part) => part.replaceAll('\\', '')) };
  }
  const slice = /^(-?\d*)(?:(:)(-?\d*)(?::(-?\d*))?)?$/.exec(text);
  if (!slice) throw new JsonPathError(`invalid array index ${text}`);
  const number = (digits: string | undefined): number | undefined => (digits ? Number(digits) : undefined);
  const from = number(slice[1]);
  const to = number(slice[3]);
  const step = number(slice[4]);
  return {
    kind: 'slice',
    index: slice[2] === undefined,
    ...(from === undefined ? {} : { from }),
    ...(to === undefined ? {} : { to }),
    ...(step === undefined ? {} : { step }),
  };
}

function parseFilter(text: string, depth: number): JsonPathStep {
  if (depth > maxFilterDepth) throw new JsonPathError(`more than ${maxFilterDepth} nested filters`);
  const operators: FilterOperator[] = ['==', '!=', '<=', '>=', '<', '>'];
  let quote = '';
  for (let i = 0; i < text.length; i++) {
    const c = text[i] ?? '';
    if (c === '\\' && quote) i++;
    else if (quote) quote = c === quote ? '' : quote;
    else if (c === '"' || c === "'") quote = c;
    else if (c === '=' || c === '!' || c === '<' || c === '>') {
      const operator = operators.find((o) => text.startsWith(o, i));
      if (!operator) continue;
      return {
        kind: 'filter',
        left: parseOperand(text.slice(0, i), depth),
        operator,
        right: parseOperand(text.slice(i + operator.length), depth),
      };
    }
  }
  return { kind: 'filter', left: parseOperand(text, depth), operator: 'exists' };
}

function parseOperand(raw: string, depth: number): FilterOperand {
  const text = raw.trim();
  if (/^(["'])[\s\S]*\1$/.test(text)) return { literal: unquote(text) };
  if (/^[-+]?(?:\d+(?:\.\d*)?|\.\d+)(?:[eE][-+]?\d+)?$/.test(text)) return { literal: Number(text) };
  if (text === 'true' || text === 'false') return { literal: text === 'true' };
  return parseNestedPath(text, depth);
}

function splitOutsideQuotes(text: string, separator: string): string[] {
  const parts = [''];
  let quote = '';
  for (let i = 0; i < text.length; i++) {
    const c = text[i] ?? '';
    if (!quote && c === separator) {
      parts.push('');
      continue;
    }
    if (c === '\\' && quote) {
      parts[parts.length - 1] += c + (text[++i] ?? '');
      continue;
    }
    if (quote) quote = c === quote ? '' : quote;
    else if (c === '"' || c === "'") quote = c;
    parts[parts.length - 1] += c;
  }
  return parts;
}
