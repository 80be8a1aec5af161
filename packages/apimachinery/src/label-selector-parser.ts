import { isLabelValue, isQualifiedName } from './names.ts';

/** One requirement of a label selector. */
export interface LabelRequirement {
  key: string;
  op: 'in' | 'notin' | '=' | '==' | '!=' | 'exists' | '!' | 'gt' | 'lt';
  values: string[];
}

/** Maximum number of requirements in the text of a selector. A watch checks all of them for each event. */
export const maxSelectorTerms = 5_000;

export function isIntegerText(text: string): boolean {
  return text.length <= 20 && /^[-+]?[0-9]+$/.test(text) && !text.startsWith('+');
}

/**
 * Validates the key, the operator and the values of a requirement.
 * @returns upstream's error message, or undefined
 */
function labelRequirementError(requirement: LabelRequirement): string | undefined {
  const keyError = labelKeyError(requirement.key);
  if (keyError !== undefined) return keyError;
  const { op, values } = requirement;
  if (op === 'gt' || op === 'lt') {
    const bad = values.findIndex((value) => !isIntegerText(value));
    if (bad >= 0) {
      return `values[${bad}]: Invalid value: ${JSON.stringify(values[bad])}: for 'Gt', 'Lt' operators, the value must be an integer`;
    }
  }
  for (const [index, value] of values.entries()) {
    const errors = isLabelValue(value);
    if (errors.length > 0) {
      return `values[${index}][${requirement.key}]: Invalid value: ${JSON.stringify(value)}: ${errors.join('; ')}`;
    }
  }
  return undefined;
}

/**
 * Validates a label key. Upstream's message begins with `<nil>` as the field path, because the key belongs to no
 * object.
 */
function labelKeyError(key: string): string | undefined {
  const errors = isQualifiedName(key);
  return errors.length === 0 ? undefined : `<nil>: Invalid value: ${JSON.stringify(key)}: ${errors.join('; ')}`;
}

type TokenKind = 'identifier' | 'end' | 'error' | '(' | ')' | ',' | '!' | '==' | '=' | '!=' | '>' | '<';
interface Token {
  kind: TokenKind;
  text: string;
}
const selectorSymbols: ReadonlySet<string> = new Set([')', ',', '!', '==', '=', '>', '<', '!=', '(']);
const tokenPattern = /[=!]=|[=!(),<>]|[^=!(),<> \t\r\n]+/g;

class SelectorError extends Error {}

/**
 * Parses the requirements of a label selector in linear time, with the grammar and the error messages of upstream's
 * labels.Parse.
 * @returns upstream's error message if the selector is invalid
 */
export function parseLabelRequirements(text: string): LabelRequirement[] | string {
  try {
    return new Parser(tokenize(text)).parse();
  } catch (error) {
    if (error instanceof SelectorError) return error.message;
    throw error;
  }
}

function* tokenize(text: string): Generator<Token, undefined> {
  for (const [token] of text.matchAll(tokenPattern))
    yield { kind: selectorSymbols.has(token) ? (token as TokenKind) : 'identifier', text: token };
}

class Parser {
  readonly #tokens: Iterator<Token, undefined>;
  #token: Token | undefined;
  constructor(tokens: Iterator<Token, undefined>) {
    this.#tokens = tokens;
  }

  parse(): LabelRequirement[] {
    const requirements: LabelRequirement[] = [];
    for (;;) {
      const token = this.#peek();
      if (token.kind === 'end') return requirements;
      if (token.kind !== 'identifier' && token.kind !== '!') {
        throw new SelectorError(`found '${token.text}', expected: !, identifier, or 'end of string'`);
      }
      if (requirements.push(this.#requirement()) > maxSelectorTerms)
        throw new SelectorError(`a selector may have at most ${maxSelectorTerms} requirements`);
      const next = this.#next();
      if (next.kind === 'end') return requirements;
      if (next.kind !== ',') throw new SelectorError(`found '${next.text}', expected: ',' or 'end of string'`);
      const after = this.#peek();
      if (after.kind !== 'identifier' && after.kind !== '!') {
        throw new SelectorError(`found '${after.text}', expected: identifier after ','`);
      }
    }
  }

  #requirement(): LabelRequirement {
    try {
      const requirement = this.#parseRequirement();
      const message = labelRequirementError(requirement);
      if (message !== undefined) throw new SelectorError(message);
      return requirement;
    } catch (error) {
      if (error instanceof SelectorError) throw new SelectorError(`unable to parse requirement: ${error.message}`);
      throw error;
    }
  }

  #parseRequirement(): LabelRequirement {
    const negated = this.#peek().kind === '!';
    if (negated) this.#next();
    const { kind, text: key } = this.#next();
    if (kind !== 'identifier') throw new SelectorError(`found '${key}', expected: identifier`);
    const message = labelKeyError(key);
    if (message !== undefined) throw new SelectorError(message);
    if (negated) return { key, op: '!', values: [] };
    const after = this.#peek().kind;
    if (after === 'end' || after === ',') return { key, op: 'exists', values: [] };
    const op = this.#operator();
    return { key, op, values: op === 'in' || op === 'notin' ? this.#values() : [this.#exactValue()] };
  }

  #operator(): LabelRequirement['op'] {
    const { kind, text } = this.#next();
    // Elsewhere, `in` and `notin` are ordinary keys and values.
    if (text === 'in' || text === 'notin') return text;
    switch (kind) {
      case '=':
      case '==':
      case '!=':
        return kind;
      case '>':
        return 'gt';
      case '<':
        return 'lt';
      default:
        throw new SelectorError(`found '${text}', expected: in, notin, =, ==, !=, gt, lt`);
    }
  }

  #values(): string[] {
    const open = this.#next();
    if (open.kind !== '(') throw new SelectorError(`found '${open.text}' expected: '('`);
    const values = new Set<string>();
    let token = this.#next();
    if (token.kind === ')') return [''];
    for (;;) {
      if (token.kind === 'identifier') {
        values.add(token.text);
        token = this.#next();
      } else if (token.kind === ',' || token.kind === ')') {
        values.add('');
      } else {
        throw new SelectorError(`found '${token.text}', expected: ',', ')' or identifier`);
      }
      if (token.kind === ')') return [...values].toSorted();
      if (token.kind !== ',') throw new SelectorError(`found '${token.text}', expected: ',' or ')'`);
      token = this.#next();
    }
  }

  #exactValue(): string {
    const { kind } = this.#peek();
    if (kind === 'end' || kind === ',') return '';
    const token = this.#next();
    if (token.kind !== 'identifier') throw new SelectorError(`found '${token.text}', expected: identifier`);
    return token.text;
  }

  #peek(): Token {
    return (this.#token ??= this.#tokens.next().value ?? { kind: 'end', text: '' });
  }

  #next(): Token {
    const token = this.#peek();
    this.#token = undefined;
    return token;
  }
}
