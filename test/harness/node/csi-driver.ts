import { existsSync, mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { clusterRoleBindings, clusterRoles, csiDrivers, csiNodes, serviceAccounts, storageClasses } from '@wherry/api';
import { manifestDocuments } from '@wherry/client/manifests';
import { nodeService } from '@wherry/grpc/kubelet-plugins/csi';
import { controllerService, identityService } from '../../../examples/csi-loop/protocol.ts';
import { eventually } from '../wait.ts';
import type { Cluster } from './cluster.ts';
import { Daemon } from '../daemon.ts';
import { rootDir, type TestNode } from './node.ts';
import { detachLoopDevices } from './loop-devices.ts';
import { type Call, Proxy } from './csi-proxy.ts';

export const driverName = 'loop.csi.example.com';

/** examples/csi-loop in a cluster. Its programs run outside pods, so that tests can kill them. */
export interface Driver {
  readonly pool: string;
  readonly proxy: Proxy;
  /** The driver's process on each node, and the one named `controller`. */
  readonly processes: ReadonlyMap<string, Daemon>;
  readonly sidecars: Daemon;
  /** The calls that came while another step still used the volume. */
  readonly unsafeCalls: readonly string[];
}

export function examplePath(name: string): string {
  return fileURLToPath(new URL(`../../../examples/csi-loop/${name}`, import.meta.url));
}

/** Starts the driver behind a proxy. Resolves when all kubelets have registered it. */
export async function startDriver(cluster: Cluster): Promise<Driver> {
  const { folder, client } = cluster;
  const pool = join(folder, 'pool');
  mkdirSync(pool);
  cluster.defer(() => detachLoopDevices(pool));
  await applyManifest(cluster);
  const unsafeCalls: string[] = [];
  const proxy = new Proxy((call) => unsafeCalls.push(...dangersOf(call, cluster.nodes, pool)));
  cluster.defer(async () => proxy[Symbol.dispose]());
  const command = [process.execPath, examplePath('main.ts'), `--pool-dir=${pool}`];
  const socket = join(folder, 'proxy.sock');
  const ownSocket = join(folder, 'csi.sock');
  await proxy.serve('controller', [identityService, controllerService], socket, ownSocket);
  const controller = new Daemon(join(folder, 'controller.log'), [...command, `--csi-address=${ownSocket}`]).start();
  const sidecars = new Daemon(
    join(folder, 'sidecars.log'),
    [process.execPath, examplePath('sidecars/main.ts'), `--csi-address=${socket}`],
    { KUBECONFIG: await cluster.kubeconfigFor('system:serviceaccount:kube-system:csi-loop') },
  ).start();
  for (const daemon of [controller, sidecars]) cluster.defer(() => daemon.kill());
  const processes = new Map([['controller', controller]]);
  for (const node of cluster.nodes) {
    const endpoint = join(node.folder, 'proxy.sock');
    const own = join(node.folder, 'csi.sock');
    await proxy.serve(node.name, [identityService, nodeService], endpoint, own);
    const flags = [`--node-id=${node.name}`, `--csi-address=${own}`, `--kubelet-registration-path=${endpoint}`];
    processes.set(node.name, node.daemon('driver', [...command, ...flags]).start());
  }
  for (const { name } of cluster.nodes)
    await eventually(`the driver is registered on ${name}`, async () => {
      const { spec } = await client.resource(csiNodes).get(name);
      if (!spec.drivers?.length) throw new Error(`no driver: ${processes.get(name)?.log()}`);
    });
  return { pool, proxy, processes, sidecars, unsafeCalls };
}

/** Creates the objects of the example's manifest, except for its pods. */
export async function applyManifest({ client }: Cluster): Promise<void> {
  for (const resource of [csiDrivers, storageClasses, serviceAccounts, clusterRoles, clusterRoleBindings])
    for (const object of manifestObjects(resource.kind))
      await client.resource(resource as typeof serviceAccounts).create(object as never);
}

export function manifestObjects(kind: string): unknown[] {
  const documents = manifestDocuments(readFileSync(examplePath('manifest.yaml'), 'utf8'), (text) => new Error(text));
  return [...documents].filter((object) => (object as { kind: string }).kind === kind);
}

/** Compares a call with the mounts and the staged disks that the nodes really have. */
function dangersOf({ method, place, volumeId, request }: Call, nodes: readonly TestNode[], pool: string): string[] {
  const staged = nodes.map(({ name }) => name).filter((name) => existsSync(`${pool}/v1/nodes/${name}/${volumeId}`));
  const describe = (state: string): string => `${method} of ${volumeId} while it is ${state}`;
  if (method === 'ControllerUnpublishVolume')
    return staged.filter((name) => name === request.nodeId).map((name) => describe(`staged on ${name}`));
  if (/^(ControllerPublish|NodeStage|NodePublish)Volume$/.test(method))
    return staged.filter((name) => name !== (request.nodeId ?? place)).map((name) => describe(`staged on ${name}`));
  if (method !== 'NodeUnstageVolume') return [];
  const isPublished = (path: string): boolean =>
    (path.startsWith(`${rootDir}/pods/`) || path.includes('/publish/')) && path.includes(`/${volumeId}/`);
  const mounts = nodes.find(({ name }) => name === place)?.mounts() ?? [];
  return mounts.filter(isPublished).map((path) => describe(`published at ${path}`));
}
