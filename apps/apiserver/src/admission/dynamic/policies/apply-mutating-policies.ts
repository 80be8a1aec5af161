import type { MutatingAdmissionPolicyBinding } from '@wherry/api';
import { forbidden, statusError, type StatusError } from '@wherry/apimachinery';
import { groupResource } from '../../../registry/object-meta.ts';
import type { AdmissionRequest, ServerRegistry } from '../../plugin.ts';
import { matchConditionsHold } from '../expressions.ts';
import { Reinvocation } from '../reinvocation.ts';
import { applyMutation } from './apply-mutation.ts';
import type { CompiledMutatingPolicy } from './compile.ts';
import { findPolicyInvocations, createExpressionInput, type PolicyInvocation } from './invocations.ts';

type Binding = MutatingAdmissionPolicyBinding;

interface Failure {
  readonly message: string;
  readonly reason: 'Forbidden' | 'Invalid';
}

/**
 * Applies the policies in the order of their names. All policies are matched against the original object. Throws one
 * 403 error with all failures.
 */
export async function applyMutatingPolicies(
  policies: readonly CompiledMutatingPolicy[],
  request: AdmissionRequest,
  registry: ServerRegistry,
): Promise<void> {
  const failures: Failure[] = [];
  const steps: Step[] = [];
  for (const compiled of policies) {
    const { metadata, spec } = compiled.policy;
    const fail = (message: string, binding: Binding | undefined, reason: Failure['reason'] = 'Forbidden'): void => {
      if (spec.failurePolicy === 'Ignore') return;
      const by = binding ? `'${metadata.name}' with binding '${binding.metadata.name}'` : `"${metadata.name}"`;
      failures.push({ message: `policy ${by} denied request: ${message}`, reason });
    };
    for (const invocation of await findPolicyInvocations(compiled, request, registry, fail))
      steps.push({ compiled, invocation, fail: (message) => fail(message, invocation.binding, 'Invalid') });
  }
  const tracker = (request.reinvocation ??= new Reinvocation()).policies;
  tracker.beginRun(request.object);
  for (const step of steps) {
    const key = keyOf(step);
    if (!tracker.mustCall(key)) continue;
    const changed = await mutateOnce(step, request, registry);
    if (changed !== undefined) tracker.recordCall(key, changed, step.compiled.policy.spec.reinvocationPolicy);
  }
  tracker.endRun(request.object);
  if (failures.length > 0) throw refusal(request, failures);
}

/** One application of a policy: the policy with one of its bindings and one parameter object. */
interface Step {
  readonly compiled: CompiledMutatingPolicy;
  readonly invocation: PolicyInvocation<Binding>;
  readonly fail: (message: string) => void;
}

/**
 * Returns a key that identifies a step in both runs of the mutating plugins. It does not change if the policies are
 * compiled again between the runs.
 */
function keyOf({ compiled, invocation: { binding, params } }: Step): string {
  const { namespace = '', name = '' } = params?.metadata ?? {};
  return [compiled.policy.metadata.name, binding.metadata.name, namespace, name].join('/');
}

/** Applies one step. Returns true if the object has changed, and undefined if the match conditions are false. */
async function mutateOnce(
  step: Step,
  request: AdmissionRequest,
  registry: ServerRegistry,
): Promise<boolean | undefined> {
  const { compiled, invocation, fail } = step;
  let seen: Awaited<ReturnType<typeof createExpressionInput>> | undefined = await createExpressionInput(
    compiled,
    invocation,
    request,
    registry,
  );
  try {
    using input = seen.input;
    if (!(await matchConditionsHold(compiled.conditions, input))) return undefined;
  } catch (error) {
    fail((error as Error).message);
    return undefined;
  }
  let changed = false;
  for (const mutation of compiled.mutations) {
    seen ??= await createExpressionInput(compiled, invocation, request, registry);
    try {
      if (!(await applyMutation(mutation, seen.input, request, seen.attributes))) continue;
      changed = true;
      // The next mutation must receive the changed object.
      seen = undefined;
    } catch (error) {
      fail((error as Error).message);
    }
  }
  return changed;
}

function refusal(request: AdmissionRequest, failures: readonly Failure[]): StatusError {
  const [{ message, reason }] = failures as [Failure];
  const { details } = forbidden(groupResource(request.served), request.name, message).status;
  const causes = failures.map((failure) => ({ message: failure.message }));
  return statusError(403, reason, message, { ...details, causes });
}
