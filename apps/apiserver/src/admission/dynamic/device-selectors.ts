import type { DeviceClass, DeviceSelector, ResourceClaimTemplate } from '@wherry/api';
import {
  fieldForbidden,
  fieldInvalid,
  fieldTooLong,
  maxFieldErrors,
  type FieldError,
  type KubeObject,
  type Steps,
} from '@wherry/apimachinery';
import {
  anyType,
  boolType,
  CompilationError,
  compileExpression,
  formatType,
  kubernetesEnvironment,
  mapTypeOf,
  stringType,
  type CelType,
} from '@wherry/cel';
import { maxExpressionCost } from '../../schemas/cel/cost-budget.ts';
import { structTypeWithFields } from './cel-environment.ts';

const maxLength = 10 * 1024;

/**
 * The types of the domains and identifiers in the names of device attributes. Cost estimates use their maximum lengths.
 */
const domain: CelType = { ...stringType, maxElements: 63 };
const identifier: CelType = { ...stringType, maxElements: 32 };
const maxEntries = 32;

/**
 * Returns the type of `device.attributes` and `device.capacity`: maps by domain and then by identifier, as in
 * `device.attributes["gpu.example.com"].model`.
 */
function byDomain(value: CelType): CelType {
  const inner: CelType = { ...mapTypeOf(identifier, value), maxElements: maxEntries, field: () => value };
  return { ...mapTypeOf(domain, inner), maxElements: maxEntries };
}

const device = structTypeWithFields('kubernetes.DRADevice', {
  driver: domain,
  allowMultipleAllocations: { ...boolType, maxElements: 1 },
  attributes: byDomain({ ...anyType, maxElements: 64 }),
  capacity: byDomain(kubernetesEnvironment.parse('kubernetes.Quantity')),
});

const environment = kubernetesEnvironment.extend().variable('device', device);

/**
 * Compiles the CEL expressions of device selectors (dynamic resource allocation). Returns errors with upstream's
 * messages. Expressions that `old` contains too are accepted.
 */
export function* deviceSelectorErrors(object: KubeObject, old: KubeObject | undefined): Steps<FieldError[]> {
  const known = new Set(old && selectorsOf(old).map(({ text }) => text));
  const errors: FieldError[] = [];
  for (const { field, text } of selectorsOf(object)) {
    yield;
    if (!known.has(text) && errors.push(...check(field, text)) > maxFieldErrors) break;
  }
  return errors;
}

function check(field: string, text: string): FieldError[] {
  if (Buffer.byteLength(text) > maxLength) return [fieldTooLong(field, maxLength)];
  try {
    const { type, maxCost } = compileExpression(text, environment);
    if (type.kind !== 'bool' && type.kind !== 'any')
      return [fieldInvalid(field, text, `must evaluate to bool or the unknown type, not ${formatType(type)}`)];
    return maxCost() > maxExpressionCost ? [fieldForbidden(field, 'too complex, exceeds cost limit')] : [];
  } catch (error) {
    if (!(error instanceof CompilationError)) throw error;
    return [fieldInvalid(field, text, `compilation failed: ${error.message}`)];
  }
}

interface Selector {
  readonly field: string;
  readonly text: string;
}

type ClaimSpec = ResourceClaimTemplate['spec']['spec'];

/** @param object a DeviceClass, ResourceClaim or ResourceClaimTemplate */
function selectorsOf(object: KubeObject): Selector[] {
  const { spec } = object as { spec?: DeviceClass['spec'] | ClaimSpec | ResourceClaimTemplate['spec'] };
  if (spec === undefined) return [];
  if ('spec' in spec) return claimSelectors(spec.spec, 'spec.spec');
  return 'devices' in spec ? claimSelectors(spec, 'spec') : textsOf((spec as DeviceClass['spec']).selectors, 'spec');
}

function claimSelectors({ devices }: ClaimSpec, path: string): Selector[] {
  return (devices?.requests ?? []).flatMap(({ exactly, firstAvailable = [] }, i) => {
    const at = `${path}.devices.requests[${i}]`;
    return [
      ...textsOf(exactly?.selectors, `${at}.exactly`),
      ...firstAvailable.flatMap(({ selectors }, j) => textsOf(selectors, `${at}.firstAvailable[${j}]`)),
    ];
  });
}

function textsOf(selectors: readonly DeviceSelector[] = [], path: string): Selector[] {
  return selectors.flatMap(({ cel }, i) =>
    cel?.expression ? [{ field: `${path}.selectors[${i}].cel.expression`, text: cel.expression }] : [],
  );
}
