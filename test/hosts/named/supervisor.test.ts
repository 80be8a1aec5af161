import { spawn } from 'node:child_process';
import { mkdirSync, mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { logFilePath, writePidFile } from '../../../apps/wherry/src/host/processes/processes.ts';
import { clusterPaths } from '../../../apps/wherry/src/host/paths.ts';
import { commandLineOf } from '../../../apps/wherry/src/host/processes/proc.ts';
import { findDaemonInProc, findSupervisedDaemon } from '../../../apps/wherry/src/daemons/supervisor/daemon-process.ts';
import { eventually } from '../../harness/wait.ts';

test('a supervisor does not take over a daemon of another node with the same command line and log path', async () => {
  const paths = clusterPaths(mkdtempSync(join(tmpdir(), 'wherry-node-')));
  for (const folder of [paths.log, paths.run]) mkdirSync(folder, { recursive: true });
  const command = ['sleep', '600'];
  const start = async (prepare: string): Promise<number> => {
    const script = `${prepare} && exec ${command.join(' ')} > ${logFilePath(paths, 'scheduler')}`;
    const child = spawn('unshare', ['--mount', 'sh', '-c', script], { stdio: 'ignore' });
    onTestFinished(() => void child.kill());
    await eventually(() => expect(commandLineOf(child.pid!)).toEqual(command));
    return child.pid!;
  };

  writePidFile(paths, 'scheduler', await start(`mount -t tmpfs tmpfs ${paths.log}`));
  expect(findSupervisedDaemon(paths, 'scheduler', [command])).toBeUndefined();
  expect(findDaemonInProc(paths, 'scheduler', command)).toBeUndefined();

  const own = await start('true');
  expect(findDaemonInProc(paths, 'scheduler', command)?.pid).toBe(own);
});
