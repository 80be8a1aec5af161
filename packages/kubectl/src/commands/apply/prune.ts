import { CliError, isStatusReason, type Session } from '@wherry/command-line';
import { type ApiResource, apiVersionOf, resourcePath } from '../../resources/api-resource.ts';
import { type ResourceInfo, listObjects } from '../../resources/read-objects.ts';
import type { Unstructured } from '../../resources/unstructured.ts';
import type { DryRun } from '../../resources/write-options.ts';
import { hasLastApplied } from '../../resources/last-applied.ts';

/** Kinds that --prune deletes if there is no --prune-allowlist, as `group/version/kind`. */
const defaultKinds = [
  '/v1/ConfigMap',
  '/v1/Endpoints',
  '/v1/Namespace',
  '/v1/PersistentVolumeClaim',
  '/v1/PersistentVolume',
  '/v1/Pod',
  '/v1/ReplicationController',
  '/v1/Secret',
  '/v1/Service',
  'batch/v1/Job',
  'batch/v1/CronJob',
  'networking.k8s.io/v1/Ingress',
  'apps/v1/DaemonSet',
  'apps/v1/Deployment',
  'apps/v1/ReplicaSet',
  'apps/v1/StatefulSet',
];

export interface PruneOptions {
  readonly selector: string;
  readonly dryRun: DryRun;
  readonly propagationPolicy: string;
  readonly gracePeriodSeconds: number;
}

export interface PrunedObject {
  readonly info: ResourceInfo;
  readonly object: Unstructured;
}

/**
 * Returns the resources of --prune-allowlist, which contains `group/version/kind`. The core group is `core` or empty.
 */
export function resolvePruneAllowlist(
  resources: readonly ApiResource[],
  allowlist: readonly string[],
): readonly ApiResource[] {
  return (allowlist.length > 0 ? allowlist : defaultKinds).map((entry) => {
    const [group = '', version, kind, ...rest] = entry.split('/');
    if (version === undefined || kind === undefined || rest.length > 0) {
      throw new CliError(`invalid GroupVersionKind format: ${entry}, please follow <group/version/kind>`);
    }
    const apiVersion = apiVersionOf({ group: group === 'core' ? '' : group, version });
    const found = resources.find((r) => r.kind === kind && apiVersionOf(r) === apiVersion);
    if (!found)
      throw new CliError(`no matches for kind ${JSON.stringify(kind)} in version ${JSON.stringify(apiVersion)}`);
    return found;
  });
}

/** Deletes objects that match the selector and were created by `apply`, but are not in the current manifests. */
export async function prune(
  session: Session,
  kinds: readonly ApiResource[],
  applied: { readonly uids: ReadonlySet<string>; readonly namespaces: ReadonlySet<string> },
  options: PruneOptions,
  pruned: (what: PrunedObject) => void,
): Promise<void> {
  for (const namespace of applied.namespaces) {
    for (const resource of kinds) {
      if (resource.namespaced) await pruneIn(resource, namespace);
    }
  }
  for (const resource of kinds) if (!resource.namespaced) await pruneIn(resource, undefined);

  async function pruneIn(resource: ApiResource, namespace: string | undefined): Promise<void> {
    for (const object of await listObjects(session, resource, { namespace, selector: options.selector })) {
      const { name = '', uid = '' } = object.metadata;
      if (!hasLastApplied(object) || applied.uids.has(uid)) continue;
      if (options.dryRun !== 'client') await remove(resource, namespace, name);
      pruned({ info: { resource, namespace, name, source: '' }, object });
    }
  }

  async function remove(resource: ApiResource, namespace: string | undefined, name: string): Promise<void> {
    const { gracePeriodSeconds, propagationPolicy } = options;
    try {
      await session.request({
        method: 'DELETE',
        path: resourcePath(resource, namespace, name),
        query: options.dryRun === 'server' ? { dryRun: 'All' } : {},
        body: {
          apiVersion: 'v1',
          kind: 'DeleteOptions',
          propagationPolicy,
          ...(gracePeriodSeconds >= 0 ? { gracePeriodSeconds } : {}),
        },
      });
    } catch (error) {
      // Another client has already deleted the object.
      if (!isStatusReason(error, 'NotFound')) throw error;
    }
  }
}
