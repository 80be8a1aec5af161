import type { ContainerStatus, Pod, PodCondition, PodStatus } from '@wherry/api';
import type { ObservedPod } from '../state/observed-pod.ts';
import type { ConditionState } from '../state/pod-history.ts';
import { isSidecar, readySandbox } from '../state/pod-properties.ts';

export interface ConditionInput {
  readonly pod: Pod;
  readonly phase: string;
  readonly initStatuses: readonly ContainerStatus[];
  readonly statuses: readonly ContainerStatus[];
  readonly observed: ObservedPod;
  /** The conditions that only some pods have: those about a resize, and AllContainersRestarting. */
  readonly optional?: readonly ConditionState[];
  /** The condition DisruptionTarget, if the pod was evicted because of its node. */
  readonly disruption?: PodCondition | undefined;
}

/** Types of the conditions that the kubelet removes when they are no longer True. */
export const resizeConditionTypes: readonly string[] = ['PodResizePending', 'PodResizeInProgress'];

const ownConditions = new Set(['PodReadyToStartContainers', 'Initialized', 'Ready', 'ContainersReady', 'PodScheduled']);

/** Returns a status that the kubelet has reported, with the conditions of other writers from the stored one. */
export function withOthersConditions(
  reported: PodStatus | undefined,
  stored: PodStatus | undefined,
): PodStatus | undefined {
  if (reported === undefined) return stored;
  const own = (reported.conditions ?? []).filter(({ type }) => ownConditions.has(type));
  const others = (stored?.conditions ?? []).filter(({ type }) => !ownConditions.has(type));
  return { ...reported, conditions: [...own, ...others] };
}

/**
 * Returns the conditions of a pod: first those that the kubelet writes, in upstream's order, then the unchanged
 * conditions of other writers.
 */
export function podConditions(input: ConditionInput, now: string): PodCondition[] {
  const containersReady = findContainersReady(input);
  const findings: ConditionState[] = [
    findSandboxReady(input.observed),
    findInitialized(input),
    findReady(input.pod, containersReady),
    containersReady,
    { type: 'PodScheduled', status: 'True' },
    ...(input.optional ?? []),
  ];
  const old = input.pod.status?.conditions ?? [];
  const own = findings.map((finding) => withTimes(finding, old, input.pod, now));
  if (input.disruption !== undefined) own.push(input.disruption);
  const ownTypes = new Set([...own.map(({ type }) => type), ...resizeConditionTypes]);
  const kept = old.filter((condition) => !ownTypes.has(condition.type));
  return [...own, ...kept];
}

function withTimes(finding: ConditionState, old: readonly PodCondition[], pod: Pod, now: string): PodCondition {
  const before = old.find((condition) => condition.type === finding.type);
  const changed = before === undefined || before.status !== finding.status;
  return {
    type: finding.type,
    status: finding.status,
    observedGeneration: finding.observedGeneration ?? pod.metadata.generation,
    lastTransitionTime: changed ? now : before.lastTransitionTime,
    reason: finding.reason,
    message: finding.message,
  };
}

function findInitialized({ pod, phase, initStatuses, statuses }: ConditionInput): ConditionState {
  const type = 'Initialized';
  if (phase === 'Succeeded') return { type, status: 'True', reason: 'PodCompleted' };
  const anyApp = statuses.some((status) => status.started === true || hasRun(status));
  if (anyApp) return { type, status: 'True' };
  const incomplete = (pod.spec.initContainers ?? []).filter((container) => {
    const status = initStatuses.find((candidate) => candidate.name === container.name);
    return isSidecar(container) ? status?.started !== true : status?.ready !== true;
  });
  if (incomplete.length === 0) return { type, status: 'True' };
  const message = `containers with incomplete status: [${incomplete.map((c) => c.name).join(' ')}]`;
  return { type, status: 'False', reason: 'ContainersNotInitialized', message };
}

function hasRun(status: ContainerStatus): boolean {
  return status.state?.terminated !== undefined || status.lastState?.terminated !== undefined;
}

function findContainersReady({ pod, phase, initStatuses, statuses }: ConditionInput): ConditionState {
  const type = 'ContainersReady';
  if (phase === 'Succeeded') return { type, status: 'False', reason: 'PodCompleted' };
  if (phase === 'Failed') return { type, status: 'False', reason: 'PodFailed' };
  const all = [...initStatuses, ...statuses];
  const relevant = [...(pod.spec.initContainers ?? []).filter(isSidecar), ...pod.spec.containers];
  const unready = relevant.filter((container) => !all.find((status) => status.name === container.name)?.ready);
  if (unready.length === 0) return { type, status: 'True' };
  const message = `containers with unready status: [${unready.map((c) => c.name).join(' ')}]`;
  return { type, status: 'False', reason: 'ContainersNotReady', message };
}

function findReady(pod: Pod, containersReady: ConditionState): ConditionState {
  const type = 'Ready';
  if (containersReady.status !== 'True') return { ...containersReady, type };
  const messages: string[] = [];
  for (const { conditionType } of pod.spec.readinessGates ?? []) {
    const gate = pod.status?.conditions?.find((condition) => condition.type === conditionType);
    if (gate === undefined) {
      messages.push(`corresponding condition of pod readiness gate "${conditionType}" does not exist.`);
    } else if (gate.status !== 'True') {
      messages.push(`the status of pod readiness gate "${conditionType}" is not "True", but ${gate.status}`);
    }
  }
  if (messages.length === 0) return { type, status: 'True' };
  return { type, status: 'False', reason: 'ReadinessGatesNotReady', message: messages.join(', ') };
}

function findSandboxReady(observed: ObservedPod): ConditionState {
  const type = 'PodReadyToStartContainers';
  if (readySandbox(observed) !== undefined) return { type, status: 'True' };
  const notReady = { type, status: 'False', reason: 'PodSandboxNotReady' } as const;
  const [newest] = observed.sandboxes;
  if (newest === undefined) return { ...notReady, message: 'no pod sandbox exists' };
  return { ...notReady, message: newest.running ? 'pod sandbox has no IP address' : 'pod sandbox is not ready' };
}
