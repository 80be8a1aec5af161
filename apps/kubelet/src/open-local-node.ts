import { mkdir } from 'node:fs/promises';
import { quantityValue } from '@wherry/apimachinery';
import type { KubeletMetrics } from './metrics/kubelet-metrics.ts';
import { nodeNameOf, lowestOomScore, findNodeAddress, readHostInfo } from './node/host-info.ts';
import type { LocalNode } from './node/node-observer.ts';
import type { KubeletContext } from './options.ts';
import { type DockerOptions, openDocker } from './runtime/docker/docker-runtime.ts';
import { openFilesLimit } from './runtime/open-files.ts';
import { readNodeMemory } from './stats/node-usage.ts';

/** Connects to the container runtime, and reads the properties of this host. Only this file chooses the runtime. */
export async function openLocalNode({ flags, signal }: KubeletContext, metrics: KubeletMetrics): Promise<LocalNode> {
  const name = nodeNameOf(flags.hostnameOverride);
  const lowestScore = await lowestOomScore();
  const options: DockerOptions = {
    endpoint: flags.containerRuntimeEndpoint,
    timeoutMs: flags.runtimeRequestTimeout,
    owner: { home: flags.home || flags.rootDir, node: name },
    sandboxImage: flags.podInfraContainerImage,
    limits: {
      memoryBytes: (await readNodeMemory()).totalBytes,
      lowestOomScore: lowestScore,
      // The same capability allows negative scores and higher limits.
      openFiles: await openFilesLimit(lowestScore < 0),
      logFileBytes: quantityValue(flags.containerLogMaxSize),
      logFiles: flags.containerLogMaxFiles,
      pids: flags.podPidsLimit,
      seccompDefault: flags.seccompDefault,
    },
    observe: (...result) => metrics.runtimeOperation(...result),
  };
  const { runtime, imageService } = await openDocker(options, signal);
  await mkdir(flags.rootDir, { recursive: true, mode: 0o750 });
  const address = await findNodeAddress(flags.nodeIp);
  return { name, address, host: await readHostInfo(runtime.info, flags.rootDir), runtime, imageService };
}
