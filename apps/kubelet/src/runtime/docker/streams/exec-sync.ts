import { setTimeout as sleep } from 'node:timers/promises';
import type Docker from 'dockerode';
import type { ExecResult } from '../../container-runtime.ts';
import { RuntimeError, RuntimeUnavailableError } from '../../runtime-error.ts';
import type { DockerClients } from '../engine/docker-client.ts';
import { LogFrameSplitter } from './log-frames.ts';

const maxOutputBytes = 10 * 1024;
const killRetryMs = 100;
const maxKillAttempts = 100;
/** Docker reports a command that it could not start with one of these exit codes, and without a process id. */
const startFailureCodes = [126, 127, 128];

/** Runs a command in a container. If it exceeds the timeout, the command and its child processes are killed. */
export async function execInContainer(
  { docker, dockerWithoutTimeout }: DockerClients,
  containerId: string,
  command: readonly string[],
  timeoutMs: number,
): Promise<ExecResult | 'timeout'> {
  const options = { Cmd: [...command], AttachStdout: true, AttachStderr: true };
  const exec = await docker.getContainer(containerId).exec(options);
  const stream = await dockerWithoutTimeout.getExec(exec.id).start({});
  const splitter = new LogFrameSplitter();
  let output = '';
  stream.on('data', (chunk: Buffer) => {
    for (const { data } of splitter.push(chunk)) {
      if (output.length < maxOutputBytes) output += data.toString().slice(0, maxOutputBytes - output.length);
    }
  });
  const timer = Promise.withResolvers<'timeout'>();
  const timeout = setTimeout(() => timer.resolve('timeout'), timeoutMs);
  const ended = new Promise<'ended'>((resolve, reject) => {
    stream.once('end', () => resolve('ended'));
    stream.once('close', () => resolve('ended'));
    stream.once('error', reject);
  });
  try {
    if ((await Promise.race([ended, timer.promise])) === 'timeout') {
      await kill(exec);
      return 'timeout';
    }
  } finally {
    clearTimeout(timeout);
    stream.destroy();
  }
  const { ExitCode: exitCode, Pid: pid } = await exec.inspect();
  if (exitCode === null) throw new RuntimeUnavailableError('the connection to Docker ended before the command');
  if (pid === 0 && startFailureCodes.includes(exitCode)) throw new RuntimeError(output.trim());
  return { exitCode, output };
}

/**
 * Kills the process group of an exec session through its process id on this host, because Docker has no call for this.
 * An engine under load may start the process only after the timeout, so the function waits until the process id is
 * known.
 */
async function kill(exec: Docker.Exec): Promise<void> {
  for (let attempt = 0; attempt < maxKillAttempts; attempt += 1) {
    const { Running: isRunning, Pid: pid, ExitCode: exitCode } = await exec.inspect();
    if (isRunning && pid > 1) return killGroup(pid);
    if (exitCode !== null) return;
    await sleep(killRetryMs, undefined, { ref: false });
  }
}

function killGroup(pid: number): void {
  try {
    process.kill(-pid, 'SIGKILL');
  } catch (error) {
    // ESRCH: the process has ended in the meantime.
    if ((error as NodeJS.ErrnoException).code !== 'ESRCH') throw error;
  }
}
