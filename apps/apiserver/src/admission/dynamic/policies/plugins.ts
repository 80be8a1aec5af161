import type { AdmissionPlugin } from '../../plugin.ts';
import { CompiledConfigurationCache } from '../compiled-configuration-cache.ts';

// The modules for policies are loaded on demand, because the CEL engine uses much memory.
let mutation: typeof import('./apply-mutating-policies.ts') | undefined;
let validation: typeof import('./evaluate-validating-policies.ts') | undefined;

const mutatingPolicies = new CompiledConfigurationCache(
  ['mutatingadmissionpolicybindings', 'mutatingadmissionpolicies'],
  async (bindings, policies) => (await import('./compile.ts')).compileMutatingPolicies(policies, bindings),
);

/** Applies MutatingAdmissionPolicies (KEP-3962). */
export const mutatingAdmissionPolicy: AdmissionPlugin = {
  name: 'MutatingAdmissionPolicy',
  connects: true,
  mutate(request, registry) {
    // Deletions have no object to change.
    const found = request.operation === 'DELETE' ? undefined : mutatingPolicies.of(request, registry);
    return found?.then(async (policies) => {
      mutation ??= await import('./apply-mutating-policies.ts');
      return mutation.applyMutatingPolicies(policies, request, registry);
    });
  },
};

const validatingPolicies = new CompiledConfigurationCache(
  ['validatingadmissionpolicybindings', 'validatingadmissionpolicies'],
  async (bindings, policies) => (await import('./compile.ts')).compileValidatingPolicies(policies, bindings),
);

/** Evaluates ValidatingAdmissionPolicies (KEP-3488). */
export const validatingAdmissionPolicy: AdmissionPlugin = {
  name: 'ValidatingAdmissionPolicy',
  connects: true,
  validate(request, registry) {
    return validatingPolicies.of(request, registry)?.then(async (policies) => {
      validation ??= await import('./evaluate-validating-policies.ts');
      return validation.evaluateValidatingPolicies(policies, request, registry);
    });
  },
};
