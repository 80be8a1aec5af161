import type Docker from 'dockerode';
import { existsSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { retry, runProgram } from '@wherry/basics';
import { diff, Iptables } from '@wherry/node-iptables';
import { buildContainer, buildContainerPrefix } from '../addons/node-image.ts';
import { programPath } from '../daemons/program-path.ts';
import { routeProtocol } from '../doctor/check-ranges.ts';
import { isOnPath } from '../host/packages.ts';
import type { ClusterPaths } from '../host/paths.ts';
import { mountPoints } from './mounts.ts';
import { removeIfEmpty } from './remove-folder.ts';

const wherryLabel = 'io.wherry=true';
const bridge = 'wherry0';
/** Name of the VXLAN interface to the pods of other nodes. */
const tunnel = 'wherry.1';
const removalTimeoutMs = 30_000;

/** Removes the containers of this cluster's kubelet. Containers of other clusters on the same host are kept. */
export async function removeContainers(engine: Docker, paths: ClusterPaths): Promise<string> {
  const label = [wherryLabel, `io.wherry.home=${join(paths.state, 'kubelet')}`];
  const containers = await engine.listContainers({ all: true, filters: { label } });
  for (const { Id, Labels } of containers) {
    await removeContainer(engine.getContainer(Id));
    removeLogLinks(paths.podLogs, Id, Labels);
  }
  await removeAbandonedBuilds(engine);
  // Other programs may have files there, and the folders may be mount points.
  const mounts = mountPoints();
  for (const folder of logFolders(paths.podLogs)) if (existsSync(folder)) removeIfEmpty(folder, mounts);
  return `${containers.length} removed`;
}

/** Removes the containers in which a process was building an image when it was killed. */
async function removeAbandonedBuilds(engine: Docker): Promise<void> {
  const containers = await engine.listContainers({ all: true, filters: { name: [buildContainer] } });
  for (const { Id, Names = [] } of containers) {
    const name = Names.map((each) => each.replace(/^\//, '')).find((each) => each.startsWith(buildContainer));
    const pid = Number.parseInt(name?.slice(buildContainer.length) ?? '', 10);
    if (name !== undefined && !name.startsWith(buildContainerPrefix(pid)))
      await removeContainer(engine.getContainer(Id));
  }
}

/** Removes a container, or waits until it is gone if a kubelet that was stopped has already begun to remove it. */
async function removeContainer(container: Docker.Container): Promise<void> {
  const statusOf = (error: unknown): number | undefined => (error as { statusCode?: number }).statusCode;
  const isTemporary = (error: unknown): boolean =>
    statusOf(error) === 409 && (error as Error).message.includes('already in progress');
  try {
    await retry(() => container.remove({ force: true, v: true }), { timeoutMs: removalTimeoutMs, isTemporary });
  } catch (error) {
    if (statusOf(error) !== 404) throw error;
  }
}

/** Removes the links to the log of a container that the kubelet created for log collectors. */
function removeLogLinks(podLogs: string, id: string, labels: Readonly<Record<string, string>>): void {
  const label = (name: string): string => labels[`io.kubernetes.${name}`] ?? '';
  const [namespace, pod, container] = [label('pod.namespace'), label('pod.name'), label('container.name')];
  const [, byContainer] = logFolders(podLogs);
  rmSync(join(byContainer, `${pod}_${namespace}_${container}-${id}.log`), { force: true });
  rmSync(join(podLogs, `${namespace}_${pod}_${label('pod.uid')}`), { recursive: true, force: true });
}

function logFolders(podLogs: string): [byPod: string, byContainer: string] {
  return [podLogs, join(dirname(podLogs), 'containers')];
}

/** Removes the images that Wherry built, unless another cluster on this host has containers. */
export async function removeImages(engine: Docker): Promise<string> {
  const others = await engine.listContainers({ all: true, filters: { label: [wherryLabel] } });
  if (others.length > 0)
    return `kept, because ${others.length} containers of another Wherry cluster on this host may use them`;
  const images = await engine.listImages({ all: true, filters: { label: [wherryLabel] } });
  for (const { Id } of childrenFirst(images)) {
    await engine
      .getImage(Id)
      .remove({ force: true })
      .catch((error: unknown) => {
        // Another command, such as a second "wherry down", has already removed it.
        if ((error as { statusCode?: number }).statusCode !== 404) throw error;
      });
  }
  return `${images.length} removed`;
}

/** Sorts images so that each one precedes its base image, which Docker does not remove while it is in use. */
function childrenFirst(images: readonly Docker.ImageInfo[]): Docker.ImageInfo[] {
  const parents = new Set(images.map(({ ParentId }) => ParentId));
  const children = images.filter(({ Id }) => !parents.has(Id));
  if (children.length === 0) return [...images];
  return [...children, ...childrenFirst(images.filter(({ Id }) => parents.has(Id)))];
}

/** Removes the iptables rules of kube-proxy and those of the kubelet, which have the prefix WHERRY-. */
export async function removeIptablesRules(): Promise<string | void> {
  if (!isOnPath('iptables-save')) return 'iptables is not installed';
  await runProgram(process.execPath, [programPath('kube-proxy'), '--cleanup'], { timeoutMs: 60_000 });
  const iptables = await Iptables.open();
  await iptables.restore(diff({}, await iptables.save(), { names: [], prefixes: ['WHERRY-'] }).input);
}

export async function removePodNetworkInterfaces(): Promise<string> {
  // /sys/class/net is not used, because it may show another network namespace.
  const links = JSON.parse((await runProgram('ip', ['-json', 'link', 'show'])) || '[]') as Link[];
  const ownLinks = links.filter(({ ifname, master }) => master === bridge || ifname === bridge || ifname === tunnel);
  await runProgram('ip', ['route', 'flush', 'proto', routeProtocol]);
  // Interfaces that are attached to the bridge are deleted before the bridge.
  ownLinks.sort((a, b) => Number(a.ifname === bridge) - Number(b.ifname === bridge));
  for (const { ifname } of ownLinks) await runProgram('ip', ['link', 'delete', ifname]);
  return `${ownLinks.length} links removed`;
}

interface Link {
  ifname: string;
  master?: string;
}
