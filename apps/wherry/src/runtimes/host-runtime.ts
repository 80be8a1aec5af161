import { rmSync } from 'node:fs';
import { join, dirname } from 'node:path';
import type { NewImage } from '@wherry/grpc/cri';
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
  /** Whether files of an image have lost their content. It is false for an image that is missing or cannot be checked. */
  isDamaged(image: string): Promise<boolean>;
  /** Returns all images, each before its base image. */
  listImages(): Promise<{ id: string; names: string[] }[]>;
  /** Removes an image, and the containers of this cluster that use it. @throws {Error} if another container uses it */
  removeImage(id: string, paths: ClusterPaths): Promise<void>;
  /** Adds images, which take their names from any earlier images. They survive a power cut. */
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

/** @throws {Error} if one of the containers does not belong to this cluster */
export function requireOwnContainers(
  paths: ClusterPaths,
  containers: readonly { id: string; labels: Readonly<Record<string, string>> }[],
): void {
  const own = Object.entries(clusterLabels(paths));
  const other = containers.find(({ labels }) => own.some(([name, value]) => labels[name] !== value));
  if (other !== undefined)
    throw new Error(`the container ${other.id.slice(0, 12)} uses it, and is not of this cluster; remove it first`);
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
