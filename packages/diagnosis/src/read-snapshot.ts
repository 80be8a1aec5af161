import type { KubeObject } from '@wherry/apimachinery';
import { ClusterView } from './cluster-view.ts';
import { clusterKinds, namespacedKinds } from './kinds.ts';
import { type IngressProbes, readIngressFacts } from './network/ingress-facts.ts';
import { readDependencies, readRecords } from './reading/dependencies.ts';
import { Lister, onlyMetadata, type Get } from './reading/lister.ts';
import {
  readAllPods,
  readConfiguration,
  readRemaining,
  readServers,
  readStarts,
  readVolumeUsage,
  readVolumes,
} from './reading/details.ts';
import { readLogs, readSettings, removeOutput } from './reading/logs.ts';
import { readRoutes } from './reading/routes.ts';
import type { Snapshot } from './snapshot.ts';

export interface ReadOptions extends IngressProbes {
  /** Default: all namespaces. */
  readonly namespace?: string | undefined;
  /** Further namespaces, such as that of the Service to which a pod connects. */
  readonly otherNamespaces?: readonly string[] | undefined;
  /** The current time of the cluster. */
  readonly nowMs: number;
  /** Whether to read the roles and bindings, for `explainAccess`. */
  readonly withRoles?: boolean | undefined;
  /** Objects of other kinds that should be checked too. */
  readonly objects?: readonly KubeObject[] | undefined;
  /** Whether to read also logs of ready containers, all names of configuration, and the usage of volumes. */
  readonly isThorough?: boolean | undefined;
  /** Whether to read no logs, and to drop the other output of programs. The usage of volumes is read. */
  readonly withoutOutput?: boolean | undefined;
}

/**
 * Lists the objects that the checks need, and then reads details about those that have problems. It reads the values of
 * a Secret only for a pod that fails or to check a certificate, and does not keep them.
 */
export async function readSnapshot(get: Get, options: ReadOptions): Promise<Snapshot> {
  const { namespace, otherNamespaces = [], withRoles = false, isThorough = false, withoutOutput = false } = options;
  const lister = new Lister(get, options);
  const namespaces = namespace === undefined ? [undefined] : [namespace, ...otherNamespaces];
  await Promise.all([
    ...namespaces.map((one) => lister.list(namespacedKinds, one)),
    lister.list(clusterKinds, undefined),
    lister.listIfAllowed(['ReplicationController'], namespace),
    readRoutes(lister, namespace),
    withRoles && lister.list(['Role', 'RoleBinding'], namespace),
    withRoles && lister.list(['ClusterRole', 'ClusterRoleBinding'], undefined),
  ]);
  if (!withRoles) await readDependencies(lister);
  if (withoutOutput) removeOutput(lister.snapshot.objects);
  const view = new ClusterView(lister.snapshot);
  await Promise.all([
    withoutOutput || readLogs(lister, view, options).then(() => readSettings(lister, view)),
    readStarts(lister, view),
    readVolumes(lister, view).then(() => (isThorough || withoutOutput ? readVolumeUsage(lister, view) : undefined)),
    readConfiguration(lister, view),
    readIngresses(lister, view, options),
    readAllPods(lister, view),
    readRemaining(lister, view, namespace),
  ]);
  if (isThorough && namespace !== undefined) await readServers(lister, view, namespace);
  if (isThorough) await lister.listIfAllowed(['ConfigMap', 'Secret'], namespace, onlyMetadata);
  await readRecords(lister, view);
  return lister.snapshot;
}

async function readIngresses(lister: Lister, view: ClusterView, options: ReadOptions): Promise<void> {
  lister.snapshot.ingresses = await readIngressFacts(view, {
    ...options,
    list: (path, selector) => lister.listAll(path, `&fieldSelector=${encodeURIComponent(selector)}`),
    skip: (part) => void lister.snapshot.skipped.push(part),
  });
}
