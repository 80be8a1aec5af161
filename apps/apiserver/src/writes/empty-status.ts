import { decode, type KubeObject } from '@wherry/apimachinery';
import type { Served } from '../registry/served.ts';

/** Adds the status that Go encodes for a built-in object without one. A JSON patch needs it to add a field. */
export function ensureStatus({ resource, strategy }: Served, object: KubeObject & { status?: unknown }): void {
  const schema = resource.schema.fields['status']?.schema;
  if (strategy.hasStatus && !resource.custom && schema?.type === 'object') object.status ??= decode(schema, {}).object;
}
