import type { CustomResourceDefinition } from '@wherry/api';
import type { KubeObject, StoreIdentity } from '@wherry/apimachinery';
import type { Get } from '@wherry/diagnosis';
import { codeOf, findScope, listAll, parallelLists } from './list-objects.ts';
import { graphKinds, listedKinds } from './listed-kinds.ts';
import type { Source } from './request.ts';
import { withoutValues } from './without-values.ts';

export { manifestWithoutValues } from './without-values.ts';

export interface SourceOptions {
  /** The namespace to read if the user may not list the pods of all. */
  readonly namespace: string;
  /** The current time of the cluster. */
  readonly nowMs: number;
  /** The objects that will be applied. They need the managed fields of existing objects, and their definitions. */
  readonly manifest?: readonly KubeObject[] | undefined;
}

/** Preventions change objects of these kinds, so they need the managers of the fields. */
const advisedKinds = new Set([
  'Deployment',
  'StatefulSet',
  'DaemonSet',
  'ReplicationController',
  'Job',
  'CronJob',
  'PodDisruptionBudget',
  'HorizontalPodAutoscaler',
  'ResourceQuota',
]);

/** Lists the objects that a rehearsal needs. @throws {Error} if pods may not be listed, or a request fails */
export async function readSource(get: Get, { namespace, nowMs, manifest = [] }: SourceOptions): Promise<Source> {
  const { store, compiler } = (await get('/version?store=true')) as { store?: StoreIdentity; compiler?: string };
  const onlyNamespace = await findScope(get, namespace);
  const applied = new Set(manifest.map(({ kind, metadata }) => `${kind}/${metadata.name}`));
  const appliedKinds = new Set(manifest.map(({ kind }) => kind));
  const waiting = [...listedKinds, ...graphKinds];
  const objects: KubeObject[] = [];
  const forbidden: string[] = [];
  const listNext = async (): Promise<void> => {
    for (let listed = waiting.shift(); listed !== undefined; listed = waiting.shift()) {
      try {
        for await (const object of listAll(get, listed, onlyNamespace)) {
          const isApplied = applied.has(`${object.kind}/${object.metadata.name}`);
          if (!isApplied && !advisedKinds.has(listed.kind)) delete object.metadata.managedFields;
          if (listed.kind === 'CustomResourceDefinition')
            dropUnusedSchemas(object as CustomResourceDefinition, appliedKinds);
          objects.push(withoutValues(object));
        }
      } catch (error) {
        if (codeOf(error) === 403 && listed.kind !== 'Pod') forbidden.push(listed.kind);
        // An older server lacks some kinds.
        else if (codeOf(error) !== 404) {
          waiting.length = 0;
          throw new Error(`cannot list ${listed.plural}: ${(error as Error).message}`, { cause: error });
        }
      }
    }
  };
  await Promise.all(Array.from({ length: parallelLists }, listNext));
  // A simulated cluster may be ahead of the time in its responses.
  const newestMs = objects.reduce(
    (ms, { metadata }) => Math.max(ms, Date.parse(metadata.creationTimestamp ?? '') || 0),
    nowMs,
  );
  return {
    nowMs: newestMs,
    isWherry: compiler === 'node',
    objects,
    forbidden: forbidden.toSorted(),
    onlyNamespace,
    storeMembers: store?.members,
  };
}

function dropUnusedSchemas({ metadata, spec }: CustomResourceDefinition, appliedKinds: ReadonlySet<unknown>): void {
  if (appliedKinds.has(spec.names.kind)) return;
  // The annotation of `kubectl apply` contains the schemas too.
  delete metadata.annotations;
  for (const version of spec.versions) delete version.schema;
}
