import { validatingAdmissionPolicies, type ValidatingAdmissionPolicy } from '@wherry/api';
import { clone, isNotFound } from '@wherry/apimachinery';
import { apiserverUser } from '../access/identify.ts';
import type { ServerRegistry } from '../admission/plugin.ts';
import { runWithPauses } from '../event-loop/time-slices.ts';
import type { WatchCache } from '../cache/watch-cache.ts';
import { findServed } from '../registry/registry.ts';
import { updateObject } from '../writes/update.ts';

/**
 * The `lastChange` of the cache for which the status of all policies is up to date. There is nothing to do until this
 * value changes.
 */
const seen = new WeakMap<WatchCache, number>();

/**
 * Type-checks the expressions of ValidatingAdmissionPolicies, and writes the warnings to their status. This happens
 * once for each generation.
 */
export async function updatePolicyTypeChecks(registry: ServerRegistry, now: Date): Promise<void> {
  const { group, version, plural } = validatingAdmissionPolicies;
  const served = findServed(registry, group, version, plural)!;
  const { cache } = served;
  const { lastChange } = cache;
  if (cache.size === 0 || seen.get(cache) === lastChange) return;
  const isReported = ({ metadata, status }: ValidatingAdmissionPolicy) =>
    status?.typeChecking !== undefined && status.observedGeneration === metadata.generation;
  const due = cache.list().filter(({ object }) => !isReported(object as ValidatingAdmissionPolicy));
  if (due.length === 0) {
    seen.set(cache, lastChange);
    return;
  }
  const { typeCheckPolicy } = await import('../admission/dynamic/policies/type-check.ts');
  const options = { user: apiserverUser, now, dryRun: false, subresource: 'status' };
  for (const { key } of due) {
    try {
      await updateObject(registry, served, key, key, options, async (old) => {
        const policy = clone(old) as ValidatingAdmissionPolicy;
        const expressionWarnings = await runWithPauses(typeCheckPolicy(registry, policy));
        const typeChecking = expressionWarnings.length === 0 ? {} : { expressionWarnings };
        policy.status = { ...policy.status, observedGeneration: policy.metadata.generation, typeChecking };
        return policy;
      });
    } catch (error) {
      if (!isNotFound(error)) throw error;
    }
  }
}
