import type { CustomResourceDefinition } from '@wherry/api';
import { poll } from '@wherry/basics';
import { findCachedObject, findServed, type Registry } from '../registry/registry.ts';
import type { RequestContext } from '../request/context.ts';
import { findCondition, isConditionTrue } from '../schemas/definition/conditions.ts';

const timeoutMs = 5_000;

/** Delays a request for a custom resource whose definition exists and is about to be established. */
export async function waitForNewDefinition({ info }: RequestContext, registry: Registry): Promise<void> {
  if (findServed(registry, info.group, info.version, info.resource) !== undefined) return;
  const isSettled = (): boolean => {
    const definition = findCachedObject(
      registry,
      'apiextensions.k8s.io/v1/customresourcedefinitions',
      `${info.resource}.${info.group}`,
    ) as CustomResourceDefinition | undefined;
    if (definition === undefined || isConditionTrue(definition, 'Established')) return true;
    return findCondition(definition, 'NamesAccepted')?.status === 'False';
  };
  await poll(isSettled, { timeoutMs, intervalMs: 5 });
}
