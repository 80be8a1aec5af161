import {
  compareQuantities,
  fieldForbidden,
  fieldInvalid,
  fieldNotSupported,
  isQualifiedName,
} from '@wherry/apimachinery';
import { containerTotals } from '../../logic/upstream/container-totals.ts';
import type { PodSpec } from '../../types/core/pod.ts';
import { invalidWithMessages, type FieldErrors } from '../rules.ts';
import { validateResourceRequirements } from '../resource-requirements.ts';

const hugePagesPrefix = 'hugepages-';
const supportedNames = ['cpu', hugePagesPrefix, 'memory'];

/** Validates the pod-level resources (spec.resources), and compares them with the resources of the containers. */
export function* validatePodLevelResources(spec: PodSpec, field: string): FieldErrors {
  if (spec.resources === undefined) return;
  if (spec.os?.name === 'windows') {
    yield fieldForbidden(field, 'may not be set for a windows pod');
    return;
  }
  if (spec.resources.claims !== undefined) {
    yield fieldForbidden(`${field}.claims`, 'claims may not be set for Resources at pod-level');
  }
  yield* validateResourceRequirements(spec.resources, field, validatePodLevelResourceName);
  yield* validateAggregates(spec, field);
  yield* validateContainerLimits(spec, field);
}

function* validatePodLevelResourceName(name: string, field: string): FieldErrors {
  const messages = isQualifiedName(name);
  yield* invalidWithMessages(messages, name, field);
  if (messages.length > 0 || supportedNames.includes(name) || name.startsWith(hugePagesPrefix)) return;
  yield fieldNotSupported(field, name, supportedNames);
}

/**
 * Validates that the sum of the container requests does not exceed the pod-level requests. For huge pages, the same
 * applies to the limits.
 */
function* validateAggregates(spec: PodSpec, field: string): FieldErrors {
  const { requests = {}, limits = {} } = spec.resources ?? {};
  for (const [name, total] of Object.entries(containerTotals(spec, 'requests'))) {
    const request = requests[name];
    if (request === undefined || compareQuantities(total, request) <= 0) continue;
    const detail = `must be greater than or equal to aggregate container requests of ${total}`;
    yield fieldInvalid(`${field}.requests[${name}]`, request, detail);
  }
  for (const [name, total] of Object.entries(containerTotals(spec, 'limits'))) {
    const limit = limits[name];
    if (!name.startsWith(hugePagesPrefix) || limit === undefined || compareQuantities(total, limit) <= 0) continue;
    const detail = `must be greater than or equal to aggregate container limits of ${total}`;
    yield fieldInvalid(`${field}.limits[${name}]`, limit, detail);
  }
}

/**
 * Validates that no container has a higher limit than the pod. The field path in the error is unusual, like upstream's:
 * `spec.resources.containers[0][cpu].limits`.
 */
function* validateContainerLimits({ containers, resources }: PodSpec, field: string): FieldErrors {
  for (const [index, container] of containers.entries()) {
    for (const [name, limit] of Object.entries(container.resources?.limits ?? {})) {
      const podLimit = resources?.limits?.[name];
      if (podLimit === undefined || compareQuantities(limit, podLimit) <= 0) continue;
      const path = `${field}.containers[${index}][${name}].limits`;
      yield fieldInvalid(path, limit, `must be less than or equal to pod limits of ${podLimit}`);
    }
  }
}
