import { open } from 'node:fs/promises';
import { ignoreMissing } from '@wherry/basics';
import { containerLabels } from './labels.ts';
import { isConnectionError } from './runtime-error.ts';

const maxMessageBytes = 4096;
const maxLogBytes = 2048;
const maxLogLines = 80;

/**
 * Reads the termination message of a container from its file. If the file is empty, the container failed and its
 * terminationMessagePolicy is FallbackToLogsOnError, returns the end of the log. As in upstream, an error takes the
 * place of a message that cannot be read, so that the end of the container is still reported.
 */
export async function terminationMessage(
  labels: Readonly<Record<string, string>>,
  exitCode: number,
  readLog: (lastLines: number) => AsyncIterable<Buffer>,
): Promise<string> {
  const file = labels[containerLabels.messageFile];
  const describeError = (error: Error): string => `Error on reading termination log ${file}: ${error.message}`;
  const message = file === undefined ? '' : await readStart(file, maxMessageBytes).catch(describeError);
  if (message !== '' || labels[containerLabels.messagePolicy] !== 'FallbackToLogsOnError' || exitCode === 0)
    return message;
  let end = Buffer.alloc(0);
  try {
    for await (const piece of readLog(maxLogLines)) end = Buffer.concat([end, piece]).subarray(-maxLogBytes);
  } catch (error) {
    if (isConnectionError(error)) throw error;
    return `Error on reading termination message from logs: ${(error as Error).message}`;
  }
  return end.toString();
}

async function readStart(path: string, bytes: number): Promise<string> {
  // The file does not exist if the pod's directory was removed.
  await using file = await open(path, 'r').catch(ignoreMissing);
  const read = await file?.read(Buffer.alloc(bytes), 0, bytes, 0);
  return read?.buffer.toString('utf8', 0, read.bytesRead) ?? '';
}
