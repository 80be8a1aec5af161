import { customResourceDefinitions, splitApiVersion, type CustomResourceDefinition } from '@wherry/api';
import type { KubeObject } from '@wherry/apimachinery';
import { refOf } from '@wherry/diagnosis';
import type { Source } from '@wherry/rehearsal/request';
import { applyFieldManager } from '../../kit/apply.ts';
import { builtInResourceOf } from '../copy/decode-source.ts';
import type { Original } from '../copy/original.ts';
import { hasParameters } from '../copy/select-objects.ts';
import { playUntilRest, type Stage } from './stage.ts';

/** These programs remove the fields that a new manifest lacks, like server-side apply, but record an update. */
const clientSideManagers = new Set(['kubectl-client-side-apply', 'helm']);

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
    return { ...object, metadata: { ...object.metadata, namespace: own } };
  });
}

/** Makes the rehearsal the manager of the fields that were applied last, so that the manifest can remove them. */
export function takeOverFields({ objects }: Original, manifest: readonly KubeObject[]): void {
  for (const { metadata } of manifest.flatMap((object) => objects.find(refOf(object)) ?? [])) {
    const [main] = (metadata.managedFields ?? [])
      .filter(({ subresource }) => !subresource)
      .filter(({ operation, manager = '' }) => operation === 'Apply' || clientSideManagers.has(manager))
      .toSorted((a, b) => JSON.stringify(b).length - JSON.stringify(a).length);
    if (main !== undefined) Object.assign(main, { manager: applyFieldManager, operation: 'Apply' });
  }
}

/** Applies the manifest, and plays until its rollouts end. @throws {Error} if the copy refuses an object */
export async function applyManifest(stage: Stage): Promise<void> {
  const { cluster, original, manifest } = stage;
  const custom = manifest.filter((object) => builtInResourceOf(object) === undefined);
  const existing = original.objects
    .list(customResourceDefinitions)
    .filter((definition) => custom.some((object) => defines(definition, object)))
    .map((one) => ({ ...one, metadata: { name: one.metadata.name, annotations: one.metadata.annotations } }));
  const lacksDefinitions = original.source.forbidden.includes(customResourceDefinitions.kind);
  const objects = manifest.filter((object) => {
    if (custom.includes(object)) return !lacksDefinitions;
    return object.kind !== 'APIService' && !hasParameters(object);
  });
  try {
    await cluster.apply([...existing, ...objects].map(withoutConversion));
  } catch (error) {
    throw new Error(`the copy refuses the manifest: ${(error as Error).message}`, { cause: error });
  }
  await playUntilRest(stage);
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
