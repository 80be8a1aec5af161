/** Kubernetes object of any kind. */
export interface Unstructured {
  apiVersion: string;
  kind: string;
  metadata: {
    name?: string;
    namespace?: string;
    generateName?: string;
    uid?: string;
    resourceVersion?: string;
    generation?: number;
    creationTimestamp?: string;
    deletionTimestamp?: string;
    labels?: Record<string, string>;
    annotations?: Record<string, string>;
    ownerReferences?: { apiVersion: string; kind: string; name: string; uid: string; controller?: boolean }[];
    [field: string]: unknown;
  };
  [field: string]: unknown;
}

/** Returns the value at a path of field names, or undefined if it does not exist. */
export function fieldAt(value: unknown, ...path: readonly string[]): unknown {
  let at = value;
  for (const name of path) {
    if (typeof at !== 'object' || at === null || Array.isArray(at)) return undefined;
    at = (at as Record<string, unknown>)[name];
  }
  return at;
}

export function isUnstructured(value: unknown): value is Unstructured {
  return typeof fieldAt(value, 'apiVersion') === 'string' && typeof fieldAt(value, 'kind') === 'string';
}

/** Returns the body with which a saved object is created again. The server refuses one with a resource version. */
export function withoutResourceVersion(object: Unstructured): Unstructured {
  const { resourceVersion: _, ...metadata } = object.metadata;
  return { ...object, metadata };
}
