import type { Container, EphemeralContainer, Pod } from '@wherry/api';
import { isMap } from '@wherry/apimachinery';
import { CliError } from '@wherry/command-line';
import { applyDebugProfile, type PodCopyOptions, type DebugProfileName } from './debug-profiles.ts';

export interface DebugRequest {
  /** Name of the debugging container. If it is empty, a random name is generated. */
  readonly container: string;
  readonly image: string;
  readonly pullPolicy: string;
  readonly command: readonly string[];
  readonly argumentsOnly: boolean;
  readonly env: readonly { readonly name: string; readonly value: string }[];
  readonly stdin: boolean;
  readonly tty: boolean;
  readonly target: string;
  readonly copyTo: string;
  readonly sameNode: boolean;
  readonly setImages: ReadonlyMap<string, string>;
  /** Whether the containers share a process namespace. If undefined, the pod or the profile determines it. */
  readonly shareProcesses: boolean | undefined;
  readonly profile: DebugProfileName;
  readonly keep: PodCopyOptions;
  /** Fields of the container from --custom, which are merged after the profile. */
  readonly custom: object | undefined;
}

export interface DebugPod {
  readonly pod: Pod;
  /** Container to attach to, or empty if only images were changed. */
  readonly container: string;
}

function newContainer(request: DebugRequest, name: string): Container {
  const { command, argumentsOnly, env, pullPolicy } = request;
  const commandField = argumentsOnly ? 'args' : 'command';
  return {
    name,
    image: request.image,
    ...(env.length > 0 ? { env: [...env] } : {}),
    ...(pullPolicy ? { imagePullPolicy: pullPolicy } : {}),
    ...(command.length > 0 ? { [commandField]: [...command] } : {}),
    ...(request.stdin ? { stdin: true } : {}),
    ...(request.tty ? { tty: true } : {}),
    terminationMessagePolicy: 'File',
  };
}

export function addEphemeralContainer(pod: Pod, request: DebugRequest, name: string): DebugPod {
  const added: EphemeralContainer = {
    ...newContainer(request, name),
    ...(request.target ? { targetContainerName: request.target } : {}),
  };
  const ephemeralContainers = [...(pod.spec.ephemeralContainers ?? []), added];
  const next = { ...pod, spec: { ...pod.spec, ephemeralContainers } };
  const applied = applyDebugProfile(next, name, 'ephemeral', request.profile, request.keep);
  return { pod: applyCustomProfile(applied, name, request.custom), container: name };
}

/** Returns a pod that runs in the namespaces of a node and mounts the node's file system at /host. */
export function nodeDebugPod(node: string, podName: string, request: DebugRequest, name: string): DebugPod {
  const pod: Pod = {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name: podName, labels: { 'app.kubernetes.io/managed-by': 'kubectl-debug' } },
    spec: {
      containers: [newContainer(request, name)],
      nodeName: node,
      restartPolicy: 'Never',
      tolerations: [{ operator: 'Exists' }],
    },
  };
  const applied = applyDebugProfile(pod, name, 'node', request.profile, request.keep);
  return { pod: applyCustomProfile(applied, name, request.custom), container: name };
}

/** Returns a copy of a pod with an additional debugging container, or with a changed container. */
export function copyPodForDebugging(original: Pod, request: DebugRequest, newName: () => string): DebugPod {
  const { annotations, labels, namespace } = original.metadata;
  const { ephemeralContainers: _, nodeName, ...spec } = original.spec;
  const setImages = request.setImages;
  const containers = spec.containers.map((container) => {
    const image = setImages.get(container.name) ?? setImages.get('*');
    return image ? { ...container, image } : container;
  });
  const copy: Pod = {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: {
      name: request.copyTo,
      namespace,
      ...(annotations ? { annotations } : {}),
      ...(labels ? { labels } : {}),
    },
    spec: {
      ...spec,
      containers,
      ...(request.sameNode && nodeName ? { nodeName } : {}),
      ...(request.shareProcesses === undefined ? {} : { shareProcessNamespace: request.shareProcesses }),
    },
  };
  const known = containers.some(({ name }) => name === request.container);
  const knownInit = spec.initContainers?.some(({ name }) => name === request.container) === true;
  if (!known && !knownInit && request.image === '') {
    if (setImages.size > 0) return { pod: copy, container: '' };
    throw new CliError('you must specify image when creating new container');
  }
  const name = request.container || newName();
  const change = (container: Container): Container =>
    container.name === name ? changeContainer(container, request) : container;
  copy.spec.containers = known || knownInit ? containers.map(change) : [...containers, newContainer(request, name)];
  if (knownInit) copy.spec.initContainers = (spec.initContainers ?? []).map(change);
  const applied = applyDebugProfile(copy, name, 'copy', request.profile, request.keep);
  return { pod: applyCustomProfile(applied, name, request.custom), container: name };
}

function changeContainer(container: Container, request: DebugRequest): Container {
  const { command: _command, args: _args, stdin: _stdin, tty: _tty, ...rest } = container;
  return {
    ...rest,
    ...commandLineOf(container, request),
    ...(request.env.length > 0 ? { env: [...request.env] } : {}),
    ...(request.image ? { image: request.image } : {}),
    ...(request.pullPolicy ? { imagePullPolicy: request.pullPolicy } : {}),
    ...(request.stdin ? { stdin: true } : {}),
    ...(request.tty ? { tty: true } : {}),
  };
}

const protectedFields = ['name', 'command', 'image', 'lifecycle', 'volumeDevices'];

/** @throws {CliError} if the file sets a field that has its own flag */
export function validateCustomProfile(custom: unknown, file: string): object {
  if (typeof custom !== 'object' || custom === null || Array.isArray(custom))
    throw new CliError(`${file} does not contain a valid container spec: not a mapping`);
  if (protectedFields.some((field) => field in custom))
    throw new CliError('name, command, image, lifecycle and volume devices are not modifiable via custom profile');
  return custom;
}

/**
 * Merges the custom fields like a strategic merge patch: maps are merged, environment variables and mounts are merged
 * by key, and other lists are replaced.
 */
function applyCustomProfile(pod: Pod, name: string, custom: object | undefined): Pod {
  if (!custom) return pod;
  const mapContainers = <C extends { name: string }>(list: C[] | undefined): C[] | undefined =>
    list?.map((container) => (container.name === name ? (merge(container, custom) as C) : container));
  const { containers, ephemeralContainers } = pod.spec;
  return {
    ...pod,
    spec: {
      ...pod.spec,
      containers: mapContainers(containers) ?? [],
      ...(ephemeralContainers ? { ephemeralContainers: mapContainers(ephemeralContainers) } : {}),
    },
  };
}

const mergeKeys: Readonly<Record<string, string>> = { env: 'name', volumeMounts: 'mountPath', ports: 'containerPort' };

function merge(into: unknown, from: unknown, field = ''): unknown {
  const key = mergeKeys[field];
  if (Array.isArray(from) && Array.isArray(into) && key !== undefined) {
    const keyOf = (item: unknown): unknown => (item as Record<string, unknown>)[key];
    const merged = into.map((item: unknown) => {
      const other: unknown = from.find((candidate) => keyOf(candidate) === keyOf(item));
      return other === undefined ? item : merge(item, other);
    });
    return [...merged, ...from.filter((item) => !into.some((other) => keyOf(other) === keyOf(item)))];
  }
  if (!isMap(from) || !isMap(into)) return from;
  const merged = new Map(Object.entries(into));
  for (const [name, value] of Object.entries(from)) {
    if (value === null) merged.delete(name);
    else merged.set(name, merged.has(name) ? merge(merged.get(name), value, name) : value);
  }
  return Object.fromEntries(merged);
}

/** A requested command replaces both command and arguments of a container, except with --arguments-only. */
function commandLineOf(container: Container, request: DebugRequest): Pick<Container, 'command' | 'args'> {
  const isRequested = request.command.length > 0;
  if (isRequested && !request.argumentsOnly) return { command: [...request.command] };
  const args = isRequested ? [...request.command] : container.args;
  return {
    ...(container.command ? { command: container.command } : {}),
    ...(args ? { args } : {}),
  };
}
