import {
  compareQuantities,
  fieldForbidden,
  fieldInvalid,
  fieldRequired,
  isQualifiedName,
  parseQuantity,
  tryParseQuantity,
} from '@wherry/apimachinery';
import type { ResourceRequirements } from '../types/core/container.ts';
import { invalidWithMessages, type FieldErrors } from './rules.ts';
import { asNewerRule } from './stored-errors.ts';

const standardContainerResources = new Set(['cpu', 'memory', 'ephemeral-storage']);
const isHugePagesResource = (name: string): boolean => name.startsWith('hugepages-');
export const isNativeResource = (name: string): boolean => !name.includes('/') || name.includes('kubernetes.io/');
/** Whether a resource has a domain of its own, such as example.com/gpu. Quotas add the prefix `requests.` to its name. */
export const isExtendedResource = (name: string): boolean =>
  !isNativeResource(name) && !name.startsWith('requests.') && isQualifiedName(`requests.${name}`).length === 0;
/** The objects that quotas count. Like extended resources, they cannot have fractional quantities. */
export const countedResources = [
  'pods',
  'services',
  'replicationcontrollers',
  'resourcequotas',
  'secrets',
  'configmaps',
  'persistentvolumeclaims',
  'services.nodeports',
  'services.loadbalancers',
];
/**
 * Whether the limit of a resource may be above its request. This excludes huge pages and the resources of device
 * plugins.
 */
const allowsOvercommit = (name: string): boolean => !isHugePagesResource(name) && isNativeResource(name);

/**
 * Validates the requests, limits and claims of a container or a pod.
 * @param validateName validates the name of a requested resource
 */
export function* validateResourceRequirements(
  resources: ResourceRequirements | undefined,
  field: string,
  validateName: (name: string, field: string) => FieldErrors = validateContainerResourceName,
): FieldErrors {
  const { limits = {}, requests = {} } = resources ?? {};
  for (const [name, amount] of Object.entries(limits)) {
    yield* validateName(name, `${field}.limits[${name}]`);
    yield* validateResourceQuantityValue(name, amount, `${field}.limits[${name}]`);
    yield* asNewerRule(validateHugePages(name, amount, `${field}.limits[${name}]`));
  }
  for (const [name, amount] of Object.entries(requests)) {
    yield* validateName(name, `${field}.requests[${name}]`);
    yield* validateResourceQuantityValue(name, amount, `${field}.requests[${name}]`);
    yield* asNewerRule(validateHugePages(name, amount, `${field}.requests[${name}]`));
    const limit = Object.hasOwn(limits, name) ? limits[name] : undefined;
    if (limit !== undefined) {
      if (!allowsOvercommit(name) && compareQuantities(amount, limit) !== 0) {
        yield fieldInvalid(`${field}.requests`, amount, `must be equal to ${name} limit of ${limit}`);
      } else if (compareQuantities(amount, limit) > 0) {
        yield fieldInvalid(`${field}.requests`, amount, `must be less than or equal to ${name} limit of ${limit}`);
      }
    } else if (!allowsOvercommit(name)) {
      yield fieldRequired(`${field}.limits`, 'Limit must be set for non overcommitable resources');
    }
  }
  const all = [...Object.keys(limits), ...Object.keys(requests)];
  if (all.some(isHugePagesResource) && !all.some((name) => name === 'cpu' || name === 'memory')) {
    yield fieldForbidden(field, 'HugePages require cpu or memory');
  }
}

/** Validates the name of a resource that a container requests. */
export function* validateContainerResourceName(name: string, field: string): FieldErrors {
  const messages = isQualifiedName(name);
  yield* invalidWithMessages(messages, name, field);
  if (
    messages.length === 0 &&
    !name.includes('/') &&
    !standardContainerResources.has(name) &&
    !isHugePagesResource(name)
  ) {
    yield fieldInvalid(field, name, 'must be a standard resource type or fully qualified');
    yield fieldInvalid(field, name, 'must be a standard resource for containers');
  } else if (!isNativeResource(name) && !isExtendedResource(name)) {
    yield* asNewerRule([fieldInvalid(field, name, "doesn't follow extended resource name standard")]);
  }
}

function* validateHugePages(name: string, amount: string, field: string): FieldErrors {
  if (!isHugePagesResource(name)) return;
  const size = tryParseQuantity(name.slice('hugepages-'.length));
  const page = typeof size === 'string' ? 0n : size.nano;
  if (page <= 0n || page % 1_000_000_000n !== 0n || parseQuantity(amount).nano % page !== 0n) {
    yield fieldInvalid(field, amount, `${amount} is not positive integer multiple of ${name}`);
  }
}

/** Validates the quantity of a resource in a container, a node or the overhead of a pod. */
export function* validateResourceQuantityValue(name: string, amount: string, field: string): FieldErrors {
  const { nano } = parseQuantity(amount);
  if (nano < 0n) yield fieldInvalid(field, amount, 'must be greater than or equal to 0');
  if ((countedResources.includes(name) || isExtendedResource(name)) && nano % 1_000_000_000n !== 0n)
    yield fieldInvalid(field, amount, 'must be an integer');
}
