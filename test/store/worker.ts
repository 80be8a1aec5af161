import { mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ensureLeafCertificate, type KeyPair } from '@wherry/pki';
import { requireHostRuntime } from '../../apps/wherry/src/runtimes/open-runtime.ts';
import { buildDemoImage } from '../../apps/wherry/src/add-ons/images/demo.ts';
import { writeKubeconfig } from '../harness/control-plane/write-kubeconfig.ts';
import { Daemon } from '../harness/daemon.ts';
import { Host } from '../harness/hosts/host.ts';
import { mainFileOf } from '../harness/programs.ts';
import type { StoreCluster } from '../harness/store/store-cluster.ts';

const podCidr = '10.244.0.0/16';
const nodeName = 'worker';

/**
 * All parts of a cluster except the apiservers, on a host without faults: a Docker engine, a kubelet and kube-proxy,
 * and two controller-managers and schedulers, of which one is the leader.
 */
export class Worker implements AsyncDisposable {
  readonly #cluster: StoreCluster;
  readonly #host: Host;
  readonly #folder: string;
  readonly #ca: KeyPair;
  readonly daemons = new Map<string, Daemon>();
  /** Path of the administrator's kubeconfig. */
  kubeconfig = '';

  /** @param host index of a host in the cluster that is not a member. The worker uses its network */
  constructor(cluster: StoreCluster, host: number) {
    this.#cluster = cluster;
    this.#folder = join(cluster.folder, 'worker');
    mkdirSync(this.#folder);
    const read = (name: string): string => readFileSync(join(cluster.folder, 'pki', name), 'utf8');
    this.#ca = { cert: read('ca.crt'), key: read('ca.key') };
    this.#host = new Host(cluster.fabric, host + 1, nodeName, this.#folder);
  }

  async start(): Promise<void> {
    await this.#host.start();
    const runtime = await requireHostRuntime(this.#host.engine.endpoint);
    await buildDemoImage(runtime);
    this.kubeconfig = await this.#kubeconfig('admin', 'kubernetes-admin', ['system:masters']);
    for (const copy of [0, 1]) await this.#controllers(copy);
    await this.#node();
    for (const daemon of this.daemons.values()) daemon.start();
  }

  /** Returns the ids of running containers whose pod names begin with `prefix`, including sandboxes. */
  async containers(prefix: string): Promise<string[]> {
    const running = await this.#host.engine.docker.listContainers();
    return running
      .filter(({ Labels }) => Labels['io.kubernetes.pod.name']?.startsWith(prefix))
      .map(({ Id }) => Id)
      .toSorted();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#host.powerOff();
  }

  async #controllers(copy: number): Promise<void> {
    const pki = (name: string): string => join(this.#cluster.folder, 'pki', name);
    const suffix = copy === 0 ? '' : `-${copy + 1}`;
    this.#daemon(`controller-manager${suffix}`, 'controller-manager', [
      `--kubeconfig=${await this.#kubeconfig('controller-manager', 'system:kube-controller-manager')}`,
      `--root-ca-file=${pki('ca.crt')}`,
      `--service-account-private-key-file=${pki('sa.key')}`,
      `--cluster-signing-cert-file=${pki('ca.crt')}`,
      `--cluster-signing-key-file=${pki('ca.key')}`,
      `--cluster-cidr=${podCidr}`,
      '--leader-elect=true',
      `--secure-port=${10_257 + 100 * copy}`,
    ]);
    this.#daemon(`scheduler${suffix}`, 'scheduler', [
      `--kubeconfig=${await this.#kubeconfig('scheduler', 'system:kube-scheduler')}`,
      '--leader-elect=true',
      `--secure-port=${10_259 + 100 * copy}`,
    ]);
  }

  async #node(): Promise<void> {
    this.#daemon('kubelet', 'kubelet', [
      `--kubeconfig=${await this.#kubeconfig('kubelet', `system:node:${nodeName}`, ['system:nodes'])}`,
      `--hostname-override=${nodeName}`,
      `--node-ip=${this.#host.address}`,
      `--root-dir=${join(this.#folder, 'kubelet')}`,
      `--cluster-cidr=${podCidr}`,
      `--container-runtime-endpoint=${this.#host.engine.endpoint}`,
    ]);
    this.#daemon('kube-proxy', 'kube-proxy', [
      `--kubeconfig=${await this.#kubeconfig('kube-proxy', 'system:kube-proxy')}`,
      `--hostname-override=${nodeName}`,
      `--cluster-cidr=${podCidr}`,
    ]);
  }

  #daemon(name: string, app: string, flags: string[]): void {
    const command = [...this.#host.enter, process.execPath, mainFileOf(app), ...flags];
    this.daemons.set(name, new Daemon(join(this.#folder, `${name}.log`), command));
  }

  /** Creates a kubeconfig with all apiservers. */
  async #kubeconfig(name: string, commonName: string, organizations: string[] = []): Promise<string> {
    const pki = join(this.#cluster.folder, 'pki');
    const pair = await ensureLeafCertificate(pki, `${name}-client`, this.#ca, new Date(), {
      commonName,
      organizations,
      usages: ['client'],
    });
    const config = { servers: this.#cluster.urls, ca: this.#ca.cert, ...pair };
    return writeKubeconfig(join(this.#folder, `${name}.kubeconfig`), config);
  }
}
