import Docker from 'dockerode';
import { existsSync } from 'node:fs';
import { poll, runProgram } from '@wherry/basics';
import { stopProcess, removePidFile, readLogTail, findRunningProcess, startProcess } from '../daemons/processes.ts';
import { installError } from '../up/requirements.ts';
import { type ClusterPaths, defaultDockerEndpoint } from './paths.ts';

const readyTimeoutMs = 60_000;
const aptTimeoutMs = 600_000;

/**
 * Flags of the Docker engine that Wherry starts. It has no bridge and no iptables rules, because the kubelet provides
 * the pod network. So nothing remains on the host after `down`.
 */
const dockerdFlags = ['--bridge=none', '--iptables=false', '--ip6tables=false', '--ip-forward=false', '--live-restore'];

export function dockerClient(endpoint = defaultDockerEndpoint): Docker {
  return new Docker({ socketPath: endpoint.replace(/^unix:\/\//, '') });
}

/** Installs missing programs that the daemons need, with apt. */
export async function ensurePrograms(): Promise<string> {
  const wanted: [program: string, debianPackage: string][] = [
    ['dockerd', 'docker.io'],
    ['iptables-restore', 'iptables'],
    ['ip', 'iproute2'],
    ['nsenter', 'util-linux'],
    // kube-proxy uses conntrack to end UDP flows to removed endpoints.
    ['conntrack', 'conntrack'],
  ];
  const missing = [...new Set(wanted.filter(([program]) => !isOnPath(program)).map(([, name]) => name))];
  // A Docker engine can be available without dockerd on PATH, for example if it is rootless.
  const needed = (await isEngineRunning()) ? missing.filter((name) => name !== 'docker.io') : missing;
  if (needed.length === 0) return 'nothing missing';
  if (!isOnPath('apt-get'))
    throw new Error(
      `missing packages: ${needed.join(', ')}. Install them and run the command again (they cannot be installed automatically, because this host has no apt-get)`,
    );
  const options = { env: { DEBIAN_FRONTEND: 'noninteractive' }, timeoutMs: aptTimeoutMs };
  try {
    await runProgram('apt-get', ['-qq', 'update'], options);
    await runProgram('apt-get', ['-qq', 'install', '-y', '--no-install-recommends', ...needed], options);
  } catch (error) {
    throw installError(needed, error);
  }
  return `installed ${needed.join(', ')}`;
}

/** Starts dockerd if no Docker engine is running. */
export async function ensureEngine(paths: ClusterPaths): Promise<string> {
  let state = 'already running';
  if (!(await isEngineRunning())) {
    if (existsSync('/run/systemd/system')) {
      await runProgram('systemctl', ['start', 'docker'], { timeoutMs: readyTimeoutMs });
      state = 'started by systemd';
    } else {
      startProcess(paths, 'dockerd', ['dockerd', ...dockerdFlags]);
      state = 'started';
    }
    if (!(await poll(isEngineRunning, { timeoutMs: readyTimeoutMs, intervalMs: 100 })))
      throw new Error(`no Docker engine answers on ${defaultDockerEndpoint}\n${readLogTail(paths, 'dockerd')}`);
  }
  const version = await dockerClient().version();
  return `${state}, version ${version.Version}`;
}

/** Stops the Docker engine if Wherry started it and no other containers use it. */
export async function stopEngine(paths: ClusterPaths): Promise<string> {
  const engine = findRunningProcess(paths, 'dockerd', dockerdFlags[0]!);
  if (engine === undefined) {
    return (await isEngineRunning()) ? 'left running, because Wherry did not start it' : 'not running';
  }
  const containers = await dockerClient().listContainers();
  if (containers.length > 0) return `left running, because ${containers.length} other containers use it`;
  await stopProcess(engine);
  removePidFile(paths, 'dockerd');
  return 'stopped';
}

export async function isEngineRunning(endpoint = defaultDockerEndpoint): Promise<boolean> {
  try {
    await dockerClient(endpoint).ping();
    return true;
  } catch (error) {
    if (['ENOENT', 'ECONNREFUSED', 'EACCES'].includes((error as NodeJS.ErrnoException).code ?? '')) return false;
    throw error;
  }
}

export function isOnPath(program: string): boolean {
  const folders = `${process.env['PATH'] ?? ''}:/usr/sbin:/sbin`.split(':');
  return folders.some((folder) => folder !== '' && existsSync(`${folder}/${program}`));
}
