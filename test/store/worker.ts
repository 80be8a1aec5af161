import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { clusterEntryOf } from '@wherry/client';
import { ensureLeafCertificate, type KeyPair } from '@wherry/pki';
import { ensureBaseImage } from '../../apps/wherry/src/add-ons/images/node-image.ts';
import { requireHostRuntime } from '../../apps/wherry/src/runtimes/open-runtime.ts';
import { buildDemoImage } from '../../apps/wherry/src/add-ons/images/demo.ts';
import { Engine } from '../harness/hosts/engine.ts';
import { killProcesses, removeCgroups, unmountBelow } from '../harness/hosts/leftovers.ts';
import { MemberProcess } from '../harness/store/member-process.ts';
import type { StoreCluster } from '../harness/store/store-cluster.ts';

const run = promisify(execFile);
const apps = fileURLToPath(new URL('../../apps/', import.meta.url));
const podCidr = '10.244.0.0/16';
const nodeName = 'worker';

/**
 * All parts of a cluster except the apiservers, on a host without faults: a Docker engine, a kubelet and kube-proxy,
 * and two controller-managers and schedulers, of which one is the leader.
 */
export class Worker implements AsyncDisposable {
  readonly #cluster: StoreCluster;
  readonly #host: number;
  readonly #folder: string;
  readonly #ca: KeyPair;
  readonly engine: Engine;
  readonly daemons = new Map<string, MemberProcess>();
  /** Path of the administrator's kubeconfig. */
  kubeconfig = '';

  /** @param host index of a host in the cluster that is not a member. The worker uses its network */
  constructor(cluster: StoreCluster, host: number) {
    this.#cluster = cluster;
    this.#host = host;
    this.#folder = join(cluster.folder, 'worker');
    mkdirSync(this.#folder);
    const read = (name: string): string => readFileSync(join(cluster.folder, 'pki', name), 'utf8');
    this.#ca = { cert: read('ca.crt'), key: read('ca.key') };
    const { fabric } = cluster;
    this.engine = new Engine(join(this.#folder, 'docker'), fabric.netns(host), fabric.enter(host));
  }

  async start(): Promise<void> {
    const { fabric } = this.#cluster;
    await run('ip', ['-n', fabric.netns(this.#host), 'route', 'add', 'default', 'via', fabric.testsAddress]);
    await this.engine.start();
    const runtime = await requireHostRuntime(this.engine.endpoint);
    await ensureBaseImage(runtime);
    await buildDemoImage(runtime);
    this.kubeconfig = await this.#kubeconfig('admin', 'kubernetes-admin', ['system:masters']);
    for (const copy of [0, 1]) await this.#controllers(copy);
    await this.#node();
    for (const daemon of this.daemons.values()) daemon.start();
  }

  /** Returns the ids of running containers whose pod names begin with `prefix`, including sandboxes. */
  async containers(prefix: string): Promise<string[]> {
    const running = await this.engine.docker.listContainers();
    return running
      .filter(({ Labels }) => Labels['io.kubernetes.pod.name']?.startsWith(prefix))
      .map(({ Id }) => Id)
      .toSorted();
  }

  /** Returns the last lines of all logs. */
  log(): string {
    return [...this.daemons].map(([name, daemon]) => `--- ${name}\n${daemon.log(15)}`).join('\n');
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const daemon of this.daemons.values()) await daemon.kill();
    const netns = this.#cluster.fabric.netns(this.#host);
    await killProcesses(netns, netns);
    await unmountBelow(this.#folder);
    await removeCgroups(netns);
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
      `--node-ip=${this.#cluster.fabric.address(this.#host)}`,
      `--root-dir=${join(this.#folder, 'kubelet')}`,
      `--cgroup-root=/${this.engine.cgroup}`,
      `--cluster-cidr=${podCidr}`,
      `--container-runtime-endpoint=${this.engine.endpoint}`,
    ]);
    this.#daemon('kube-proxy', 'kube-proxy', [
      `--kubeconfig=${await this.#kubeconfig('kube-proxy', 'system:kube-proxy')}`,
      `--hostname-override=${nodeName}`,
      `--cluster-cidr=${podCidr}`,
    ]);
  }

  #daemon(name: string, app: string, flags: string[]): void {
    const { fabric } = this.#cluster;
    const command = [...fabric.enter(this.#host), process.execPath, join(apps, app, 'src/main.ts'), ...flags];
    this.daemons.set(name, new MemberProcess(command, join(this.#folder, `${name}.log`)));
  }

  /** Creates a kubeconfig with all apiservers. */
  async #kubeconfig(name: string, commonName: string, organizations: string[] = []): Promise<string> {
    const pki = join(this.#cluster.folder, 'pki');
    const pair = await ensureLeafCertificate(pki, `${name}-client`, this.#ca, new Date(), {
      commonName,
      organizations,
      usages: ['client'],
    });
    const base64 = (text: string): string => Buffer.from(text).toString('base64');
    const entry = clusterEntryOf(this.#cluster.urls);
    const path = join(this.#folder, `${name}.kubeconfig`);
    const kubeconfig = {
      apiVersion: 'v1',
      kind: 'Config',
      clusters: [{ name: 'ha', cluster: { ...entry, 'certificate-authority-data': base64(this.#ca.cert) } }],
      users: [
        { name: 'ha', user: { 'client-certificate-data': base64(pair.cert), 'client-key-data': base64(pair.key) } },
      ],
      contexts: [{ name: 'ha', context: { cluster: 'ha', user: 'ha' } }],
      'current-context': 'ha',
    };
    writeFileSync(path, JSON.stringify(kubeconfig));
    return path;
  }
}
