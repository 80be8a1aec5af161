import {
  customResourceDefinitions,
  namespaces,
  resources,
  splitApiVersion,
  type CustomResourceDefinition,
} from '@wherry/api';
import type { KubeObject } from '@wherry/apimachinery';
import { generateName } from '@wherry/basics';
import { refOf } from '@wherry/diagnosis';
import type { Source } from '@wherry/rehearsal/request';
import { applyFieldManager } from '@wherry/standalone/for-rehearse';
import { builtInResourceOf } from '../copy/decode-source.ts';
import type { Original } from '../copy/original.ts';
import { hasParameters } from '../copy/select-objects.ts';
import { playUntilRest, type Stage } from './stage.ts';

/** These programs remove the fields that a new manifest lacks, like server-side apply, but record an update. */
const clientSideManagers = new Set(['kubectl-client-side-apply', 'helm']);
const builtInGroups = new Set(['extensions', ...resources.map(({ group }) => group)]);

/** Returns the objects that an installation would apply, each with its namespace. */
export function prepareManifest(objects: readonly KubeObject[], namespace: string, source: Source): KubeObject[] {
  const definitions = [...objects, ...source.objects].filter(isDefinition);
  return objects.filter(isInstalled).map((object) => {
    const isNamespaced =
      builtInResourceOf(object)?.namespaced ??
      definitions.find((one) => defines(one, object))?.spec.scope !== 'Cluster';
    const own = isNamespaced ? object.metadata.namespace || namespace : undefined;
    if (source.onlyNamespace !== undefined && own !== undefined && own !== source.onlyNamespace)
      throw new Error(`the manifest has objects in the namespace ${own}, but only ${source.onlyNamespace} was copied`);
    const { name: given, generateName: prefix } = object.metadata;
    const name = !given && typeof prefix === 'string' ? generateName(prefix) : given;
    return withoutRepeatedVariables({ ...object, metadata: { ...object.metadata, name, namespace: own } });
  });
}

/** Makes the rehearsal the manager of the fields that were applied last, so that the manifest can remove them. */
export function takeOverFields({ objects, manifest }: Original): void {
  for (const { metadata } of manifest.flatMap((object) => objects.find(refOf(object)) ?? [])) {
    const [main] = (metadata.managedFields ?? [])
      .filter(({ subresource }) => !subresource)
      .filter(({ operation, manager = '' }) => operation === 'Apply' || clientSideManagers.has(manager))
      .toSorted((a, b) => JSON.stringify(b).length - JSON.stringify(a).length);
    if (main !== undefined) Object.assign(main, { manager: applyFieldManager, operation: 'Apply' });
  }
}

/** Applies the manifest, and plays until its rollouts end. @throws {Error} if the copy refuses an object */
export async function applyManifest(stage: Stage, signal: AbortSignal): Promise<void> {
  const { cluster, original } = stage;
  const { manifest } = original;
  const custom = manifest.filter(({ apiVersion = '' }) => !builtInGroups.has(splitApiVersion(apiVersion).group));
  const existing = original.objects
    .list(customResourceDefinitions)
    .filter((definition) => custom.some((object) => defines(definition, object)))
    .map((one) => ({ ...one, metadata: { name: one.metadata.name, annotations: one.metadata.annotations } }));
  const lacksDefinitions = original.source.forbidden.includes(customResourceDefinitions.kind);
  const objects = manifest.filter((object) => (custom.includes(object) ? !lacksDefinitions : !isLeftOut(object)));
  const created = missingNamespaces(original).map((name) => ({
    apiVersion: 'v1',
    kind: 'Namespace',
    metadata: { name },
  }));
  try {
    await cluster.apply([...created, ...existing, ...objects].map(withoutConversion), { signal });
  } catch (error) {
    throw new Error(`the copy refuses the manifest: ${(error as Error).message}`, { cause: error });
  }
  await playUntilRest(stage);
}

/** Whether an object would make the apiserver of the copy depend on something that it lacks. */
export function isLeftOut(object: KubeObject): boolean {
  return object.kind === 'APIService' || hasParameters(object);
}

/** `helm template` does not print the namespace that an installation would create. */
export function missingNamespaces({ objects, manifest }: Original): string[] {
  const declared = manifest.filter(({ kind }) => kind === 'Namespace').map(({ metadata }) => metadata.name);
  const used = new Set(manifest.flatMap(({ metadata }) => metadata.namespace ?? []));
  return [...used].filter((name) => !declared.includes(name) && !objects.get(namespaces, name));
}

/** Server-side apply refuses a repeated variable, but kubectl and Helm accept it. The last one counts. */
function withoutRepeatedVariables(object: KubeObject): KubeObject {
  if (builtInResourceOf(object) === undefined) return object;
  const unique = (env: ({ name?: unknown } | null)[]) => [...new Map(env.map((one) => [one?.name, one])).values()];
  return JSON.parse(JSON.stringify(object), (key, value: unknown) =>
    key === 'env' && Array.isArray(value) ? unique(value) : value,
  ) as KubeObject;
}

/** `helm template` also prints the tests of a chart, and the hooks for its removal. */
function isInstalled({ metadata }: KubeObject): boolean {
  const hooks = metadata.annotations?.['helm.sh/hook'];
  return hooks === undefined || /install|upgrade/.test(hooks);
}

function isDefinition(object: KubeObject): object is CustomResourceDefinition {
  return builtInResourceOf(object) === customResourceDefinitions;
}

function defines({ spec }: CustomResourceDefinition, { apiVersion = '', kind }: KubeObject): boolean {
  return spec?.group === splitApiVersion(apiVersion).group && spec.names?.kind === kind;
}

function withoutConversion(object: KubeObject): object {
  return isDefinition(object)
    ? { ...object, spec: { ...object.spec, conversion: undefined }, status: undefined }
    : object;
}
