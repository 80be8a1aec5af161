import type { Deployment } from '@wherry/api';
import { isMap } from '@wherry/apimachinery';
import { CompilationError, compileExpression, CostLimitError, kubernetesEnvironment, Timestamp } from '@wherry/cel';
import type { EvaluationResult } from '@wherry/cel';
import type { KubeObject } from '../../client/resource.ts';

/** The questions that an expression can ask about the namespace of its lesson. */
export interface Facts {
  /** @param kind a name that kubectl accepts, such as `pods`, `pod` or `po` */
  list(kind: string, labelSelector: string): Promise<KubeObject[]>;
  can(serviceAccount: string, verb: string, resource: string): Promise<boolean>;
  /** Whether Services and NetworkPolicies let a pod with these labels connect to `SERVICE:PORT`. */
  reaches(labelSelector: string, address: string): Promise<boolean>;
}

export interface ExpressionResult {
  readonly holds: boolean;
  /** Names the object or the field that does not exist yet. */
  readonly missing?: string;
}

/** @throws {ExpressionError} for a mistake in the expression, and the errors of `facts` */
export type CheckExpression = (facts: Facts, nowMs: number) => Promise<ExpressionResult>;

/** A mistake that shows only when the expression runs. */
export class ExpressionError extends Error {
  /** Whether the expression is so expensive that it must not be repeated. */
  readonly isOverLimit: boolean;

  constructor(problem: string, { isOverLimit = false } = {}) {
    super(problem);
    this.isOverLimit = isOverLimit;
  }
}

/** The same limit as for one rule of a custom resource. */
const maxCost = 1_000_000;
const maxQuestions = 20;
const missingPattern = /^no such key|^index out of|was not found$/;

type Question = readonly [name: keyof Facts, ...args: string[]];
/** Answers a question of the expression that is running. CEL cannot wait, so `evaluate` sets this for each run. */
let ask: (...question: Question) => unknown;

const environment = kubernetesEnvironment
  .extend()
  .variable('now', 'timestamp')
  .function('list(string): list(dyn)', (kind: string) => ask('list', kind, ''))
  .function('list(string, string): list(dyn)', (kind: string, selector: string) => ask('list', kind, selector))
  .function('exists(string): bool', (reference: string) => find(reference) !== undefined)
  .function('get(string): dyn', get)
  .function('isReady(dyn): bool', isReady)
  .function('isRolledOut(dyn): bool', isRolledOut)
  .function('can(string, string, string): bool', (...args: string[]) => ask('can', ...args))
  .function('reaches(string, string): bool', (...args: string[]) => ask('reaches', ...args));

/** @throws {CompilationError} */
export function compileCheck(text: string): CheckExpression {
  const { run, type } = compileExpression(text, environment);
  if (type.kind !== 'bool' && type.kind !== 'dyn')
    throw new CompilationError(text, [{ at: 0, message: 'the result must be true or false' }]);
  return async (facts, nowMs) => {
    const now = new Timestamp(BigInt(Math.round(nowMs)) * 1_000_000n);
    const { value, error } = await evaluate(() => run({ now }, maxCost), facts);
    if (typeof value === 'boolean') return { holds: value };
    if (error === undefined) throw new ExpressionError('the result must be true or false');
    if (error instanceof CostLimitError)
      throw new ExpressionError(`it exceeds the cost limit of ${maxCost}`, { isOverLimit: true });
    if (missingPattern.test(error.message)) return { holds: false, missing: error.message };
    throw new ExpressionError(error.message.slice(0, 200));
  };
}

/** Runs an expression again and again, each time with the answer to one more of its questions. */
async function evaluate(run: () => EvaluationResult, facts: Facts): Promise<EvaluationResult> {
  const answers = new Map<string, unknown>();
  while (answers.size <= maxQuestions) {
    const open: Question[] = [];
    ask = (...question) => {
      const answer = answers.get(JSON.stringify(question));
      if (answer !== undefined) return answer;
      open[0] ??= question;
      throw new Error('the answer is not known yet');
    };
    const result = run();
    const [question] = open;
    if (question === undefined || result.error instanceof CostLimitError) return result;
    const [name, ...args] = question;
    answers.set(JSON.stringify(question), toCel(await facts[name](...(args as [string, string, string]))));
  }
  throw new ExpressionError(`it needs more than ${maxQuestions} requests`, { isOverLimit: true });
}

function find(reference: string): KubeObject | undefined {
  const [kind = '', name, ...rest] = reference.split('/');
  if (!name || rest.length > 0) throw new Error(`${JSON.stringify(reference)} is not in the form KIND/NAME`);
  return (ask('list', kind, '') as KubeObject[]).find(({ metadata }) => metadata.name === name);
}

function get(reference: string): KubeObject {
  const object = find(reference);
  if (object === undefined) throw new Error(`${reference} was not found`);
  return object;
}

/** Whether a pod or a node has the condition Ready, and is not being deleted. */
function isReady({ metadata, status }: KubeObject): boolean {
  const { conditions = [] } = (status ?? {}) as { conditions?: { type: string; status: string }[] };
  const ready = conditions.find(({ type }) => type === 'Ready');
  return ready?.status === 'True' && metadata.deletionTimestamp === undefined;
}

/** Whether a Deployment or a StatefulSet has pods, and all of them are ready and up to date. */
function isRolledOut({ metadata, spec, status = {} }: Deployment): boolean {
  if (spec?.replicas === undefined) throw new Error('isRolledOut() needs a Deployment or a StatefulSet');
  const counts = [status.replicas, status.updatedReplicas, status.readyReplicas];
  const isCurrent = status.observedGeneration === metadata.generation;
  return isCurrent && spec.replicas > 0 && counts.every((count) => count === spec.replicas);
}

/** JSON has one type for numbers, but CEL has `int` and `double`. A field with `null`, such as an empty list, is left out. */
function toCel(value: unknown): unknown {
  if (Number.isInteger(value)) return BigInt(value as number);
  if (Array.isArray(value)) return value.map(toCel);
  if (!isMap(value)) return value;
  const fields = Object.entries(value).filter(([, field]) => field !== null);
  return Object.fromEntries(fields.map(([name, field]) => [name, toCel(field)]));
}
