import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { requestEndpoint } from '../daemon-managers/endpoint.ts';
import type { ServiceManager, ServiceState } from '../daemon-managers/service-manager.ts';

const run = promisify(execFile);
const timeoutMs = 4_000;
const versionTimeoutMs = 10_000;

export interface DaemonHealth extends ServiceState {
  healthy: boolean;
  /** Version of the installation from which the daemon was started. */
  version?: string | undefined;
  problem?: string | undefined;
}

/** Checks the daemons of this host. If `names` is given, only these daemons are checked, and without their versions. */
export async function checkDaemons(
  services: Pick<ServiceManager, 'list'>,
  names?: readonly string[],
): Promise<DaemonHealth[]> {
  const states = (await services.list()).filter(({ name }) => names?.includes(name) ?? true);
  const versions = new Map<string, Promise<string | undefined>>();
  return await Promise.all(
    states.map(async (state): Promise<DaemonHealth> => {
      const [program = '', main = ''] = state.command;
      const { place: folder, kubeProxy } = findInstallation(main);
      if (names === undefined && !versions.has(folder)) versions.set(folder, readVersion(program, kubeProxy));
      const [problem, version] = await Promise.all([daemonProblem(state), versions.get(folder)]);
      return { ...state, healthy: problem === undefined, version, problem };
    }),
  );
}

/**
 * Returns the folder of the installation that contains a program, and the path of its kube-proxy. All programs of an
 * installation have the same version, and kube-proxy prints it fastest.
 */
function findInstallation(main: string): { place: string; kubeProxy: string } {
  const [, folder = main, app = ''] = /^(.*?)(apps\/[^/]+\/src\/main\.ts|[^/]+\.mjs)$/.exec(main) ?? [];
  return {
    place: folder,
    kubeProxy: app.endsWith('.mjs') ? `${folder}kube-proxy.mjs` : `${folder}apps/kube-proxy/src/main.ts`,
  };
}

async function daemonProblem({ state, health }: ServiceState): Promise<string | undefined> {
  if (state === 'stopped') return 'stopped';
  if (state === 'waiting') return 'exited; waiting to be restarted';
  return await checkHealthEndpoint(`${health.url}${health.path}`);
}

async function readVersion(program: string, main: string): Promise<string | undefined> {
  try {
    const { stdout } = await run(program, [main, '--version'], { timeout: versionTimeoutMs });
    return /v\d+\.\d+\.\d+\S*/.exec(stdout)?.[0];
  } catch {
    // An upgrade may have deleted the installation while the daemon keeps running.
    return undefined;
  }
}

/** Returns the problem of a health endpoint, if it has one. */
async function checkHealthEndpoint(url: string): Promise<string | undefined> {
  const result = await requestEndpoint(url, timeoutMs);
  if (result === 200) return undefined;
  return typeof result === 'number' ? `${new URL(url).pathname} returned status ${result}` : result.message;
}
