import {
  deepEqual,
  fieldForbidden,
  fieldInvalid,
  fieldRequired,
  fieldTooLong,
  isConfigMapKey,
} from '@wherry/apimachinery';
import type { ConfigMap, Secret } from '../../types/core/config.ts';
import { byteLength, validateImmutable } from '../metadata.ts';
import { invalidWithMessages, type FieldErrors } from '../rules.ts';

const maxDataBytes = 1024 * 1024;
const immutableFieldMessage = 'field is immutable when `immutable` is set';

export function* validateConfigMap(map: ConfigMap): FieldErrors {
  const { data = {}, binaryData = {} } = map;
  let bytes = 0;
  for (const [key, value] of Object.entries(data)) {
    yield* invalidWithMessages(isConfigMapKey(key), key, `data[${key}]`);
    if (Object.hasOwn(binaryData, key))
      yield fieldInvalid(`data[${key}]`, key, 'duplicate of key present in binaryData');
    bytes += byteLength(value);
  }
  for (const [key, value] of Object.entries(binaryData)) {
    yield* invalidWithMessages(isConfigMapKey(key), key, `binaryData[${key}]`);
    bytes += base64DecodedLength(value);
  }
  // Upstream prints the field path of the object itself as empty brackets.
  if (bytes > maxDataBytes) yield fieldTooLong('[]', maxDataBytes);
}

export function* validateConfigMapUpdate(map: ConfigMap, old: ConfigMap): FieldErrors {
  yield* validateImmutableData(map, old, ['data', 'binaryData']);
  yield* validateConfigMap(map);
}

export function* validateSecret(object: Secret): FieldErrors {
  let bytes = 0;
  for (const [key, value] of Object.entries(object.data ?? {})) {
    yield* invalidWithMessages(isConfigMapKey(key), key, `data[${key}]`);
    bytes += base64DecodedLength(value);
  }
  if (bytes > maxDataBytes) yield fieldTooLong('data', maxDataBytes);
  yield* validateSecretType(object);
}

export function* validateSecretUpdate(object: Secret, old: Secret): FieldErrors {
  yield* validateImmutable(object.type, old.type, 'type');
  yield* validateImmutableData(object, old, ['data']);
  yield* validateSecret(object);
}

function* validateImmutableData<T extends { immutable?: boolean | undefined }>(
  next: T,
  old: T,
  fields: readonly (keyof T & string)[],
): FieldErrors {
  if (old.immutable !== true) return;
  if (next.immutable !== true) yield fieldForbidden('immutable', immutableFieldMessage);
  for (const field of fields) {
    if (!deepEqual(next[field] ?? {}, old[field] ?? {})) yield fieldForbidden(field, immutableFieldMessage);
  }
}

function* validateSecretType({ type, data = {}, metadata }: Secret): FieldErrors {
  const needs = function* (...keys: string[]): FieldErrors {
    for (const key of keys) if (!Object.hasOwn(data, key)) yield fieldRequired(`data[${key}]`);
  };
  switch (type) {
    case 'kubernetes.io/service-account-token': {
      const key = 'kubernetes.io/service-account.name';
      if (!metadata.annotations?.[key]) yield fieldRequired(`metadata.annotations[${key}]`);
      return;
    }
    case 'kubernetes.io/dockercfg':
      return yield* validateDockerConfig(data, '.dockercfg');
    case 'kubernetes.io/dockerconfigjson':
      return yield* validateDockerConfig(data, '.dockerconfigjson');
    case 'kubernetes.io/basic-auth':
      if (!Object.hasOwn(data, 'username') && !Object.hasOwn(data, 'password')) yield* needs('username', 'password');
      return;
    case 'kubernetes.io/ssh-auth':
      if (!data['ssh-privatekey']) yield fieldRequired('data[ssh-privatekey]');
      return;
    case 'kubernetes.io/tls':
      return yield* needs('tls.crt', 'tls.key');
    default:
      return;
  }
}

function* validateDockerConfig(data: Readonly<Record<string, string>>, key: string): FieldErrors {
  const value = Object.hasOwn(data, key) ? data[key] : undefined;
  if (value === undefined) yield fieldRequired(`data[${key}]`);
  else if (!isBase64JsonObject(value)) {
    yield fieldInvalid(
      `data[${key}]`,
      '<secret contents redacted>',
      'invalid character in the JSON of the configuration',
    );
  }
}

function isBase64JsonObject(base64: string): boolean {
  try {
    const value: unknown = JSON.parse(new TextDecoder().decode(Uint8Array.from(atob(base64), (c) => c.charCodeAt(0))));
    return typeof value === 'object' && !Array.isArray(value);
  } catch (error) {
    if (error instanceof SyntaxError) return false;
    throw error;
  }
}

/** Returns the length that base64-encoded data has after decoding, without decoding it. */
function base64DecodedLength(base64: string): number {
  let padding = 0;
  if (base64.endsWith('==')) padding = 2;
  else if (base64.endsWith('=')) padding = 1;
  return Math.max(0, (base64.length / 4) * 3 - padding);
}
