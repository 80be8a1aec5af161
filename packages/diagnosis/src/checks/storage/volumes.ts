import type { Deployment, Event, Node, Pod } from '@wherry/api';
import { claimKeysOfPod, isPodTerminal, readyCondition, withoutUnusedVolumes } from '@wherry/api/pod-logic';
import { append, eventTimeMs, type ClusterView } from '../../cluster-view.ts';
import { faultOf, symptomOf, type Fault, type Observation } from '../../finding.ts';
import { kubectl } from '../../repairs/commands.ts';
import { wantedPods } from '../../repairs/quotas.ts';
import { otherClaimCommands, singleReplicaCommands } from '../../repairs/volumes.ts';
import { listNames, namesOf, sentence, titleOf } from '../../wording.ts';
import { checkNfsVolumes } from './nfs.ts';
import { isNodeLost, releaseVolumesCommands } from '../nodes.ts';
import { containersOf } from '../pod-state.ts';
import { keptOldPods, stopFirstCommands } from '../workloads/rollouts.ts';

/** Time in which a volume normally moves between nodes, and in which a driver registers on a new node. */
const attachMs = 60_000;

/** Explains why a pod on a node does not get its NFS or CSI volumes. */
export function* checkVolumes(view: ClusterView, pod: Pod): Iterable<Observation> {
  yield* checkNfsVolumes(view, pod);
  const { startTime = pod.metadata.creationTimestamp } = pod.status ?? {};
  const waitedMs = view.ageMs(readyCondition(pod)?.lastTransitionTime ?? startTime);
  if (waitedMs < attachMs || containersOf(pod).some(({ status }) => status.state?.waiting === undefined)) return;
  const mount = view.lastEvent(pod, 'FailedMount')?.message ?? '';
  const driver = /driver name (\S+) not found in the list of registered CSI drivers/.exec(mount)?.[1];
  if (driver !== undefined) return yield explainMissingDriver(view, pod, driver, mount);
  const holdsPod = (event: Event): boolean => isUnresolved(view, pod, event) && !isUnused(view, pod, event);
  const message = view.lastEvent(pod, 'FailedAttachVolume', holdsPod)?.message;
  if (message === undefined) return;
  if (/^(Multi-Attach error|Waiting for detach) /.test(message)) yield* explainMultiAttach(view, pod, message);
  else yield explainFailedAttach(view, pod, message);
}

/** Whether the volume of a failure has not been attached since. */
function isUnresolved(view: ClusterView, pod: Pod, failure: Event): boolean {
  const volumeOf = ({ message = '' }: Event): string | undefined => /for volume "([^"]+)"/.exec(message)?.[1];
  const success = view.lastEvent(pod, 'SuccessfulAttachVolume', (event) => volumeOf(event) === volumeOf(failure));
  return success === undefined || eventTimeMs(success) < eventTimeMs(failure);
}

/** Whether no container uses the volume of a failure. The kubelet does not wait for such a volume. */
function isUnused(view: ClusterView, pod: Pod, { message = '' }: Event): boolean {
  const key = claimKeyIn(view, pod, message);
  return key !== undefined && !claimKeysOfPod(withoutUnusedVolumes(pod)).includes(key);
}

/** Returns the key of the pod's claim whose volume a message names. */
function claimKeyIn(view: ClusterView, pod: Pod, message: string): string | undefined {
  return claimKeysOfPod(pod).find((one) => {
    const [namespace, name = ''] = one.split('/');
    return message.includes(`for volume "${view.get('PersistentVolumeClaim', name, namespace)?.spec.volumeName}"`);
  });
}

function explainMissingDriver(view: ClusterView, pod: Pod, driver: string, message: string): Fault {
  const { nodeName = '' } = pod.spec;
  return faultOf(pod, {
    reason: 'MissingDriver',
    part: driver,
    cause: `${titleOf(view.topOf(pod))} cannot start, because the CSI driver ${driver} is not registered on the node ${nodeName}.`,
    evidence: [`The kubelet reports: ${message}`],
    repair: [
      '# Install the driver, or find out why the pod of its DaemonSet does not run on the node:',
      kubectl(undefined, 'get', 'pods', '-A', `--field-selector=spec.nodeName=${nodeName}`),
    ].join('\n'),
  });
}

function explainFailedAttach(view: ClusterView, pod: Pod, message: string): Fault {
  const subject = `${titleOf(view.topOf(pod))} cannot start, because`;
  const silentDriver = /timed out waiting for external-attacher of (\S+) CSI driver/.exec(message)?.[1];
  const evidence = [`The node is ${pod.spec.nodeName}.`, `Event: ${message}`];
  if (silentDriver === undefined) {
    const error = /" : (.*)/s.exec(message)?.[1] ?? message;
    const cause = `${subject} its volume cannot be attached: ${sentence(error)}`;
    const repair = `# Correct the problem in the storage system. The attacher tries again by itself.\n${kubectl(undefined, 'get', 'volumeattachments')}`;
    return faultOf(pod, { reason: 'FailedAttachVolume', cause, evidence, repair });
  }
  const cause = `${subject} the attacher of the CSI driver ${silentDriver} does not answer. It may not be running.`;
  const repair = [
    '# Start the controller of the driver. A driver without an attacher needs a CSIDriver with attachRequired: false.',
    kubectl(undefined, 'get', 'csidrivers'),
  ].join('\n');
  return faultOf(pod, { reason: 'NoAttacher', cause, evidence, repair });
}

function* explainMultiAttach(view: ClusterView, pod: Pod, message: string): Iterable<Observation> {
  const top = view.topOf(pod);
  const subject = `${titleOf(top)} cannot start, because its volume can be attached to only one node, and`;
  const evidence = [`The node is ${pod.spec.nodeName}.`, `Event: ${message}`];
  const holder = holderOf(view, pod, message);
  if (holder === undefined) {
    const lost = view.once('lost nodes with volumes', () =>
      view.list('Node').filter((node) => isNodeLost(view, node) && node.status?.volumesAttached?.length),
    );
    if (lost.length > 0) evidence.push(`These nodes are not ready and have volumes: ${listNames(namesOf(lost))}.`);
    const find = `# Find the node that has the volume:\n${kubectl(undefined, 'get', 'volumeattachments')}`;
    const name = lost.length === 1 ? (lost[0] as Node).metadata.name : 'NODE';
    const repair = `${find}\n${releaseVolumesCommands(name)}`;
    return yield faultOf(pod, {
      reason: 'MultiAttach',
      cause: `${subject} another node still has it.`,
      evidence,
      repair,
    });
  }
  const node = view.get('Node', holder.spec.nodeName ?? '');
  if (node !== undefined && isNodeLost(view, node)) return yield symptomOf(pod, node);
  const isUpdate = wantedPods(top) === 1 && keptOldPods(view, pod).includes(holder);
  const hint = isUpdate ? ' The rolling update stops that pod only when the new one is ready.' : '';
  let repair = otherClaimCommands(top, 'use another claim, unless you can stop the other pod');
  if (isUpdate) repair = stopFirstCommands(top);
  else if (view.topOf(holder) === top && (top as Deployment).spec.replicas) repair = singleReplicaCommands(top);
  const cause = `${subject} ${titleOf(holder)} uses it on the node ${holder.spec.nodeName}.${hint}`;
  yield faultOf(pod, { reason: 'MultiAttach', cause, evidence, repair });
}

/** Returns a pod that uses the volume of the message on another node, preferably one that has started. */
function holderOf(view: ClusterView, pod: Pod, message: string): Pod | undefined {
  const podsByClaim = view.once('pods by claim', () => {
    const found = new Map<string, Pod[]>();
    const active = view.list('Pod').filter((one) => one.spec.nodeName && !isPodTerminal(one));
    const started = Map.groupBy(active, (one) => one.status?.phase === 'Running');
    for (const one of [...(started.get(true) ?? []), ...(started.get(false) ?? [])])
      for (const key of claimKeysOfPod(one)) append(found, key, one);
    return found;
  });
  const key = claimKeyIn(view, pod, message);
  const [first] = podsByClaim.get(key ?? '') ?? [];
  return first?.spec.nodeName === pod.spec.nodeName ? undefined : first;
}
