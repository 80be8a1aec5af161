import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { RestClient } from '@wherry/client';
import { expect } from 'vitest';
import { apiserverComponent, controllerManagerComponent } from '../../apps/wherry/src/daemons/components.ts';
import type { Component, Host } from '../../apps/wherry/src/config/host.ts';
import { daemonCommandLine } from '../../apps/wherry/src/host/processes/processes.ts';
import { ensureControlPlaneCertificates } from '../../apps/wherry/src/certs/certificates.ts';
import { clusterClientConfig, writeKubeconfigs } from '../../apps/wherry/src/host/kubeconfigs/kubeconfigs.ts';
import { type ClusterPaths, clusterPaths } from '../../apps/wherry/src/host/paths.ts';
import { defaultClusterConfiguration } from '../../apps/wherry/src/config/cluster-configuration.ts';
import { Daemon } from '../harness/daemon.ts';
import { PageShell } from '../harness/pages/shell.ts';
import { freePort } from '../harness/free-port.ts';
import { eventually } from '../harness/wait.ts';

const wherry = fileURLToPath(new URL('../../apps/wherry/src/main.ts', import.meta.url));
const timeoutMs = 180_000;
const nodeName = 'test';
const nodeIp = '192.0.2.1';

/**
 * An apiserver and a controller-manager as processes, with the flags and the files that `wherry up --home` gives them,
 * on free ports of 127.0.0.1. It needs neither root nor Docker.
 */
export class ControlPlaneProcesses implements AsyncDisposable {
  readonly folder = mkdtempSync(join(tmpdir(), 'wherry-control-plane-'));
  readonly paths: ClusterPaths = clusterPaths(join(this.folder, 'home'));
  readonly #ports: { api: number; etcd: number; peer: number };
  readonly #children = new Map<string, Daemon>();
  #shells = 0;

  private constructor(api: number, etcd: number, peer: number) {
    this.#ports = { api, etcd, peer };
  }

  static async prepare(): Promise<ControlPlaneProcesses> {
    const [api, etcd, peer] = await Promise.all([freePort(), freePort(), freePort()]);
    const plane = new ControlPlaneProcesses(api, etcd, peer);
    const { paths } = plane;
    for (const folder of [paths.state, paths.log]) mkdirSync(folder, { recursive: true });
    const now = new Date();
    const host = { nodeName, nodeIp, cluster: defaultClusterConfiguration() } as Host;
    const { ca } = await ensureControlPlaneCertificates(paths, host, now);
    await writeKubeconfigs(paths, { ca, nodeName, servers: [local(api)], now });
    plane.#writeCommands();
    return plane;
  }

  /** The member of the store, as `name=peerURL`. */
  get initialCluster(): string {
    return `${nodeName}=${local(this.#ports.peer)}`;
  }

  get apiserverPid(): number {
    const apiserver = this.#children.get('apiserver');
    if (apiserver === undefined) throw new Error('the apiserver has not been started');
    return apiserver.pid;
  }

  /** Returns a new client for the administrator. */
  client(): RestClient {
    const config = clusterClientConfig(this.paths);
    if (config === undefined) throw new Error(`${this.paths.config} has no kubeconfig`);
    return new RestClient(config);
  }

  /** Starts the apiserver, or stops it and starts it again. Resolves when it is ready. */
  async startApiserver(flags: readonly string[], signal: NodeJS.Signals = 'SIGTERM'): Promise<void> {
    await this.stop('apiserver', signal);
    const { api, etcd } = this.#ports;
    const member = { name: 'apiserver', member: nodeName, securePort: api, url: local(api), clientUrl: local(etcd) };
    const settings = { nodeIp, serviceCidr: '10.96.0.0/16' };
    const component = apiserverComponent(this.paths, settings, {
      ...member,
      initialCluster: [this.initialCluster],
      state: 'new',
    });
    const child = this.#start(component, ['--bind-address=127.0.0.1', ...flags]);
    const isReady = async (): Promise<void> => {
      if (!child.isRunning) return;
      await using client = this.client();
      await client.request({ method: 'GET', path: '/api/v1/namespaces/default/services/kubernetes' });
    };
    await eventually(isReady, timeoutMs);
    expect(child.isRunning, child.log()).toBe(true);
  }

  async startControllerManager(): Promise<void> {
    const component = controllerManagerComponent(this.paths, { podCidr: '10.244.0.0/16' });
    this.#start(component, ['--bind-address=127.0.0.1', `--secure-port=${await freePort()}`]);
  }

  async stop(name: string, signal: NodeJS.Signals = 'SIGTERM'): Promise<void> {
    await this.#children.get(name)?.kill(signal);
  }

  log(name: string): string {
    return readFileSync(join(this.paths.log, `${name}.log`), 'utf8');
  }

  /** Runs commands in a shell in `folder`, in which `wherry` and `kubectl` use this control plane. */
  async run(commands: string): Promise<{ code: number; printed: string }> {
    const environment = {
      PATH: `${join(this.folder, 'bin')}:/usr/bin:/bin`,
      HOME: this.folder,
      KUBECONFIG: this.paths.adminKubeconfig,
    };
    const shell = new PageShell(join(this.folder, 'shells', String(this.#shells++)), {
      cwd: this.folder,
      environment,
      enter: [],
    });
    try {
      return await shell.run(commands, true, timeoutMs);
    } finally {
      shell.end();
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const name of this.#children.keys()) await this.stop(name, 'SIGKILL');
    rmSync(this.folder, { recursive: true, force: true });
  }

  #start(component: Component, flags: readonly string[]): Daemon {
    const command = daemonCommandLine({ ...component, args: [...component.args, ...flags] });
    const child = new Daemon(join(this.paths.log, `${component.name}.log`), command).start();
    this.#children.set(component.name, child);
    return child;
  }

  /** Writes the commands `wherry` and `kubectl`. They add the home and the port for commands that talk to the store. */
  #writeCommands(): void {
    const store = `--home='${this.paths.home}' --endpoints=${local(this.#ports.etcd)}`;
    const script = `#!/bin/sh
case "$*" in
  'etcd rewrite '* | 'etcd snapshot status '* | 'etcd snapshot restore '*) ;;
  'etcd '* | 'backup '*) set -- "$@" ${store} ;;
esac
exec '${process.execPath}' '${wherry}' "$@"
`;
    mkdirSync(join(this.folder, 'bin'));
    for (const name of ['wherry', 'kubectl']) writeFileSync(join(this.folder, 'bin', name), script, { mode: 0o755 });
  }
}

function local(port: number): string {
  return `https://127.0.0.1:${port}`;
}
