import { open } from 'node:fs/promises';
import type Docker from 'dockerode';
import type { ContainerInspectInfo } from 'dockerode';
import { ignoreMissing } from '../../files.ts';
import { containerLabels } from './settings/labels.ts';
import { splitLogFrames } from './streams/log-frames.ts';

const maxMessageBytes = 4096;
const maxLogBytes = 2048;
const maxLogLines = 80;

/**
 * Reads the termination message of a container from its file. If the file is empty, the container failed and its
 * terminationMessagePolicy is FallbackToLogsOnError, returns the end of the log.
 */
export async function terminationMessage(docker: Docker, info: ContainerInspectInfo): Promise<string> {
  const found = info.Config.Labels ?? {};
  const file = found[containerLabels.messageFile];
  const message = file === undefined ? '' : await readStart(file, maxMessageBytes);
  if (message !== '' || found[containerLabels.messagePolicy] !== 'FallbackToLogsOnError' || info.State.ExitCode === 0) {
    return message;
  }
  const logs = await docker
    .getContainer(info.Id)
    .logs({ stdout: true, stderr: true, follow: false, tail: maxLogLines });
  const text = info.Config.Tty ? logs : Buffer.concat(splitLogFrames(logs).map((frame) => frame.data));
  return text.subarray(Math.max(0, text.length - maxLogBytes)).toString();
}

async function readStart(path: string, bytes: number): Promise<string> {
  // The file does not exist if the pod's directory was removed.
  await using file = await open(path, 'r').catch(ignoreMissing);
  const read = await file?.read(Buffer.alloc(bytes), 0, bytes, 0);
  return read?.buffer.toString('utf8', 0, read.bytesRead) ?? '';
}
