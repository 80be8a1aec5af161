import { readFileSync } from 'node:fs';
import { cpus, uptime } from 'node:os';
import type { Pod } from '@wherry/api';
import { readCgroupStats } from '../cgroups/cgroup-stats.ts';
import { newestInstance, type ObservedContainer, type ObservedPod } from '../pod/state/observed-pod.ts';
import { allContainers, isHostNetwork, networkProcess, readySandbox } from '../pod/state/pod-properties.ts';
import type { RuntimeInfo } from '../runtime/container-runtime.ts';
import {
  cadvisorMetrics,
  type ContainerLabels,
  type MeasuredContainer,
  type MeasuredNode,
} from './cadvisor-metrics.ts';
import { findFilesystemDevice, readFilesystem, type FilesystemUsage } from './filesystem.ts';
import { readNetworkStats } from './network-stats.ts';
import { readCpuSeconds, readNodeMemory } from './node-usage.ts';
import type { StatsSources } from './stats-sources.ts';

/** Measures all containers, and creates the response of /metrics/cadvisor in pieces. */
export async function readCadvisorMetrics(parts: StatsSources, pods: readonly Pod[]): Promise<Generator<string>> {
  const containers: MeasuredContainer[] = [];
  const networks: MeasuredNode['pods'][number][] = [];
  const layers = parts.disk.latestLayers();
  for (const pod of pods) {
    const observed = parts.containerCache.pod(pod.metadata.uid ?? '');
    for (const { name } of allContainers(pod)) {
      const instance = newestInstance(observed, name);
      const found = instance?.state === 'running' ? measure(pod, instance, layers.get(instance.id)) : undefined;
      if (found !== undefined) containers.push(found);
    }
    networks.push(...networkOf(pod, observed, parts.runtime.info));
    // The files of one pod are read synchronously. Between two pods, the kubelet can process other requests.
    await new Promise(setImmediate);
  }
  const { rootDir, now } = parts;
  const { imageFsPath } = parts.runtime.info;
  return cadvisorMetrics({
    timeMs: now(),
    cores: cpus().length,
    cpuSeconds: readCpuSeconds(),
    bootedAtMs: now() - uptime() * 1000,
    memory: readNodeMemory(),
    interfaces: readNetworkStats('self'),
    filesystems: await readFilesystems([rootDir, imageFsPath]),
    containerDevice: findFilesystemDevice(imageFsPath) ?? '',
    devices: parsePartitions(readFileSync('/proc/partitions', 'utf8')),
    containers,
    pods: networks,
  });
}

function measure(
  pod: Pod,
  instance: ObservedContainer,
  rootfsBytes: number | undefined,
): MeasuredContainer | undefined {
  const stats = readCgroupStats(instance);
  if (stats === undefined) return undefined;
  const { name, image, runtimeName, startedAtMs, resources } = instance;
  const labels = labelsOf(pod, name, stats.path, image, runtimeName);
  return { labels, startedAtMs, stats, resources, rootfsBytes };
}

/**
 * Returns the traffic statistics of a pod, or none for pods in the host network, which have no interfaces of their own.
 */
function networkOf(pod: Pod, observed: ObservedPod, runtime: RuntimeInfo): MeasuredNode['pods'] {
  const sandbox = readySandbox(observed);
  if (sandbox === undefined || isHostNetwork(pod)) return [];
  const labels = labelsOf(pod, 'POD', `/${runtime.name}/${sandbox.id}`, runtime.sandboxImage, sandbox.runtimeName);
  return [{ labels, interfaces: readNetworkStats(networkProcess(observed)) }];
}

function labelsOf(pod: Pod, container: string, id: string, image: string, runtimeName = ''): ContainerLabels {
  const { name, namespace = '' } = pod.metadata;
  return { container, id, image, name: runtimeName, namespace, pod: name };
}

async function readFilesystems(paths: readonly string[]): Promise<Map<string, FilesystemUsage>> {
  const found = new Map<string, FilesystemUsage>();
  for (const path of paths) {
    const device = findFilesystemDevice(path);
    const usage = await readFilesystem(path);
    if (device !== undefined && usage !== undefined) found.set(device, usage);
  }
  return found;
}

/** Parses /proc/partitions, with lines such as `8 0 1000 sda`. Returns the paths of devices by number. */
function parsePartitions(text: string): Map<string, string> {
  const lines = text.matchAll(/^\s*(\d+)\s+(\d+)\s+\d+\s+(\S+)$/gm);
  return new Map([...lines].map(([, major, minor, name]) => [`${major}:${minor}`, `/dev/${name}`]));
}
