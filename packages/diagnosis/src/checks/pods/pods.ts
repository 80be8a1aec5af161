import type { Container, ContainerStatus, Pod } from '@wherry/api';
import { isPodReady, isPodTerminal, readyCondition } from '@wherry/api/pod-logic';
import { humanDuration } from '@wherry/basics/duration';
import type { ClusterView } from '../../cluster-view.ts';
import { faultOf, noteOn, symptomOf, type Fault, type Observation } from '../../finding.ts';
import { logEvidence, logOf } from '../../logs.ts';
import { setUser } from '../../messages/container-repairs.ts';
import { podEventReasons } from '../../reasons.ts';
import { commandOn } from '../../repairs/commands.ts';
import { editPodsCommands, patchPodsCommands, podSpecOrEmpty } from '../../repairs/pod-templates.ts';
import { listNames, namesOf, sentence, titleOf } from '../../wording.ts';
import { checkConfiguration } from './configuration.ts';
import { checkCrashes } from './crashes.ts';
import { checkHangingHooks } from './hooks.ts';
import { checkImages, findDamagedImage } from './images.ts';
import { isStoppedByNode } from '../nodes.ts';
import { checkPodCertificates } from './pod-certificates.ts';
import { blocksItsReplacement, containersOf, isFailureCurrent } from '../pod-state.ts';
import { checkImpossibleProbes, checkReadinessProbes } from './probes.ts';
import { checkRunningContainers } from './running-containers.ts';
import { checkScheduling } from './unscheduled.ts';
import { checkSizeLimits } from '../storage/size-limits.ts';
import { checkVolumes } from '../storage/volumes.ts';

/** Mounts and sandboxes often fail once before they work. */
const setUpMs = 60_000;
/** Time after which a pod that is not ready for no known reason is reported. Large images take minutes. */
const startMs = 600_000;

export function* checkPods(view: ClusterView): Iterable<Observation> {
  for (const pod of view.list('Pod')) {
    const node = view.get('Node', pod.spec.nodeName ?? '');
    if (node !== undefined && isStoppedByNode(view, pod, node) && !isPodTerminal(pod)) yield symptomOf(pod, node);
    else if (pod.metadata.deletionTimestamp !== undefined || pod.status?.phase === 'Succeeded') continue;
    // The new template may have repaired the fault of the pod.
    else if (blocksItsReplacement(view, pod)) continue;
    else if (pod.status?.phase === 'Failed') yield* checkFailedPod(view, pod);
    else if (!pod.spec.nodeName) yield* checkScheduling(view, pod);
    else if (
      view.isMissing('Node', pod.spec.nodeName) &&
      !pod.status?.conditions &&
      !pod.status?.containerStatuses &&
      podSpecOrEmpty(view.topOf(pod)).nodeName
    )
      yield missingNode(view, pod);
    else yield* checkBoundPod(view, pod);
  }
}

function missingNode(view: ClusterView, pod: Pod): Fault {
  const top = view.topOf(pod);
  return faultOf(pod, {
    reason: 'MissingNode',
    cause: `${titleOf(top)} cannot start, because its nodeName is ${pod.spec.nodeName}, and no such node exists.`,
    evidence: [`The nodes of the cluster: ${listNames(namesOf(view.list('Node'))) || 'none'}.`],
    repair: patchPodsCommands(top, 'remove nodeName', (spec) => delete spec.nodeName),
  });
}

function* checkFailedPod(view: ClusterView, pod: Pod): Iterable<Fault> {
  const { reason, message } = pod.status ?? {};
  if (!isFailureCurrent(view, pod)) {
    const text = `has failed, and will not run again${reason ? ` (${reason}): ${message}` : ''}`;
    return yield { ...noteOn(pod, 'EarlierFailure', text, ''), part: reason };
  }
  const damaged = findDamagedImage(view, pod);
  if (damaged !== undefined) return yield damaged;
  if (reason === undefined) return yield* checkCrashes(view, pod);
  const top = view.topOf(pod);
  yield faultOf(pod, {
    reason: 'PodFailed',
    cause: `${titleOf(pod)} was ended by its node (${reason}): ${sentence(message)}`,
    evidence: [`The node is ${pod.spec.nodeName}.`],
    repair: editPodsCommands(top, 'change the resources or the deadline that the message names'),
  });
}

function* checkBoundPod(view: ClusterView, pod: Pod): Iterable<Observation> {
  const damaged = findDamagedImage(view, pod);
  if (damaged !== undefined) return yield damaged;
  yield* checkCrashes(view, pod);
  yield* checkRunningContainers(view, pod);
  yield* checkImpossibleProbes(view, pod);
  if (isPodReady(pod)) return;
  yield* checkImages(view, pod);
  yield* checkConfiguration(view, pod);
  yield* checkPodCertificates(view, pod);
  yield* checkVolumes(view, pod);
  yield* checkSizeLimits(view, pod);
  yield* checkHangingHooks(view, pod);
  yield* checkReadinessProbes(view, pod);
  for (const { container, status } of containersOf(pod)) yield* checkCreation(view, pod, container, status);
  yield* checkStart(view, pod);
}

function* checkCreation(view: ClusterView, pod: Pod, container: Container, status: ContainerStatus): Iterable<Fault> {
  const { name } = container;
  const { reason, message = '' } = status.state?.waiting ?? {};
  if (reason !== 'CreateContainerConfigError' && reason !== 'CreateContainerError') return;
  const top = view.topOf(pod);
  const runsAsRoot = /runAsNonRoot|non-root policy/.test(message);
  const problem = runsAsRoot ? 'must not run as root, but no other user ID is set.' : 'cannot be created.';
  yield faultOf(pod, {
    reason: runsAsRoot ? 'RunsAsRoot' : 'ContainerNotCreated',
    part: name,
    isLastResort: !runsAsRoot,
    cause: `Container ${name} of ${titleOf(top)} ${problem}${runsAsRoot ? '' : ` ${sentence(message)}`}`,
    evidence: [`${reason}: ${message}`],
    repair: runsAsRoot
      ? setUser({ view, pod, container, lines: [] })
      : editPodsCommands(top, 'correct the setting in the message'),
  });
}

/** Reports a pod that does not become ready, with the best explanation that its events and conditions have. */
function* checkStart(view: ClusterView, pod: Pod): Iterable<Fault> {
  const { startTime = pod.metadata.creationTimestamp } = pod.status ?? {};
  const ready = readyCondition(pod);
  const waitedMs = view.ageMs(ready?.lastTransitionTime ?? startTime);
  if (waitedMs < setUpMs) return;
  const containers = containersOf(pod);
  const isCreating = containers.every(({ status }) => status.state?.waiting !== undefined);
  const reason = isCreating ? podEventReasons.find((one) => view.lastEvent(pod, one)) : undefined;
  const event = isCreating ? view.lastEvent(pod, reason ?? 'FailedPrepareDynamicResources') : undefined;
  if (event === undefined && waitedMs < startMs) return;
  const running = containers.filter(({ isInit, status }) => isInit && status.state?.running && !status.ready);
  const waitsFor = running.map(({ status }) => `init container ${status.name}`);
  const why = event?.message ?? (waitsFor.length > 0 ? `it waits for ${listNames(waitsFor)}` : ready?.message);
  yield faultOf(pod, {
    reason: reason ?? 'NotReady',
    isLastResort: true,
    cause: `${titleOf(pod)} has not been ready for ${humanDuration(waitedMs)}: ${sentence(why ?? 'its node reports nothing')}`,
    evidence: [
      `The node is ${pod.spec.nodeName}.`,
      ...running.flatMap(({ status }) => logEvidence(logOf(view, pod, status.name))),
    ],
    repair: commandOn('describe', pod),
  });
}
