import { namedTypes, parseType, splitArguments, structType, type CelType } from './types.ts';
import { registerValueClass } from './values.ts';

type Handler = (...args: never[]) => unknown;

/** One signature of a function, method or operator. The receiver of a method is its first parameter. */
export interface Overload {
  readonly name: string;
  /** The signature as it was declared, which identifies the overload. */
  readonly signature: string;
  readonly isMethod: boolean;
  readonly params: readonly CelType[];
  readonly result: CelType;
  readonly isGeneric: boolean;
  readonly handler: Handler;
}

type Class = abstract new (...args: never[]) => object;

/** A struct that expressions can create, such as `Object.spec{replicas: 1}`. */
export interface StructDefinition {
  readonly type: CelType;
  readonly create: (fields: Readonly<Record<string, unknown>>) => unknown;
}

/** The variables, functions and types that expressions can use. */
export class Environment {
  readonly #parent: Environment | undefined;
  readonly #functions = new Map<string, Overload[]>();
  readonly #variables = new Map<string, CelType>();
  readonly #types = new Map<string, CelType>();
  #findStruct: ((name: string) => StructDefinition | undefined) | undefined;

  constructor(parent?: Environment) {
    this.#parent = parent;
  }

  /** Creates an environment that inherits all declarations of this one, including later ones. */
  extend(): Environment {
    return new Environment(this);
  }

  variable(name: string, type: CelType | string): this {
    this.#variables.set(name, typeof type === 'string' ? this.parse(type) : type);
    return this;
  }

  /**
   * Declares a type whose values are instances of a class.
   * @param kind `struct` if expressions can compare the values with null
   */
  type(name: string, type: Class, kind: 'struct' | 'opaque' = 'struct', fields: Record<string, string> = {}): this {
    registerValueClass(name, type);
    const field = (each: string) => (Object.hasOwn(fields, each) ? this.parse(fields[each]!) : undefined);
    this.#types.set(name, kind === 'struct' ? structType(name, field) : { kind, name, params: [] });
    return this;
  }

  /** Defines which structs expressions can create. */
  structs(find: (name: string) => StructDefinition | undefined): this {
    this.#findStruct = find;
    return this;
  }

  /**
   * Declares a function `size(string): int`, a method `string.size(): int`, a function with a namespace
   * `strings.quote(string): string`, or an operator `_+_(int, int): int`. Single capital letters are type parameters.
   */
  function(signature: string, handler: Handler): this {
    const colon = signature.lastIndexOf('): ');
    const head = signature.slice(0, openingOf(signature, colon));
    const args = splitArguments(signature.slice(head.length + 1, colon));
    const receiver = /^[^_@]/.test(head) ? this.#receiverOf(head) : undefined;
    const name = receiver === undefined ? head : head.slice(receiver.length + 1);
    const params = [...(receiver === undefined ? [] : [receiver]), ...args].map((text) => this.parse(text));
    const overload: Overload = {
      name,
      signature,
      isMethod: receiver !== undefined,
      params,
      result: this.parse(signature.slice(colon + 3)),
      isGeneric: /\b[A-Z]\b/.test(signature),
      handler,
    };
    const known = this.#functions.get(name);
    if (known === undefined) this.#functions.set(name, [overload]);
    else known.push(overload);
    return this;
  }

  /**
   * Returns the receiver type of a method, such as `string` for `string.size`. Returns undefined for functions, whose
   * names can also contain dots, as in `strings.quote`.
   */
  #receiverOf(head: string): string | undefined {
    const dot = head.lastIndexOf('.');
    if (dot < 0) return undefined;
    const text = head.slice(0, dot);
    try {
      this.parse(text);
      return text;
    } catch {
      // The text is a namespace, such as `strings` in `strings.quote`.
      return undefined;
    }
  }

  parse(text: string): CelType {
    return parseType(text, (name) => this.typeNamed(name));
  }

  overloads(name: string): readonly Overload[] {
    const own = this.#functions.get(name) ?? [];
    const inherited = this.#parent?.overloads(name) ?? [];
    return own.length === 0 ? inherited : [...inherited, ...own];
  }

  variableNamed(name: string): CelType | undefined {
    return this.#variables.get(name) ?? this.#parent?.variableNamed(name);
  }

  /** Returns the type with a name, such as `int`. */
  typeNamed(name: string): CelType | undefined {
    return this.#types.get(name) ?? (this.#parent === undefined ? namedTypes.get(name) : this.#parent.typeNamed(name));
  }

  structNamed(name: string): StructDefinition | undefined {
    return this.#findStruct?.(name) ?? this.#parent?.structNamed(name);
  }
}

/** Returns the position of the opening parenthesis that belongs to the closing one at `close`. */
function openingOf(text: string, close: number): number {
  let depth = 0;
  for (let i = close; i >= 0; i--) {
    if (text[i] === ')') depth++;
    else if (text[i] === '(' && --depth === 0) return i;
  }
  throw new Error(`no signature: ${text}`);
}
