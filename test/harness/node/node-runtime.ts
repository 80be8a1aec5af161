import { existsSync, mkdirSync, readdirSync, symlinkSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { runProgram } from '@wherry/basics';
import { inspectImage } from '@wherry/grpc/cri';
import { fullImageName } from '../../../apps/kubelet/src/images/registry-address.ts';
import { Daemon } from '../daemon.ts';
import { programPath } from '../programs.ts';
import { eventually } from '../wait.ts';
import { Containerd, type RuntimeName } from './containerd.ts';

export interface ContainerFilter {
  readonly pod?: string;
  /** The name of a container, or POD for sandboxes. */
  readonly container?: string;
  /** Whether to include containers that do not run. */
  readonly all?: boolean;
}

/** The container runtime of a test's node, as its administrator uses it: without the kubelet. */
export interface NodeRuntime {
  readonly name: RuntimeName;
  readonly endpoint: string;
  /** The value of PATH with the programs of this runtime. */
  readonly path: string;
  /** The folder from which the configuration of CNI is read. */
  readonly cniFolder: string;
  readonly containerd?: Containerd;
  /** @param dockerFlags additional flags, if the runtime is Docker */
  start(...dockerFlags: string[]): Promise<void>;
  /** Ends Docker, or kills containerd like kill -9. Docker stops its containers, unless it has --live-restore. */
  kill(): Promise<void>;
  signal(signal: NodeJS.Signals): void;
  /** Returns the sorted ids of the sandboxes and containers of pods. */
  ids(filter?: ContainerFilter): Promise<string[]>;
  pidOf(id: string): Promise<number>;
  /** Removes sandboxes and containers, also running ones. */
  remove(...ids: string[]): Promise<void>;
  load(archive: string): Promise<void>;
  pull(image: string): Promise<void>;
  tag(image: string, name: string): Promise<void>;
  /** Returns the tags of all images, with the names of their registries. */
  images(): Promise<string[]>;
  inspect(image: string): Promise<{ id: string; digest: string }>;
}

/**
 * Returns a runtime with its files in a folder. The CNI plugins are in its subfolder `plugins`.
 * @param enter prefix for commands, which makes them run on the node
 */
export function nodeRuntime(name: RuntimeName, dir: string, enter: readonly string[]): NodeRuntime {
  const plugins = join(dir, 'plugins');
  mkdirSync(plugins);
  const stock = programPath('cni-plugins');
  if (existsSync(stock))
    for (const plugin of readdirSync(stock)) symlinkSync(join(stock, plugin), join(plugins, plugin));
  return name === 'docker'
    ? dockerRuntime(dir, enter)
    : containerdRuntime(new Containerd(name, join(dir, 'containerd'), enter, plugins));
}

export async function runDocker(dir: string, ...args: string[]): Promise<string> {
  return (await runProgram('docker', ['-H', `unix://${dir}/docker.sock`, ...args], { timeoutMs: 300_000 })).trim();
}

function dockerRuntime(dir: string, enter: readonly string[]): NodeRuntime {
  const docker = (...args: string[]): Promise<string> => runDocker(dir, ...args);
  const lines = async (...args: string[]): Promise<string[]> => (await docker(...args)).split('\n').filter(Boolean);
  const engine = new Daemon(join(dir, 'dockerd.log'), [...enter, 'dockerd']);
  return {
    name: 'docker',
    endpoint: `unix://${dir}/docker.sock`,
    path: process.env['PATH'] ?? '',
    cniFolder: join(dir, 'net.d'),
    async start(...flags) {
      await writeFile(join(dir, 'empty.json'), '{}');
      const paths = [`--data-root=${dir}/data`, `--exec-root=${dir}/exec`, `--pidfile=${dir}/pid`];
      const switches = ['--bridge=none', '--iptables=false', '--ip6tables=false', '--add-runtime=other=runc'];
      const args = [...paths, `--host=${this.endpoint}`, `--config-file=${dir}/empty.json`, ...switches, ...flags];
      engine.start(...args);
      await eventually('Docker answers', () => docker('version'));
    },
    kill: () => engine.kill('SIGTERM'),
    signal: (signal) => engine.signal(signal),
    async ids({ pod, container, all } = {}) {
      const labels = [
        `pod.name${pod === undefined ? '' : `=${pod}`}`,
        ...(container ? [`container.name=${container}`] : []),
      ];
      const filters = labels.map((label) => `--filter=label=io.kubernetes.${label}`);
      return (await lines('ps', '-q', '--no-trunc', ...(all ? ['-a'] : []), ...filters)).sort();
    },
    pidOf: async (id) => Number(await docker('inspect', '-f', '{{.State.Pid}}', id)),
    remove: async (...ids) => void (ids.length > 0 && (await docker('rm', '-f', ...ids))),
    load: async (archive) => void (await docker('load', '-i', archive)),
    pull: async (image) => void (await docker('pull', image)),
    tag: async (image, name) => void (await docker('tag', image, name)),
    images: async () => (await lines('images', '--format', '{{.Repository}}:{{.Tag}}')).map(fullImageName),
    async inspect(image) {
      const [id = '', digest = ''] = (await docker('inspect', '-f', '{{.Id}} {{index .RepoDigests 0}}', image)).split(
        ' ',
      );
      return { id, digest };
    },
  };
}

function containerdRuntime(containerd: Containerd): NodeRuntime {
  const { cri } = containerd;
  const sandboxIds = async (): Promise<string[]> =>
    (await cri.runtime.call('ListPodSandbox', {})).items.map(({ id }) => id);
  const local = containerd.name === 'containerd-1.7' ? [] : ['--local'];
  const visible = (image: string) =>
    eventually(`${image} exists`, async () => (await inspectImage(cri, image)) ?? false);
  return {
    name: containerd.name,
    endpoint: containerd.endpoint,
    path: containerd.path,
    cniFolder: containerd.cniFolder,
    containerd,
    start: () => containerd.start(),
    kill: () => containerd.kill(),
    signal: (signal) => containerd.signal(signal),
    async ids({ pod, container, all } = {}) {
      const filter = { labelSelector: { 'io.wherry': 'true', ...(pod && { 'io.kubernetes.pod.name': pod }) } };
      const { items } = await cri.runtime.call('ListPodSandbox', { filter });
      const { containers } = await cri.runtime.call('ListContainers', { filter });
      return [...items.map((one) => ({ ...one, metadata: { name: 'POD' } })), ...containers]
        .filter(({ state }) => all || state === 'SANDBOX_READY' || state === 'CONTAINER_RUNNING')
        .filter(({ metadata }) => container === undefined || metadata?.name === container)
        .map(({ id }) => id)
        .sort();
    },
    pidOf: async (id) => Number(new RegExp(`^${id} +(\\d+)`, 'm').exec(await containerd.ctr('tasks', 'list'))?.[1]),
    async remove(...ids) {
      const sandboxes = await sandboxIds();
      for (const id of ids) {
        if (sandboxes.includes(id)) await cri.runtime.call('RemovePodSandbox', { podSandboxId: id });
        else await cri.runtime.call('RemoveContainer', { containerId: id });
      }
    },
    async load(archive) {
      const output = await containerd.ctr('images', 'import', ...local, archive);
      for (const [, image = ''] of output.matchAll(/^unpacking (\S+)/gm)) await visible(image);
    },
    pull: async (image) => void (await cri.images.call('PullImage', { image: { image } })),
    async tag(image, name) {
      await containerd.ctr('images', 'tag', fullImageName(image), fullImageName(name));
      await visible(name);
    },
    images: async () => (await cri.images.call('ListImages', {})).images.flatMap(({ repoTags }) => repoTags),
    async inspect(image) {
      const { id, repoDigests } = await visible(image);
      return { id, digest: repoDigests[0] ?? '' };
    },
  };
}
