import type { Duplex } from 'node:stream';
import { volumeMove, type VolumeTaskProgress, type VolumeTaskReport } from '@wherry/api';
import { TaskRefusedError, type AcceptedTask, type VolumeMover } from '../volumes/move/volume-mover.ts';
import { HttpError } from './http-error.ts';
import type { StreamRequest } from './pod-streams.ts';

const reportEveryMs = 1_000;
const closeTimeoutMs = 60_000;

/** Serves /volumes/FOLDER/TASK for `wherry volume`. A task ends with its connection. */
export async function serveVolumeTask(stream: StreamRequest, path: string, mover: VolumeMover): Promise<void> {
  const { request, socket, head, query } = stream;
  if (request.headers.upgrade !== volumeMove.protocol)
    throw new HttpError(400, `this kubelet supports only ${volumeMove.protocol}; use the same version of Wherry`);
  const [, , folder = '', name = ''] = path.split('/');
  const secret = String(request.headers[volumeMove.secretHeader] ?? '');
  const task = await mover.accept(folder, name, secret).catch((error: unknown) => {
    throw error instanceof TaskRefusedError ? new HttpError(409, error.message) : error;
  });
  if (socket.destroyed) return;
  socket.write(`HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: ${volumeMove.protocol}\r\n\r\n`);
  if (head.length > 0) socket.unshift(head);
  const closed = new AbortController();
  socket.once('close', () => closed.abort(new Error('the connection was closed')));
  const call = { stream: socket, query, signal: closed.signal };
  // The connection of this task carries the data, so it has no room for reports.
  if (name === 'send') return void task({ ...call, onProgress: () => undefined }).catch(stream.onError);
  await runWithReports(task, call);
  // The client closes first, because the apiserver drops the bytes that it still has when one side closes.
  socket.resume().once('end', () => socket.end());
  const timer = setTimeout(() => socket.destroy(), closeTimeoutMs).unref();
  socket.once('close', () => clearTimeout(timer));
}

async function runWithReports(
  task: AcceptedTask,
  call: { stream: Duplex; query: URLSearchParams; signal: AbortSignal },
): Promise<void> {
  const report = (line: VolumeTaskReport): void => void call.stream.write(`${JSON.stringify(line)}\n`);
  let progress: VolumeTaskProgress | undefined;
  const timer = setInterval(() => {
    if (!call.stream.writableNeedDrain) report({ progress });
  }, reportEveryMs);
  try {
    const result = await task({ ...call, onProgress: (latest) => (progress = latest) });
    report({ result: result ?? '' });
  } catch (error) {
    report({ progress, error: (error as Error).message });
  } finally {
    clearInterval(timer);
  }
}
