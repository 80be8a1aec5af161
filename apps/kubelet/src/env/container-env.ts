import type { ConfigMap, Container, FileKeySelector, Pod, Secret } from '@wherry/api';
import type { EnvFileLookup } from './env-file.ts';
import { expandVariables, processBudget } from './expand.ts';
import { fieldValue, resourceValue, type FieldContext } from './field-ref.ts';

/**
 * Functions that find the ConfigMaps, Secrets and files to which the environment variables of a container refer. They
 * return undefined for an object or file that does not exist.
 */
export interface EnvObjects {
  configMap(name: string): ConfigMap | undefined;
  secret(name: string): Secret | undefined;
  readonly file?: EnvFileLookup | undefined;
}

/**
 * Thrown if the value of an environment variable cannot be determined. The status of the container shows the message
 * with the reason CreateContainerConfigError.
 */
export class EnvError extends Error {}

/** Linux also counts a pointer for each variable. */
const pointerBytes = 8;

/** Returns the names of the ConfigMaps and Secrets that the environment variables of a container refer to. */
export function envReferences(container: Container): { configMaps: Set<string>; secrets: Set<string> } {
  const configMaps = new Set<string>();
  const secrets = new Set<string>();
  for (const { configMapRef, secretRef } of container.envFrom ?? []) {
    if (configMapRef?.name) configMaps.add(configMapRef.name);
    if (secretRef?.name) secrets.add(secretRef.name);
  }
  for (const { valueFrom } of container.env ?? []) {
    if (valueFrom?.configMapKeyRef?.name) configMaps.add(valueFrom.configMapKeyRef.name);
    if (valueFrom?.secretKeyRef?.name) secrets.add(valueFrom.secretKeyRef.name);
  }
  return { configMaps, secrets };
}

/**
 * Computes the environment variables of a container: first those for Services, then envFrom, then env. If a name occurs
 * more than once, the last value is used. In env, $(NAME) is replaced with the value of a variable that was defined
 * before.
 * @throws {EnvError} if an object or a key does not exist
 * @throws {TooLargeError} if the variables are too large for a process
 */
export function containerEnv(
  pod: Pod,
  container: Container,
  objects: EnvObjects,
  services: ReadonlyMap<string, string>,
  context: FieldContext,
): Map<string, string> {
  const env = new Map<string, string>();
  const budget = processBudget('the environment variables');
  for (const from of container.envFrom ?? []) {
    for (const [key, value] of variablesFromObject(pod, from, objects)) {
      const name = `${from.prefix ?? ''}${key}`;
      budget.spend(name.length + value.length + pointerBytes);
      env.set(name, value);
    }
  }
  const known = new Map([...services, ...env]);
  for (const variable of container.env ?? []) {
    const value = variable.valueFrom
      ? valueFrom(pod, container, variable, objects, context)
      : expandVariables(variable.value ?? '', known, budget);
    if (value === undefined) continue;
    if (variable.valueFrom) budget.spend(value.length);
    env.set(variable.name, value);
    known.set(variable.name, value);
  }
  return new Map([...services, ...env]);
}

type From = NonNullable<Container['envFrom']>[number];
type Variable = NonNullable<Container['env']>[number];

function variablesFromObject(pod: Pod, from: From, objects: EnvObjects): [string, string][] {
  if (from.configMapRef) {
    const { name = '', optional } = from.configMapRef;
    const found = objects.configMap(name);
    if (found === undefined && !optional) throw new EnvError(`configmap "${name}" not found`);
    return Object.entries(found?.data ?? {});
  }
  if (from.secretRef) {
    const { name = '', optional } = from.secretRef;
    const found = objects.secret(name);
    if (found === undefined && !optional) throw new EnvError(`secret "${name}" not found`);
    return Object.entries(found?.data ?? {}).map(([key, value]) => [key, decode(value)]);
  }
  return [];
}

function valueFrom(
  pod: Pod,
  container: Container,
  { valueFrom: source }: Variable,
  objects: EnvObjects,
  context: FieldContext,
): string | undefined {
  if (source?.fieldRef) return fieldValue(pod, source.fieldRef.fieldPath, context);
  if (source?.resourceFieldRef) {
    const { containerName } = source.resourceFieldRef;
    const all = [...pod.spec.containers, ...(pod.spec.initContainers ?? [])];
    const target = containerName ? all.find((candidate) => candidate.name === containerName) : container;
    if (target === undefined) throw new EnvError(`container ${containerName} not found`);
    return resourceValue(target, source.resourceFieldRef, context);
  }
  if (source?.configMapKeyRef) {
    const { name = '', key, optional } = source.configMapKeyRef;
    const found = objects.configMap(name);
    if (found === undefined && !optional) throw new EnvError(`configmap "${name}" not found`);
    const value = valueOf(found, key);
    if (value === undefined && !optional) throw new EnvError(missingKey(key, 'ConfigMap', pod, name));
    return value;
  }
  if (source?.secretKeyRef) {
    const { name = '', key, optional } = source.secretKeyRef;
    const found = objects.secret(name);
    if (found === undefined && !optional) throw new EnvError(`secret "${name}" not found`);
    const value = valueOf(found, key);
    if (value === undefined && !optional) throw new EnvError(missingKey(key, 'Secret', pod, name));
    return value === undefined ? undefined : decode(value);
  }
  if (source?.fileKeyRef) return fileValue(source.fileKeyRef, objects);
  return undefined;
}

function fileValue({ volumeName, path, key, optional }: FileKeySelector, objects: EnvObjects): string | undefined {
  const file = objects.file?.(volumeName, path);
  if (file === undefined) {
    if (optional) return undefined;
    throw new EnvError("couldn't parse env file");
  }
  const value = file.variables.get(key);
  if (value === undefined && !file.isValid) throw new EnvError("couldn't parse env file");
  if (value) return value;
  if (optional) return undefined;
  throw new EnvError(`environment variable key "${key}" not found in file "${path}"`);
}

/** Returns the value of a key. Names such as `constructor` are ordinary keys. */
function valueOf(object: ConfigMap | Secret | undefined, key: string): string | undefined {
  return Object.hasOwn(object?.data ?? {}, key) ? object?.data?.[key] : undefined;
}

function missingKey(key: string, kind: string, pod: Pod, name: string): string {
  return `couldn't find key ${key} in ${kind} ${pod.metadata.namespace}/${name}`;
}

function decode(base64: string): string {
  return Buffer.from(base64, 'base64').toString();
}
