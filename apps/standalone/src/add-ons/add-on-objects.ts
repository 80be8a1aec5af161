import { apiServices, getCondition, localPath, storageClasses, type APIService } from '@wherry/api';
import type { RestClient } from '@wherry/client';
import { apply } from '../kit/apply.ts';
import { waitFor } from '../kit/wait-for.ts';

/** Creates the default StorageClass, unless the cluster has a class, and points the metrics API at the node server. */
export async function applyAddOnObjects(client: RestClient, nodeServer: { port: number; ca: string }): Promise<void> {
  await Promise.all([ensureStorageClass(client), registerMetrics(client, nodeServer)]);
}

async function ensureStorageClass(client: RestClient): Promise<void> {
  const classes = client.resource(storageClasses);
  if ((await classes.list({ limit: 1 })).items.length > 0) return;
  await classes.create({
    metadata: { name: 'local-path', annotations: { 'storageclass.kubernetes.io/is-default-class': 'true' } },
    provisioner: localPath.provisioner,
    volumeBindingMode: 'WaitForFirstConsumer',
  });
}

async function registerMetrics(client: RestClient, { port, ca }: { port: number; ca: string }): Promise<void> {
  const service = { name: 'metrics-server', namespace: 'kube-system' };
  await apply(client, {
    apiVersion: 'v1',
    kind: 'Service',
    metadata: service,
    spec: { type: 'ExternalName', externalName: '127.0.0.1' },
  });
  const priorities = { groupPriorityMinimum: 100, versionPriority: 100 };
  const spec = { group: 'metrics.k8s.io', ...priorities, service: { ...service, port }, caBundle: btoa(ca) };
  await Promise.all(['v1', 'v1beta1'].map((version) => registerApi(client, { ...spec, version })));
}

async function registerApi(client: RestClient, spec: APIService['spec']): Promise<void> {
  const name = `${spec.version}.${spec.group}`;
  await apply(client, { apiVersion: 'apiregistration.k8s.io/v1', kind: 'APIService', metadata: { name }, spec });
  await waitFor(
    client,
    apiServices,
    { name },
    (found) => getCondition(found?.status?.conditions, 'Available')?.status === 'True',
  );
}
