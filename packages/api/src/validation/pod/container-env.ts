import {
  canonicalQuantity,
  fieldInvalid,
  fieldNotFound,
  fieldNotSupported,
  fieldRequired,
  isConfigMapKey,
  isDns1123Subdomain,
  isEnvVarName,
  type FieldError,
} from '@wherry/apimachinery';
import type { EnvFromSource, EnvVar, EnvVarSource } from '../../types/core/container.ts';
import type { PodSpec } from '../../types/core/pod.ts';
import type { FileKeySelector, ObjectFieldSelector, ResourceFieldSelector } from '../../types/core/references.ts';
import {
  invalidIf,
  invalidWithMessages,
  validateDns1123Label,
  validateDns1123Subdomain,
  validateQualifiedName,
  validateRequired,
  type FieldErrors,
} from '../rules.ts';
import { asNewerRule } from '../stored-errors.ts';
import { containersWithPaths } from './container-paths.ts';

const envFieldPaths = [
  'metadata.name',
  'metadata.namespace',
  'metadata.uid',
  'spec.nodeName',
  'spec.serviceAccountName',
  'status.hostIP',
  'status.hostIPs',
  'status.podIP',
  'status.podIPs',
];
const resourceFieldPaths = [
  'limits.cpu',
  'limits.ephemeral-storage',
  'limits.memory',
  'requests.cpu',
  'requests.ephemeral-storage',
  'requests.memory',
];
const byteDivisors = ['1', '1k', '1M', '1G', '1T', '1P', '1E', '1Ki', '1Mi', '1Gi', '1Ti', '1Pi', '1Ei'];

export function* validateEnv(variables: readonly EnvVar[], field: string): FieldErrors {
  for (const [index, variable] of variables.entries()) {
    const path = `${field}[${index}]`;
    if (variable.name === '') yield fieldRequired(`${path}.name`);
    else yield* invalidWithMessages(isEnvVarName(variable.name), variable.name, `${path}.name`);
    if (variable.valueFrom !== undefined)
      yield* validateEnvVarValueFrom(variable.valueFrom, variable.value ?? '', `${path}.valueFrom`);
  }
}

function* validateEnvVarValueFrom(source: EnvVarSource, value: string, field: string): FieldErrors {
  if (source.fieldRef !== undefined)
    yield* validateObjectFieldSelector(source.fieldRef, envFieldPaths, `${field}.fieldRef`);
  if (source.resourceFieldRef !== undefined) {
    yield* validateResourceFieldSelector(source.resourceFieldRef, `${field}.resourceFieldRef`, false);
  }
  for (const name of ['configMapKeyRef', 'secretKeyRef'] as const) {
    const reference = source[name];
    if (reference === undefined) continue;
    yield* invalidWithMessages(isDns1123Subdomain(reference.name ?? ''), reference.name ?? '', `${field}.${name}.name`);
    if (reference.key === '') yield fieldRequired(`${field}.${name}.key`);
    else yield* invalidWithMessages(isConfigMapKey(reference.key), reference.key, `${field}.${name}.key`);
  }
  if (source.fileKeyRef !== undefined) {
    yield* validateRequired(source.fileKeyRef.key, `${field}.fileKeyRef.key`);
    yield* validateRequired(source.fileKeyRef.path, `${field}.fileKeyRef.path`);
    yield* validateRequired(source.fileKeyRef.volumeName, `${field}.fileKeyRef.volumeName`);
    yield* asNewerRule(validateFileKeySelector(source.fileKeyRef, `${field}.fileKeyRef`));
  }
  const sources = Object.values(source).filter((part) => part !== undefined).length;
  if (sources === 0) {
    const detail = 'must specify one of: `fieldRef`, `resourceFieldRef`, `configMapKeyRef` or `secretKeyRef`';
    yield fieldInvalid(field, '', detail);
  } else if (value !== '') {
    yield fieldInvalid(field, '', 'may not be specified when `value` is not empty');
  } else if (sources > 1) {
    yield fieldInvalid(field, '', 'may not have more than one field specified at a time');
  }
}

function* validateFileKeySelector({ key, path, volumeName }: FileKeySelector, field: string): FieldErrors {
  if (key !== '') yield* invalidWithMessages(isEnvVarName(key), key, `${field}.key`);
  if (volumeName !== '') yield* validateDns1123Label(volumeName, `${field}.volumeName`);
  yield* invalidIf(path.split('/').includes('..'), `${field}.path`, path, "must not contain '..'");
}

/** Validates that the files from which containers read variables are in volumes of the type emptyDir. */
export function* validateFileKeyVolumes(spec: PodSpec, field: string): FieldErrors {
  const volumes = new Map(spec.volumes?.map((volume) => [volume.name, volume]));
  for (const [{ env = [] }, containerPath] of containersWithPaths(spec, field)) {
    for (const [index, { valueFrom }] of env.entries()) {
      const name = valueFrom?.fileKeyRef?.volumeName;
      if (name === undefined) continue;
      const volume = volumes.get(name);
      const path = `${containerPath}.env[${index}].valueFrom.fileKeyRef.volumeName`;
      if (volume === undefined) yield fieldNotFound(path, name);
      else yield* invalidIf(volume.emptyDir === undefined, path, name, 'referenced volume must be of type emptyDir');
    }
  }
}

/**
 * Validates a `fieldRef`, which refers to one of the pod fields in `paths`, or to a single label or annotation, such as
 * `metadata.labels['app']`.
 */
export function* validateObjectFieldSelector(
  reference: ObjectFieldSelector,
  paths: readonly string[],
  field: string,
): FieldErrors {
  if (!reference.apiVersion) {
    yield fieldRequired(`${field}.apiVersion`);
    return;
  }
  const path = reference.fieldPath;
  if (path === '') {
    yield fieldRequired(`${field}.fieldPath`);
    return;
  }
  if (reference.apiVersion !== 'v1') {
    const detail = `error converting fieldPath: unsupported pod version: ${reference.apiVersion}`;
    yield* asNewerRule([fieldInvalid(`${field}.fieldPath`, path, detail)]);
  }
  const subscript = /^(.+)\['(.*)'\]$/.exec(path);
  if (subscript !== null) {
    const [, base = '', key = ''] = subscript;
    if (base === 'metadata.annotations') yield* validateQualifiedName(key.toLowerCase(), field);
    else if (base === 'metadata.labels') yield* validateQualifiedName(key, field);
    else yield fieldInvalid(field, base, 'does not support subscript');
  } else if (!paths.includes(path)) {
    yield unsupportedFieldPath(path, paths, `${field}.fieldPath`);
  }
}

/**
 * The known fields of pods. If a `fieldRef` does not support one of them, the error message differs from the message
 * for unknown fields.
 */
const podFieldPaths = [
  ...envFieldPaths,
  'metadata.annotations',
  'metadata.labels',
  'spec.restartPolicy',
  'status.phase',
];
function unsupportedFieldPath(path: string, paths: readonly string[], field: string): FieldError {
  if (podFieldPaths.includes(path)) return fieldNotSupported(field, path, paths);
  return fieldInvalid(field, path, `error converting fieldPath: field label not supported: ${path}`);
}

/**
 * Validates a `resourceFieldRef`, which refers to a request or limit of a container. In a volume, it must also contain
 * the name of the container.
 */
export function* validateResourceFieldSelector(
  reference: ResourceFieldSelector,
  field: string,
  inVolume: boolean,
): FieldErrors {
  const { resource } = reference;
  if (inVolume && !reference.containerName) yield fieldRequired(`${field}.containerName`);
  else if (resource === '') yield fieldRequired(`${field}.resource`);
  else if (!resourceFieldPaths.includes(resource) && !/^(requests|limits)\.hugepages-/.test(resource)) {
    yield fieldNotSupported(`${field}.resource`, resource, resourceFieldPaths);
  }
  const divisor = canonicalQuantity(reference.divisor ?? '0');
  if (divisor === '0') return;
  if (/\.cpu$/.test(resource)) {
    if (divisor !== '1m' && divisor !== '1') {
      yield fieldInvalid(
        `${field}.divisor`,
        resource,
        "only divisor's values 1m and 1 are supported with the cpu resource",
      );
    }
  } else if (!byteDivisors.includes(divisor)) {
    const name = resource.endsWith('ephemeral-storage') ? 'local ephemeral storage' : 'memory';
    const detail = `only divisor's values ${byteDivisors.join(', ')} are supported with the ${name} resource`;
    yield fieldInvalid(`${field}.divisor`, resource, detail);
  }
}

export function* validateEnvFrom(sources: readonly EnvFromSource[], field: string): FieldErrors {
  for (const [index, source] of sources.entries()) {
    const path = `${field}[${index}]`;
    if (source.prefix) yield* invalidWithMessages(isEnvVarName(source.prefix), source.prefix, `${path}.prefix`);
    for (const name of ['configMapRef', 'secretRef'] as const) {
      const reference = source[name];
      if (reference === undefined) continue;
      if (!reference.name) yield fieldRequired(`${path}.${name}.name`);
      else yield* validateDns1123Subdomain(reference.name, `${path}.${name}.name`);
    }
    if (source.configMapRef === undefined && source.secretRef === undefined) {
      yield fieldInvalid(field, '', 'must specify one of: `configMapRef` or `secretRef`');
    } else if (source.configMapRef !== undefined && source.secretRef !== undefined) {
      yield fieldInvalid(field, '', 'may not have more than one field specified at a time');
    }
  }
}
