import { splitOnce } from '../kernel/bytes.ts';
import { CommandError, NotSimulated } from '../kernel/errors.ts';
import { parseCount, parseDurationMs } from '../values/numbers.ts';
import { Words } from './words.ts';

/** `key` is the first name of an option. The methods of Options take that name. */
type Declared = { key: string; takesValue: boolean };

const maxRepeats = 100;

/**
 * The options of a command. Any option that the command does not declare is reported as not simulated.
 *
 * A declaration lists the options with spaces between them. `|` joins the names of one option, and `=` marks an option
 * with a value. After a leading `+`, the options end at the first operand, as they must in `timeout 1 ls -l`.
 *
 * @example
 * // -q or --quiet, -O with a value, and --spider.
 * const options = new Options(task, 'q|quiet O= spider');
 * const file = options.get('O');
 * const urls = options.expect(1);
 */
export class Options {
  /** The arguments that are no options. */
  readonly operands: string[] = [];
  readonly #values = new Map<string, string[]>();
  readonly #command: string;
  readonly #declaration: string;

  constructor({ name, args }: { name: string; args: readonly string[] }, declaration = '') {
    this.#command = name;
    this.#declaration = declaration;
    const words = new Words(args);
    for (;;) {
      const arg = words.take();
      if (arg === undefined || arg === '--') break;
      if (arg.startsWith('--')) {
        this.#parseLong(arg, words);
      } else if (arg.startsWith('-') && arg !== '-') {
        this.#parseShort(arg, words);
      } else {
        this.operands.push(arg);
        if (declaration.startsWith('+')) break;
      }
    }
    this.operands = this.operands.concat(words.rest());
  }

  has(name: string): boolean {
    return this.#values.has(name);
  }

  /** Returns the value of an option. If the option is repeated, the last value counts. */
  get(name: string): string | undefined {
    return this.all(name).at(-1);
  }

  all(name: string): string[] {
    return this.#values.get(name) ?? [];
  }

  count(name: string, fallback: number): number {
    const value = this.get(name);
    return value === undefined ? fallback : parseCount(value);
  }

  durationMs(name: string): number | undefined {
    const value = this.get(name);
    return value === undefined ? undefined : parseDurationMs(value);
  }

  /** Returns the operands. Busybox answers a wrong number of them with its help text, which is not simulated. */
  expect(min: 1, max?: number): [string, ...string[]];
  expect(min: 2, max?: number): [string, string, ...string[]];
  expect(min: 1 | 2, max?: number): [string, ...string[]];
  expect(min: number, max?: number): string[];
  expect(min: number, max = Infinity): string[] {
    const { length } = this.operands;
    if (length >= min && length <= max) return this.operands;
    throw new NotSimulated(`${this.#command} with ${length} argument${length === 1 ? '' : 's'}`);
  }

  /** Removes and returns the first operand, which must exist. */
  takeOperand(): string {
    const [first] = this.expect(1);
    this.operands.shift();
    return first;
  }

  /** Parses `--name`, `--name=VALUE` or `--name VALUE`. */
  #parseLong(arg: string, words: Words): void {
    const [flag, attached] = splitOnce(arg, '=');
    const { key, takesValue } = this.#lookUp(flag);
    if (takesValue) this.#add(key, flag, attached ?? words.take());
    else this.#add(key, flag, '');
  }

  /** Parses `-abc`. A letter with a value takes the rest of the argument (`-qO-`), or else the next argument. */
  #parseShort(arg: string, words: Words): void {
    for (let at = 1; at < arg.length; at++) {
      const flag = `-${arg[at]}`;
      const { key, takesValue } = this.#lookUp(flag);
      if (takesValue) {
        const attached = arg.slice(at + 1);
        this.#add(key, flag, attached === '' ? words.take() : attached);
        return;
      }
      this.#add(key, flag, '');
    }
  }

  #lookUp(flag: string): Declared {
    for (const option of this.#declaration.split(' ')) {
      const names = option.match(/\w[\w-]*/g);
      if (names?.map(withDashes).includes(flag)) return { key: names[0], takesValue: option.endsWith('=') };
    }
    throw new NotSimulated(`the option ${flag} of ${this.#command}`);
  }

  #add(key: string, flag: string, value: string | undefined): void {
    if (value === undefined) throw new CommandError(`option requires an argument -- '${flag.slice(1)}'`);
    const earlier = this.all(key);
    if (earlier.length >= maxRepeats) {
      throw new NotSimulated(`more than ${maxRepeats} options ${flag} of ${this.#command}`);
    }
    this.#values.set(key, [...earlier, value]);
  }
}

function withDashes(name: string): string {
  return name.length > 1 ? `--${name}` : `-${name}`;
}
