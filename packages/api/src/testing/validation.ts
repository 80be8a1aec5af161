import { clone, decode, formatFieldError, type KubeObject } from '@wherry/apimachinery';
import { expect } from 'vitest';
import { applyDefaults } from '../defaults/index.ts';
import type { Resource } from '../resource.ts';
import { validateCreate, validateStatusUpdate, validateUpdate } from '../validation/index.ts';

/** Decodes the JSON strictly and applies defaults, like the apiserver. */
export function decodeWithDefaults(resource: Resource, json: object): KubeObject {
  const { object, errors, strict } = decode<KubeObject>(resource.schema, clone(json));
  expect([...errors, ...strict]).toEqual([]);
  applyDefaults(resource, object);
  return object;
}

export const createErrors = (resource: Resource, json: object): string[] =>
  validateCreate(resource, decodeWithDefaults(resource, json)).map(formatFieldError);
export const updateErrors = (resource: Resource, from: object, to: object): string[] =>
  validateUpdate(resource, decodeWithDefaults(resource, to), decodeWithDefaults(resource, from)).map(formatFieldError);

/** Validates the first status of an object. */
export function statusErrors(resource: Resource, json: object): string[] {
  const { status: _, ...rest } = json as { status?: unknown };
  return validateStatusUpdate(resource, decodeWithDefaults(resource, json), decodeWithDefaults(resource, rest)).map(
    formatFieldError,
  );
}

export const metadata = { name: 'x', namespace: 'default' };
export const container = { name: 'a', image: 'i:1' };
export const podFixture = (more: object): object => ({ metadata, spec: { containers: [container], ...more } });
export const podWithContainer = (more: object): object => ({
  metadata,
  spec: { containers: [{ ...container, ...more }] },
});
export const dns1123LabelMessage =
  "a lowercase RFC 1123 label must consist of lower case alphanumeric characters or '-'";
