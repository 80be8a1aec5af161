import { existsSync } from 'node:fs';
import { poll, runProgram } from '@wherry/basics';
import Docker from 'dockerode';
import { findPackageManager, installHint } from '../host/packages.ts';
import { type ClusterPaths, defaultDockerEndpoint } from '../host/paths.ts';
import {
  stopProcess,
  removePidFile,
  readLogTail,
  findRunningProcess,
  startProcess,
} from '../host/processes/processes.ts';
import { gatherDockerEngine } from './engine-facts.ts';

const readyTimeoutMs = 60_000;

/**
 * Flags of the Docker engine that Wherry starts. It has no bridge and no iptables rules, because the kubelet provides
 * the pod network. So nothing remains on the host after `down`.
 */
export const dockerdFlags = [
  '--bridge=none',
  '--iptables=false',
  '--ip6tables=false',
  '--ip-forward=false',
  '--live-restore',
];

export function dockerClient(endpoint = defaultDockerEndpoint): Docker {
  return new Docker({ socketPath: endpoint.replace(/^unix:\/\//, '') });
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
  const engine = await gatherDockerEngine(defaultDockerEndpoint, readyTimeoutMs);
  if (!engine.answers) throw new Error(`the Docker engine does not answer: ${engine.problem}`);
  if (engine.unusable !== undefined)
    throw new Error(
      `${engine.unusable.problem}; ${engine.unusable.remedy}: ${installHint('dockerd', findPackageManager())}`,
    );
  return `${state}, version ${engine.version}`;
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
