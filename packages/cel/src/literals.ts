import { checkCpuTime } from './limits/cpu-limit.ts';
import { compilePattern } from './limits/pattern.ts';
import type { CheckedExpression } from './language/checker.ts';
import { CompilationError, type CompilationIssue } from './language/errors.ts';
import type { Call, Expr } from './language/syntax.ts';
import { formatType, isDynType, isSameType, type CelType } from './language/types.ts';
import { parseDuration, parseTimestamp } from './libraries/conversions.ts';

/** Functions whose constant arguments are checked when the expression is compiled. */
const parsers: Readonly<Record<string, (value: string) => unknown>> = {
  duration: parseDuration,
  timestamp: parseTimestamp,
  matches: compilePattern,
  find: compilePattern,
  findAll: compilePattern,
};

/**
 * Checks the constants of an expression: durations, timestamps and patterns must be valid, and the elements of a list
 * or map must have the same type.
 * @throws {CompilationError} if there is a mistake
 */
export function checkLiterals(checked: CheckedExpression): void {
  const issues: CompilationIssue[] = [];
  visit(checked.root, checked, issues, false);
  if (issues.length > 0) throw new CompilationError(checked.text, issues);
}

/**
 * @param isExempt whether the expression is an argument of `format()`, whose list may have elements of different types
 */
function visit(expr: Expr, checked: CheckedExpression, issues: CompilationIssue[], isExempt: boolean): void {
  const each = (parts: readonly (Expr | undefined)[]): void => {
    for (const part of parts) if (part !== undefined) visit(part, checked, issues, isExempt || isFormat(expr));
  };
  switch (expr.op) {
    case 'select':
      return each([expr.operand]);
    case 'call':
      checkConstant(expr, issues);
      return each([expr.target, ...expr.args]);
    case 'struct':
      return each(expr.fields.map(({ value }) => value));
    case 'fold':
      return each([expr.range, expr.init, expr.condition, expr.step, expr.result]);
    case 'list':
      if (!isExempt) checkTypes(expr.items, checked, issues);
      return each(expr.items.map(({ value }) => value));
    case 'map':
      if (!isExempt) {
        checkTypes(
          expr.entries.map(({ key }) => ({ value: key, isOptional: false })),
          checked,
          issues,
        );
        checkTypes(expr.entries, checked, issues);
      }
      return each(expr.entries.flatMap(({ key, value }) => [key, value]));
  }
}

function isFormat(expr: Expr): boolean {
  return expr.op === 'call' && expr.name === 'format';
}

function checkConstant({ name, target, args }: Call, issues: CompilationIssue[]): void {
  const parse = Object.hasOwn(parsers, name) ? parsers[name] : undefined;
  // In `matches(text, pattern)`, the pattern is the second argument.
  const argument = args[name === 'matches' && target === undefined ? 1 : 0];
  if (parse === undefined || argument?.op !== 'literal' || typeof argument.value !== 'string') return;
  checkCpuTime();
  try {
    parse(argument.value);
  } catch {
    issues.push({ at: argument.at, message: `invalid ${name} argument` });
  }
}

function checkTypes(
  items: readonly { readonly value: Expr; readonly isOptional: boolean }[],
  { typeOf }: CheckedExpression,
  issues: CompilationIssue[],
): void {
  let expected: CelType | undefined;
  for (const { value, isOptional } of items) {
    const own = typeOf(value);
    const type = isOptional ? (own.params[0] ?? own) : own;
    expected ??= type;
    // A value whose type is known only at run time is accepted, because the type may be the right one. Upstream rejects
    // it.
    if (isSameType(expected, type) || isDynType(expected) || isDynType(type)) continue;
    const message = `expected type '${formatType(expected)}' but found '${formatType(type)}'`;
    issues.push({ at: value.at, message });
    return;
  }
}
