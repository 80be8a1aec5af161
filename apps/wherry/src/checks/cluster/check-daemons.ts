import { runProgram } from '@wherry/basics';
import { hostDaemons } from '../../daemons/host-daemons.ts';
import type { DaemonState, DaemonManager } from '../../daemons/managers/daemon-manager.ts';
import { healthProblem } from '../../daemons/managers/health.ts';
import { readRecord, recordFile } from '../../host/files/record-file.ts';
import { hostRecordPath, isUpHost, readJoinedHost } from '../../host/host.ts';
import type { ClusterPaths } from '../../host/paths.ts';

const versionTimeoutMs = 10_000;

type Daemons = Pick<DaemonManager, 'list' | 'findUnit'>;

export interface DaemonHealth extends DaemonState {
  healthy: boolean;
  /** Version of the installation from which the daemon was started. */
  version?: string | undefined;
  problem?: string | undefined;
}

/** Checks the daemons of this host. Their versions cost the start of a program. */
export async function checkDaemons(
  paths: ClusterPaths,
  daemons: Daemons,
  withVersions = true,
): Promise<DaemonHealth[]> {
  const states = await listDaemons(paths, daemons);
  const versions = new Map<string, Promise<string | undefined>>();
  return await Promise.all(
    states.map(async (state): Promise<DaemonHealth> => {
      const [program = '', main = ''] = state.command;
      const { place: folder, kubeProxy } = findInstallation(main);
      if (withVersions && !versions.has(folder)) versions.set(folder, readVersion(program, kubeProxy));
      const [problem, version] = await Promise.all([daemonProblem(state), versions.get(folder)]);
      return { ...state, healthy: problem === undefined, version, problem };
    }),
  );
}

/** The units of systemd keep running without the data disk, which has the service files. */
async function listDaemons(paths: ClusterPaths, daemons: Daemons): Promise<DaemonState[]> {
  const recorded = await daemons.list();
  if (isUpHost(paths)) return recorded;
  // Another check reports a lost record of the host.
  if (readRecord(recordFile(paths, hostRecordPath(paths))).value === undefined) return recorded;
  const host = readJoinedHost(paths);
  if (host === undefined) return recorded;
  const lost = hostDaemons(paths, host).filter(({ name }) => recorded.every((daemon) => daemon.name !== name));
  const units = await Promise.all(lost.map(async (component) => (await daemons.findUnit?.(component)) ?? []));
  return [...recorded, ...units.flat()];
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

async function daemonProblem({ state, health }: DaemonState): Promise<string | undefined> {
  if (state === 'stopped') return 'stopped';
  if (state === 'waiting') return 'exited; waiting to be restarted';
  return await healthProblem(health);
}

async function readVersion(program: string, main: string): Promise<string | undefined> {
  try {
    const stdout = await runProgram(program, [main, '--version'], { timeoutMs: versionTimeoutMs });
    return /v\d+\.\d+\.\d+\S*/.exec(stdout)?.[0];
  } catch {
    // An upgrade may have deleted the installation while the daemon keeps running.
    return undefined;
  }
}
