import { checkCpuTime } from '../limits/cpu-limit.ts';
import { dynType, isDynType, isSameType, type CelType } from './types.ts';

/**
 * The types that type parameters stand for, such as `int` for `T`. Types are assignable by the rules of cel-go, because
 * error messages depend on them.
 */
export class TypeSubstitutions {
  readonly #known: Map<string, CelType>;
  /** The previous types of the parameters that the current assignment has changed. */
  #undo: (readonly [name: string, type: CelType | undefined])[] = [];

  constructor(known: ReadonlyMap<string, CelType> = new Map()) {
    this.#known = new Map(known);
  }

  /** Whether all values of `from` can be used as `to`. If so, the types of type parameters are recorded. */
  assign(to: readonly CelType[], from: readonly CelType[]): boolean {
    this.#undo = [];
    if (this.#areAssignable(to, from)) return true;
    for (const [name, type] of this.#undo.reverse()) {
      if (type === undefined) this.#known.delete(name);
      else this.#known.set(name, type);
    }
    return false;
  }

  #record({ name }: CelType, type: CelType): void {
    this.#undo.push([name, this.#known.get(name)]);
    this.#known.set(name, type);
  }

  /**
   * Replaces type parameters by the types that they stand for.
   * @param rest replaces all other type parameters, if given
   */
  apply(type: CelType, rest?: CelType): CelType {
    checkCpuTime();
    if (type.kind === 'param') {
      const known = this.#known.get(type.name);
      return known === undefined ? (rest ?? type) : this.apply(known, rest);
    }
    if (type.params.length === 0) return type;
    const params = type.params.map((param) => this.apply(param, rest));
    return params.every((param, i) => param === type.params[i]) ? type : { ...type, params };
  }

  #areAssignable(to: readonly CelType[], from: readonly CelType[]): boolean {
    return to.length === from.length && to.every((type, i) => this.#isAssignable(type, from[i]!));
  }

  #isAssignable(a: CelType, b: CelType): boolean {
    checkCpuTime();
    if (b.kind === 'param') {
      const result = this.#bind(a, b);
      if (result !== undefined) return result;
    }
    if (a.kind === 'param') return this.#bind(b, a) ?? false;
    if (isDynType(a) || isDynType(b) || a.kind === 'error' || b.kind === 'error') return true;
    if (a.kind === 'null') return isNullable(b);
    if (b.kind === 'null') return isNullable(a);
    if (a.kind === 'type') return b.kind === 'type';
    return a.kind === b.kind && a.name === b.name && this.#areAssignable(a.params, b.params);
  }

  /**
   * Records that the type parameter `param` stands for `type`. Returns false if it already stands for an incompatible
   * type, and undefined if `type` contains `param` itself.
   */
  #bind(type: CelType, param: CelType): boolean | undefined {
    if (isSameType(type, param)) return true;
    const known = this.#known.get(param.name);
    if (known !== undefined) {
      if (isSameType(type, known)) return true;
      if (!this.#isAssignable(type, known)) return false;
      const general = moreGeneralType(type, known);
      if (!this.#contains(general, param)) this.#record(param, general);
      return true;
    }
    if (this.#contains(type, param)) return undefined;
    this.#record(param, type);
    return true;
  }

  #contains(type: CelType, param: CelType): boolean {
    checkCpuTime();
    if (isSameType(type, param)) return true;
    const known = type.kind === 'param' ? this.#known.get(type.name) : undefined;
    return known === undefined ? type.params.some((each) => this.#contains(each, param)) : this.#contains(known, param);
  }
}

function isNullable({ kind }: CelType): boolean {
  return ['null', 'opaque', 'struct', 'duration', 'timestamp'].includes(kind);
}

export function moreGeneralType(a: CelType, b: CelType): CelType {
  return isEqualOrLessSpecific(a, b) ? a : b;
}

function isEqualOrLessSpecific(a: CelType, b: CelType): boolean {
  if (isDynType(a) || a.kind === 'param') return true;
  if (isDynType(b) || b.kind === 'param') return false;
  if (a.kind !== b.kind || a.name !== b.name || a.params.length !== b.params.length) return false;
  return a.kind === 'type' || a.params.every((param, i) => isEqualOrLessSpecific(param, b.params[i] ?? dynType));
}
