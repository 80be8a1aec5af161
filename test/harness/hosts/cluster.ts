import { createHash } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { isPodReady, pods, type Pod } from '@wherry/api';
import { joinHostPort } from '@wherry/basics';
import { type ClientConfig, loadKubeconfig, RestClient } from '@wherry/client';
import { ensureNodeImage } from '../../../apps/wherry/src/add-ons/images/node-image.ts';
import { requireHostRuntime } from '../../../apps/wherry/src/runtimes/open-runtime.ts';
import { eventually } from '../wait.ts';
import type { Host } from './host.ts';
import { type Hosts, sharedHosts } from './hosts.ts';
import { joinLines } from './join-lines.ts';
import { shortPeriods } from './one-host.ts';
import { Agent, type Peer, peer, peerImage } from './peers.ts';
import { type Traces, tracesOf } from './traces.ts';

/** Hosts that form a cluster, with a client of the API and an agent on each host. */
export class Cluster implements AsyncDisposable {
  readonly hosts: Hosts;
  readonly controlPlanes: readonly Host[];
  readonly workers: readonly Host[];
  readonly client: RestClient;
  readonly #config: ClientConfig;
  readonly #agents = new Map<Host, Promise<Agent>>();

  constructor(hosts: Hosts, controlPlanes: number, kubeconfig: string = hosts.all[0]!.adminKubeconfig) {
    this.hosts = hosts;
    this.controlPlanes = hosts.all.slice(0, controlPlanes);
    this.workers = hosts.all.slice(controlPlanes);
    this.#config = loadKubeconfig({ path: kubeconfig }).config;
    this.client = new RestClient(this.configFrom(0));
  }

  /** The host on which `init` ran. */
  get first(): Host {
    return this.controlPlanes[0] as Host;
  }

  /**
   * Returns the configuration of the administrator. The client tries the control plane with the index `first` first.
   */
  configFrom(first: number): ClientConfig {
    const urls = this.controlPlanes.map(({ address }) => `https://${joinHostPort(address, 6443)}`);
    return { ...this.#config, servers: [...urls.slice(first), ...urls.slice(0, first)] };
  }

  host(name: string): Host {
    const found = this.hosts.all.find((host) => host.name === name);
    if (found === undefined) throw new Error(`no host ${name}`);
    return found;
  }

  agent(host: Host): Promise<Agent> {
    const agent = this.#agents.get(host) ?? Agent.on(host);
    this.#agents.set(host, agent);
    return agent;
  }

  /** Stops the agent on a host. After a reboot, a new one is needed. */
  async forgetAgent(host: Host): Promise<void> {
    const agent = this.#agents.get(host);
    this.#agents.delete(host);
    await (await agent)?.[Symbol.asyncDispose]();
  }

  /** Returns the agent in a running pod. Orders are sent from the node of the pod. */
  async peer({ metadata, spec, status }: Pod): Promise<Peer> {
    const agent = await this.agent(this.host(spec.nodeName as string));
    return agent.pod(metadata.name as string, status?.podIP as string);
  }

  /** Waits until exactly `count` pods match the selector and are ready. */
  ready(namespace: string, labelSelector: string, count: number, timeoutMs = 120_000): Promise<Pod[]> {
    let seen = '';
    return eventually(
      `${count} pods of ${namespace} with ${labelSelector} are ready`,
      async () => {
        const { items } = await this.client.resource(pods).list({ namespace, labelSelector });
        seen = items
          .map(({ metadata, status }) => `${metadata.name} ${status?.phase} ${status?.reason ?? ''}`)
          .join(', ');
        if (items.length === count && items.every(isReady)) return items;
        throw new Error(seen);
      },
      timeoutMs,
    );
  }

  readyPod(namespace: string, name: string, timeoutMs = 120_000): Promise<Pod> {
    return eventually(
      `pod ${namespace}/${name} is ready`,
      async () => {
        const pod = await this.client.resource(pods).get(name, { namespace });
        if (isReady(pod)) return pod;
        throw new Error(JSON.stringify(pod.status));
      },
      timeoutMs,
    );
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.client.close();
    for (const host of this.#agents.keys()) await this.forgetAgent(host);
  }
}

export function isReady(pod: Pod): boolean {
  return isPodReady(pod) && pod.metadata.deletionTimestamp === undefined;
}

/** Creates the image of the agent on hosts, from programs of this machine. */
export async function loadPeerImage(hosts: readonly Pick<Host, 'runtimeEndpoint'>[]): Promise<void> {
  const content = createHash('sha256').update(readFileSync(peer)).update(process.version).digest('hex').slice(0, 16);
  for (const { runtimeEndpoint } of hosts)
    await ensureNodeImage(await requireHostRuntime(runtimeEndpoint), {
      name: peerImage,
      content,
      script: { source: peer, target: '/srv/peer.ts' },
      programs: ['sh', 'sleep', 'cat'],
    });
}

/** Runs `init` on the first host, then the printed `join` commands on the others. Control planes join one by one. */
export async function makeCluster(
  hosts: Hosts,
  controlPlanes: number,
  flags: readonly string[] = [],
): Promise<Cluster> {
  const [first, ...others] = hosts.all as [Host, ...Host[]];
  const printed = await first.wherryOk(['init', ...first.flags, '--upload-certs', ...flags]);
  const lines = joinLines(printed);
  const workers = others.slice(controlPlanes - 1);
  for (const host of others.slice(0, controlPlanes - 1)) await host.wherryOk([...lines.controlPlane, ...host.flags]);
  await Promise.all(workers.map((host) => host.wherryOk([...lines.worker, ...host.flags])));
  await loadPeerImage(hosts.all);
  return new Cluster(hosts, controlPlanes);
}

const controlPlaneCount = 3;
const hostCount = 5;

/** Returns the cluster that the files of this suite share: three control planes and two workers with VXLAN. */
export async function sharedCluster(): Promise<Cluster> {
  const hosts = await sharedHosts(hostCount, async (started) => {
    writeFileSync(untouchedFile(started), JSON.stringify(await Promise.all(started.all.map(tracesOf))));
    await using _ = await makeCluster(started, controlPlaneCount, [shortPeriods]);
  });
  return new Cluster(hosts, controlPlaneCount);
}

/** Returns the state of the hosts from before the shared cluster was created. */
export function untouched(hosts: Hosts): Traces[] {
  return JSON.parse(readFileSync(untouchedFile(hosts), 'utf8')) as Traces[];
}

function untouchedFile(hosts: Hosts): string {
  return join(hosts.folder, 'untouched.json');
}
