import { rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { ClusterPaths } from '../host/paths.ts';

/** Removes the logs of a container's pod, or the links to them that the kubelet created for log collectors. */
export function removePodLogs({ podLogs }: ClusterPaths, id: string, labels: Readonly<Record<string, string>>): void {
  const label = (name: string): string => labels[`io.kubernetes.${name}`] ?? '';
  const [namespace, pod, container] = [label('pod.namespace'), label('pod.name'), label('container.name')];
  const [, byContainer] = logFolders(podLogs);
  rmSync(join(byContainer, `${pod}_${namespace}_${container}-${id}.log`), { force: true });
  rmSync(join(podLogs, `${namespace}_${pod}_${label('pod.uid')}`), { recursive: true, force: true });
}

export function logFolders(podLogs: string): [byPod: string, byContainer: string] {
  return [podLogs, join(dirname(podLogs), 'containers')];
}
