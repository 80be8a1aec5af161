import type { Pod } from '@wherry/api';
import { countProcesses, readCgroupUsage } from '../cgroups/cgroup-usage.ts';
import { newestInstance, type ObservedContainer } from '../pod/state/observed-pod.ts';
import { allContainers } from '../pod/state/pod-properties.ts';
import type { StatsSources } from '../stats/stats-sources.ts';
import { sum, type ContainerUsage, type PodUsage } from './pod-usage.ts';

/** The values to measure. All other values in the result are 0. */
export type MeasuredUsage = 'memory' | 'files' | 'processes' | 'inodes';

/** Measures the resources that pods use. */
export class PodUsageReader {
  readonly #parts: StatsSources;

  constructor(parts: StatsSources) {
    this.#parts = parts;
  }

  /** @param fresh whether to ignore the cached sizes of files, which can be up to a minute old */
  async read(pods: readonly Pod[], measured: MeasuredUsage, fresh = false): Promise<PodUsage[]> {
    if (fresh) this.#parts.disk.forget();
    const found: PodUsage[] = [];
    for (const pod of pods) found.push(await this.#readPod(pod, measured));
    return found;
  }

  async #readPod(pod: Pod, measured: MeasuredUsage): Promise<PodUsage> {
    const observed = this.#parts.containerCache.pod(pod.metadata.uid ?? '');
    const instances = allContainers(pod).flatMap(({ name }) => newestInstance(observed, name) ?? []);
    const volumes = emptyDirPaths(this.#parts, pod);
    const sizes = await this.#parts.disk.directories(measured === 'files' ? [...volumes.values()] : []);
    const pids = measured === 'processes' ? instances.map(({ pid }) => pid).filter((pid) => pid > 0) : [];
    return {
      pod,
      containers: await Promise.all(instances.map((instance) => this.#readContainer(instance, measured))),
      volumes: new Map([...volumes].map(([name, path]) => [name, sizes.get(path) ?? 0])),
      processes: sum(await Promise.all(pids.map((pid) => countProcesses(pid)))),
      inodes: measured === 'inodes' ? await this.#inodes(instances, [...volumes.values()]) : 0,
    };
  }

  async #readContainer(instance: ObservedContainer, measured: MeasuredUsage): Promise<ContainerUsage> {
    const { id, name, pid } = instance;
    const usage = measured === 'memory' && pid > 0 ? readCgroupUsage(instance) : undefined;
    const readFiles = measured === 'files';
    return {
      name,
      memoryBytes: usage?.workingSetBytes ?? 0,
      rootfsBytes: readFiles ? ((await this.#parts.disk.writableLayers()).get(id) ?? 0) : 0,
      logBytes: readFiles ? await this.#parts.runtime.logBytes(instance) : 0,
    };
  }

  /** Counts the files of the volumes and those that the containers have written. */
  async #inodes(instances: readonly ObservedContainer[], volumes: readonly string[]): Promise<number> {
    const layers = instances.map(async ({ id }) => (await this.#parts.runtime.writableLayerPath(id)) ?? []);
    const paths = [...volumes, ...(await Promise.all(layers)).flat()];
    return sum([...(await this.#parts.disk.inodes(paths)).values()]);
  }
}

/** Returns the directories of the pod's emptyDir volumes on disk, by the name of the volume. */
export function emptyDirPaths({ volumes }: Pick<StatsSources, 'volumes'>, pod: Pod): ReadonlyMap<string, string> {
  const onDisk = (pod.spec.volumes ?? []).filter(({ emptyDir }) => emptyDir && emptyDir.medium !== 'Memory');
  return new Map(onDisk.map(({ name }) => [name, volumes.dirs(pod).volume('empty-dir', name)]));
}
