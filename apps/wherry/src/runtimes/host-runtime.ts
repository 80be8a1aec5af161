import { rmSync } from 'node:fs';
import { join, dirname } from 'node:path';
import type { NewImage } from '@wherry/cri';
import type { ClusterPaths } from '../host/paths.ts';

export const wherryLabel = 'io.wherry';
export const contentLabel = 'io.wherry.content';

/**
 * The container runtime of this host, as far as the commands need it.
 *
 * @example
 * const runtime = await openHostRuntime(host.runtimeEndpoint);
 * await runtime?.removeContainers(paths);
 */
export interface HostRuntime {
  /** Returns the hash of the content of an image, by its name or ID, or undefined if Wherry has not built it. */
  contentOf(image: string): Promise<string | undefined>;
  /** Adds images, which take their names from any earlier images. */
  loadImages(images: readonly NewImage[]): Promise<void>;
  /** Removes the containers of this cluster's kubelet, and returns their number. Those of other clusters are kept. */
  removeContainers(paths: ClusterPaths): Promise<number>;
  /** Removes the images that Wherry built, unless another cluster on this host has containers. Returns a report. */
  removeImages(): Promise<string>;
}

/** Returns the labels of the containers of this cluster's kubelet. */
export function clusterLabels(paths: ClusterPaths): Record<string, string> {
  return { [wherryLabel]: 'true', 'io.wherry.home': join(paths.state, 'kubelet') };
}

export function imagesKept(containers: number): string {
  return `kept, because ${containers} containers of another Wherry cluster on this host may use them`;
}

/** Removes the logs of a container's pod, or the links to them that the kubelet created for log collectors. */
export function removePodLogs({ podLogs }: ClusterPaths, id: string, labels: Readonly<Record<string, string>>): void {
  const label = (name: string): string => labels[`io.kubernetes.${name}`] ?? '';
  const namespace = label('pod.namespace');
  const pod = label('pod.name');
  const container = label('container.name');
  const [, byContainer] = logFolders(podLogs);
  rmSync(join(byContainer, `${pod}_${namespace}_${container}-${id}.log`), { force: true });
  rmSync(join(podLogs, `${namespace}_${pod}_${label('pod.uid')}`), { recursive: true, force: true });
}

export function logFolders(podLogs: string): [byPod: string, byContainer: string] {
  return [podLogs, join(dirname(podLogs), 'containers')];
}
