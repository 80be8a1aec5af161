import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { readNetwork, usualConfigurationFolder, usualPluginFolders } from '@wherry/cni';
import type { CriProperties } from '@wherry/grpc/cri';
import type { PodNetworkBackend } from '../../config/cluster-configuration.ts';
import type { Finding } from '../../host/finding.ts';
import { findPackageManager, installHint } from '../../host/packages.ts';
import type { RuntimeFacts } from '../../runtimes/engine-facts.ts';
import type { HostFacts } from '../facts/host-facts.ts';

const configuration = '/etc/containerd/config.toml';
const addOnFolder = '/opt/cni/bin';

/** Checks a runtime that implements the Container Runtime Interface. */
export function checkCri(
  { name, version, cgroupDriver, containerd, crio }: CriProperties,
  { programs, packageManager }: HostFacts,
  canLowerOomScores: boolean,
): Finding {
  const failure = (problem: string, remedy: string): Finding => ({
    check: name,
    ok: false,
    fatal: true,
    problem,
    remedy,
  });
  if (containerd !== undefined && programs['ctr'] !== true)
    return failure(
      'ctr is not on PATH: the images of add-ons cannot be loaded',
      installHint('containerd', packageManager),
    );
  if (crio !== undefined && programs['podman'] !== true)
    return failure(
      'podman is not on PATH: the images of add-ons cannot be loaded',
      installHint('podman', packageManager),
    );
  if (containerd?.restrictsOomScores === false && !canLowerOomScores)
    return failure(
      'containerd lowers the OOM score of sandboxes, which fails without CAP_SYS_RESOURCE and in an unprivileged container',
      `set restrict_oom_score_adj = true for the CRI plugin in ${configuration}, and restart containerd`,
    );
  return {
    check: name,
    ok: true,
    fatal: true,
    found: `${version}, CRI v1, cgroup driver ${cgroupDriver ?? 'unknown'}`,
  };
}

/** Returns the plugins of the host's CNI configuration, or undefined if no add-on has installed a usable one. */
export async function findConfiguredPlugins(): Promise<string[] | undefined> {
  // The condition Ready of the node reports a missing or invalid configuration.
  const network = await readNetwork(usualConfigurationFolder, usualPluginFolders).catch(() => undefined);
  return network?.plugins.map(({ type }) => type);
}

/**
 * Checks that the runtime finds the CNI plugins that the pod network needs. Docker needs none for the built-in one.
 * @param configured the plugins of the network add-on. Until one is installed, the check assumes Flannel.
 */
export function checkCniPlugins(
  runtime: RuntimeFacts,
  backend: PodNetworkBackend,
  exists: (path: string) => boolean = existsSync,
  configured: readonly string[] = ['flannel'],
): Finding[] {
  const isCri = 'cri' in runtime;
  if (!runtime.answers || (!isCri && backend !== 'none')) return [];
  const check = 'CNI plugins';
  const { containerd, crio } = isCri ? runtime.cri : {};
  const folders = (containerd ?? crio)?.cniPluginFolders ?? usualPluginFolders;
  const setFolder = (folder: string): string =>
    crio
      ? `add "${folder}" to plugin_dirs of [crio.network] in /etc/crio/crio.conf.d, and restart CRI-O`
      : `set bin_dir = "${folder}" for CNI in ${configuration}, and restart containerd`;
  const usesBridge = backend !== 'none' || configured.includes('flannel');
  const needed = usesBridge ? ['bridge', 'host-local', 'loopback'] : [...configured];
  if (isCri && !needed.includes('loopback')) needed.push('loopback');
  const hasPlugin = (folder: string, name = needed[0]!): boolean => exists(join(folder, name));
  const missing = needed.filter((name) => !folders.some((folder) => hasPlugin(folder, name)));
  if (backend === 'none' && !folders.includes(addOnFolder)) {
    const problem = `${crio ? 'CRI-O' : 'containerd'} looks for plugins in ${folders.join(', ')}, but Flannel and Calico install theirs in ${addOnFolder}`;
    const remedy = `copy the plugins to ${addOnFolder}, ${setFolder(addOnFolder)}`;
    return [{ check, ok: false, fatal: false, problem, remedy }];
  }
  if (missing.length === 0)
    return [{ check, ok: true, fatal: true, found: `in ${folders.filter((folder) => hasPlugin(folder)).join(', ')}` }];
  const elsewhere = usualPluginFolders.find((folder) => !folders.includes(folder) && hasPlugin(folder, missing[0]));
  const effect = backend === 'none' && usesBridge ? 'Flannel needs them' : 'pods cannot be connected';
  const problem = `${folders.join(', ')} lacks the plugins ${missing.join(', ')}: ${effect}`;
  const remedy =
    elsewhere === undefined
      ? installHint('CNI plugins', findPackageManager())
      : `copy them from ${elsewhere}, or ${setFolder(elsewhere)}`;
  return [{ check, ok: false, fatal: backend !== 'none', problem, remedy }];
}
