import { join } from 'node:path';
import { readTextFileSync, writeFileAtomicallySync } from '@wherry/basics';
import { loadKubeconfig, RestClient } from '@wherry/client';
import { CliError } from '@wherry/command-line';
import { parse, stringify } from 'yaml';
import { apiPort } from '../../config/cluster-configuration.ts';
import { httpsUrl } from '../../config/host.ts';
import { lockFile } from '../../host/files/host-lock.ts';
import { mastersKubeconfig } from '../../host/kubeconfigs/admin-files.ts';
import { contextOfCluster, type KubeconfigFile } from '../../host/kubeconfigs/kubeconfigs.ts';
import type { KubeconfigSource } from '../../host/kubeconfigs/user-kubeconfig.ts';
import { namedClustersRunFolder } from '../../host/paths.ts';
import { ip, run } from '../virtual-hosts/commands.ts';
import type { Fabric } from '../virtual-hosts/fabric.ts';
import { fabricOf } from './cluster-network.ts';
import { clusterFolder, type ClusterRecord, type NodeRecord } from './cluster-record.ts';
import { LocalNode } from './local-node.ts';

/** The number of the address at which the machine reaches the API. */
const apiNumber = 250;

/**
 * A cluster of `wherry up --name`.
 *
 * Stock clients know only one server, so the API has an address of its own. All control planes have it on their loopback
 * device, and a route of the machine selects one of them.
 */
export class NamedCluster {
  readonly record: ClusterRecord;
  readonly fabric: Fabric;

  constructor(record: ClusterRecord) {
    this.record = record;
    this.fabric = fabricOf(record);
  }

  get apiAddress(): string {
    return this.fabric.address(apiNumber);
  }

  get apiUrl(): string {
    return httpsUrl(this.apiAddress, apiPort);
  }

  node({ number }: Pick<NodeRecord, 'number'>): LocalNode {
    return new LocalNode(this.record.name, number, this.fabric);
  }

  async startNode(record: NodeRecord): Promise<void> {
    const node = this.node(record);
    await node.start();
    if (record.role === 'control-plane')
      await ip(this.fabric.enter(node.number), [`address replace ${this.apiAddress}/32 dev lo`]);
  }

  /**
   * Routes the address of the API to a control plane that is running and connected, and returns that node. The route
   * changes only if it must, because a change resets the connections of clients.
   */
  async routeApi(): Promise<LocalNode | undefined> {
    return await this.routeApiAmong(await this.runningPlanes());
  }

  async routeApiAmong(running: readonly LocalNode[]): Promise<LocalNode | undefined> {
    const routes = JSON.parse(await run(['ip', '-json', 'route', 'show', this.apiAddress])) as { gateway?: string }[];
    const chosen = running.find(({ address }) => address === routes[0]?.gateway) ?? running[0];
    if (chosen !== undefined) await ip([], [`route replace ${this.apiAddress} via ${chosen.address}`]);
    return chosen;
  }

  async runningPlanes(except?: NodeRecord): Promise<LocalNode[]> {
    const planes = this.record.nodes.filter((one) => one.role === 'control-plane' && one.hasJoined && one !== except);
    const running: LocalNode[] = [];
    for (const node of planes.map((one) => this.node(one))) if ((await node.state()) === 'running') running.push(node);
    return running;
  }

  /** Like `routeApi`. @throws {CliError} if no control plane is running */
  async requireControlPlane(): Promise<LocalNode> {
    const plane = await this.routeApi();
    if (plane !== undefined) return plane;
    const { name } = this.record;
    throw new CliError(`no control plane of the cluster ${name} is running; start it with "wherry up --name ${name}"`);
  }

  adminClient(plane: LocalNode): RestClient {
    return new RestClient({
      ...loadKubeconfig({ path: mastersKubeconfig(plane.paths) }).config,
      servers: [this.apiUrl],
    });
  }

  /** Writes the kubeconfig for the machine, from the current one of a control plane. */
  writeKubeconfig(plane: LocalNode): void {
    const { context: name, adminKubeconfig } = kubeconfigOf(this.record.name);
    const { clusters, users } = parse(readTextFileSync(plane.paths.adminKubeconfig)) as KubeconfigFile;
    const { extensions: _, ...cluster } = (clusters?.[0]?.['cluster'] ?? {}) as Record<string, unknown>;
    const file: KubeconfigFile = {
      apiVersion: 'v1',
      kind: 'Config',
      clusters: [{ name, cluster: { ...cluster, server: this.apiUrl } }],
      users: [{ ...users?.[0], name }],
      contexts: [{ name, context: { cluster: name, user: name } }],
      'current-context': name,
    };
    writeFileAtomicallySync(adminKubeconfig, stringify(file, { lineWidth: 0 }));
  }
}

export function kubeconfigOf(name: string): Required<KubeconfigSource> {
  const config = clusterFolder(name);
  return { config, adminKubeconfig: join(config, 'admin.kubeconfig'), context: contextOfCluster(name) };
}

/** Keeps other commands from changing a cluster until the result is disposed. */
export function lockCluster(name: string): Promise<Disposable> {
  return lockFile(`${namedClustersRunFolder}-${name}.lock`, `the cluster ${name}`);
}
