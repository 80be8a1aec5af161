import {
  clone,
  fieldForbidden,
  firstFieldErrors,
  fieldInvalid,
  fieldNotSupported,
  fieldRequired,
  semanticEqual,
  type FieldError,
} from '@wherry/apimachinery';
import { isSidecar, podQosClass } from '../../logic/upstream/pod-requests.ts';
import type { Container, ResourceRequirements } from '../../types/core/container.ts';
import type { Binding, Pod, PodSpec } from '../../types/core/pod.ts';
import { validateAnnotations, validateLabels } from '../metadata.ts';
import { validateDns1123Subdomain, type FieldErrors } from '../rules.ts';
import { formatSpecDifference } from '../spec-difference.ts';
import { errorsAddedByUpdate } from '../stored-errors.ts';
import { mirrorPodAnnotation, validatePodAnnotations, validatePodAnnotationsUpdate } from './annotations.ts';
import { validatePodSpec } from './pod-spec.ts';
import { findByName } from '../lookups.ts';

/** Validates an update through pods/ephemeralcontainers, which may only add containers. */
export function validatePodEphemeralContainersUpdate(pod: Pod, old: Pod): FieldError[] {
  const errors = firstFieldErrors(addedSpecErrors(pod, old));
  if (old.metadata.annotations?.[mirrorPodAnnotation] !== undefined) {
    return [fieldForbidden('', 'static pods do not support ephemeral containers')];
  }
  for (const oldContainer of old.spec.ephemeralContainers ?? []) {
    const newContainer = findByName(pod.spec.ephemeralContainers, oldContainer.name);
    const name = JSON.stringify(oldContainer.name);
    if (newContainer === undefined) {
      errors.push(
        fieldForbidden('spec.ephemeralContainers', `existing ephemeral containers ${name} may not be removed\n`),
      );
    } else if (!semanticEqual(oldContainer, newContainer)) {
      errors.push(
        fieldForbidden('spec.ephemeralContainers', `existing ephemeral containers ${name} may not be changed\n`),
      );
    }
  }
  return errors;
}

function addedSpecErrors(pod: Pod, old: Pod): FieldErrors {
  return errorsAddedByUpdate(({ spec }) => validatePodSpec(spec, 'spec', true), pod, old);
}

type ContainerListName = 'containers' | 'initContainers';
type ResourceList = Record<string, string>;

/**
 * Validates an update through pods/resize, which may only change the cpu and memory of the pod, its containers and
 * init containers.
 */
export function validatePodResize(pod: Pod, old: Pod): FieldError[] {
  return [...podResizeErrors(pod, old)];
}

function* podResizeErrors(pod: Pod, old: Pod): FieldErrors {
  yield* addedSpecErrors(pod, old);
  const reason = unresizablePodReason(old);
  if (reason !== undefined) {
    yield fieldForbidden('', reason);
    return;
  }
  if (podQosClass(old) !== podQosClass(pod)) {
    yield fieldInvalid('spec', pod.status?.qosClass, 'Pod QOS Class may not change as a result of resizing');
  }
  if (!isResizeSupportedByNode(old)) yield fieldForbidden('spec', 'Pod running on node without support for resize');
  const containerErrors = [
    ...validateSameContainers(pod.spec, old.spec, 'containers'),
    ...validateSameContainers(pod.spec, old.spec, 'initContainers'),
  ];
  yield* containerErrors;
  if (containerErrors.length > 0) return;
  yield* validateNoResourceRemoved(pod.spec.resources, old.spec.resources, 'spec.resources');
  for (const list of ['containers', 'initContainers'] as const) {
    for (const [index, { resources }] of (pod.spec[list] ?? []).entries()) {
      yield* validateNoResourceRemoved(
        resources,
        old.spec[list]?.[index]?.resources,
        `spec.${list}[${index}].resources`,
      );
    }
  }
  const newSpec = withOldCpuAndMemory(pod.spec, old.spec);
  const initContainerErrors = [...validateInitContainerResize(pod.spec, newSpec, old.spec)];
  yield* initContainerErrors;
  if (initContainerErrors.length > 0) return;
  if (!semanticEqual(newSpec, old.spec)) {
    const difference = formatSpecDifference(old.spec, newSpec);
    yield fieldForbidden('spec', `only cpu and memory resources are mutable\n${difference}`);
  }
}

/**
 * Validates the changes of init containers in a resize.
 * @param masked the new pod spec with the old cpu and memory
 */
function* validateInitContainerResize(spec: PodSpec, masked: PodSpec, old: PodSpec): FieldErrors {
  for (const [index, container] of (spec.initContainers ?? []).entries()) {
    const before = old.initContainers?.[index];
    const field = `spec.initContainers[${index}]`;
    if (semanticEqual(container, before)) continue;
    if (!semanticEqual(masked.initContainers?.[index], before)) {
      yield fieldForbidden(field, 'only cpu and memory resources for init or sidecar containers are mutable');
    }
    const restarts = container.resizePolicy?.some(({ restartPolicy }) => restartPolicy === 'RestartContainer');
    if (restarts === true && !isSidecar(container)) {
      const detail = 'non-sidecar init containers with a resize policy of RestartContainer cannot be resized';
      yield fieldForbidden(field, detail);
    }
  }
}

function unresizablePodReason({ metadata, spec }: Pod): string | undefined {
  if (metadata.annotations?.[mirrorPodAnnotation] !== undefined) return 'static pods cannot be resized';
  if (spec.os?.name === 'windows') return 'windows pods cannot be resized';
  return undefined;
}

/**
 * Whether the kubelet of a pod supports resizing. Kubelets with this support report the resources of running containers
 * in the status.
 */
function isResizeSupportedByNode({ status }: Pod): boolean {
  const running = status?.containerStatuses?.find(({ state }) => state?.running !== undefined);
  return running === undefined || running.resources !== undefined;
}

function* validateSameContainers(spec: PodSpec, old: PodSpec, list: ContainerListName): FieldErrors {
  const after = spec[list] ?? [];
  const before = old[list] ?? [];
  if (after.length !== before.length) {
    yield fieldForbidden('spec', `${list} may not be added or removed on resize`);
    return;
  }
  for (const [index, { name }] of after.entries()) {
    if (name === before[index]?.name) continue;
    yield fieldForbidden(`spec.${list}[${index}].name`, `${list} may not be renamed or reordered on resize`);
  }
}

function* validateNoResourceRemoved(
  resources: ResourceRequirements | undefined,
  old: ResourceRequirements | undefined,
  field: string,
): FieldErrors {
  for (const [kind, description] of [
    ['requests', 'resource requests'],
    ['limits', 'resource limits'],
  ] as const) {
    const quantities = resources?.[kind] ?? {};
    const removed = Object.keys(old?.[kind] ?? {}).some((name) => !Object.hasOwn(quantities, name));
    if (removed) yield fieldForbidden(`${field}.${kind}`, `${description} cannot be removed`);
  }
}

/**
 * Returns the new pod spec with the old cpu and memory, so that a comparison finds all other changes.
 */
function withOldCpuAndMemory(spec: PodSpec, old: PodSpec): PodSpec {
  const newSpec = clone(spec);
  for (const kind of ['requests', 'limits'] as const) restoreCpuAndMemory(newSpec, kind, old.resources?.[kind] ?? {});
  if (old.resources === undefined && semanticEqual(newSpec.resources, {})) delete newSpec.resources;
  for (const list of ['containers', 'initContainers'] as const) {
    for (const [index, container] of (newSpec[list] ?? []).entries()) {
      const oldContainer = old[list]?.[index];
      for (const kind of ['requests', 'limits'] as const)
        restoreCpuAndMemory(container, kind, oldContainer?.resources?.[kind] ?? {});
    }
  }
  return newSpec;
}

function restoreCpuAndMemory(
  owner: Pick<Container, 'resources'>,
  kind: 'requests' | 'limits',
  before: ResourceList,
): void {
  const amounts: ResourceList = { ...owner.resources?.[kind] };
  for (const name of ['cpu', 'memory']) {
    if (before[name] === undefined) delete amounts[name];
    else amounts[name] = before[name];
  }
  owner.resources = { ...owner.resources, [kind]: amounts };
}

/** Validates the request body of pods/binding. Bindings are not stored. */
export function validateBinding({ target }: Binding): FieldError[] {
  const errors: FieldError[] = [];
  if (target.kind && target.kind !== 'Node')
    errors.push(fieldNotSupported('target.kind', target.kind, ['Node', '<empty>']));
  if (target.name) errors.push(...validateDns1123Subdomain(target.name, 'target.name'));
  else errors.push(fieldRequired('target.name'));
  return errors;
}

/** Validates the labels and annotations that a Binding has added to a pod, by the rules for an update of the pod. */
export function validateBoundPod(pod: Pod, old: Pod): FieldError[] {
  function* validate({ metadata: { labels, annotations }, spec }: Pod): FieldErrors {
    yield* validateLabels(labels, 'metadata.labels');
    yield* validateAnnotations(annotations, 'metadata.annotations');
    yield* validatePodAnnotations(annotations, spec, 'metadata.annotations');
    yield* validatePodAnnotationsUpdate(annotations, old.metadata.annotations);
  }
  return firstFieldErrors(errorsAddedByUpdate(validate, pod, old));
}
