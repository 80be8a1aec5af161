import type { CustomResourceDefinition, CustomResourceDefinitionCondition } from '@wherry/api';

type Condition = CustomResourceDefinitionCondition;

export function findCondition(definition: CustomResourceDefinition, type: string): Condition | undefined {
  return definition.status?.conditions?.find((condition) => condition.type === type);
}

export function isConditionTrue(definition: CustomResourceDefinition, type: string): boolean {
  return findCondition(definition, type)?.status === 'True';
}

/**
 * Delay before a definition is established if there are several apiservers, as in upstream. By then, all of them serve
 * the definition.
 */
const establishAfterMs = 5_000;

/** Returns the time until a definition with accepted names becomes established. */
export function msUntilEstablished(definition: CustomResourceDefinition, nowMs: number): number {
  const accepted = findCondition(definition, 'NamesAccepted')?.lastTransitionTime;
  const sinceMs = accepted === undefined ? nowMs : Date.parse(accepted);
  // The clocks of hosts can differ, so the wait has a maximum.
  return Math.min(establishAfterMs, Math.max(0, sinceMs + establishAfterMs - nowMs));
}
