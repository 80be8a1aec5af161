import { setMaxListeners } from 'node:events';
import { finished } from 'node:stream/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import {
  clusterRoleBindings,
  configMaps,
  deployments,
  leases,
  pods,
  type Resource,
  secrets,
  serviceAccounts,
  services,
} from '@wherry/api';
import { type ClientConfig, formatMicroTime, RestClient } from '@wherry/client';
import { eventually } from '../../harness/wait.ts';

/** The default of controller-runtime. */
const renewalMs = 2_000;
const reopenMs = 1_000;
const builtInKinds: readonly Resource[] = [pods, secrets, configMaps, services, deployments];

/**
 * Starts the requests of an idle operator in Go: it renews a Lease, and watches its own and five built-in kinds in all
 * namespaces. A failed request ends the benchmark, whose figures would be too good without this load.
 */
export async function startOperator(
  admin: ClientConfig,
  namespace: string,
  ownKinds: readonly Resource[],
): Promise<Disposable> {
  const token = await createToken(admin, namespace);
  const client = new RestClient({ ...admin, cert: undefined, key: undefined, token });
  await eventually('the binding is in effect', () => client.resource(leases).list({ namespace }));
  const stop = new AbortController();
  const { signal } = stop;
  setMaxListeners(0, signal);
  const watches = [...builtInKinds, ...ownKinds].map((resource) => keepWatching(client, resource, signal));
  Promise.all([keepLease(client, namespace, signal), ...watches]).catch((error: unknown) => {
    if (!signal.aborted) throw error;
  });
  return {
    [Symbol.dispose]() {
      stop.abort();
      client.close();
    },
  };
}

async function createToken(admin: ClientConfig, namespace: string): Promise<string> {
  await using client = new RestClient(admin);
  await client.resource(clusterRoleBindings).create({
    metadata: { name: namespace },
    roleRef: { apiGroup: 'rbac.authorization.k8s.io', kind: 'ClusterRole', name: 'cluster-admin' },
    subjects: [{ kind: 'ServiceAccount', name: 'default', namespace }],
  });
  const request = { spec: { expirationSeconds: 86_400 } };
  const { status } = await client
    .resource(serviceAccounts)
    .createSubresource<{ status: { token: string } }>('default', 'token', request, { namespace });
  return status.token;
}

async function keepLease(client: RestClient, namespace: string, signal: AbortSignal): Promise<void> {
  const spec = () => ({ holderIdentity: namespace, leaseDurationSeconds: 15, renewTime: formatMicroTime(Date.now()) });
  let lease = await client.resource(leases).create({ metadata: { name: 'leader', namespace }, spec: spec() });
  for (;;) {
    await sleep(renewalMs, undefined, { signal });
    lease = await client.resource(leases).update({ ...lease, spec: spec() }, { signal });
  }
}

async function keepWatching(client: RestClient, resource: Resource, signal: AbortSignal): Promise<void> {
  const path = client.resource(resource).path();
  const query = { watch: 'true', resourceVersion: '0', allowWatchBookmarks: 'true' };
  const accept = resource.custom ? 'application/json' : 'application/vnd.kubernetes.protobuf';
  for (;;) {
    const { body } = await client.stream({ method: 'GET', path, query, accept, signal });
    await finished(body.resume());
    await sleep(reopenMs, undefined, { signal });
  }
}
