import { parseExactJson } from '@wherry/apimachinery';
import { toCompactJson } from '../json.ts';
import type { Unstructured } from './unstructured.ts';

export const lastAppliedAnnotation = 'kubectl.kubernetes.io/last-applied-configuration';

export const clientSideApplyManager = 'kubectl-client-side-apply';
export const serverSideApplyManager = 'kubectl';

export function lastAppliedOf(object: Unstructured): Unstructured | undefined {
  const text = object.metadata.annotations?.[lastAppliedAnnotation];
  return text === undefined ? undefined : (parseExactJson(text) as Unstructured);
}

/** Returns the object with a last-applied-configuration annotation, which contains the object itself. */
export function withLastApplied(object: Unstructured): Unstructured {
  const { [lastAppliedAnnotation]: _, ...others } = object.metadata.annotations ?? {};
  const bare = { ...object, metadata: { ...object.metadata, annotations: others } };
  const note = `${toCompactJson(bare)}\n`;
  return { ...bare, metadata: { ...bare.metadata, annotations: { ...others, [lastAppliedAnnotation]: note } } };
}

/**
 * Returns the object without the last-applied-configuration annotation. `metadata.annotations` is always set, even if
 * it is empty.
 */
export function withoutLastApplied(object: Unstructured): Unstructured {
  const { [lastAppliedAnnotation]: _, ...others } = object.metadata.annotations ?? {};
  return { ...object, metadata: { ...object.metadata, annotations: others } };
}

export function hasLastApplied(object: Unstructured): boolean {
  return object.metadata.annotations?.[lastAppliedAnnotation] !== undefined;
}
