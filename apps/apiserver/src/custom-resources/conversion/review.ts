import { deepEqual, formatFieldErrors, isMap, type JsonMap, type KubeObject } from '@wherry/apimachinery';
import type { ValidationModule } from '../../registry/load-validation.ts';
import { checkReviewResponse } from '../../admission/dynamic/webhooks/webhook-client.ts';

const group = 'apiextensions.k8s.io';
const known = ['v1', 'v1beta1'];

/**
 * Returns the first ConversionReview version that both the webhook and the apiserver support. Throws an Error if there
 * is none.
 */
export function chooseReviewVersion(versions: readonly string[]): string {
  const found = versions.find((version) => known.includes(version));
  if (found === undefined) throw new Error('no supported conversion review versions');
  return found;
}

export function formatConversionReview(
  version: string,
  uid: string,
  apiVersion: string,
  objects: readonly KubeObject[],
): string {
  const request = { uid, desiredAPIVersion: apiVersion, objects };
  return JSON.stringify({ kind: 'ConversionReview', apiVersion: `${group}/${version}`, request });
}

/** Returns the objects of the response, not yet validated. Throws an Error with the reason if there are none. */
export function parseConversionReview(version: string, uid: string, review: unknown): readonly unknown[] {
  const response = isMap(review) ? review['response'] : undefined;
  if (!isMap(review) || !isMap(response)) throw new Error('no response provided');
  if (version !== 'v1beta1') checkReviewResponse(review, response, uid, group, 'ConversionReview');
  const { result, convertedObjects } = response;
  const { status, message } = isMap(result) ? result : {};
  if (status !== 'Success')
    throw new Error(textOf(message) || `response.result.status was '${textOf(status)}', not 'Success'`);
  return Array.isArray(convertedObjects) ? convertedObjects : [];
}

/**
 * Returns the converted object. The webhook can change labels and annotations, but no other metadata. Throws an Error
 * if it is not the same object in the requested version.
 */
export function checkConvertedObject(
  original: KubeObject,
  converted: unknown,
  apiVersion: string,
  rules: ValidationModule,
): KubeObject {
  const object: JsonMap = isMap(converted) ? converted : {};
  const { metadata } = object;
  const got = textOf(object['apiVersion']);
  if (got !== apiVersion) throw new Error(`invalid groupVersion (expected ${apiVersion}, received ${got})`);
  checkSame('kind', original.kind, object['kind']);
  if (!isMap(metadata)) throw new Error('missing metadata in converted object');
  for (const name of ['name', 'namespace', 'uid'] as const)
    checkSame(name === 'uid' ? 'UID' : name, original.metadata[name], metadata[name]);
  const { labels: _labels, annotations: _annotations, ...kept } = original.metadata;
  const labels = textsOf(metadata, 'labels');
  const annotations = textsOf(metadata, 'annotations');
  const errors = [
    // Unchanged labels are valid, because they are stored.
    ...(deepEqual(labels, original.metadata.labels) ? [] : rules.validateLabels(labels, 'metadata.labels')),
    ...(deepEqual(annotations, original.metadata.annotations)
      ? []
      : rules.validateAnnotations(annotations, 'metadata.annotations')),
  ];
  if (errors.length > 0) throw new Error(formatFieldErrors(errors));
  return {
    ...object,
    metadata: { ...kept, ...(labels ? { labels } : {}), ...(annotations ? { annotations } : {}) },
  } as KubeObject;
}

function checkSame(what: string, before: unknown, after: unknown): void {
  const expected = textOf(before);
  const got = textOf(after);
  if (expected !== got) throw new Error(`must have the same ${what}: ${expected} != ${got}`);
}

function textsOf(metadata: JsonMap, field: 'labels' | 'annotations'): Record<string, string> | undefined {
  const texts = metadata[field] ?? undefined;
  if (texts === undefined) return undefined;
  if (!isMap(texts)) throw new Error(`invalid metadata.${field} in converted object`);
  for (const [key, value] of Object.entries(texts))
    if (typeof value !== 'string') throw new Error(`metadata.${field}[${key}] must be a string`);
  return texts as Record<string, string>;
}

function textOf(value: unknown): string {
  return typeof value === 'string' ? value : '';
}
