import { resourceSlices, type Resource } from '@wherry/api';
import { StatusError } from '@wherry/apimachinery';
import { maximal, removeAt, replaceAt, type Json } from './maximal.ts';
import { kindValues, variants } from './maximal-values.ts';

const attempts = 12;
type Cause = { field?: string | undefined; reason?: string | undefined; message?: string | undefined };

const keyOf = ({ group, kind }: Resource): string => `${group}/${kind}`;

/** The number of variants of a kind that together set every field once. */
export function variantsOf(resource: Resource): number {
  return variants[keyOf(resource)] ?? 1;
}

/**
 * An object of a kind with a name and, if the kind has them, a namespace. Its other fields are set as `maximal` says.
 */
export function maximalObject(resource: Resource, variant: number): Json {
  const object = maximal(resource.schema, variant);
  const { kind: _kind, apiVersion: _apiVersion, ...rest } = object;
  const metadata = {
    ...(rest['metadata'] as Json),
    name: `maximal-${resource.group.split('.')[0] || 'core'}-${resource.version}-${variant}`,
    ...(resource.namespaced ? { namespace: 'default' } : {}),
  };
  const result = merged({ ...rest, metadata }, kindValues[keyOf(resource)] ?? {});
  return resource.kind === 'ResourceSlice' ? withValidDevices(result, variant) : result;
}

/** A slice has either devices or counters, and its devices select their nodes only if it does not. */
function withValidDevices(slice: Json, variant: number): Json {
  const spec = slice['spec'] as { devices: Json[]; perDeviceNodeSelection?: boolean };
  if (variant === variantsOf(resourceSlices) - 1) return merged(slice, { spec: { devices: null } });
  const nodeSelector = {
    nodeSelectorTerms: [{ matchFields: [{ key: 'metadata.name', operator: 'In', values: ['n1'] }] }],
  };
  const [device] = spec.devices;
  const devices = Object.entries({ nodeName: 'n1', allNodes: true, nodeSelector }).map(([field, value]) => ({
    ...device,
    name: field.toLowerCase(),
    [field]: value,
  }));
  return merged(slice, { spec: { sharedCounters: null, ...(spec.perDeviceNodeSelection ? { devices } : {}) } });
}

function merged(base: Json, over: Readonly<Json>): Json {
  const result = { ...base };
  for (const [name, value] of Object.entries(over)) {
    const both = isObject(value) && isObject(result[name]);
    if (value === null) delete result[name];
    else result[name] = both ? merged(result[name] as Json, value as Json) : value;
  }
  return result;
}

const isObject = (value: unknown): boolean => typeof value === 'object' && value !== null && !Array.isArray(value);

/**
 * Writes an object. If validation rejects fields, because they exclude each other, they are removed or replaced until
 * the object is accepted. Fields that are removed for every kind must be in the list of known gaps.
 */
export async function accepted<T>(object: Json, write: (object: Json) => Promise<T>): Promise<T> {
  const tried = new Set<string>();
  for (let attempt = 1; ; attempt++) {
    try {
      return await write(object);
    } catch (error) {
      const causes = error instanceof StatusError ? (error.status.details?.causes ?? []) : [];
      // Removes list items from the back, so that the remaining indexes stay valid.
      const found = causes.toSorted((a, b) => backwards(a.field ?? '', b.field ?? ''));
      const changed = found.filter((cause) => yieldTo(object, cause, tried));
      if (changed.length === 0 || attempt === attempts) throw error;
    }
  }
}

/** Replaces the field by the first supported value, or removes it. */
function yieldTo(object: Json, { field = '', reason, message = '' }: Cause, tried: Set<string>): boolean {
  if (reason === 'FieldValueRequired' || field === '' || field === 'metadata.name') return false;
  const supported = /supported values: "([^"]+)"/.exec(message)?.[1];
  if (supported === undefined || tried.has(field)) return removeAt(object, field);
  tried.add(field);
  return replaceAt(object, field, supported) || removeAt(object, field);
}

function backwards(a: string, b: string): number {
  return b.localeCompare(a, 'en', { numeric: true });
}
