import { isMap } from '../json.ts';
import { type FilterOperand, type JsonPath, JsonPathError, type JsonPathStep } from './parse.ts';

export interface JsonPathOptions {
  /** Whether missing fields are ignored. Otherwise they cause an error. */
  readonly allowMissingKeys: boolean;
  /** The number of values that may still be visited. */
  readonly budget?: { left: number };
}

/**
 * Returns the values at a path.
 * @throws {JsonPathError} if the path does not fit the document, or exceeds the budget
 */
export function evaluateJsonPath(
  path: JsonPath,
  current: unknown,
  document: unknown,
  options: JsonPathOptions,
): unknown[] {
  let values: unknown[] = [path.root ? document : current];
  for (const step of path.steps) {
    values = evaluateStep(step, values, document, options);
    if (values.length === 0) break;
  }
  return values;
}

function evaluateStep(
  step: JsonPathStep,
  values: readonly unknown[],
  document: unknown,
  options: JsonPathOptions,
): unknown[] {
  const each = (select: (value: unknown) => unknown[]): unknown[] =>
    values.flatMap((value) => {
      const found = select(value);
      spend(options, found.length || 1);
      return found;
    });
  switch (step.kind) {
    case 'field': {
      const found = each((value) => fieldAt(value, [step.name]) ?? (step.parts && fieldAt(value, step.parts)) ?? []);
      if (found.length === 0 && !options.allowMissingKeys) throw new JsonPathError(`${step.name} is not found`);
      return found;
    }
    case 'wildcard':
      return each(children);
    case 'recursive':
      return each((value) => descendants(value, [])).filter((value) => children(value).length > 0);
    case 'slice':
      return each((value) => evaluateSlice(step, value));
    case 'filter':
      return each((value) => evaluateFilter(step, value, document, options));
    case 'union':
      return step.parts.flatMap((part) => evaluateStep(part, values, document, options));
  }
}

/** Returns a list with the value of a nested field, or undefined if the field is missing. */
function fieldAt(value: unknown, names: readonly string[]): [unknown] | undefined {
  for (const name of names) {
    if (!isMap(value) || !Object.hasOwn(value, name)) return undefined;
    value = value[name];
  }
  return [value];
}

/** Evaluates `[index]` or `[from:to:step]`. Negative positions count from the end. */
function evaluateSlice(step: JsonPathStep & { kind: 'slice' }, value: unknown): unknown[] {
  if (value === null || value === undefined) return [];
  if (!Array.isArray(value)) throw new JsonPathError(`${goTypeOf(value)} is not array or slice`);
  const length = value.length;
  const start = step.from ?? 0;
  let from = start < 0 ? start + length : start;
  if (step.index) {
    if (from < 0 || from >= length) {
      throw new JsonPathError(`array index out of bounds: index ${step.from}, length ${length}`);
    }
    return [value[from]];
  }
  let to = step.to ?? length;
  if (to < 0) to += length;
  const by = step.step ?? 1;
  if (by <= 0) throw new JsonPathError('step must be > 0');
  if (from < 0 || from > length) {
    throw new JsonPathError(`array index out of bounds: index ${step.from}, length ${length}`);
  }
  if (to < from) {
    throw new JsonPathError(`starting index ${from} is greater than ending index ${to}`);
  }
  const found: unknown[] = [];
  if (to > length) throw new JsonPathError(`array index out of bounds: index ${to - 1}, length ${length}`);
  for (; from < to; from += by) found.push(value[from]);
  return found;
}

function evaluateFilter(
  step: JsonPathStep & { kind: 'filter' },
  value: unknown,
  document: unknown,
  options: JsonPathOptions,
): unknown[] {
  if (value === null || value === undefined) return [];
  if (!Array.isArray(value) && !isMap(value)) {
    throw new JsonPathError(`${goTypeOf(value)} is not array or slice and cannot be filtered`);
  }
  const lenient = { ...options, allowMissingKeys: true };
  return children(value).filter((candidate) => {
    spend(options, 1);
    const left = evaluateOperand(step.left, candidate, document, lenient);
    if (step.operator === 'exists') return left.length > 0;
    const right = step.right ? evaluateOperand(step.right, candidate, document, lenient) : [];
    if (left.length === 0 || right.length === 0) return false;
    if (left.length > 1 || right.length > 1) throw new JsonPathError('can only compare one element at a time');
    return compare(left[0], step.operator, right[0]);
  });
}

function evaluateOperand(
  operand: FilterOperand,
  candidate: unknown,
  document: unknown,
  options: JsonPathOptions,
): unknown[] {
  return 'literal' in operand ? [operand.literal] : evaluateJsonPath(operand, candidate, document, options);
}

function compare(left: unknown, operator: string, right: unknown): boolean {
  if (typeof left !== typeof right) {
    if (operator === '==') return false;
    if (operator === '!=') return true;
    throw new JsonPathError('incompatible types for comparison');
  }
  const a = left as string | number;
  const b = right as string | number;
  switch (operator) {
    case '==':
      return a === b;
    case '!=':
      return a !== b;
    case '<':
      return a < b;
    case '<=':
      return a <= b;
    case '>':
      return a > b;
    default:
      return a >= b;
  }
}

function children(value: unknown): unknown[] {
  if (Array.isArray(value)) return value;
  if (!isMap(value)) return [];
  return Object.keys(value)
    .toSorted()
    .map((key) => value[key]);
}

function descendants(value: unknown, found: unknown[]): unknown[] {
  found.push(value);
  for (const child of children(value)) descendants(child, found);
  return found;
}

function spend({ budget }: JsonPathOptions, count: number): void {
  if (budget === undefined) return;
  budget.left -= count;
  if (budget.left < 0) throw new JsonPathError('the path visits too many values');
}

function goTypeOf(value: unknown): string {
  if (typeof value === 'number' || typeof value === 'bigint')
    return Number.isInteger(Number(value)) ? 'int64' : 'float64';
  if (typeof value === 'string') return 'string';
  return typeof value === 'boolean' ? 'bool' : 'map[string]interface {}';
}
