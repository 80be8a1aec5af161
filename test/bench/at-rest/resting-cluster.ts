import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { type Pod, pods } from '@wherry/api';
import { type ClientConfig, loadKubeconfig, RestClient } from '@wherry/client';
import { createTar } from '../../../apps/kubelet/src/runtime/tar.ts';
import type { Host } from '../../harness/hosts/host.ts';
import { Hosts } from '../../harness/hosts/hosts.ts';
import { joinLines } from '../../harness/hosts/join-lines.ts';
import { programPath } from '../../harness/programs.ts';
import { ok } from '../../harness/run.ts';
import { median } from '../report.ts';
import { mountCountingDisk } from './disk.ts';
import { type Counters, type Memory, readCounters, readMemory } from './host-usage.ts';

const image = 'bench/web:1';
const memorySamples = 9;

export interface Shape {
  readonly controlPlanes: number;
  /** With systemd, `init` and `join` make the cluster. Otherwise `up` does. */
  readonly hasSystemd: boolean;
  readonly hasNotifications?: true;
}

export interface Usage extends Memory {
  readonly perSecond: Counters & { readonly deviceBytes: number };
}

/** A cluster with the default add-ons. Each host has a block device of its own, and a copy of Wherry and Node on it. */
export class RestingCluster {
  readonly config: ClientConfig;
  readonly client: RestClient;
  readonly #hosts: readonly Host[];
  readonly #disks: readonly (() => Promise<number>)[];

  private constructor(hosts: readonly Host[], disks: readonly (() => Promise<number>)[]) {
    this.#hosts = hosts;
    this.#disks = disks;
    const { adminKubeconfig: path, address } = hosts[0]!;
    // The kubeconfig of `up` has the loopback address of its host.
    this.config = { ...loadKubeconfig({ path }).config, servers: [`https://${address}:6443`] };
    this.client = new RestClient(this.config);
  }

  /**
   * Starts a cluster, which ends with the sandbox.
   * @param number a number from 1 on that no other cluster has
   * @param checkout the sources of the version to install
   */
  static async start(number: number, checkout: string, shape: Shape): Promise<RestingCluster> {
    const { controlPlanes, hasSystemd, hasNotifications } = shape;
    const hosts = new Hosts(number, controlPlanes, { hasSystemd });
    const disks = await Promise.all(hosts.all.map(({ folder }) => mountCountingDisk(folder)));
    const bundle = join(hosts.folder, 'bundle');
    await ok(join(checkout, 'scripts/bundle'), [bundle]);
    await hosts.fabric.create();
    for (const host of hosts.all) await installHost(host, bundle);
    const [first, ...others] = hosts.all as [Host, ...Host[]];
    if (hasSystemd) {
      const { controlPlane } = joinLines(await first.wherryOk(['init', ...first.flags, '--upload-certs']));
      for (const host of others) await host.wherryOk([...controlPlane, ...host.flags]);
    } else {
      await first.wherryOk(['up', '--no-demo', `--container-runtime-endpoint=${first.runtimeEndpoint}`]);
    }
    await first.wherryOk(['wait', 'deployments', '--all', '-A', '--for=condition=Available', '--timeout=240s']);
    // A healthy cluster sends nothing, so no receiver runs.
    for (const host of hasNotifications ? hosts.all : [])
      await host.wherryOk(['notifications', 'enable'], { input: 'http://127.0.0.1:9/topic' });
    return new RestingCluster(hosts.all, disks);
  }

  async addPods(count: number): Promise<void> {
    for (let index = 0; index < count; index++) await this.client.resource(pods).create(probedPod(`web-${index}`));
    await this.#hosts[0]!.wherryOk(['wait', 'pods', '--all', '--for=condition=Ready', '--timeout=240s']);
  }

  /** Leaves the cluster alone, and returns the usage of all hosts together. */
  async rest(seconds: number): Promise<Usage> {
    const before = await this.#readCounters();
    const memory: Memory[] = [];
    for (let sample = 0; sample < memorySamples; sample++) {
      await sleep((seconds * 1_000) / memorySamples);
      memory.push(await readMemory(this.#hosts));
    }
    const after = await this.#readCounters();
    const names = Object.keys(after) as (keyof Usage['perSecond'])[];
    const rates = names.map((name) => [name, (after[name] - before[name]) / seconds]);
    return {
      perSecond: Object.fromEntries(rates) as Usage['perSecond'],
      memoryBytes: median(memory.map(({ memoryBytes }) => memoryBytes)),
      anonymousBytes: median(memory.map(({ anonymousBytes }) => anonymousBytes)),
    };
  }

  [Symbol.dispose](): void {
    this.client.close();
  }

  async #readCounters(): Promise<Usage['perSecond']> {
    const devices = await Promise.all(this.#disks.map((writtenBytes) => writtenBytes()));
    return { ...(await readCounters(this.#hosts)), deviceBytes: devices.reduce((all, one) => all + one, 0) };
  }
}

/** Returns a web server with a readiness and a liveness probe, each with the default period of 10 seconds. */
export function probedPod(name: string): Pod {
  const probe = { httpGet: { path: '/hostname', port: 80 } };
  const command = ['/busybox', 'httpd', '-f', '-h', '/etc'];
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name, namespace: 'default' },
    spec: {
      terminationGracePeriodSeconds: 0,
      tolerations: [{ operator: 'Exists' }],
      containers: [{ name: 'web', image, command, readinessProbe: probe, livenessProbe: probe }],
    },
  };
}

async function installHost(host: Host, bundle: string): Promise<void> {
  const folder = join(host.folder, 'wherry');
  cpSync(bundle, folder, { recursive: true });
  cpSync(process.execPath, join(folder, 'bin/node'));
  // Users have neither the compile cache of this checkout, nor further authorities, which take memory in each process.
  const env = { NODE_COMPILE_CACHE: undefined, NODE_EXTRA_CA_CERTS: undefined };
  host.installation = { wherry: join(folder, 'bin/wherry'), env };
  await host.start();
  await host.systemd?.systemctl('unset-environment', 'NODE_COMPILE_CACHE');
  const layer = join(host.folder, 'web.tar');
  writeFileSync(layer, await createTar('busybox', 0o755, readFileSync(programPath('busybox'))));
  await host.ok(['docker', 'import', layer, image]);
}
