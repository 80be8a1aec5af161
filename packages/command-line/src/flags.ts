import { parseDuration } from '@wherry/basics';

/**
 * Flags with the syntax of pflag, which kubectl uses: `-ojson`, `-o=json`, `-it`, `--watch=false`, and `--dry-run` with
 * or without a value. The static type of a flag's value follows from its definition.
 */

export type FlagKind = 'bool' | 'string' | 'int' | 'duration' | 'list' | 'array';

export interface Flag<T> {
  readonly kind: FlagKind;
  readonly initial: T;
  readonly short?: string | undefined;
  /** Value that applies if the flag is given without a value. For example, `--cascade` means `--cascade=background`. */
  readonly noOptDefault?: string | undefined;
  readonly help: string;
  readonly hidden?: boolean | undefined;
}

export type Flags = Readonly<Record<string, Flag<unknown>>>;
export type FlagValues<F extends Flags> = { readonly [K in keyof F]: F[K] extends Flag<infer T> ? T : never };

interface FlagOptions {
  short?: string;
  noOptDefault?: string;
  hidden?: boolean;
}

export function bool(help: string, initial = false, extras: FlagOptions = {}): Flag<boolean> {
  return { kind: 'bool', initial, help, noOptDefault: 'true', ...extras };
}
export function string(help: string, initial = '', extras: FlagOptions = {}): Flag<string> {
  return { kind: 'string', initial, help, ...extras };
}
export function int(help: string, initial: number, extras: FlagOptions = {}): Flag<number> {
  return { kind: 'int', initial, help, ...extras };
}
/** Defines a flag for a duration in Go's notation, such as `1m30s`. Its value is in milliseconds. */
export function duration(help: string, initialMs: number, extras: FlagOptions = {}): Flag<number> {
  return { kind: 'duration', initial: initialMs, help, ...extras };
}
/** Defines a flag that can be repeated and accepts several values separated by commas. */
export function list(help: string, extras: FlagOptions = {}): Flag<readonly string[]> {
  return { kind: 'list', initial: [], help, ...extras };
}
/** Defines a flag that can be repeated. Commas are part of the value. */
export function array(help: string, extras: FlagOptions = {}): Flag<readonly string[]> {
  return { kind: 'array', initial: [], help, ...extras };
}

export class FlagError extends Error {}

export interface SplitArguments {
  /** All flags of the command line, in their order, as pairs of name and value. */
  readonly given: readonly (readonly [string, string])[];
  readonly operands: readonly string[];
  /** Number of arguments before `--`, or -1 if the command line has no `--`. */
  readonly operandsBeforeDash: number;
}

/** Separates flags from arguments by the rules of pflag. Throws FlagError with pflag's message. */
export function splitArguments(argv: readonly string[], flags: Flags): SplitArguments {
  const byShort = new Map(Object.entries(flags).flatMap(([name, f]) => (f.short ? [[f.short, name] as const] : [])));
  const given: [string, string][] = [];
  const operands: string[] = [];
  let operandsBeforeDash = -1;
  for (let i = 0; i < argv.length; i++) {
    const arg = argv[i] ?? '';
    if (arg === '--') {
      operandsBeforeDash = operands.length;
      operands.push(...argv.slice(i + 1));
      break;
    }
    if (arg.startsWith('--')) {
      i += parseLongFlag(arg, argv[i + 1], flags, given);
    } else if (arg.length > 1 && arg.startsWith('-')) {
      i += parseShortFlags(arg, argv[i + 1], flags, byShort, given);
    } else {
      operands.push(arg);
    }
  }
  return { given, operands, operandsBeforeDash };
}

/** Returns the index of the first argument that is neither a flag nor the value of a flag, or `argv.length`. */
export function firstOperand(argv: readonly string[], flags: Flags): number {
  const byShort = new Map(Object.entries(flags).flatMap(([name, f]) => (f.short ? [[f.short, name] as const] : [])));
  let i = 0;
  for (; i < argv.length; i++) {
    const arg = argv[i] ?? '';
    if (arg === '--' || arg.length < 2 || !arg.startsWith('-')) return i;
    if (arg === '-h' || arg === '--help') continue;
    i += arg.startsWith('--')
      ? parseLongFlag(arg, argv[i + 1], flags, [])
      : parseShortFlags(arg, argv[i + 1], flags, byShort, []);
  }
  return i;
}

function parseLongFlag(arg: string, next: string | undefined, flags: Flags, given: [string, string][]): 0 | 1 {
  const equals = arg.indexOf('=');
  const name = (equals < 0 ? arg.slice(2) : arg.slice(2, equals)).replaceAll('_', '-');
  const flag = Object.hasOwn(flags, name) ? flags[name] : undefined;
  if (!flag) throw new FlagError(`unknown flag: --${name}`);
  if (equals >= 0) {
    given.push([name, arg.slice(equals + 1)]);
    return 0;
  }
  if (flag.noOptDefault !== undefined) {
    given.push([name, flag.noOptDefault]);
    return 0;
  }
  if (next === undefined) throw new FlagError(`flag needs an argument: --${name}`);
  given.push([name, next]);
  return 1;
}

function parseShortFlags(
  arg: string,
  next: string | undefined,
  flags: Flags,
  byShort: ReadonlyMap<string, string>,
  given: [string, string][],
): 0 | 1 {
  for (let i = 1; i < arg.length; i++) {
    const letter = arg[i] ?? '';
    const name = byShort.get(letter);
    const flag = name === undefined ? undefined : flags[name];
    if (name === undefined || !flag) throw new FlagError(`unknown shorthand flag: '${letter}' in ${arg}`);
    const rest = arg.slice(i + 1);
    if (rest.startsWith('=')) {
      given.push([name, rest.slice(1)]);
      return 0;
    }
    if (flag.noOptDefault !== undefined) {
      given.push([name, flag.noOptDefault]);
      continue;
    }
    if (rest !== '') {
      given.push([name, rest]);
      return 0;
    }
    if (next === undefined) throw new FlagError(`flag needs an argument: '${letter}' in ${arg}`);
    given.push([name, next]);
    return 1;
  }
  return 0;
}

/** Parses one value of a flag. `previous` is the value from earlier occurrences of the flag. */
export function parseFlagValue(name: string, flag: Flag<unknown>, text: string, previous: unknown): unknown {
  const refuse = (reason: string): never => {
    const shown = flag.short ? `-${flag.short}, --${name}` : `--${name}`;
    throw new FlagError(`invalid argument ${JSON.stringify(text)} for "${shown}" flag: ${reason}`);
  };
  switch (flag.kind) {
    case 'bool': {
      if (['1', 't', 'T', 'true', 'TRUE', 'True'].includes(text)) return true;
      if (['0', 'f', 'F', 'false', 'FALSE', 'False'].includes(text)) return false;
      return refuse(`strconv.ParseBool: parsing ${JSON.stringify(text)}: invalid syntax`);
    }
    case 'int':
      if (!/^[-+]?\d+$/.test(text)) return refuse(`strconv.ParseInt: parsing ${JSON.stringify(text)}: invalid syntax`);
      return Number(text);
    case 'duration': {
      const ms = parseDuration(text);
      return ms === undefined ? refuse(`time: invalid duration ${JSON.stringify(text)}`) : ms;
    }
    case 'list':
      return [...((previous as string[] | undefined) ?? []), ...(text === '' ? [] : text.split(','))];
    case 'array':
      return [...((previous as string[] | undefined) ?? []), text];
    case 'string':
      return text;
  }
}
