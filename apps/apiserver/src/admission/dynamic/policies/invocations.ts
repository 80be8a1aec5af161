import type { MatchResources } from '@wherry/api';
import type { KubeObject } from '@wherry/apimachinery';
import { pauseIfBlocking } from '../../../event-loop/time-slices.ts';
import type { Served } from '../../../registry/served.ts';
import type { AdmissionRequest, ServerRegistry } from '../../plugin.ts';
import { ExpressionInput } from '../expressions.ts';
import { matchesSelectors, matchRequest, matchRules, findRequestNamespace } from '../match-rules.ts';
import { versionedAttributes, type VersionedAttributes } from '../versioned-attributes.ts';
import type { AdmissionPolicyBinding, CompiledPolicy, AdmissionPolicy } from './compile.ts';
import { findParamKind, findParamObjects } from './params.ts';

/**
 * A match of a policy with a request, for one binding and one parameter object. The policy is evaluated once for each
 * match.
 */
export interface PolicyInvocation<B extends AdmissionPolicyBinding> {
  readonly binding: B;
  /** The resource in the version that the policy matches. */
  readonly target: Served;
  readonly params: KubeObject | undefined;
}

/**
 * Returns all matches of a policy with a request.
 * @param misconfigured is called with upstream's message for an invalid policy or binding
 */
export async function findPolicyInvocations<B extends AdmissionPolicyBinding>(
  { policy: { spec }, bindings }: CompiledPolicy<AdmissionPolicy, B>,
  request: AdmissionRequest,
  registry: ServerRegistry,
  misconfigured: (message: string, binding: B | undefined) => void,
): Promise<PolicyInvocation<B>[]> {
  let target: Served | undefined;
  let paramKind: Served | undefined;
  try {
    target = match(request, registry, spec.matchConstraints);
    if (target === undefined) return [];
    paramKind = spec.paramKind && findParamKind(registry, spec.paramKind);
  } catch (error) {
    misconfigured(`failed to configure policy: ${(error as Error).message}`, undefined);
    return [];
  }
  const found: PolicyInvocation<B>[] = [];
  for (const binding of bindings) {
    try {
      const { matchResources, paramRef } = binding.spec;
      if (matchResources && match(request, registry, matchResources) === undefined) continue;
      for (const params of await findParamObjects(registry, paramKind, paramRef, request.namespace))
        found.push({ binding, target, params });
    } catch (error) {
      misconfigured(`failed to configure binding: ${(error as Error).message}`, binding);
    }
  }
  return found;
}

function match(
  request: AdmissionRequest,
  registry: ServerRegistry,
  resources: MatchResources = {},
): Served | undefined {
  const { resourceRules = [], excludeResourceRules = [], matchPolicy } = resources;
  if (matchRules(request, registry, excludeResourceRules, matchPolicy) !== undefined) return undefined;
  if (resourceRules.length > 0) return matchRequest(request, registry, resourceRules, resources);
  return matchesSelectors(request, registry, resources) ? request.served : undefined;
}

/**
 * Creates the CEL variables for a policy from the current object of the request. Throws 404 if the namespace does not
 * exist.
 */
export async function createExpressionInput(
  { variables }: CompiledPolicy,
  { target, params }: PolicyInvocation<AdmissionPolicyBinding>,
  request: AdmissionRequest,
  registry: ServerRegistry,
): Promise<{ input: ExpressionInput; attributes: VersionedAttributes }> {
  const attributes = await versionedAttributes(request, target);
  await pauseIfBlocking();
  const input = new ExpressionInput(request, registry, attributes);
  input.set('params', params);
  const { namespaced } = request.served.resource;
  input.set('namespaceObject', namespaced ? findRequestNamespace(request, registry) : undefined);
  input.define(variables);
  return { input, attributes };
}
