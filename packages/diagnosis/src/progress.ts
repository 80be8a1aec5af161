import type { Pod } from '@wherry/api';
import { getCondition, isNodeReady, isPodReady, isPodTerminal } from '@wherry/api/pod-logic';
import type { KubeObject } from '@wherry/apimachinery';
import type { ClusterView } from './cluster-view.ts';
import { faultOf, type Fault } from './finding.ts';
import { logEvidence, logOf } from './logs.ts';
import { hasSelector, podsOfService } from './network/services.ts';
import { wantedPods } from './repairs/quotas.ts';
import type { Kind, Kinds } from './snapshot.ts';
import { countOf, listNames, sentence, titleOf } from './wording.ts';
import { containersOf } from './checks/pod-state.ts';

/** Reports each object that is not ready, and what it waits for. `examine` drops those that a finding explains. */
export function* checkProgress(view: ClusterView): Iterable<Fault> {
  for (const object of [...view.all(), ...(view.snapshot.customObjects ?? [])]) {
    const state = stateOf(view, object);
    if (!state) continue;
    const pod = object.kind === 'Pod' ? (object as Pod) : undefined;
    const logs = pod ? logsOfUnreadyContainers(view, pod) : [];
    const warning = view.lastEvent(object);
    yield faultOf(object, {
      level: 'notReady',
      reason: 'NotReadyYet',
      part: `${object.kind} ${state}`,
      isLastResort: pod === undefined,
      cause: `${titleOf(object)} ${sentence(state)}`,
      evidence: [...(warning ? [`Event: ${warning.message}`] : []), ...logEvidence(logs)],
      repair: '',
    });
  }
}

function logsOfUnreadyContainers(view: ClusterView, pod: Pod): string[] {
  return containersOf(pod)
    .filter(({ status }) => !status.ready)
    .flatMap(({ status }) => logOf(view, pod, status.name));
}

/** A part of a sentence, or undefined for an object that waits for nothing. */
type Wait = string | undefined;

/** Returns what an object of each kind waits for. The status of other kinds is read by convention. */
const awaitedBy: { readonly [K in Kind]?: (object: Kinds[K], view: ClusterView) => Wait } = {
  Pod: awaitedByPod,
  Deployment: awaitedByWorkload,
  ReplicaSet: awaitedByWorkload,
  ReplicationController: awaitedByWorkload,
  StatefulSet: awaitedByWorkload,
  DaemonSet: awaitedByWorkload,
  Job: ({ status }) => (status?.conditions?.some((one) => one.status === 'True') ? undefined : 'its pods to finish'),
  Node: (node) => (isNodeReady(node) ? undefined : 'its kubelet to report that it is ready'),
  PersistentVolumeClaim: ({ status }) => {
    if (status?.phase !== 'Bound') return 'a volume. Many classes create one only when a pod uses the claim';
    return status.conditions?.some(({ type }) => type.includes('Resiz')) ? 'its volume to be resized' : undefined;
  },
  Ingress: ({ status }) =>
    status?.loadBalancer?.ingress?.length ? undefined : 'an ingress controller to give it an address',
  Service: (service, view) => {
    if (
      hasSelector(service) &&
      view.hasList('Pod', service.metadata.namespace) &&
      !podsOfService(view, service).some(isPodReady)
    )
      return 'a pod that is ready';
    if (service.spec.type !== 'LoadBalancer') return undefined;
    return service.status?.loadBalancer?.ingress?.length ? undefined : 'an external address';
  },
  PodDisruptionBudget: ({ status }) => {
    const { currentHealthy = 0, desiredHealthy = 0, expectedPods = 0 } = status ?? {};
    return currentHealthy < Math.min(desiredHealthy, expectedPods) ? 'more pods that are ready' : undefined;
  },
};

function stateOf(view: ClusterView, object: KubeObject): Wait {
  const { deletionTimestamp, finalizers } = object.metadata;
  if (deletionTimestamp !== undefined)
    return `is being deleted${finalizers?.length ? `, and waits for the finalizer ${listNames(finalizers)}` : ''}`;
  if (!Object.hasOwn(awaitedBy, object.kind ?? '')) return reportedState(object);
  const awaited = awaitedBy[object.kind as Kind]?.(object as never, view);
  return awaited && `is not ready yet. It waits for ${awaited}`;
}

function awaitedByPod(pod: Pod): Wait {
  if (isPodReady(pod) || isPodTerminal(pod)) return undefined;
  const { nodeName, schedulingGates: [gate] = [], readinessGates = [] } = pod.spec;
  if (!nodeName) return gate ? `the removal of the scheduling gate ${gate.name}` : 'the scheduler to find a node';
  const first = containersOf(pod).find(({ status }) => !status.ready);
  if (first === undefined) {
    const closed = readinessGates.find(
      ({ conditionType }) => getCondition(pod.status?.conditions, conditionType)?.status !== 'True',
    );
    return closed ? `the readiness gate ${closed.conditionType}` : `a report from the node ${nodeName}`;
  }
  const { container, status, isInit } = first;
  const name = `${isInit ? 'init ' : ''}container ${container.name}`;
  const ended = status.state?.terminated ?? status.lastState?.terminated;
  const hook = container.lifecycle?.postStart ? ', and for its postStart hook to end' : '';
  if (!status.state?.running)
    return ended
      ? `the ${name}, which has exited with code ${ended.exitCode}`
      : `its node to set up volumes and network, pull the image ${container.image} and start the ${name}${hook}`;
  if (isInit && !container.restartPolicy) return `the ${name} to finish`;
  return `the ${status.started === false ? 'startup' : 'readiness'} probe of the ${name} to succeed`;
}

function awaitedByWorkload(workload: KubeObject): Wait {
  const status = (workload as { status?: Record<string, number> }).status ?? {};
  if ((status['observedGeneration'] ?? 0) < (workload.metadata.generation ?? 0))
    return 'its controller to see the last change';
  const wanted = wantedPods(workload);
  const available = status['availableReplicas'] ?? status['numberAvailable'] ?? 0;
  if (available < wanted) return `its pods, with ${available} of ${wanted} available`;
  if (workload.kind?.startsWith('Replica')) return undefined;
  const old = (status['replicas'] ?? wanted) - (status['updatedReplicas'] ?? status['updatedNumberScheduled'] ?? 0);
  return old > 0 ? `the replacement of ${countOf(old, 'old pod')}` : undefined;
}

const goodTypes =
  /(Ready|Available|Established|Synced|Healthy|Accepted|Programmed|Reconciled|^Scheduled|Succeeded|ResolvedRefs|ScalingActive|AbleToScale)$/;
const badTypes = /(Degraded|Stalled|Failed|Failure|Error|Denied|Reconciling|NotReady)$/;
const badPhases =
  /pending|fail|error|degraded|unknown|unavailable|exceeded|released|lost|unhealthy|not.?ready|(provision|creat|initializ|progress|wait|start|updat)ing/i;

/** Reads the conditions and the phase of any kind. The fields of a custom resource can have any type. */
function reportedState(object: KubeObject): Wait {
  type Fields = Record<string, unknown>;
  const listOf = (value: unknown): Fields[] => (Array.isArray(value) ? value.filter(Boolean) : []);
  const textOf = (value: unknown): string => (typeof value === 'string' ? value : '');
  const status = (object as { status?: Fields }).status ?? {};
  const conditions = [status, ...listOf(status['parents'])].flatMap((one) => listOf(one['conditions']));
  // A condition such as Reconciling or Stalled often comes first, but the error is in the one that is False.
  const falseFirst = conditions.toSorted((a, b) => Number(b['status'] === 'False') - Number(a['status'] === 'False'));
  for (const one of falseFirst) {
    const type = textOf(one['type']);
    const value = textOf(one['status']);
    const detail = textOf(one['message']) || textOf(one['reason']);
    const isProblem = badTypes.test(type) ? value === 'True' : goodTypes.test(type) && value !== 'True';
    if (isProblem) return `is not ready. Its condition ${type} is ${value}${detail ? `: ${detail}` : ''}`;
  }
  const phase = textOf(status['phase'] ?? status['state']);
  if (badPhases.test(phase) || status['ready'] === false) {
    const parts = [phase && `the phase ${phase}`, textOf(status['message'])].filter(Boolean);
    return `is not ready. Its controller reports ${parts.join(': ') || 'no reason'}`;
  }
  const seen = [status, ...conditions].map((one) => one['observedGeneration']).filter((one) => typeof one === 'number');
  const isBehind =
    seen.length > 0
      ? seen.every((one) => one < (object.metadata.generation ?? 0))
      : /^(HTTP|GRPC)Route$/.test(object.kind ?? '') && conditions.length === 0;
  return isBehind ? 'is not ready yet. It waits for its controller to see the last change' : undefined;
}
