import type { Pod } from '@wherry/api';
import type { EventRecorder } from '@wherry/client';
import { recordCgroups } from '@wherry/host';
import { parseCgroupRoot } from '../cgroups/cgroup-paths.ts';
import { CgroupTree } from '../cgroups/cgroup-tree.ts';
import { parseReserved } from '../cgroups/reserved-resources.ts';
import { nodeReference } from '../events.ts';
import type { LocalNode } from '../node/node-observer.ts';
import type { KubeletContext } from '../options.ts';
import { readProcessCount } from '../stats/node-usage.ts';

/**
 * Creates the cgroups for the pods of this node. If that fails, the node gets an event and pods run without them.
 * @param pods returns the pods that have not ended. It is not called before a pod starts.
 */
export async function openCgroupTree(
  { flags, log }: Pick<KubeletContext, 'flags' | 'log'>,
  { name, host, runtime }: LocalNode,
  recorder: EventRecorder,
  pods: () => readonly Pod[],
): Promise<CgroupTree> {
  const { memoryBytes, diskBytes } = host;
  const capacity = { cpuMilli: host.cpus * 1000, memoryBytes, diskBytes, pids: readProcessCount().max };
  const reserved = parseReserved(flags, capacity);
  const tree = new CgroupTree({
    cgroupRoot: parseCgroupRoot(flags.cgroupRoot),
    forPods: {
      cpuMilli: capacity.cpuMilli - reserved.cpuMilli,
      memoryBytes: memoryBytes - reserved.memoryBytes,
      pids: capacity.pids - reserved.pids,
    },
    podPids: flags.podPidsLimit,
    swapPerMemory: { NoSwap: 0, LimitedSwap: (host.info.swap?.capacity ?? 0) / memoryBytes }[flags.swapBehavior],
    log,
    root: '',
    driver: () => runtime.info.cgroupDriver,
    pods,
    record: (paths) => recordCgroups(flags.rootDir, paths),
    failed(message) {
      log.warn({ reason: message }, 'cgroups of pods not set up');
      recorder.event(nodeReference(name), 'Warning', 'FailedNodeAllocatableEnforcement', message);
    },
  });
  await tree.ensure();
  return tree;
}
