import type { Container, Pod } from '@wherry/api';
import { getCondition, isPodActive, isPodTerminal } from '@wherry/api/pod-logic';
import { controllerOf } from '@wherry/apimachinery/metadata-fields';
import { observedContainersAnnotation } from './admission.ts';
import { amountOf, resourceNames, sum } from './amounts.ts';
import { updateModeOf, type Autoscaler, type Problem } from './autoscaler.ts';
import { lastOomKillOf } from './history.ts';
import { isChange, resourcesOf, sizePod, withActualResources, type Sizing } from './pod-resources.ts';
import type { Settings } from './settings.ts';
import { workloadKey, type NamespaceView } from './workloads.ts';

export type Update =
  | { readonly action: 'evict'; readonly pod: Pod }
  | {
      readonly action: 'resize';
      readonly pod: Pod;
      readonly containers: readonly Pick<Container, 'name' | 'resources'>[];
      /** Whether the resizePolicy of a container makes it restart. */
      readonly restarts: boolean;
    };

export interface UpdateInput {
  readonly autoscaler: Autoscaler;
  readonly pods: readonly Pod[];
  readonly view: NamespaceView;
  /** The uids of the pods whose resize the apiserver has refused, for example because their QoS class would change. */
  readonly refused: ReadonlySet<string | undefined>;
  readonly settings: Settings;
}

const minuteMs = 60_000;
/** A pod whose requests are within the bounds is updated at this age, if they differ enough from the target. */
const settledAgeMs = 12 * 60 * minuteMs;
const minDifference = 0.1;
/** A container that is killed for memory so soon after its start is updated at once. */
const quickKillMs = 10 * minuteMs;
/** The share of the replicas that may be disrupted at the same time. */
const evictionTolerance = 0.5;
const blockedResizeMs = 5 * minuteMs;
const slowResizeMs = 60 * minuteMs;

/** Returns the pods to update in this round, the most urgent first. */
export function planUpdates(input: UpdateInput, nowMs: number): { updates: Update[]; warnings: Problem[] } {
  const { autoscaler, pods, view, settings } = input;
  const updates: Update[] = [];
  const warnings: Problem[] = [];
  if (!['Recreate', 'InPlaceOrRecreate'].includes(updateModeOf(autoscaler))) return { updates, warnings };
  const minReplicas = autoscaler.spec.updatePolicy?.minReplicas ?? settings.minReplicas;
  // A disruption budget does not see a restart before it happens, so a round has only one.
  let hasRestart = false;
  for (const group of Map.groupBy(pods, (pod) => workloadKey(controllerOf(pod)!)).values()) {
    const active = group.filter(isPodActive);
    let allowed = allowedDisruptions(group, view);
    const wanted = active.flatMap((pod) => assessPod(pod, input, nowMs));
    wanted.sort((a, b) => Number(b.isScaleUp) - Number(a.isScaleUp) || b.difference - a.difference);
    for (const { update } of wanted) {
      const restarts = update.action === 'resize' && update.restarts;
      if (update.action === 'resize' && !restarts) updates.push(update);
      else if (active.length < minReplicas) {
        const message = `Pod ${update.pod.metadata.name} needs a restart for the recommendation, but has fewer than ${minReplicas} replicas; see spec.updatePolicy.minReplicas`;
        warnings.push({ reason: 'TooFewReplicas', message });
      } else if (update.pod.status?.phase === 'Pending') updates.push(update);
      else if (allowed > 0 && !(restarts && hasRestart)) {
        updates.push(update);
        allowed--;
        hasRestart ||= restarts;
      }
    }
  }
  return { updates, warnings };
}

/** Returns the number of running pods of one controller that may be disrupted now. */
function allowedDisruptions(pods: readonly Pod[], view: NamespaceView): number {
  const workload = view.workload(controllerOf(pods[0])!);
  const existing = pods.filter((pod) => !isPodTerminal(pod));
  const replicas = workload?.spec?.replicas ?? workload?.status?.desiredNumberScheduled ?? existing.length;
  const running = existing.filter((pod) => isPodActive(pod) && pod.status?.phase === 'Running').length;
  return running - replicas + Math.max(1, Math.floor(replicas * evictionTolerance));
}

interface Assessment {
  readonly update: Update;
  readonly isScaleUp: boolean;
  /** The sum of the relative changes of CPU and memory. */
  readonly difference: number;
}

function assessPod(pod: Pod, input: UpdateInput, nowMs: number): Assessment[] {
  const { autoscaler, view } = input;
  const resize = resizeStateOf(pod, nowMs);
  if (resize === 'running') return [];
  const all = sizePod(autoscaler, resize === 'stuck' ? withActualResources(pod) : pod, view.limits);
  // A container that the webhook has not seen would have the same resources in the next pod.
  const observed = pod.metadata.annotations?.[observedContainersAnnotation]?.split(', ');
  const sizings = all.filter(({ container }) => observed?.includes(container.name) ?? true);
  const difference = differenceOf(sizings);
  const isOutside = sizings.some(
    ({ current: { request = 0 }, lowerBound, upperBound }) => request < lowerBound || request > upperBound,
  );
  const isKilled = sizings.some(
    ({ container }) => (lastOomKillOf(pod, container.name)?.runMs ?? Infinity) < quickKillMs,
  );
  const isSettled = nowMs - Date.parse(pod.status?.startTime ?? '') >= settledAgeMs;
  const isDue = isOutside || isKilled || (isSettled && difference >= minDifference);
  if (!isDue || !sizings.some(isChange) || !meetsRequirements(autoscaler, sizings)) return [];
  // A smaller resize may succeed where the pending one does not.
  const isWorthTrying = resize === 'none' || sizings.some((one) => isBelowSpec(one, pod));
  const canResize = isWorthTrying && !input.refused.has(pod.metadata.uid) && pod.spec.nodeName !== undefined;
  const isInPlace = updateModeOf(autoscaler) === 'InPlaceOrRecreate' && canResize;
  if (isInPlace && pod.status?.phase === 'Pending') return [];
  const isScaleUp = sizings.some(({ request, current }) => request > (current.request ?? 0));
  return [{ update: isInPlace ? resizeOf(pod, all) : { action: 'evict', pod }, isScaleUp, difference }];
}

function isBelowSpec({ container, resource, request }: Sizing, { spec }: Pod): boolean {
  const requests = spec.containers.find(({ name }) => name === container.name)?.resources?.requests;
  return request < (amountOf(requests, resource) ?? 0);
}

/** The patch also has the containers that keep their size, because a pending resize may have changed their spec. */
function resizeOf(pod: Pod, sizings: readonly Sizing[]): Update {
  const containers = [...new Set(sizings.map(({ container }) => container))].map((container) => ({
    name: container.name,
    resources: resourcesOf(container, sizings),
  }));
  const restarts = sizings
    .filter(isChange)
    .some(({ container, resource }) =>
      container.resizePolicy?.some((one) => one.resourceName === resource && one.restartPolicy === 'RestartContainer'),
    );
  return { action: 'resize', pod, containers, restarts };
}

function differenceOf(sizings: readonly Sizing[]): number {
  const differences = resourceNames.map((resource) => {
    const own = sizings.filter((one) => one.resource === resource);
    const current = sum(own.map((one) => one.current.request ?? 0));
    return Math.abs(sum(own.map(({ request }) => request)) - current) / Math.max(1, current);
  });
  return sum(differences);
}

/** Whether one container meets all evictionRequirements, each with one of its resources. */
function meetsRequirements({ spec }: Autoscaler, sizings: readonly Sizing[]): boolean {
  const requirements = spec.updatePolicy?.evictionRequirements ?? [];
  return [...Map.groupBy(sizings, ({ container }) => container).values()].some((own) =>
    requirements.every(({ resources, changeRequirement }) => {
      const direction = changeRequirement === 'TargetHigherThanRequests' ? 1 : -1;
      const changes = own.filter(({ resource }) => resources.includes(resource));
      return changes.some(({ request, current }) => Math.sign(request - (current.request ?? 0)) === direction);
    }),
  );
}

function resizeStateOf({ status }: Pod, nowMs: number): 'none' | 'running' | 'stuck' {
  const condition = ['PodResizePending', 'PodResizeInProgress']
    .map((type) => getCondition(status?.conditions, type))
    .find((one) => one?.status === 'True');
  if (condition === undefined) return 'none';
  if (condition.reason === 'Infeasible') return 'stuck';
  // The kubelet tries again after the reasons Deferred and Error.
  const patienceMs = condition.reason ? blockedResizeMs : slowResizeMs;
  return nowMs - Date.parse(condition.lastTransitionTime ?? '') > patienceMs ? 'stuck' : 'running';
}
