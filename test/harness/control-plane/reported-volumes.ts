import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import type { ServerResponse } from 'node:http';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { localPath, volumeAnnotations, type VolumeFolder } from '@wherry/api';
import type { RestClient } from '@wherry/client';
import { startTestApiserver } from './cluster-fixture.ts';
import { writeKubeconfig } from './write-kubeconfig.ts';

/** An apiserver whose kubelets only report the folders of volumes. */
export interface ReportedVolumes extends AsyncDisposable {
  readonly folder: string;
  readonly kubeconfig: string;
  /** `answer` is read for each request, so a test can change it. */
  addNode(name: string, answer: unknown[] | ((response: ServerResponse) => void), status?: object): Promise<void>;
  /** Adds a bound claim of 1Gi in the namespace default. A `source` that is a node's name means local-path. */
  addClaim(name: string, source: string | object): Promise<void>;
}

/** Returns the report about the volume of `addClaim`. By default, its files take 512Mi, and the disk has 40Gi free. */
export function folderOf(name: string, fields: Partial<VolumeFolder> = {}): VolumeFolder {
  return {
    volume: name,
    claim: `default/${name}`,
    path: `/data/${name}`,
    role: 'current',
    isMissing: false,
    usedBytes: 2 ** 29,
    countTime: new Date().toISOString(),
    capacityBytes: 100 * 2 ** 30,
    availableBytes: 40 * 2 ** 30,
    freeBytes: 40 * 2 ** 30,
    ...fields,
  };
}

export async function startReportedVolumes(): Promise<ReportedVolumes> {
  const resources = new AsyncDisposableStack();
  const cluster = await startTestApiserver();
  resources.defer(() => cluster.close());
  const folder = await mkdtemp(join(tmpdir(), 'wherry-volumes-'));
  resources.defer(() => rm(folder, { recursive: true }));
  const kubeconfig = join(folder, 'config');
  await writeKubeconfig(kubeconfig, cluster.config);
  return {
    folder,
    kubeconfig,
    async addNode(name, answer, status) {
      const server = createServer(cluster.serving, (_, response) => {
        if (typeof answer === 'function') answer(response);
        else response.setHeader('content-type', 'application/json').end(JSON.stringify(answer));
      });
      await once(server.listen(0, '127.0.0.1'), 'listening');
      resources.defer(() => server.close().closeAllConnections());
      const addresses = [{ type: 'InternalIP', address: '127.0.0.1' }];
      const daemonEndpoints = { kubeletEndpoint: { Port: (server.address() as AddressInfo).port } };
      await create(cluster.client, 'nodes', {
        metadata: { name },
        spec: {},
        status: { addresses, daemonEndpoints, ...status },
      });
    },
    addClaim: (name, source) => addClaim(cluster.client, name, source),
    [Symbol.asyncDispose]: () => resources.disposeAsync(),
  };
}

async function addClaim(client: RestClient, name: string, source: string | object): Promise<void> {
  const isLocalPath = typeof source === 'string';
  const annotations = isLocalPath
    ? { [volumeAnnotations.provisionedBy]: localPath.provisioner, [volumeAnnotations.selectedNode]: source }
    : {};
  const size = { storage: '1Gi' };
  const common = { accessModes: ['ReadWriteOnce'], storageClassName: 'disk' };
  const location = isLocalPath ? { hostPath: { path: `/data/${name}` } } : source;
  const { uid } = await create(client, 'namespaces/default/persistentvolumeclaims', {
    metadata: { name },
    spec: { ...common, volumeName: name, resources: { requests: size } },
    status: { phase: 'Bound', capacity: size },
  });
  await create(client, 'persistentvolumes', {
    metadata: { name, annotations },
    spec: { ...common, ...location, capacity: size, claimRef: { namespace: 'default', name, uid } },
    status: { phase: 'Bound' },
  });
}

async function create(
  client: RestClient,
  collection: string,
  { status, ...body }: { metadata: { name: string; annotations?: object }; spec: object; status: object },
): Promise<{ uid: string }> {
  const { metadata } = await client.request<{ metadata: { uid: string } }>({
    method: 'POST',
    path: `/api/v1/${collection}`,
    body,
  });
  const path = `/api/v1/${collection}/${body.metadata.name}/status`;
  await client.request({ method: 'PATCH', path, contentType: 'application/merge-patch+json', body: { status } });
  return metadata;
}
