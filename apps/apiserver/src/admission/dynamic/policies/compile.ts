import type {
  AuditAnnotation,
  MutatingAdmissionPolicy,
  MutatingAdmissionPolicyBinding,
  ValidatingAdmissionPolicy,
  ValidatingAdmissionPolicyBinding,
  Validation,
} from '@wherry/api';
import { isTimeSliceOver, nextTimeSlice } from '../../../event-loop/time-slices.ts';
import { compileMatchConditions, StoredExpression, compileVariables } from '../expressions.ts';

export type AdmissionPolicy = ValidatingAdmissionPolicy | MutatingAdmissionPolicy;
export type AdmissionPolicyBinding = ValidatingAdmissionPolicyBinding | MutatingAdmissionPolicyBinding;

/** A compiled policy with its bindings. These fields are common to validating and mutating policies. */
export interface CompiledPolicy<
  P extends AdmissionPolicy = AdmissionPolicy,
  B extends AdmissionPolicyBinding = AdmissionPolicyBinding,
> {
  readonly policy: P;
  readonly bindings: readonly B[];
  readonly conditions: readonly StoredExpression[];
  readonly variables: ReturnType<typeof compileVariables>;
}

export interface CompiledValidatingPolicy
  extends CompiledPolicy<ValidatingAdmissionPolicy, ValidatingAdmissionPolicyBinding> {
  readonly validations: readonly {
    rule: Validation;
    evaluation: StoredExpression;
    message: StoredExpression | undefined;
  }[];
  readonly annotations: readonly { annotation: AuditAnnotation; evaluation: StoredExpression }[];
}

export interface CompiledMutation {
  readonly patchType: 'ApplyConfiguration' | 'JSONPatch';
  readonly evaluation: StoredExpression;
}

export interface CompiledMutatingPolicy
  extends CompiledPolicy<MutatingAdmissionPolicy, MutatingAdmissionPolicyBinding> {
  readonly mutations: readonly CompiledMutation[];
}

export function compileValidatingPolicies(
  policies: readonly ValidatingAdmissionPolicy[],
  bindings: readonly ValidatingAdmissionPolicyBinding[],
): Promise<CompiledValidatingPolicy[]> {
  return compileBound(policies, bindings, (bound) => {
    const { validations = [], auditAnnotations = [] } = bound.policy.spec;
    return {
      ...bound,
      validations: validations.map((rule) => ({
        rule,
        evaluation: new StoredExpression(rule.expression),
        message: rule.messageExpression ? new StoredExpression(rule.messageExpression) : undefined,
      })),
      annotations: auditAnnotations.map((annotation) => ({
        annotation,
        evaluation: new StoredExpression(annotation.valueExpression),
      })),
    };
  });
}

export function compileMutatingPolicies(
  policies: readonly MutatingAdmissionPolicy[],
  bindings: readonly MutatingAdmissionPolicyBinding[],
): Promise<CompiledMutatingPolicy[]> {
  return compileBound(policies, bindings, (bound) => ({
    ...bound,
    mutations: (bound.policy.spec.mutations ?? []).map(({ patchType, applyConfiguration, jsonPatch }) =>
      patchType === 'JSONPatch'
        ? { patchType, evaluation: new StoredExpression(jsonPatch?.expression ?? '', true) }
        : {
            patchType: 'ApplyConfiguration',
            evaluation: new StoredExpression(applyConfiguration?.expression ?? '', true),
          },
    ),
  }));
}

/** Compiles the policies that have a binding. Gives other tasks a turn in between. */
async function compileBound<P extends AdmissionPolicy, B extends AdmissionPolicyBinding, C>(
  policies: readonly P[],
  bindings: readonly B[],
  compile: (bound: CompiledPolicy<P, B>) => C,
): Promise<C[]> {
  const byPolicy = Map.groupBy(bindings, ({ spec }) => spec.policyName);
  const compiled: C[] = [];
  for (const policy of policies) {
    const own = byPolicy.get(policy.metadata.name);
    if (own === undefined) continue;
    const { matchConditions, variables } = policy.spec;
    const conditions = compileMatchConditions(matchConditions);
    const named = compileVariables(variables);
    compiled.push(compile({ policy, bindings: own, conditions, variables: named }));
    if (isTimeSliceOver()) await nextTimeSlice();
  }
  return compiled;
}
