import type { Container, Pod } from '@wherry/api';
import {
  createHostsFile,
  createPodResolvConf,
  expandVariables,
  podNames,
  processBudget,
  serviceEnv,
} from '@wherry/kubelet/container-core';
import {
  containerEnv,
  createResourceSettings,
  determineContainerUser,
  refusedUserMessage,
  type FieldContext,
} from '@wherry/kubelet/pod-core';
import {
  FileSystem,
  resolvePath,
  toBytes,
  type Machine,
  type Mount,
  type Space,
  type User,
  type Volume,
} from '@wherry/shell';
import type { ImageCatalog } from '../images/catalog.ts';
import { commandOf } from '../images/command.ts';
import type { SimulatedImage } from '../images/simulated-image.ts';
import { clusterDomain } from '../network/names.ts';
import type { Sandbox } from '../network/sandbox.ts';
import type { SimulatedNetwork } from '../network/simulated-network.ts';
import { unknownImageUser } from '../runtime/check-configuration.ts';
import type { RuntimeHost } from '../runtime/pod-runtime.ts';
import { capabilitiesOf } from './fields/capabilities.ts';
import type { PodVolumes, VolumeContext } from './pod-volumes.ts';
import type { Processor } from './processor.ts';

/** The parts that all pods share. */
export interface SharedParts extends VolumeContext {
  readonly network: SimulatedNetwork;
  readonly images: ImageCatalog;
  readonly processor: Processor;
  readonly memory: Space;
}

/** The parts that the containers of one pod share. */
export interface PodParts {
  readonly shared: SharedParts;
  readonly pod: Pod;
  readonly fields: FieldContext;
  readonly host: RuntimeHost;
  readonly sandbox: Sandbox;
  readonly volumes: PodVolumes;
  /** Returns the machine whose PID namespace a container joins, if any. */
  neighbourOf(container: Container): Machine | undefined;
  /** Called when a program writes to a file. */
  noteWrite(): void;
}

/** The process of a container. All texts have one character for each byte. */
export interface ContainerSetup {
  /** Undefined if the image has no data file. */
  readonly image: SimulatedImage | undefined;
  readonly hostname: string;
  /** Empty if only the real image knows it. */
  readonly command: readonly string[];
  readonly env: ReadonlyMap<string, string>;
  readonly cwd: string;
  readonly user: User;
  /** The message of the runtime, if no process can start with these settings. */
  readonly startError: string | undefined;
  createFiles(createVolume: () => Volume): FileSystem;
}

const folders = ['bin', 'dev', 'etc', 'home', 'root', 'usr/bin', 'var/log', 'var/www'];
const usualRootFolders = ['lib', 'media', 'mnt', 'opt', 'proc', 'run', 'sbin', 'srv', 'sys'];
const accounts = {
  '/etc/passwd': 'root:x:0:0:root:/root:/bin/sh\nnobody:x:65534:65534:nobody:/home:/bin/false\n',
  '/etc/group': 'root:x:0:\nnobody:x:65534:\n',
};
const defaultPath = '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin';
/** No runtime starts a process with less. The usual cause is a wrong unit, as in `500m`. */
const minMemoryBytes = 1 << 20;
const tooLittleMemory =
  'failed to create task for container: OCI runtime create failed: container init was OOM-killed (memory limit too low?)';

/** Computes the process of a container with the kubelet's code. @throws {Error} with the kubelet's message */
export function setUpContainer(parts: PodParts, container: Container): ContainerSetup {
  const { pod, shared, volumes } = parts;
  const image = shared.images.find(container.image ?? '');
  const ids = userOf(pod, container, image);
  const user = shared.preset.appliesPodFields ? { ...ids, capabilities: capabilitiesOf(container, ids.uid) } : ids;
  const { memoryBytes = Infinity } = createResourceSettings(pod, container);
  const hostname = pod.spec.hostNetwork ? parts.host.node.name : podNames(pod, clusterDomain).kernelHostname;
  const services = shared.network.informers.services.store.list();
  const links = serviceEnv(services, pod.metadata.namespace ?? '', pod.spec.enableServiceLinks !== false);
  const objects = { ...parts.host.objects, file: volumes.readEnvFile.bind(volumes) };
  const own = containerEnv(pod, container, objects, links, parts.fields);
  const defaults = { PATH: defaultPath, HOSTNAME: hostname, HOME: user.uid === 0 ? '/root' : '/', ...image?.env };
  const command = commandLineOf(container, image, own);
  const createMounts = volumes.mountsOf(container, own);
  return {
    image,
    hostname,
    command: command.map(toBytes),
    env: new Map([...Object.entries(defaults), ...own].map(([name, value]) => [name, toBytes(value)])),
    cwd: toBytes(container.workingDir || '/'),
    user,
    startError: shared.preset.appliesPodFields && memoryBytes < minMemoryBytes ? tooLittleMemory : undefined,
    createFiles(createVolume) {
      const mounts = [
        ...rootMounts(parts, container, { image, hostname }, createVolume),
        ...createMounts(createVolume),
      ].map((mount) => ({ ...mount, onWrite: () => parts.noteWrite() }));
      return new FileSystem(mounts, user, () => shared.clock.epochMs());
    },
  };
}

/** The `command` of a container replaces both parts of the image's command. Its `args` replace only the second part. */
function commandLineOf(
  container: Container,
  image: SimulatedImage | undefined,
  env: ReadonlyMap<string, string>,
): string[] {
  const budget = processBudget('the command');
  const command = (container.command ?? []).map((word) => expandVariables(word, env, budget));
  const args = (container.args ?? []).map((word) => expandVariables(word, env, budget));
  if (command.length > 0 || !image) return [...command, ...args];
  const ofImage = commandOf(image);
  if (args.length === 0) return [...ofImage.entrypoint, ...ofImage.command];
  // The entrypoints of most images give leading flags to their main program.
  const main = image.command?.[0];
  if (main !== undefined && ofImage.entrypoint.length === 0 && args[0]?.startsWith('-')) return [main, ...args];
  return [...ofImage.entrypoint, ...args];
}

function userOf(pod: Pod, { name, securityContext: own }: Container, image: SimulatedImage | undefined): User {
  const { securityContext: ofPod } = pod.spec;
  // An unknown image is assumed to have the kind of user that its pod asks for.
  const isAssumedNonRoot = !image && (own?.runAsNonRoot ?? ofPod?.runAsNonRoot);
  const imageUser = isAssumedNonRoot ? unknownImageUser : (image?.user ?? 0);
  const found = determineContainerUser(ofPod, own, String(imageUser));
  if ('refused' in found) throw new Error(refusedUserMessage(found, pod, { name }));
  const [uid = 0, gid = 0] = (found.user ?? String(imageUser)).split(':').map(Number);
  const fsGroup = ofPod?.fsGroup ?? gid;
  const supplementalGroups = ofPod?.supplementalGroups ?? [];
  return { uid, gid, groups: [...new Set([gid, fsGroup, ...supplementalGroups])] };
}

/** Returns the files of the image, and those that a kubelet adds. */
function rootMounts(
  { pod, shared, fields }: PodParts,
  { workingDir, securityContext, terminationMessagePath }: Container,
  { image, hostname }: Pick<ContainerSetup, 'image' | 'hostname'>,
  createVolume: () => Volume,
): Mount[] {
  const root = createVolume();
  const message = createVolume();
  const owner = { uid: 0, gid: 0, modifiedMs: shared.clock.epochMs() };
  const inRoot = (path: string): string => resolvePath('/', toBytes(path)).slice(1);
  const dns = { clusterDns: [shared.network.names.address], clusterDomain, hostResolvConf: undefined };
  const files = {
    ...accounts,
    ...image?.files,
    '/etc/hostname': `${hostname}\n`,
    '/etc/hosts': createHostsFile(pod, fields.podIps, podNames(pod, clusterDomain)),
    '/etc/resolv.conf': createPodResolvConf(pod, dns).text,
  };
  const rootFolders = shared.preset.hasSystemFiles ? (image?.rootFolders ?? usualRootFolders) : [];
  for (const path of ['', ...folders, ...rootFolders, workingDir ?? ''])
    root.set(inRoot(path), { ...owner, mode: 0o755 });
  for (const path of Object.keys(image?.writes ?? {})) {
    if (shared.preset.hasSystemFiles) root.set(inRoot(path), { ...owner, uid: image?.user ?? 0, mode: 0o755 });
  }
  root.set('tmp', { ...owner, mode: 0o1777 });
  for (const [path, text] of Object.entries(files)) {
    root.set(inRoot(path), { ...owner, data: toBytes(text), mode: text.startsWith('#!') ? 0o755 : 0o644 });
  }
  message.set('message', { ...owner, data: '', mode: 0o666 });
  return [
    { path: '/', volume: root, readOnly: securityContext?.readOnlyRootFilesystem },
    { path: toBytes(terminationMessagePath ?? '/dev/termination-log'), volume: message, subPath: 'message' },
  ];
}
