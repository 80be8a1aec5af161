import { join } from 'node:path';
import type { KubeletContext } from '../options.ts';
import { listenOnKubeletSocket } from '../plugins/devices/kubelet-socket.ts';
import type { PodManager } from '../worker/pod-manager.ts';

/** Serves the pods API. All pods of the node must be known. */
export function openPodsApi({ flags, log, signal }: KubeletContext, manager: PodManager): Promise<void> {
  const serve = async () => (await import('../plugins/pods-server.ts')).servePods(manager, signal);
  return listenOnKubeletSocket(join(flags.rootDir, 'pods-api/pods-api.sock'), serve, log, signal);
}
