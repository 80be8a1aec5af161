import type { ConfigMap, DownwardAPIVolumeFile, Pod, Secret, ServiceAccountTokenProjection, Volume } from '@wherry/api';
import { fieldValue, resourceValue, type FieldContext } from '../env/field-ref.ts';
import { SizeBudget } from '../size-budget.ts';
import type { VolumeFiles, VolumeFile } from './disk/atomic-writer.ts';

export interface VolumeObjects {
  configMap(name: string): ConfigMap | undefined;
  secret(name: string): Secret | undefined;
  /**
   * Returns a service account token for a projected volume.
   * @throws {VolumeError} if it could not be requested
   */
  token(projection: ServiceAccountTokenProjection): string;
}

/** Thrown if a volume cannot be set up yet. The message is upstream's. */
export class VolumeError extends Error {}

type Items = readonly { key: string; path: string; mode?: number | undefined }[] | undefined;

/** Returns the names of the ConfigMaps and Secrets in the volumes. */
export function findVolumeReferences(volumes: readonly Volume[]): { configMaps: Set<string>; secrets: Set<string> } {
  const configMaps = new Set<string>();
  const secrets = new Set<string>();
  for (const volume of volumes) {
    if (volume.configMap?.name) configMaps.add(volume.configMap.name);
    if (volume.secret?.secretName) secrets.add(volume.secret.secretName);
    for (const source of volume.projected?.sources ?? []) {
      if (source.configMap?.name) configMaps.add(source.configMap.name);
      if (source.secret?.name) secrets.add(source.secret.name);
    }
  }
  return { configMaps, secrets };
}

/** Creates the budget for the files in all volumes of a pod, which are in the kubelet's memory at the same time. */
export function volumeFilesBudget(): SizeBudget {
  return new SizeBudget('the files in the volumes of the pod', 64);
}

/** Each file takes at least one block of a disk or one page of a tmpfs. */
const minFileBytes = 4096;

type AddFile = (path: string, file: VolumeFile) => void;

/**
 * Returns the files of a configMap, secret, downwardAPI or projected volume, or undefined for other types.
 * @throws {VolumeError} if an object or a key does not exist
 * @throws {TooLargeError} if the files exceed the budget
 */
export function createVolumeFiles(
  pod: Pod,
  volume: Volume,
  objects: VolumeObjects,
  context: FieldContext,
  budget = volumeFilesBudget(),
): VolumeFiles | undefined {
  const files = new Map<string, VolumeFile>();
  const add: AddFile = (path, file) => {
    budget.spend(Math.max(file.data.length, minFileBytes));
    files.set(path, file);
  };
  if (volume.configMap) {
    const { name = '', items, optional, defaultMode = 0o644 } = volume.configMap;
    addConfigMap(add, pod, objects.configMap(name), { name, items, optional }, defaultMode);
  } else if (volume.secret) {
    const { secretName: name = '', items, optional, defaultMode = 0o644 } = volume.secret;
    addSecret(add, pod, objects.secret(name), { name, items, optional }, defaultMode);
  } else if (volume.downwardAPI) {
    addDownward(add, pod, volume.downwardAPI.items ?? [], volume.downwardAPI.defaultMode ?? 0o644, context);
  } else if (volume.projected) {
    const mode = volume.projected.defaultMode ?? 0o644;
    for (const source of volume.projected.sources ?? []) {
      if (source.configMap) {
        addConfigMap(add, pod, objects.configMap(source.configMap.name ?? ''), source.configMap, mode);
      } else if (source.secret) addSecret(add, pod, objects.secret(source.secret.name ?? ''), source.secret, mode);
      else if (source.downwardAPI) addDownward(add, pod, source.downwardAPI.items ?? [], mode, context);
      else if (source.serviceAccountToken) {
        const data = Buffer.from(objects.token(source.serviceAccountToken));
        add(source.serviceAccountToken.path, { data, ...tokenPermissions(pod, mode) });
      }
    }
  } else return undefined;
  return files;
}

/**
 * Returns the mode and the owner of a token file. If all containers of the pod run as the same user, only that user can
 * read the token.
 */
function tokenPermissions({ spec }: Pod, mode: number): { mode: number; user: number | undefined } {
  const user = commonUser(spec);
  return { mode: user !== undefined || spec.securityContext?.fsGroup !== undefined ? 0o600 : mode, user };
}

/** Returns the uid that all containers run as, or undefined if they differ. */
function commonUser(spec: Pod['spec']): number | undefined {
  const containers = [...(spec.initContainers ?? []), ...spec.containers];
  const users = new Set(
    containers.map(({ securityContext }) => securityContext?.runAsUser ?? spec.securityContext?.runAsUser),
  );
  return users.size === 1 ? [...users][0] : undefined;
}

interface Reference {
  readonly name?: string | undefined;
  readonly items?: Items;
  readonly optional?: boolean | undefined;
}

function addConfigMap(add: AddFile, pod: Pod, found: ConfigMap | undefined, reference: Reference, mode: number): void {
  if (found === undefined) return failUnlessOptional('configmap', reference);
  const content = { text: found.data ?? {}, base64: found.binaryData ?? {} };
  addEntries(add, content, reference, mode, 'configmap references non-existent config key');
}

function addSecret(add: AddFile, pod: Pod, found: Secret | undefined, reference: Reference, mode: number): void {
  if (found === undefined) return failUnlessOptional('secret', reference);
  addEntries(add, { text: {}, base64: found.data ?? {} }, reference, mode, 'references non-existent secret key');
}

function failUnlessOptional(kind: string, { name, optional }: Reference): void {
  if (!optional) throw new VolumeError(`${kind} "${name}" not found`);
}

function addEntries(
  add: AddFile,
  { text, base64 }: Record<'text' | 'base64', Readonly<Record<string, string>>>,
  { items, optional }: Reference,
  defaultMode: number,
  message: string,
): void {
  const wanted: Items = items?.length ? items : Object.keys({ ...text, ...base64 }).map((key) => ({ key, path: key }));
  for (const { key, path, mode = defaultMode } of wanted) {
    if (Object.hasOwn(base64, key)) add(path, { data: Buffer.from(base64[key] ?? '', 'base64'), mode });
    else if (Object.hasOwn(text, key)) add(path, { data: Buffer.from(text[key] ?? ''), mode });
    else if (!optional) throw new VolumeError(`${message}: ${key}`);
  }
}

function addDownward(
  add: AddFile,
  pod: Pod,
  items: readonly DownwardAPIVolumeFile[],
  defaultMode: number,
  context: FieldContext,
): void {
  for (const item of items) {
    let text = '';
    if (item.fieldRef) text = fieldValue(pod, item.fieldRef.fieldPath, context);
    else if (item.resourceFieldRef) {
      const { containerName } = item.resourceFieldRef;
      const container = [...pod.spec.containers, ...(pod.spec.initContainers ?? [])].find(
        (candidate) => candidate.name === containerName,
      );
      if (container === undefined) throw new VolumeError(`container ${containerName} not found`);
      text = resourceValue(container, item.resourceFieldRef, context);
    }
    add(item.path, { data: Buffer.from(text), mode: item.mode ?? defaultMode });
  }
}
