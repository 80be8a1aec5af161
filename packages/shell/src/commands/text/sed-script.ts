import { CommandError, NotSimulated } from '../../kernel/errors.ts';
import { checkSize } from '../../kernel/limits.ts';
import type { Task } from '../../kernel/task.ts';
import { maxPatternBytes } from '../../values/patterns.ts';
import { compileRegex, type Search } from '../../values/regex.ts';

/** The number of a line, the last line, or the lines that match. */
export type Address = number | '$' | Search;

export interface Substitution {
  readonly search: Search;
  /** Each token is one character, with its backslash if it has one. */
  readonly replacement: string[];
  /** The number of the first match that is replaced, counted from 1. */
  readonly firstMatch: number;
  readonly isGlobal: boolean;
  readonly prints: boolean;
}

export interface Rule {
  /** Without an address, the rule applies to all lines. */
  readonly from: Address | undefined;
  readonly to: Address | undefined;
  readonly isNegated: boolean;
  readonly action: 'print' | 'delete' | 'quit' | Substitution;
  /** Whether a line has matched `from`, and none has matched `to` since. */
  isInRange: boolean;
}

const maxScriptBytes = 64 * 1024;
/** An estimate of the memory of the rules for each byte of the script. */
const ruleBytesPerByte = 32;
const controlEscapes = new Map(Object.entries({ '\\n': '\n', '\\t': '\t', '\\r': '\r' }));
const endsInBrackets = /(?<!\\)\[[^\]]*$/;

/**
 * Parses a script of `sed`. Its rules are separated by semicolons or newlines.
 *
 *     rule    = [ address [ "," address ] ] [ "!" ] action
 *     address = NUMBER | "$" | "/" REGEX "/"
 *     action  = "p" | "d" | "q" | "s/" REGEX "/" REPLACEMENT "/" { "g" | "p" | "i" | NUMBER }
 *
 * After `s`, any character can take the place of the slash.
 */
export class SedParser {
  readonly #task: Task;
  readonly #script: string;
  readonly #isExtended: boolean;
  #rest: string;

  constructor(task: Task, script: string, isExtended: boolean) {
    this.#task = task;
    this.#script = script;
    this.#isExtended = isExtended;
    this.#rest = script;
  }

  async parse(): Promise<Rule[]> {
    checkSize(this.#script.length, maxScriptBytes);
    this.#task.hold(ruleBytesPerByte * this.#script.length);
    const rules: Rule[] = [];
    for (;;) {
      this.#take(/^[\s;]*/);
      if (this.#rest === '') return rules;
      rules.push(await this.#rule());
    }
  }

  async #rule(): Promise<Rule> {
    const from = await this.#address();
    const to = this.#take(/^,/) ? await this.#address() : undefined;
    const isNegated = this.#take(/^ *!? */).includes('!');
    const action = await this.#action();
    const isAtEndOfRule = /^ *([;\n]|$)/.test(this.#rest);
    if (!action || !isAtEndOfRule) throw new NotSimulated(`the script '${this.#script}' of sed`);
    return { from, to, isNegated, action, isInRange: false };
  }

  async #address(): Promise<Address | undefined> {
    if (this.#take(/^\//)) return compileRegex(this.#task, this.#regexUntil('/'), { isExtended: this.#isExtended });
    if (this.#take(/^\$/)) return '$';
    const digits = this.#take(/^[1-9]\d*/);
    return digits === '' ? undefined : Number(digits);
  }

  async #action(): Promise<Rule['action'] | undefined> {
    switch (this.#take(/^./)) {
      case 'p':
        return 'print';
      case 'd':
        return 'delete';
      case 'q':
        return 'quit';
      case 's':
        return this.#substitution();
      default:
        return undefined;
    }
  }

  async #substitution(): Promise<Substitution> {
    const delimiter = this.#take(/^./) || '/';
    const pattern = this.#regexUntil(delimiter);
    const replacement = this.#tokensUntil(delimiter);
    const flags = this.#take(/^[gpiI\d]*/);
    const ignoresCase = /[iI]/.test(flags);
    return {
      search: await compileRegex(this.#task, pattern, { isExtended: this.#isExtended, ignoresCase }),
      replacement,
      firstMatch: Number(/[1-9]\d*/.exec(flags)?.[0] ?? 1),
      isGlobal: flags.includes('g'),
      prints: flags.includes('p'),
    };
  }

  #regexUntil(delimiter: string): string {
    let pattern = this.#tokensUntil(delimiter).join('');
    // A delimiter between brackets is an ordinary character.
    while (pattern.length < maxPatternBytes && endsInBrackets.test(pattern)) {
      pattern += delimiter + this.#tokensUntil(delimiter).join('');
    }
    if (pattern === '') throw new NotSimulated('an empty pattern of sed');
    return pattern;
  }

  /** Consumes the text up to a delimiter without a backslash, and that delimiter. */
  #tokensUntil(delimiter: string): string[] {
    const tokens: string[] = [];
    for (;;) {
      const token = this.#take(/^\\?[^]/);
      if (token === delimiter) return tokens;
      if (token === '') throw new CommandError(`unmatched '${delimiter}'`);
      const unescaped = token === `\\${delimiter}` ? delimiter : token;
      tokens.push(controlEscapes.get(token) ?? unescaped);
    }
  }

  /** Consumes and returns the match of a pattern that starts with `^`. Returns '' without a match. */
  #take(pattern: RegExp): string {
    const text = pattern.exec(this.#rest)?.[0] ?? '';
    this.#rest = this.#rest.slice(text.length);
    return text;
  }
}
