import { CliError } from '@wherry/command-line/errors';
import { findRuntimeProtocol, type RuntimeProtocol } from '@wherry/host';
import { readHostRuntime, unreadableCodes } from './host.ts';
import { isOnPath } from './packages.ts';
import { type ClusterPaths, defaultContainerdEndpoint, defaultCrioEndpoint, defaultDockerEndpoint } from './paths.ts';

const named = new Map([
  ['docker', defaultDockerEndpoint],
  ['containerd', defaultContainerdEndpoint],
  ['cri-o', defaultCrioEndpoint],
]);

/** Converts the name of a runtime or a path to the URL of a socket. Upstream's tools accept paths too. */
export function toSocketUrl(text: string): string {
  return named.get(text) ?? (text.startsWith('/') ? `unix://${text}` : text);
}

export function runtimeProblems(endpoint: string): string[] {
  const forms = 'docker, containerd, cri-o, or a socket of the form unix:///path/to/runtime.sock';
  return endpoint.startsWith('unix:///') ? [] : [`--container-runtime: ${JSON.stringify(endpoint)} must be ${forms}`];
}

/** Returns an error if a flag names another runtime than the one that has the pods of this host. */
export function runtimeChangeProblems(given: string | undefined, recorded: string | undefined, verb: string): string[] {
  if (given === undefined || recorded === undefined || given === recorded) return [];
  return [`this host runs its pods with ${recorded}; to change the runtime, run "wherry ${verb}" first`];
}

/** Returns the runtime that this host has recorded, or else the one that answers. Docker is preferred. */
export async function defaultRuntime(paths: ClusterPaths): Promise<string> {
  return readHostRuntime(paths) ?? (await answeringRuntime()) ?? installedRuntime();
}

/** Returns the runtime for a host on which none runs: Docker, unless only containerd is installed. */
export function installedRuntime(): string {
  return isOnPath('containerd') && !isOnPath('dockerd') ? defaultContainerdEndpoint : defaultDockerEndpoint;
}

export async function answeringRuntime(): Promise<string | undefined> {
  for (const endpoint of named.values()) if ((await protocolAt(endpoint)) !== undefined) return endpoint;
  return undefined;
}

/** Returns the first socket on which a runtime listens, even if that runtime does not answer. */
export async function listeningRuntime(endpoints: Iterable<string> = named.values()): Promise<string | undefined> {
  for (const endpoint of endpoints) {
    const [probe] = await Promise.allSettled([protocolAt(endpoint)]);
    if (probe.status === 'rejected' || probe.value !== undefined) return endpoint;
  }
  return undefined;
}

/**
 * Returns undefined if nothing listens on the socket.
 * @throws {Error} if a runtime accepts the connection and does not answer
 */
export async function protocolAt(endpoint: string, timeoutMs = 60_000): Promise<RuntimeProtocol | undefined> {
  try {
    // systemd may only now start the runtime behind the socket.
    return await findRuntimeProtocol(endpoint, timeoutMs);
  } catch (error) {
    if (['ENOENT', 'ECONNREFUSED', 'EACCES'].includes((error as NodeJS.ErrnoException).code ?? '')) return undefined;
    throw new Error(`no container runtime answers on ${endpoint}: ${(error as Error).message}`, {
      cause: error,
    });
  }
}

/** Returns the runtime of a host of `up` for `down` and `reset`. If its record is lost, they use the one that answers. */
export async function findUpRuntime(
  paths: ClusterPaths,
  findAnswering = answeringRuntime,
): Promise<string | undefined> {
  try {
    return readHostRuntime(paths);
  } catch (error) {
    const { code = '' } = error as NodeJS.ErrnoException;
    if (!(error instanceof CliError) && !unreadableCodes.includes(code)) throw error;
    return await findAnswering();
  }
}
