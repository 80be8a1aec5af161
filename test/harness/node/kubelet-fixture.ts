import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { once } from 'node:events';
import { mkdtemp, readdir, readFile, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { events, nodes, pods, type Pod, type PodSpec, readyCondition } from '@wherry/api';
import type { ApiserverOptions } from '@wherry/apiserver';
import { RestClient } from '@wherry/client';
import { openMemoryStore } from '@wherry/store';
import { cgroupFolder, isCgroupV2 } from '../../../apps/kubelet/src/cgroups/cgroupfs.ts';
import { startTestApiserver, type TestApiserver } from '../control-plane/cluster-fixture.ts';
import { daemonCommand } from '../control-plane/control-plane.ts';
import { writeKubeconfig } from '../control-plane/write-kubeconfig.ts';
import { Daemon } from '../daemon.ts';
import { removeAllButLogs } from '../hosts/leftovers.ts';
import { eventually } from '../wait.ts';
import { type RuntimeName, runtimeUnderTest } from './containerd.ts';
import { type NodeRuntime, nodeRuntime, runDocker } from './node-runtime.ts';
import { type ImageChanges, loadTestImage, testImage, writeImageFiles } from './test-images.ts';

const run = promisify(execFile);
/** Name of the network namespace of the node. */
export const netns = 'kubelet-test';
const hostAddress = '10.197.213.1';
export const nodeAddress = '10.197.213.2';

/** A node in a network namespace of its own: a container runtime, a kubelet as a process, and an apiserver outside. */
export interface KubeletNode extends HostAccess, KubeletControl, PodAccess {
  readonly client: RestClient;
  readonly image: string;
  /** Address and port of a server outside the node: the apiserver. */
  readonly outside: readonly [host: string, port: number];
  /** Directory for files of the node. Programs in its folder bin/ come first in the kubelet's PATH. */
  readonly rootDir: string;
  /** Path to a kubeconfig file of an administrator. */
  readonly kubeconfig: string;
  readonly runtime: NodeRuntime;
  /** Stops the apiserver, and serves an empty cluster with the same authority at its address while `work` runs. */
  withEmptyCluster(work: () => Promise<void>): Promise<void>;
  close(): Promise<void>;
}

interface HostAccess {
  /** Runs Docker's command line, if the runtime is Docker. */
  docker(...args: string[]): Promise<string>;
  /** Creates another image with the programs of `image`. */
  buildImage(name: string, changes: ImageChanges): Promise<void>;
  /** Kills the first process of a container or sandbox. */
  kill(id: string): Promise<void>;
  /** Returns the cgroup of a running container. */
  cgroupOf(id: string): Promise<string>;
  /** Returns the number at the start of a file of that cgroup, by the names of the file in cgroup v1 and v2. */
  cgroupValue(id: string, v1: string, v2: string): Promise<number>;
  /** Runs a command in the network namespace of the node. */
  run(program: string, ...args: string[]): Promise<string>;
  /** Returns everything that the kubelet keeps for pods on this host: mounts, links, addresses and directories. */
  traces(): Promise<string[]>;
}

interface KubeletControl {
  /** Starts the kubelet, and waits until the node is ready. @param more flags for this start only */
  startKubelet(more?: readonly string[]): Promise<void>;
  /** Starts the kubelet without waiting. */
  spawnKubelet(more?: readonly string[]): void;
  /** Returns the log of the newest kubelet. */
  kubeletLog(): string;
  /** Waits until the node is registered, and gives it its podCIDRs. */
  assignPodCidr(podCIDRs?: string[]): Promise<void>;
  /** Waits until the condition Ready has this status, and a message with this text. */
  readiness(status: 'True' | 'False', text?: string): Promise<void>;
  /** Kills the kubelet. Resolves when the process has ended. */
  killKubelet(): Promise<void>;
}

/** The pods are in the namespace `default`. */
interface PodAccess {
  /** Waits for an event of a pod, and returns its message. */
  event(pod: string, reason: string, text?: string): Promise<string>;
  create(name: string, spec: Partial<PodSpec>, metadata?: object): Promise<Pod>;
  /** Resolves with the pod when `until` returns true for it. Rejects with its last status. */
  pod(name: string, until: (pod: Pod) => boolean): Promise<Pod>;
  gone(name: string): Promise<void>;
  logs(name: string, query?: string): Promise<string>;
  exec(name: string, command: string[]): Promise<{ output: string; status: { status: string; message?: string } }>;
}

/** @param flags for the kubelet, in addition to those that it needs here */
export async function startKubeletNode(
  flags: readonly string[] = [],
  runtimeName: RuntimeName = runtimeUnderTest,
): Promise<KubeletNode> {
  // If a step fails, everything that was created before is removed. `close` does the same in reverse order.
  await using begun = new AsyncDisposableStack();
  const dir = await mkdtemp(join(tmpdir(), 'kubelet-'));
  begun.defer(() => removeAllButLogs(dir));
  begun.defer(() => run('ip', ['netns', 'del', netns]).then(() => undefined));
  await makeNamespace();
  // A deleted namespace keeps its links until its last socket has timed out.
  begun.defer(() => run('ip', ['link', 'del', 'kubelettest0']).then(() => undefined));
  const runtime = nodeRuntime(runtimeName, dir, ['nsenter', `--net=/run/netns/${netns}`]);
  begun.defer(() => runtime.kill());
  await runtime.start();
  await writeImageFiles(dir);
  const image = testImage;
  await loadTestImage(runtime, dir, image);
  const storage = begun.use(await openMemoryStore());
  let api = await startApi({ storage });
  begun.defer(() => api.close());
  const client = begun.use(new RestClient(api.config));
  const servers = [`https://${hostAddress}:${api.server.port}`];
  await writeKubeconfig(join(dir, 'kubeconfig'), { ...api.config, servers, tlsServerName: 'localhost' });
  await writeFile(join(dir, 'ca.crt'), api.config.ca ?? '');
  // Repeated, because the kubelet may be removing containers at the same time.
  begun.defer(() =>
    eventually('all containers are removed', async () => runtime.remove(...(await runtime.ids({ all: true })))),
  );
  const kubelet = kubeletDaemon(dir, runtime, flags);
  begun.defer(() => kubelet.kill());
  const parts = begun.move();

  return {
    client,
    image,
    outside: [hostAddress, api.server.port],
    rootDir: dir,
    kubeconfig: join(dir, 'kubeconfig'),
    runtime,
    ...hostAccess(dir, runtime),
    ...kubeletControl(client, kubelet),
    ...podAccess(client, image),
    async withEmptyCluster(work) {
      const securePort = api.server.port;
      await api.close();
      api = await startApi({ securePort });
      try {
        await work();
      } finally {
        await api.close();
        api = await startApi({ securePort, storage });
      }
    },
    close: () => parts.disposeAsync(),
  };
}

function hostAccess(dir: string, runtime: NodeRuntime): HostAccess {
  const host: HostAccess = {
    docker: (...args) => runDocker(dir, ...args),
    buildImage: (name, changes) => loadTestImage(runtime, dir, name, changes),
    kill: async (id) => void process.kill(await runtime.pidOf(id), 'SIGKILL'),
    async cgroupOf(id) {
      const text = await readFile(`/proc/${await runtime.pidOf(id)}/cgroup`, 'utf8');
      return (/:memory:(.*)/.exec(text) ?? /^0::(.*)/m.exec(text))?.[1] ?? '';
    },
    async cgroupValue(id, v1, v2) {
      const file = isCgroupV2('') ? v2 : v1;
      const folder = cgroupFolder(await host.cgroupOf(id), file.split('.')[0] ?? '', '');
      return Number.parseInt(await readFile(join(folder, file), 'utf8'), 10);
    },
    run: async (program, ...args) =>
      (await run('nsenter', [`--net=/run/netns/${netns}`, program, ...args])).stdout.trim(),
    traces: () => tracesOfPods(dir),
  };
  return host;
}

function kubeletControl(client: RestClient, kubelet: Daemon): KubeletControl {
  let logStart = 0;
  const control: KubeletControl = {
    async startKubelet(more) {
      control.spawnKubelet(more);
      await control.assignPodCidr();
      await control.readiness('True');
    },
    spawnKubelet(more = []) {
      logStart = kubelet.log().length;
      kubelet.start(...more);
    },
    kubeletLog: () => kubelet.log().slice(logStart),
    async assignPodCidr(podCIDRs = ['10.244.9.0/24']) {
      const stored = await eventually('the node is registered', () => client.resource(nodes).get('node'));
      const spec = { podCIDR: podCIDRs[0], podCIDRs };
      if (!stored.spec.podCIDR) await client.resource(nodes).patch('node', { spec }, { type: 'merge' });
    },
    readiness: (wanted, text = '') =>
      eventually(`the condition Ready is ${wanted}`, async () => {
        const ready = readyCondition(await client.resource(nodes).get('node'));
        if (ready?.status !== wanted || !ready.message?.includes(text)) throw new Error(JSON.stringify(ready));
      }),
    killKubelet: () => kubelet.kill(),
  };
  return control;
}

function podAccess(client: RestClient, image: string): PodAccess {
  return {
    event: (pod, reason, text = '') =>
      eventually(`${pod} has the event ${reason} ${text}`, async () => {
        const { items } = await client.resource(events).list({ namespace: 'default' });
        const own = items.filter(({ involvedObject }) => involvedObject.name === pod);
        const found = own.find((event) => event.reason === reason && event.message?.includes(text));
        if (found === undefined) throw new Error(own.map((event) => `${event.reason}: ${event.message}`).join('\n'));
        return found.message ?? '';
      }),
    create: (name, spec, metadata = {}) =>
      client.resource(pods).create({
        metadata: { name, namespace: 'default', ...metadata },
        spec: {
          nodeName: 'node',
          terminationGracePeriodSeconds: 1,
          containers: [{ name: 'app', image, command: ['sleep', '1000'] }],
          ...spec,
        },
      }),
    pod: (name, until) =>
      eventually(`the pod ${name} is as expected`, async () => {
        const found = await client.resource(pods).get(name, { namespace: 'default' });
        if (!until(found)) throw new Error(JSON.stringify(found.status));
        return found;
      }),
    gone: (name) =>
      eventually(`the pod ${name} is gone`, async () => {
        const { items } = await client.resource(pods).list({ namespace: 'default' });
        const left = items.find((pod) => pod.metadata.name === name);
        if (left !== undefined) throw new Error(JSON.stringify(left.status));
      }),
    async logs(name, query = '') {
      const path = `/api/v1/namespaces/default/pods/${name}/log`;
      const { body } = await client.raw({ method: 'GET', path, query: Object.fromEntries(new URLSearchParams(query)) });
      return body.toString();
    },
    exec: (name, command) => exec(client, name, command),
  };
}

async function tracesOfPods(dir: string): Promise<string[]> {
  const mounts = (await readFile('/proc/self/mounts', 'utf8'))
    .split('\n')
    .filter((line) => line.includes(`${dir}/root`));
  const links =
    (await run('ip', ['-n', netns, '-o', 'link'])).stdout.match(/\b(wh[0-9a-f]{12}|veth[0-9a-f]{8}|bwp\w+)\b/g) ?? [];
  const folders = ['network/addresses', 'network/host-local/wherry', 'network/cni', 'pods'].map((name) =>
    join(dir, 'root', name),
  );
  const files = await Promise.all(folders.filter((folder) => existsSync(folder)).map((folder) => readdir(folder)));
  // The plugin host-local keeps two files of its own.
  return [...mounts, ...links, ...files.flat().filter((name) => !/^(lock|last_reserved_ip)/.test(name))];
}

async function makeNamespace(): Promise<void> {
  await run('ip', ['netns', 'del', netns]).catch(() => undefined);
  const commands = [
    `netns add ${netns}`,
    `link add kubelettest0 type veth peer name eth0 netns ${netns}`,
    `addr add ${hostAddress}/30 dev kubelettest0`,
    'link set kubelettest0 up',
    `-n ${netns} addr add ${nodeAddress}/30 dev eth0`,
    `-n ${netns} link set lo up`,
    `-n ${netns} link set eth0 up`,
    `-n ${netns} route add default via ${hostAddress}`,
  ];
  for (const command of commands) await run('ip', command.split(' '));
}

async function startApi(options: Partial<ApiserverOptions>): Promise<TestApiserver> {
  // The CA key is not accessible, but a running server shows its client certificate. The certificate of the kubelet is
  // not verified here.
  const first = await startTestApiserver();
  const { cert = '', key = '' } = first.config;
  await first.close();
  return startTestApiserver({ bindAddress: '0.0.0.0', kubelet: { cert, key }, ...options });
}

function kubeletDaemon(dir: string, runtime: NodeRuntime, more: readonly string[]): Daemon {
  const flags = [
    `--kubeconfig=${dir}/kubeconfig`,
    '--hostname-override=node',
    `--node-ip=${nodeAddress}`,
    `--root-dir=${dir}/root`,
    `--pod-logs-dir=${dir}/logs/pods`,
    // The disk of the test machine may be nearly full.
    '--eviction-hard=memory.available<100Mi',
    `--client-ca-file=${dir}/ca.crt`,
    `--container-runtime-endpoint=${runtime.endpoint}`,
    `--cni-conf-dir=${runtime.cniFolder}`,
    `--cni-bin-dir=${dir}/plugins`,
    ...more,
  ];
  const command = ['nsenter', `--net=/run/netns/${netns}`, ...daemonCommand('kubelet', false), ...flags];
  return new Daemon(join(dir, 'kubelet.log'), command, { PATH: `${dir}/bin:${runtime.path}` });
}

async function exec(client: RestClient, name: string, command: string[]): ReturnType<KubeletNode['exec']> {
  const query = { command, stdout: 'true', stderr: 'true', container: 'app' };
  const path = `/api/v1/namespaces/default/pods/${name}/exec`;
  const socket = await client.webSocket(path, query, ['v5.channel.k8s.io']);
  let output = '';
  let status = '';
  socket.on('message', (data: Buffer) => {
    if (data[0] === 3) status += data.subarray(1).toString();
    else output += data.subarray(1).toString();
  });
  await once(socket, 'close');
  return { output, status: JSON.parse(status) as { status: string; message?: string } };
}
