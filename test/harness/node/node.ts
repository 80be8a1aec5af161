import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { runProgram } from '@wherry/basics';
import { issue } from '@wherry/pki';
import type { Fabric } from '../network/fabric.ts';
import { eventually } from '../wait.ts';
import { hideKernelParameters, upstreamKubeletSettings } from './upstream-kubelet.ts';
import { type NodeRuntime, nodeRuntime } from './node-runtime.ts';
import { loadTestImage, testImage, writeImageFiles } from './test-images.ts';
import { type ControlPlane, daemonCommand } from '../control-plane/control-plane.ts';
import { Daemon } from '../daemon.ts';

/** Upstream's daemons on containerd 2.1, or Wherry's daemons on one of the two runtimes. */
export type Target = 'upstream' | 'docker' | 'containerd';

/** The root directory of the kubelet on each node. */
export const rootDir = '/var/lib/kubelet';

/** A machine with its own network, mounts, /run, /var/log and /var/lib/kubelet. Its mounts are shared. */
export interface TestNode {
  readonly name: string;
  /** A folder for this node's files. It has the same path on the node and in the tests. */
  readonly folder: string;
  readonly runtime: NodeRuntime;
  readonly kubelet: Daemon;
  /** The kubelet and the programs of `daemon()`. */
  readonly daemons: readonly Daemon[];
  /** Returns the path at which the tests reach a file or socket of the node. Absolute links in it lead out of the node. */
  path(onNode: string): string;
  /** Runs a program on the node, and returns its output. */
  run(program: string, ...args: string[]): Promise<string>;
  /** Describes a program on the node, which `start()` runs. It is killed with the cluster. */
  daemon(name: string, command: readonly string[], env?: NodeJS.ProcessEnv): Daemon;
  /** Returns the mount points below the kubelet's root directory. */
  mounts(): string[];
  /** Disconnects the node from the apiserver. */
  cutOff(): Promise<void>;
  reconnect(): Promise<void>;
}

export interface NodeOptions {
  readonly target: Target;
  readonly number: number;
  readonly clusterFolder: string;
  readonly fabric: Fabric;
  readonly controlPlane: ControlPlane;
  readonly kubeletFlags: readonly string[];
}

/** Starts the runtime and the kubelet of a node. It does not wait until the node is ready. */
export async function startNode(options: NodeOptions, parts: AsyncDisposableStack): Promise<TestNode> {
  const { target, number, fabric } = options;
  const name = `node-${number}`;
  const folder = join(options.clusterFolder, name);
  mkdirSync(folder);
  await fabric.add(number);
  const pid = await holdNamespaces(folder, fabric.enter(number), parts);
  const enter = [`--target=${pid}`, '--net', '--mount'];
  const runtime = nodeRuntime(target === 'docker' ? 'docker' : 'containerd-2.1', folder, ['nsenter', ...enter]);
  parts.defer(() => runtime.kill());
  await runtime.start();
  parts.defer(() => eventually('all containers are removed', () => removeContainers(runtime)));
  await writeImageFiles(folder, ['dd', 'stat', 'sync']);
  await loadTestImage(runtime, folder, testImage);
  const daemons: Daemon[] = [];
  parts.defer(async () => void (await Promise.all(daemons.map((one) => one.kill()))));
  const daemon: TestNode['daemon'] = (label, command, env) => {
    daemons.push(new Daemon(join(folder, `${label}.log`), ['nsenter', ...enter, ...command], env));
    return daemons.at(-1)!;
  };
  const command = await prepareKubelet(options, name, folder, runtime);
  return {
    name,
    folder,
    runtime,
    kubelet: daemon('kubelet', command, { PATH: runtime.path }).start(),
    daemons,
    daemon,
    path: (onNode) => `/proc/${pid}/root${onNode}`,
    run: async (...args) => (await runProgram('nsenter', [...enter, ...args], { timeoutMs: 120_000 })).trim(),
    mounts: () =>
      readFileSync(`/proc/${pid}/mounts`, 'utf8')
        .split('\n')
        .map((line) => line.split(' ')[1] ?? '')
        .filter((path) => path.startsWith(`${rootDir}/`)),
    cutOff: () => fabric.cut(number),
    reconnect: () => fabric.mend(number),
  };
}

/** Starts a process that keeps the mount namespace of a node, and returns its id. */
async function holdNamespaces(folder: string, enter: readonly string[], parts: AsyncDisposableStack): Promise<number> {
  const script = `mount -t tmpfs -o mode=755 tmpfs /run
    for own in ${rootDir} /var/lib/cni /var/log; do mkdir -p ${folder}$own $own; mount --bind ${folder}$own $own; done
    ${hideKernelParameters(folder)}
    mount --make-rshared /
    exec sleep infinity`;
  const command = ['--pdeathsig=KILL', ...enter, 'unshare', '--mount', 'sh', '-ec', script];
  const child = spawn('setpriv', command, { stdio: 'inherit' });
  parts.defer(async () => void (child.kill('SIGKILL') && (await once(child, 'exit'))));
  const isReady = (): boolean => readFileSync(`/proc/${child.pid}/comm`, 'utf8') === 'sleep\n';
  await eventually(`the mounts of ${folder} are ready`, isReady);
  return child.pid!;
}

/** Writes the files of a kubelet, and returns its command. */
async function prepareKubelet(
  { target, number, fabric, controlPlane, kubeletFlags }: NodeOptions,
  name: string,
  folder: string,
  runtime: NodeRuntime,
): Promise<string[]> {
  const address = fabric.address(number);
  const subject = { commonName: name, dnsNames: [name], ipAddresses: [address] };
  const serving = await issue(controlPlane.ca, { ...subject, usages: ['server'] });
  writeFileSync(join(folder, 'kubelet.crt'), serving.cert);
  writeFileSync(join(folder, 'kubelet.key'), serving.key);
  const own =
    target === 'upstream'
      ? await prepareUpstream(folder, number, runtime)
      : [
          `--cgroup-root=/${name}`,
          // The disk of the test machine may be nearly full.
          '--eviction-hard=memory.available<100Mi',
          `--cni-conf-dir=${runtime.cniFolder}`,
          `--cni-bin-dir=${folder}/plugins`,
        ];
  return [
    ...daemonCommand('kubelet', target === 'upstream'),
    `--kubeconfig=${await controlPlane.kubeconfigFor(`system:node:${name}`, ['system:nodes'])}`,
    `--hostname-override=${name}`,
    `--node-ip=${address}`,
    `--root-dir=${rootDir}`,
    `--client-ca-file=${controlPlane.caFile}`,
    `--tls-cert-file=${folder}/kubelet.crt`,
    `--tls-private-key-file=${folder}/kubelet.key`,
    `--container-runtime-endpoint=${runtime.endpoint}`,
    ...own,
    ...kubeletFlags,
  ];
}

/** Upstream's kubelet brings neither a pause image nor a pod network. Returns its flags. */
async function prepareUpstream(folder: string, number: number, runtime: NodeRuntime): Promise<string[]> {
  await loadTestImage(runtime, folder, '127.0.0.1:1/pause:1', { command: ['sleep', 'infinity'] });
  const ipam = { type: 'host-local', ranges: [[{ subnet: `10.245.${number}.0/24` }]] };
  const network = { cniVersion: '1.0.0', name: 'pods', plugins: [{ type: 'bridge', isDefaultGateway: true, ipam }] };
  writeFileSync(join(runtime.cniFolder, '10.conflist'), JSON.stringify(network));
  const settings = {
    ...upstreamKubeletSettings,
    // Two kubelets would remove each other's cgroups.
    cgroupsPerQOS: false,
    enforceNodeAllocatable: [],
    volumeStatsAggPeriod: '5s',
    authorization: { mode: 'AlwaysAllow' },
  };
  writeFileSync(join(folder, 'kubelet.json'), JSON.stringify(settings));
  return [`--config=${folder}/kubelet.json`];
}

async function removeContainers(runtime: NodeRuntime): Promise<void> {
  // `ids` finds only the sandboxes of Wherry's kubelet.
  const sandboxes = await runtime.containerd?.cri.runtime.call('ListPodSandbox', {});
  await runtime.remove(...(sandboxes?.items.map(({ id }) => id) ?? (await runtime.ids({ all: true }))));
}
