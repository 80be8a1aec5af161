import { getCondition, withDisruptionAllowedCondition, type PodDisruptionBudget } from '@wherry/api';
import { clone, forbidden, matchesLabelSelector, statusError, type Labels } from '@wherry/apimachinery';
import { formatMetaTime } from '../../registry/object-meta.ts';

/**
 * Maximum number of evicted pods that the disruption controller has not processed yet. Above it, evictions are
 * rejected.
 */
const maxDisruptedPods = 2000;
const budgets = { group: 'policy', resource: 'poddisruptionbudget' };

/**
 * Returns the budgets that apply to a pod with these labels. An empty selector selects all pods, a missing one none.
 */
export function matchingBudgets(
  labels: Labels | undefined,
  candidates: readonly PodDisruptionBudget[],
): PodDisruptionBudget[] {
  return candidates.filter(({ spec }) => matchesLabelSelector(spec.selector, labels));
}

/**
 * Returns the budget after the disruption of `podName`.
 * @throws {StatusError} 429 if the budget allows no disruption, and 403 if its status is invalid
 */
export function decrementBudget(budget: PodDisruptionBudget, podName: string, now: Date): PodDisruptionBudget {
  const { name } = budget.metadata;
  const next = clone(budget);
  const status = (next.status ??= {});
  if ((status.observedGeneration ?? 0) < (budget.metadata.generation ?? 0)) throw budgetNotProcessedError(name);
  const allowed = status.disruptionsAllowed ?? 0;
  if (allowed < 0) throw invalidBudgetError(name, 'pdb disruptions allowed is negative');
  const disrupted = { ...status.disruptedPods };
  if (Object.keys(disrupted).length > maxDisruptedPods) {
    const why = 'DisruptedPods map too big - too many evictions not confirmed by PDB controller';
    throw invalidBudgetError(name, why, 'too many pending evictions not confirmed by PDB controller');
  }
  if (allowed === 0) throw refused(explain(budget));
  status.disruptionsAllowed = allowed - 1;
  if (allowed === 1) status.conditions = withDisruptionAllowedCondition(status, formatMetaTime(now));
  disrupted[podName] = formatMetaTime(now);
  status.disruptedPods = disrupted;
  return next;
}

/**
 * Returns the error for a budget whose last change the disruption controller has not processed yet. Its status is 429,
 * because a retry may succeed.
 */
export function budgetNotProcessedError(name: string) {
  return refused(`The disruption budget ${name} is still being processed by the server.`, 10);
}

function invalidBudgetError(name: string, why: string, cause = why) {
  const { message, status } = forbidden(budgets, name, why);
  const causes = [{ reason: 'DisruptionBudget', message: `${allowsNoEviction(name)}: ${cause}` }];
  return statusError(403, 'Forbidden', message, { ...status.details, causes });
}

function allowsNoEviction(name: string): string {
  return `The disruption budget ${name} does not allow evicting pods currently`;
}

function refused(message: string, retryAfterSeconds?: number) {
  const causes = [{ reason: 'DisruptionBudget', message }];
  const text = "Cannot evict pod as it would violate the pod's disruption budget.";
  return statusError(429, 'TooManyRequests', text, { causes, retryAfterSeconds });
}

function explain({ metadata: { name }, status = {} }: PodDisruptionBudget): string {
  const { currentHealthy = 0, desiredHealthy = 0 } = status;
  const condition = getCondition(status.conditions, 'DisruptionAllowed');
  const why = condition?.status === 'False' ? condition.message : '';
  const plain = allowsNoEviction(name);
  // Checked first, because the numbers in the status are outdated after a failed sync.
  if (why !== '' && condition?.reason === 'SyncFailed') return `${plain} because it failed sync: ${why}`;
  if (currentHealthy <= desiredHealthy) {
    return `The disruption budget ${name} needs ${desiredHealthy} healthy pods and has ${currentHealthy} currently`;
  }
  return why === '' ? plain : `${plain} (${condition?.reason}): ${why}`;
}
