import type { ClusterConfiguration } from '../config/cluster-configuration.ts';
import { answeringRuntime, installedRuntime, protocolAt } from '../host/choose-runtime.ts';
import { installPackages } from '../host/install-packages.ts';
import {
  findPackageManager,
  hasTrustStore,
  type HostProgram,
  hostPrograms,
  isOnPath,
  packagesOf,
} from '../host/packages.ts';
import {
  type ClusterPaths,
  defaultContainerdEndpoint,
  defaultCrioEndpoint,
  defaultDockerEndpoint,
} from '../host/paths.ts';
import type { Progress } from '../host/progress.ts';
import { ensureContainerd, findCniPlugins, stopContainerd } from './containerd.ts';
import { ensureEngine, stopEngine } from './docker-engine.ts';

/** Chooses the runtime of a new cluster of `wherry up`. */
export async function chooseUpRuntime(): Promise<string> {
  return (await answeringRuntime()) ?? installedRuntime();
}

/** Returns the title of the steps that start and stop a runtime. */
export function runtimeTitle(endpoint: string): string {
  if (endpoint === defaultDockerEndpoint) return 'Docker engine';
  if (endpoint === defaultCrioEndpoint) return 'CRI-O';
  return endpoint === defaultContainerdEndpoint ? 'containerd' : 'container runtime';
}

/** Installs missing programs that the daemons need, with the package manager of the host. */
export async function ensurePrograms(
  endpoint: string,
  cluster: ClusterConfiguration,
  progress: Progress,
): Promise<string> {
  const missing = hostPrograms(cluster).filter((name) => !isOnPath(name));
  return installPrograms([...(await missingRuntimePrograms(endpoint)), ...missing], progress);
}

export async function installPrograms(
  programs: readonly HostProgram[],
  progress: Pick<Progress, 'warn'>,
): Promise<string> {
  if (programs.length === 0) return 'nothing missing';
  const manager = findPackageManager();
  if (manager === undefined)
    throw new Error(
      `missing programs: ${programs.join(', ')}. Install them and run the command again (they cannot be installed automatically, because this host has none of apt-get, dnf and pacman)`,
    );
  const needed = packagesOf(programs, manager);
  await installPackages(manager, needed, progress);
  return `installed ${needed.join(', ')}`;
}

/** Starts Docker or containerd if it does not run. A runtime on another socket must run already. */
export async function ensureRuntime(paths: ClusterPaths, endpoint: string): Promise<string> {
  if (endpoint === defaultDockerEndpoint) return ensureEngine(paths);
  if (endpoint === defaultContainerdEndpoint) return ensureContainerd(paths);
  if ((await protocolAt(endpoint)) === undefined)
    throw new Error(`no container runtime answers on ${endpoint}; start it first`);
  return `answers on ${endpoint}`;
}

/** Stops the runtime if Wherry started it and no other containers use it. */
export async function stopRuntime(paths: ClusterPaths, endpoint: string): Promise<string> {
  if (endpoint === defaultDockerEndpoint) return stopEngine(paths);
  return endpoint === defaultContainerdEndpoint
    ? stopContainerd(paths)
    : 'left running, because Wherry did not start it';
}

export async function missingRuntimePrograms(endpoint: string): Promise<HostProgram[]> {
  // A runtime can be available without its program on PATH.
  const isMissing = async (program: string): Promise<boolean> =>
    !isOnPath(program) && (await protocolAt(endpoint)) === undefined;
  // Debian's runtimes do not depend on the certificates with which they verify registries.
  const forPulls: HostProgram[] = hasTrustStore() ? [] : ['CA certificates'];
  if (endpoint === defaultDockerEndpoint) return (await isMissing('dockerd')) ? ['dockerd', ...forPulls] : [];
  if (endpoint === defaultCrioEndpoint && !isOnPath('podman') && (await protocolAt(endpoint))) return ['podman'];
  if (endpoint !== defaultContainerdEndpoint) return [];
  const plugins: HostProgram[] = findCniPlugins() === undefined ? ['CNI plugins'] : [];
  return (await isMissing('containerd')) ? ['containerd', ...plugins, ...forPulls] : plugins;
}
