import { maxFieldErrors } from '@wherry/apimachinery';
import { matchConditionsHold, type StoredExpression, type ExpressionInput } from '../expressions.ts';
import type { CompiledValidatingPolicy } from './compile.ts';

/** A validation that returned false or failed with an error. */
export interface ValidationFailure {
  readonly message: string;
  readonly reason: string;
  /** The index of the validation in `spec.validations`. */
  readonly index: number;
}

export interface PolicyResult {
  readonly failures: readonly ValidationFailure[];
  /** Audit annotations by key. */
  readonly annotations: Readonly<Record<string, string>>;
}

const nothing: PolicyResult = { failures: [], annotations: {} };
const maxMessageBytes = 5 * 1024;
const maxAnnotationLetters = 10 * 1024;

/** Evaluates a policy for one request, binding and parameter object. */
export async function evaluateValidatingPolicy(
  compiled: CompiledValidatingPolicy,
  input: ExpressionInput,
): Promise<PolicyResult> {
  const { policy, conditions, validations, annotations } = compiled;
  const failures: ValidationFailure[] = [];
  const onError = (error: unknown, index: number): void => {
    if (policy.spec.failurePolicy !== 'Ignore')
      failures.push({ message: (error as Error).message, reason: 'Invalid', index });
  };
  try {
    if (!(await matchConditionsHold(conditions, input))) return nothing;
  } catch (error) {
    onError(error, 0);
    return { failures, annotations: {} };
  }
  for (const [index, { rule, evaluation, message }] of validations.entries()) {
    if (failures.length >= maxFieldErrors) break;
    try {
      if ((await evaluation.run(input)) === true) continue;
      const text =
        (await messageOf(message, input)) || rule.message?.trim() || `failed expression: ${rule.expression.trim()}`;
      failures.push({ message: text, reason: rule.reason ?? 'Invalid', index });
    } catch (error) {
      onError(error, index);
    }
  }
  const published: Record<string, string> = {};
  for (const { annotation, evaluation } of annotations) {
    if (failures.length >= maxFieldErrors) break;
    try {
      const value = await annotationOf(evaluation, input);
      if (value !== '') published[annotation.key] = value;
    } catch (error) {
      onError(error, 0);
    }
  }
  return { failures, annotations: published };
}

async function messageOf(expression: StoredExpression | undefined, input: ExpressionInput): Promise<string> {
  if (expression === undefined) return '';
  try {
    const text = await expression.run(input);
    const usable =
      typeof text === 'string' && !text.trim().includes('\n') && Buffer.byteLength(text) <= maxMessageBytes;
    return usable ? text.trim() : '';
  } catch {
    // As in upstream, `message` replaces a `messageExpression` that fails.
    return '';
  }
}

async function annotationOf(evaluation: StoredExpression, input: ExpressionInput): Promise<string> {
  const value = await evaluation.run(input);
  if (value === null) return '';
  if (typeof value === 'string') return value.trim().slice(0, maxAnnotationLetters);
  const why = 'resulted in unsupported return type. Return type must be either string or null.';
  throw new Error(`valueExpression '${evaluation.text}' ${why}`);
}
