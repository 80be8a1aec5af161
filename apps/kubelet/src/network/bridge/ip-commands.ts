import { runProgram } from '@wherry/basics';

/**
 * Runs several `ip` commands in one process. Stops at the first error.
 * @param pid a process in whose network namespace the commands run; by default, the one of the kubelet
 */
export async function runIpBatch(lines: readonly string[], pid?: number): Promise<void> {
  const input = `${lines.join('\n')}\n`;
  if (pid === undefined) await runProgram('ip', ['-batch', '-'], { input });
  else await runProgram('nsenter', ['-t', String(pid), '-n', 'ip', '-batch', '-'], { input });
}

/**
 * Runs several `ip` or `bridge` commands in one process. All of them run, even if some fail.
 * @throws {ProgramError} with the messages of all failed commands
 */
export async function runNetworkBatch(program: 'ip' | 'bridge', lines: readonly string[]): Promise<void> {
  if (lines.length > 0) await runProgram(program, ['-force', '-batch', '-'], { input: `${lines.join('\n')}\n` });
}
