import type { Pod } from '@wherry/api';
import { claimKeysOfPod, getCondition } from '@wherry/api/pod-logic';
import type { ClusterView } from '../../cluster-view.ts';
import { explainFailedCall, failingWebhookName, followFailedCall } from '../../extensions/webhooks.ts';
import { faultOf, refOf, symptomOf, type Explanation, type Fault, type Observation } from '../../finding.ts';
import {
  adviceCommands,
  createCommand,
  isObjectName,
  jsonPatchCommand,
  kubectl,
  note,
} from '../../repairs/commands.ts';
import { editPodsCommands, patchPodsCommands, podSpecOrEmpty } from '../../repairs/pod-templates.ts';
import { typoCommands } from '../../repairs/references.ts';
import { newClaimCommands } from '../../repairs/volumes.ts';
import { startPartCommand } from '../../simulation.ts';
import { listNames, namesOf, sentence, suggestion, titleOf } from '../../wording.ts';
import { waitsForLocalVolume } from '../storage/local-volumes.ts';
import { excludeNodes, rulesOfMessage } from '../scheduling/node-rules.ts';
import { isNodeLost } from '../nodes.ts';
import { isMakingRoom, waitsForProvisioner } from '../pod-state.ts';
import { explainBlockedUpdate } from '../workloads/rollouts.ts';
import { earlierVolumeOf } from '../storage/static-volumes.ts';
import { explainVolumeNode } from '../scheduling/volume-placement.ts';

/** A scheduler decides within a second, and most controllers remove their gates as fast. */
const decisionMs = 30_000;

/** Explains why a pod has no node. */
export function* checkScheduling(view: ClusterView, pod: Pod): Iterable<Observation> {
  const claims = [...checkClaimsOfPod(view, pod)];
  yield* claims;
  if (claims.some((one) => 'reason' in one) || waitsForLocalVolume(view, pod)) return;
  const condition = getCondition(pod.status?.conditions, 'PodScheduled');
  const error = schedulerErrorOf(view, pod);
  if (error !== undefined) return yield* explainSchedulerError(view, pod, error);
  if (condition?.reason !== 'Unschedulable') return yield* checkUndecided(view, pod);
  // The pod waits for the end of the pods that it has preempted, or for its claims.
  if (pod.status?.nominatedNodeName || /unbound immediate|an imported volume/.test(condition.message ?? '')) return;
  const owner = view.ownerOf(pod);
  // The replicas of these owners are equal, and each explanation looks at all nodes.
  const alike = owner?.kind === 'ReplicaSet' || owner?.kind === 'Job' ? owner : pod;
  const found = view.once(`no node ${alike.metadata.uid}`, () => [
    ...explainNoNode(view, pod, condition.message ?? ''),
  ]);
  for (const one of found) yield { ...one, object: refOf(pod) };
}

function* checkClaimsOfPod(view: ClusterView, pod: Pod): Iterable<Observation> {
  const { namespace, name: podName } = pod.metadata;
  for (const volume of pod.spec.volumes ?? []) {
    const name = volume.ephemeral ? `${podName}-${volume.name}` : volume.persistentVolumeClaim?.claimName;
    if (name === undefined) continue;
    const claim = view.get('PersistentVolumeClaim', name, namespace);
    if (claim !== undefined && claim.status?.phase !== 'Bound') yield symptomOf(pod, claim);
    if (volume.ephemeral || !view.isMissing('PersistentVolumeClaim', name, namespace)) continue;
    const names = namesOf(view.list('PersistentVolumeClaim', namespace));
    const hint = suggestion(name, names);
    const used = view.once('claims in use', () => new Set(view.list('Pod').flatMap(claimKeysOfPod)));
    const rename = typoCommands(
      view,
      pod,
      { kind: 'PersistentVolumeClaim', name },
      names.filter((one) => !used.has(`${namespace}/${one}`)),
    );
    const spec = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } };
    const manifest = { apiVersion: 'v1', kind: 'PersistentVolumeClaim', metadata: { name, namespace }, spec };
    const earlier = earlierVolumeOf(view, { name, namespace });
    const kept = earlier && ` Its data is still in the Released PersistentVolume ${earlier.metadata.name}.`;
    const create = earlier
      ? newClaimCommands(earlier, { name, namespace })
      : (rename ??
        `${note('The new claim is empty. It does not get the data of any earlier claim.')}\n${createCommand(manifest)}`);
    yield faultOf(pod, {
      reason: 'MissingClaim',
      part: volume.name,
      cause: `${titleOf(view.topOf(pod))} cannot start, because the PersistentVolumeClaim ${name} does not exist.${kept ?? hint}`,
      evidence: [`The volume ${volume.name} refers to the claim.`],
      repair: isObjectName(name) ? create : editPodsCommands(view.topOf(pod), 'correct claimName'),
    });
  }
}

/** The scheduler runs, but its binding is refused or a volume does not appear. */
function* explainSchedulerError(view: ClusterView, pod: Pod, message: string): Iterable<Observation> {
  yield* followFailedCall(view, pod, message);
  if (view.ageMs(pod.metadata.creationTimestamp) < decisionMs) return;
  const top = view.topOf(pod);
  const found: Omit<Explanation, 'evidence'> = failingWebhookName(message)
    ? explainFailedCall(view, top, message, false)
    : {
        reason: 'Unschedulable',
        cause: `the scheduler fails to bind its pod: ${sentence(message)}`,
        repair: adviceCommands(pod, 'Correct the problem in the message'),
      };
  const cause = `${titleOf(top)} has no node, because ${found.cause}`;
  yield faultOf(pod, { ...found, cause, evidence: [`The scheduler reports: ${message}`], isLastResort: true });
}

/** After a binding with an unknown outcome, the scheduler writes only an event. */
function schedulerErrorOf(view: ClusterView, pod: Pod): string | undefined {
  const condition = getCondition(pod.status?.conditions, 'PodScheduled');
  if (condition?.reason === 'SchedulerError') return condition.message;
  const message = view.lastEvent(pod, 'FailedScheduling')?.message;
  return condition === undefined || message?.startsWith('running Bind plugin') ? message : undefined;
}

function* checkUndecided(view: ClusterView, pod: Pod): Iterable<Fault> {
  if (view.ageMs(pod.metadata.creationTimestamp) < decisionMs) return;
  const { schedulingGates = [], schedulerName } = pod.spec;
  const top = view.topOf(pod);
  if (schedulingGates.length > 0) {
    yield faultOf(pod, {
      reason: 'SchedulingGate',
      cause: `${titleOf(top)} waits until the scheduling gate ${listNames(schedulingGates.map(({ name }) => name))} is removed.`,
      evidence: ['The scheduler ignores a pod that has spec.schedulingGates.'],
      repair:
        top !== pod && podSpecOrEmpty(top).schedulingGates
          ? patchPodsCommands(top, 'remove schedulingGates', (spec) => delete spec.schedulingGates)
          : jsonPatchCommand(pod, { op: 'remove', path: '/spec/schedulingGates' }),
    });
    return;
  }
  if (pod.status?.nominatedNodeName || waitsForProvisioner(view, pod)) return;
  const isDefault = schedulerName === 'default-scheduler';
  const start =
    startPartCommand(view, 'scheduler') ??
    `# Start the scheduler. With leader election, it holds the Lease kube-scheduler:\n${kubectl('kube-system', 'get', 'leases')}`;
  yield faultOf(pod, {
    reason: 'NoScheduler',
    isLastResort: true,
    cause: `${titleOf(top)} has no node, because the scheduler ${schedulerName} has not decided. It may not be running.`,
    evidence: [
      getCondition(pod.status?.conditions, 'PodScheduled')?.message ?? 'The pod has no condition PodScheduled.',
    ],
    repair: isDefault ? start : patchPodsCommands(top, 'remove schedulerName', (spec) => delete spec.schedulerName),
  });
}

function* explainNoNode(view: ClusterView, pod: Pod, message: string): Iterable<Observation> {
  const top = view.topOf(pod);
  const summary = message.replace(/\.? (no new claims to deallocate, )?preemption: .*/s, '');
  const blocked = explainBlockedUpdate(view, pod, summary) ?? explainVolumeNode(view, pod, message);
  if (blocked !== undefined) {
    if (!isMakingRoom(view, top)) yield blocked;
    return;
  }
  const nodes = view.list('Node');
  const exclusions = excludeNodes(view, pod);
  const excluded = new Set(exclusions.flatMap((one) => one.nodes));
  const others = nodes.filter((node) => !excluded.has(node));
  const otherRules = rulesOfMessage(view, pod, message, others);
  const [otherRule] = otherRules;
  // Either a node has become free and the scheduler will try again, or the nodes are new.
  if (others.length > 0 && otherRule === undefined) return;
  // The rule that excludes the last nodes is the one to change.
  const last = others.length > 0 || exclusions.length === 0 ? otherRule : exclusions.at(-1);
  if (last?.isFreedByPods === true && isMakingRoom(view, top)) return;
  if (last?.reason === 'NodeNotReady') {
    for (const node of last.nodes) if (isNodeLost(view, node)) yield symptomOf(pod, node);
    return;
  }
  const all = others.length > 0 ? [...exclusions, ...otherRules] : exclusions;
  const why = last?.message ?? (view.hasList('Node') ? 'the cluster has no nodes' : summary);
  yield faultOf(pod, {
    reason: last?.reason ?? 'Unschedulable',
    isLastResort: last === undefined || last.reason === 'VolumeNode',
    cause: `No node can run ${titleOf(top)}: ${sentence(why)}`,
    evidence: [
      ...all.map((one) => `${listNames(namesOf(one.nodes))}: ${sentence(one.message)}`),
      `The scheduler reports: ${sentence(summary)}`,
      ...(last?.reason === 'InsufficientResources' ? describePriorities(view, pod) : []),
    ],
    repair: last?.repair ?? kubectl(undefined, 'get', 'nodes'),
  });
}

function describePriorities(view: ClusterView, { spec: { priority = 0 } }: Pod): string[] {
  const higher = (view.snapshot.allPods ?? []).filter(
    ({ spec }) => spec.nodeName && (spec.priority ?? 0) > priority && !spec.priorityClassName?.startsWith('system-'),
  );
  return higher.length === 0
    ? []
    : [`These pods have a higher priority, and get room first: ${listNames(namesOf(higher))}.`];
}
