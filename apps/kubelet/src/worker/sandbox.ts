import { existsSync } from 'node:fs';
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import type { Pod } from '@wherry/api';
import { inSpan } from '@wherry/basics';
import { recordPodEvent } from '../events.ts';
import { networkNotReadyMessage } from '../network/network.ts';
import { createHostNetworkHostsFile, createHostsFile } from '../network/pod-files.ts';
import { createPodResolvConf } from '../network/resolv-conf.ts';
import { hostPorts } from '../pod/settings/host-ports.ts';
import { podNames } from '../pod/settings/hostname.ts';
import type { ObservedSandbox } from '../pod/state/observed-pod.ts';
import { sortPodIps } from '../pod/state/pod-addresses.ts';
import { isHostNetwork } from '../pod/state/pod-properties.ts';
import { PodPaths } from '../volumes/disk/pod-paths.ts';
import type { PendingSandbox } from './core/pending-sandbox.ts';
import { setPodCgroup } from './pod-cgroup.ts';
import type { PodHandle } from './pod-handle.ts';
import { dynamicResourcesEvent } from './core/dynamic-resources.ts';
import { checkSandboxSupport, runtimeHandlerOf, DynamicResourcesError } from './sandbox-support.ts';
import { releaseAddresses } from './tear-down.ts';

const retryMs = 1_000;

/**
 * Creates the sandbox of a pod, a container that keeps its namespaces open.
 * @param changed whether the sandbox replaces an earlier one
 */
export function createSandbox(worker: PodHandle, pod: Pod, attempt: number, changed: boolean): PendingSandbox {
  if (changed) {
    const message = 'Pod sandbox changed, it will be killed and re-created.';
    recordPodEvent(worker.parts, pod, 'Normal', 'SandboxChanged', message);
  }
  const cgroupParent = worker.parts.cgroups.parentOf(pod);
  worker.history.hasCgroupSettings = false;
  const reserved = reserveAddresses(worker, pod, attempt);
  const created = reserved.then(() => createContainer(worker, pod, attempt, cgroupParent));
  const started = inSpan('runtime.v1.RuntimeService/RunPodSandbox', () =>
    created.then((sandboxId) => startSandbox(worker, pod, attempt, sandboxId, cgroupParent)),
  );
  // With reserved addresses, the files are written while the runtime creates the sandbox.
  const ips = reserved.then((addresses) => addresses ?? started);
  const files = ips.then((addresses) => writeFiles(worker, pod, addresses));
  const id = Promise.all([created, files]).then(([sandboxId]) => sandboxId);
  // The next sync must not begin while the sandbox still starts or its files are written, even after a failure.
  const ready = Promise.allSettled([started, files, id]).then(async () => void (await Promise.all([started, id])));
  ready.then(
    () => {
      worker.history.sandboxHold = undefined;
    },
    (error: unknown) => reportFailure(worker, pod, error),
  );
  return { ips, id, ready, cgroupParent };
}

class NetworkNotReadyError extends Error {}

/** Removes the network of earlier sandboxes, and reserves IP addresses for the new one if the network can. */
async function reserveAddresses(worker: PodHandle, pod: Pod, attempt: number): Promise<string[] | undefined> {
  if (isHostNetwork(pod)) return [];
  const network = worker.parts.network();
  if (network === undefined || network.problem !== undefined)
    throw new NetworkNotReadyError(networkNotReadyMessage(network?.problem));
  await releaseAddresses(worker);
  const addresses = await network.reserve({ podUid: worker.uid, attempt });
  return addresses && sortPodIps(addresses, worker.parts.hostIPs);
}

async function createContainer(
  worker: PodHandle,
  pod: Pod,
  attempt: number,
  cgroupParent: string | undefined,
): Promise<string> {
  const { runtime, dns } = worker.parts;
  const hostname = podNames(pod, dns.clusterDomain).kernelHostname;
  await checkSandboxSupport(worker, pod);
  const placement = { handler: await runtimeHandlerOf(worker, pod), cgroupParent };
  return runtime.createSandbox({ pod, attempt, hostname, placement }, worker.ending);
}

/** Returns the addresses of the sandbox. */
async function startSandbox(
  worker: PodHandle,
  pod: Pod,
  attempt: number,
  id: string,
  cgroupParent: string | undefined,
): Promise<readonly string[]> {
  const { runtime, containerCache } = worker.parts;
  await runtime.startSandbox(id, worker.ending);
  // The limits are set only now, because a low CPU limit would slow down the start of the sandbox.
  const steps = [
    setPodCgroup(worker, pod, cgroupParent),
    isHostNetwork(pod) ? Promise.resolve() : connect(worker, pod, attempt, id),
  ];
  for (const step of await Promise.allSettled(steps)) if (step.status === 'rejected') throw step.reason;
  await containerCache.refresh(id);
  const sandbox = containerCache.pod(worker.uid).sandboxes.find((one) => one.id === id);
  if (sandbox?.networkReady !== true) throw new Error(`sandbox ${id} has ended or has no IP address`);
  await exposeHostPorts(worker, pod, sandbox);
  return sandbox.ips;
}

/** Opens the host ports of a pod, unless they are open already. */
export async function exposeHostPorts(worker: PodHandle, pod: Pod, { attempt, ips }: ObservedSandbox): Promise<void> {
  if (!isHostNetwork(pod)) await worker.parts.network()?.expose({ podUid: worker.uid, attempt }, ips, hostPorts(pod));
}

async function connect({ parts, uid }: PodHandle, pod: Pod, attempt: number, id: string): Promise<void> {
  const status = await parts.runtime.status(id);
  if (status?.kind !== 'sandbox') throw new Error(`sandbox ${id} was removed`);
  await parts.network()?.setUp({ podUid: uid, attempt }, { id, pid: status.sandbox.pid, pod });
}

/** Writes /etc/hosts and resolv.conf of a running sandbox again if one is lost. No container could start without them. */
export async function restorePodFiles(worker: PodHandle, pod: Pod, addresses: readonly string[]): Promise<void> {
  const { root, hosts, resolvConf } = new PodPaths(worker.parts.rootDir, worker.uid);
  if (existsSync(hosts) && existsSync(resolvConf)) return;
  await writeFiles(worker, pod, addresses);
  worker.parts.log.warn({ path: root }, 'files of a pod rebuilt');
}

async function writeFiles(worker: PodHandle, pod: Pod, addresses: readonly string[]): Promise<void> {
  const { rootDir, dns } = worker.parts;
  const dirs = new PodPaths(rootDir, worker.uid);
  await mkdir(dirs.root, { recursive: true, mode: 0o750 });
  const hosts = isHostNetwork(pod)
    ? createHostNetworkHostsFile(pod, await readFile('/etc/hosts', 'utf8'))
    : createHostsFile(pod, addresses, podNames(pod, dns.clusterDomain));
  // The host's resolv.conf is read each time, because it changes when the host connects to another network.
  const hostResolvConf = dns.resolvConf === '' ? undefined : await readFile(dns.resolvConf, 'utf8');
  const { text, warnings } = createPodResolvConf(pod, { ...dns, hostResolvConf });
  for (const { reason, message } of warnings) recordPodEvent(worker.parts, pod, 'Warning', reason, message);
  await Promise.all([writeFile(dirs.hosts, hosts), writeFile(dirs.resolvConf, text)]);
}

function reportFailure(worker: PodHandle, pod: Pod, error: unknown): void {
  if (worker.ending.aborted) return;
  const now = worker.parts.now();
  const message = (error as Error).message;
  const before = worker.history.sandboxHold;
  const longestMs = error instanceof NetworkNotReadyError ? 2 * retryMs : 60_000;
  const delayMs = before === undefined ? retryMs : Math.min((before.untilMs - before.sinceMs) * 2, longestMs);
  worker.history.sandboxHold = { reason: 'FailedCreatePodSandBox', message, sinceMs: now, untilMs: now + delayMs };
  const { reason, text } = failureEvent(error);
  recordPodEvent(worker.parts, pod, 'Warning', reason, `${text}: ${message}`);
  worker.wake();
}

function failureEvent(error: unknown): { reason: string; text: string } {
  if (error instanceof DynamicResourcesError) return dynamicResourcesEvent;
  if (error instanceof NetworkNotReadyError) return { reason: 'NetworkNotReady', text: 'network is not ready' };
  return { reason: 'FailedCreatePodSandBox', text: 'Failed to create pod sandbox' };
}
