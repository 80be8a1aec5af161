import { mkdir } from 'node:fs/promises';
import { resolve } from 'node:path';
import { quantityValue } from '@wherry/apimachinery';
import { pause } from '@wherry/basics';
import { findRuntimeProtocol, makeShared } from '@wherry/host';
import type { KubeletMetrics } from '../metrics/kubelet-metrics.ts';
import { nodeNameOf, lowestOomScore, readHostInfo } from '../node/host-info.ts';
import type { LocalNode } from '../node/node-observer.ts';
import type { KubeletContext } from '../options.ts';
import type { RuntimeOptions } from '../runtime/container-config.ts';
import { openFilesLimit } from '../runtime/open-files.ts';
import { readNodeMemory } from '../stats/node-usage.ts';
import { labelPodDirectories } from '../volumes/disk/selinux-labels.ts';

type OpenRuntime = Pick<LocalNode, 'runtime' | 'imageService'>;

const retryMs = 1_000;

/** Connects to the container runtime, and reads the properties of this host. Only this file chooses the runtime. */
export async function openLocalNode(
  context: KubeletContext,
  addresses: readonly string[],
  metrics: KubeletMetrics,
): Promise<LocalNode> {
  const { flags } = context;
  const name = nodeNameOf(flags.hostnameOverride);
  const lowestScore = await lowestOomScore();
  const { runtime, imageService } = await waitForRuntime(context, {
    endpoint: flags.containerRuntimeEndpoint.replace(/^\//, 'unix:///'),
    timeoutMs: flags.runtimeRequestTimeout,
    owner: { home: flags.home || flags.rootDir, node: name },
    sandboxImage: flags.podInfraContainerImage,
    limits: {
      memoryBytes: readNodeMemory().totalBytes,
      lowestOomScore: lowestScore,
      // The same capability allows negative scores and higher limits.
      openFiles: await openFilesLimit(lowestScore < 0),
      logFileBytes: quantityValue(flags.containerLogMaxSize),
      logFiles: flags.containerLogMaxFiles,
      pids: flags.podPidsLimit,
      seccompDefault: flags.seccompDefault,
    },
    observe: (...result) => metrics.runtimeOperation(...result),
  });
  // The manifests of CSI drivers mount these folders with the type Directory.
  for (const name of ['pods', 'plugins']) await mkdir(`${flags.rootDir}/${name}`, { recursive: true, mode: 0o750 });
  await labelPodDirectories(`${flags.rootDir}/pods`, flags.podLogsDir, context.log);
  // No pod worker runs yet, so the mounts below the directory do not change. Pods without drivers work after a failure.
  if (flags.shareRootDir)
    await makeShared(flags.rootDir).catch((err: unknown) => context.log.error({ err }, 'root directory not shared'));
  return { name, addresses, host: await readHostInfo(runtime.info, flags.rootDir), runtime, imageService };
}

/** Tries to connect until the kubelet ends. Each new reason for a failure is logged. */
async function waitForRuntime(context: KubeletContext, options: RuntimeOptions): Promise<OpenRuntime> {
  const { log, signal } = context;
  for (let logged = ''; ; await pause(retryMs, signal)) {
    signal.throwIfAborted();
    try {
      return await openRuntime(context, options);
    } catch (error) {
      const reason = (error as Error).message;
      if (reason !== logged) log.error({ endpoint: options.endpoint, reason }, 'waiting for the container runtime');
      logged = reason;
    }
  }
}

/** Loads only the code for the runtime that answers on the socket. */
async function openRuntime({ flags, log, signal }: KubeletContext, options: RuntimeOptions): Promise<OpenRuntime> {
  if ((await findRuntimeProtocol(options.endpoint)) === 'docker') {
    const { openDocker } = await import('../runtime/docker/docker-runtime.ts');
    return openDocker({ ...options, log }, signal);
  }
  const { openCri } = await import('../runtime/cri/open-cri.ts');
  return openCri({ ...options, podLogsDir: resolve(flags.podLogsDir), log }, signal);
}
