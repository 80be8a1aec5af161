import { mkdtempSync, rmSync } from 'node:fs';
import { totalmem } from 'node:os';
import { deployments, namespaces, nodes, serviceAccounts, services, isNodeReady } from '@wherry/api';
import { poll } from '@wherry/basics';
import { Informer, type RestClient } from '@wherry/client';
import { type ControlPlane, startControlPlane } from '../../harness/control-plane/control-plane.ts';
import { NodesProcess } from './nodes-process.ts';
import { deploymentOf, serviceOf, workloadSizes } from './workloads.ts';

export const daemonNames = ['apiserver', 'controller-manager', 'scheduler'] as const;
export type DaemonName = (typeof daemonNames)[number];

/** The cluster grows in steps. As in upstream's tests of scalability, a step has 100 nodes and a namespace. */
export const nodesOfStep = 100;
export const podsOfStep = workloadSizes.reduce((sum, size) => sum + size, 0);
/** Workloads are created while fewer pods than this are starting, so that the daemons are busy but not far behind. */
const maxStartingPods = 500;
/** The quota of the store follows from this limit. The default is too small for 150,000 pods and their history. */
const maxMemoryMib = Math.min(12_288, Math.floor(totalmem() / 2 ** 21));
export const patience = { timeoutMs: 600_000, intervalMs: 20 };

/** A control plane in its usual processes, with leader election, and simulated nodes in one more process. */
export class LargeCluster implements AsyncDisposable {
  readonly plane: ControlPlane;
  readonly client: RestClient;
  /** The nodes that were not ready at some time. */
  readonly lostNodes = new Set<string>();
  readonly #parts: AsyncDisposableStack;
  readonly #nodes: NodesProcess;
  readonly #availablePods = new Map<string, number>();
  #available = 0;
  #steps = 0;

  private constructor(plane: ControlPlane, kubeconfig: string, parts: AsyncDisposableStack) {
    this.plane = plane;
    this.client = plane.client;
    this.#parts = parts;
    this.#nodes = parts.use(new NodesProcess(kubeconfig));
    this.#watch();
  }

  static async start(isUpstream: boolean): Promise<LargeCluster> {
    await using parts = new AsyncDisposableStack();
    const folder = mkdtempSync('/var/tmp/wherry-bench-cluster-');
    parts.defer(() => rmSync(folder, { recursive: true, force: true }));
    // Upstream's daemons send only 20 or 50 requests a second by default. Wherry's have no such limit.
    const flags = ['--leader-elect=true', ...(isUpstream ? ['--kube-api-qps=5000', '--kube-api-burst=5000'] : [])];
    const place = { isUpstream, folder, address: '127.0.0.1', clusterCidr: '10.0.0.0/8' };
    const apiserverFlags = [`--max-memory-mib=${maxMemoryMib}`];
    const options = { ...place, apiserverFlags, controllerManagerFlags: flags, schedulerFlags: flags };
    const plane = await startControlPlane(options, parts);
    return new LargeCluster(plane, await plane.kubeconfigFor('simulated-nodes', ['system:masters']), parts.move());
  }

  get nodeCount(): number {
    return this.#steps * nodesOfStep;
  }

  get podCount(): number {
    return this.#steps * podsOfStep;
  }

  /** The namespace of the last step. */
  get namespace(): string {
    return `team-${this.#steps}`;
  }

  pidsOf(name: DaemonName): number[] {
    const { apiserver, controllerManager, scheduler } = this.plane;
    if (name === 'apiserver') return apiserver.pids();
    return [name === 'scheduler' ? scheduler.pid : controllerManager.pid];
  }

  /** Adds one step. Resolves when all its pods are available. */
  async grow(): Promise<void> {
    const names = Array.from({ length: nodesOfStep }, (_, index) => `node-${this.nodeCount + index}`);
    await this.#nodes.add(names);
    let wanted = this.podCount;
    this.#steps++;
    const { client, namespace } = this;
    await client.resource(namespaces).create({ metadata: { name: namespace }, spec: {} });
    const hasAccount = async () => (await client.resource(serviceAccounts).list({ namespace })).items.length > 0;
    await this.waitUntil(`${namespace} has a service account`, hasAccount);
    for (const [index, size] of workloadSizes.entries()) {
      await this.#waitForPods(wanted - maxStartingPods);
      const name = `web-${index}`;
      if (index % 2 === 0) await client.resource(services).create(serviceOf(namespace, name));
      await client.resource(deployments).create(deploymentOf(namespace, name, size));
      wanted += size;
    }
    await this.#waitForPods(wanted);
  }

  /** @throws {Error} after ten minutes, or as soon as a process has ended */
  async waitUntil(what: string, isReached: () => boolean | Promise<boolean>): Promise<void> {
    const check = (): boolean | Promise<boolean> => {
      this.checkProcesses();
      return isReached();
    };
    if (!(await poll(check, patience))) throw new Error(`timed out waiting until ${what}`);
  }

  /**
   * Returns how often the controller-manager and the scheduler have lost their leases. A Lease does not show this if
   * the same daemon has acquired it again.
   */
  lostLeases(): number {
    const logs = this.plane.controllerManager.log() + this.plane.scheduler.log();
    return logs.match(/leadership lost|leaderelection lost/gi)?.length ?? 0;
  }

  /**
   * Upstream's daemons exit when they lose their leases. They are started again, as systemd would do.
   * @throws {Error} if a process has ended for another reason
   */
  checkProcesses(): void {
    for (const daemon of [this.plane.controllerManager, this.plane.scheduler]) {
      if (daemon.isRunning) continue;
      const lastLines = daemon.log().slice(-3000);
      if (/leaderelection lost/i.test(lastLines)) daemon.start();
      else throw new Error(`a daemon ended with ${this.podCount} pods:\n${lastLines}`);
    }
    if (!this.#nodes.isRunning) throw new Error('the simulated nodes have ended');
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#parts.disposeAsync();
  }

  #waitForPods(count: number): Promise<void> {
    return this.waitUntil(`${count} pods are available`, () => this.#available >= count);
  }

  #watch(): void {
    const nodeInformer = new Informer(this.client, nodes);
    nodeInformer.addHandler({
      onUpdate: (_, node) => void (isNodeReady(node) || this.lostNodes.add(node.metadata.name)),
    });
    const deploymentInformer = new Informer(this.client, deployments);
    deploymentInformer.addHandler({
      onUpdate: (_, { metadata: { name, uid = '' }, status }) => {
        if (!name.startsWith('web-')) return;
        this.#available += (status?.availableReplicas ?? 0) - (this.#availablePods.get(uid) ?? 0);
        this.#availablePods.set(uid, status?.availableReplicas ?? 0);
      },
    });
    const stop = new AbortController();
    const running = Promise.all([nodeInformer.run(stop.signal), deploymentInformer.run(stop.signal)]);
    this.#parts.defer(async () => {
      stop.abort();
      await running;
    });
  }
}
