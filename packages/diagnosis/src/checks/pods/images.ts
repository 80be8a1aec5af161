import type { Pod } from '@wherry/api';
import { damagedImageMessage, imageBuildCommand, ownImageName } from '@wherry/api/pod-logic';
import { controllerOf } from '@wherry/apimachinery/metadata-fields';
import type { ClusterView } from '../../cluster-view.ts';
import { faultOf, type Fault } from '../../finding.ts';
import { commandOn, isObjectName, kubectl, note, onlyIf } from '../../repairs/commands.ts';
import { editPodsCommands, patchPodsCommands, setPodsCommands } from '../../repairs/pod-templates.ts';
import { titleOf } from '../../wording.ts';
import { containersOf } from '../pod-state.ts';
import { findPullProblem, type PullProblem } from './pull-errors.ts';

const waitingReasons = new Set([
  'ErrImagePull',
  'ImagePullBackOff',
  'ErrImageNeverPull',
  'InvalidImageName',
  'ImageInspectError',
]);
const ownImageMessage = 'is not on the node, and images under wherry/ are never pulled';

export function* checkImages(view: ClusterView, pod: Pod): Iterable<Fault> {
  for (const { container, status } of containersOf(pod)) {
    const { reason: state = '', message: stateMessage = '' } = status.state?.waiting ?? {};
    if (!waitingReasons.has(state)) continue;
    const { name, image = '' } = container;
    // Older kubelets have the registry's answer only in the event.
    const event = view.lastEvent(pod, 'Failed', (one) => one.message?.includes(`pull image "${image}"`) === true);
    const detail = event?.message ?? stateMessage;
    const { reason, message, remedy } = findPullProblem(state, detail, image);
    const top = view.topOf(pod);
    const isOwn = reason === 'ImageNotOnNode' && ownImageName(image) !== undefined;
    const build = imageBuildCommand(image);
    const isLost = isOwn && build !== undefined;
    const restore = `${note(`As root on the node ${pod.spec.nodeName}, build the image:`)}\n${build}`;
    yield faultOf(pod, {
      reason,
      part: isLost ? `${name} ${pod.spec.nodeName}` : name,
      cause: `Container ${name} of ${titleOf(top)} cannot start: the image ${image} ${isOwn ? ownImageMessage : message}.`,
      evidence: [`${state}: ${detail}`, ...(/Login|NotFound/.test(reason) ? describePullSecrets(view, pod) : [])],
      repair: isLost ? restore : pullCommands(view, pod, name, remedy),
    });
  }
}

/** A damaged image explains all other faults of its pod. */
export function findDamagedImage(view: ClusterView, pod: Pod): Fault | undefined {
  for (const { container, status } of containersOf(pod)) {
    const { name, image = '' } = container;
    const { reason, message } = status.state?.waiting ?? status.state?.terminated ?? {};
    if (!message?.startsWith(damagedImageMessage)) continue;
    const node = pod.spec.nodeName;
    const advice = `As root on the node ${node}, remove the image. If no registry has it, load it again afterwards:`;
    return faultOf(pod, {
      reason: 'ImageDamaged',
      part: `${name} ${node}`,
      cause: `Container ${name} of ${titleOf(view.topOf(pod))} cannot run: the image ${image} is damaged on the node ${node}, for example by a power cut.`,
      evidence: [`${reason}: ${message}`],
      repair: `${note(advice)}\nwherry maintain --remove-damaged-images`,
    });
  }
  return undefined;
}

function pullCommands(view: ClusterView, pod: Pod, container: string, remedy: PullProblem['remedy']): string {
  if (remedy === 'image') return imageCommands(view, pod, container);
  if (remedy === 'login') return loginCommands(view, pod);
  const onNode = `On the node ${pod.spec.nodeName},`;
  const inFile = 'in /etc/wherry/registries.yaml, and run wherry registries as root.';
  const advice = note(
    {
      loginOrMirror: `The limit ends by itself, and a mirror avoids it. ${onNode} name one ${inFile}`,
      authority: `${onNode} name the certificate of the CA as ca_file ${inFile}`,
      plainHttp: `${onNode} give the registry an endpoint with http:// under mirrors ${inFile}`,
      certificate: `Check the names and dates in the certificate of the registry. ${onNode} check the clock.`,
      dns: `${onNode} check the DNS servers in /etc/resolv.conf, and the proxy of the container runtime.`,
      network: `Check that the registry runs. ${onNode} check the firewall, and the proxy of the container runtime.`,
      unknown: `${onNode} read the log of the container runtime. The pull is repeated by itself.`,
    }[remedy],
  );
  if (remedy === 'loginOrMirror')
    return `${advice}\n${onlyIf('If you have a login with a higher limit', loginCommands(view, pod))}`;
  if (['authority', 'plainHttp', 'certificate'].includes(remedy)) return advice;
  return `${advice}\n${onlyIf('If the name of the image or its registry is wrong', imageCommands(view, pod, container))}`;
}

function imageCommands(view: ClusterView, pod: Pod, container: string): string {
  const top = view.topOf(pod);
  const change = `${container}=IMAGE`;
  // The image is one of the few fields of a pod that can be updated.
  return top.kind === 'Pod' && !controllerOf(top)
    ? commandOn('set image', top, change)
    : setPodsCommands(top, 'image', [change]);
}

function loginCommands(view: ClusterView, pod: Pod): string {
  const name = pod.spec.imagePullSecrets?.[0]?.name;
  if (name !== undefined && !isObjectName(name)) return editPodsCommands(view.topOf(pod), 'correct imagePullSecrets');
  const login = ['--docker-server=REGISTRY', '--docker-username=USER', '--docker-password=PASSWORD'];
  const { namespace } = pod.metadata;
  // Other pods may need a Secret that exists, so it is not replaced.
  let unused = name ?? 'registry';
  for (let count = 2; view.get('Secret', unused, namespace); count++) unused = `registry-${count}`;
  const create = kubectl(namespace, 'create', 'secret', 'docker-registry', unused, ...login);
  if (unused === name) return create;
  const add = patchPodsCommands(view.topOf(pod), `add the Secret ${unused} to imagePullSecrets`, (spec) => {
    spec.imagePullSecrets = [...(pod.spec.imagePullSecrets ?? []), { name: unused }];
  });
  return `${create}\n${add}`;
}

function describePullSecrets(view: ClusterView, { metadata, spec }: Pod): string[] {
  return (spec.imagePullSecrets ?? []).map(
    ({ name = '' }) =>
      `Its imagePullSecrets name the Secret ${name}${view.isMissing('Secret', name, metadata.namespace) ? ', which does not exist in this namespace' : ''}.`,
  );
}
