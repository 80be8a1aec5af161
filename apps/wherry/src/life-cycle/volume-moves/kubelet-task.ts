import { addAbortSignal, Readable, type Duplex } from 'node:stream';
import {
  volumeMove,
  volumeTaskPath,
  type VolumeTask,
  type VolumeTaskProgress,
  type VolumeTaskReport,
} from '@wherry/api';
import { formatStorage } from '@wherry/api/volume-usage';
import { LineSplitter, type RestClient } from '@wherry/client';
import { CliError, statusOf } from '@wherry/command-line';

/** A kubelet reports each second. */
const silenceTimeoutMs = 60_000;
const maxReportBytes = 64 * 1024;

/** The tar archive of one volume in a backup. */
export interface VolumeArchive {
  readonly size: number;
  readonly sha256: string;
  read(): AsyncIterable<Uint8Array>;
}

export interface KubeletTask {
  readonly node: string;
  readonly folder: string;
  readonly task: VolumeTask;
  readonly secret?: string;
  readonly archive?: VolumeArchive | undefined;
  readonly signal?: AbortSignal | undefined;
  readonly onProgress?: (progress: VolumeTaskProgress) => void;
}

/**
 * Lets a kubelet run a task, and returns its remark.
 * @throws {CliError} whose message begins with the name of the node
 */
export async function runKubeletTask(client: RestClient, request: KubeletTask): Promise<string> {
  const { node, folder, task, secret = '', archive, signal } = request;
  const query = archive ? { size: String(archive.size), sha256: archive.sha256 } : {};
  const options = { query, headers: { [volumeMove.secretHeader]: secret }, signal };
  try {
    const { socket } = await client.upgrade(volumeTaskPath(node, folder, task), volumeMove.protocol, options);
    return await followTask(signal ? addAbortSignal(signal, socket) : socket, request);
  } catch (error) {
    signal?.throwIfAborted();
    const status = statusOf(error);
    if (status?.code === 404 && status.details?.kind === undefined)
      throw new CliError(`${node}: this version of the kubelet cannot move volumes; upgrade the host`);
    throw new CliError(`${node}: ${printable((error as Error).message)}`);
  }
}

export function describeCopyProgress({ activity, bytes, totalBytes }: VolumeTaskProgress): string {
  const total = totalBytes === undefined ? '' : ` of ${formatStorage(totalBytes)}`;
  return `${activity === 'copying' ? 'copied' : 'verifying'} ${formatStorage(bytes)}${total}`;
}

async function followTask(socket: Duplex, { archive, onProgress }: KubeletTask): Promise<string> {
  const silence = setTimeout(() => socket.destroy(new Error('the kubelet no longer answers')), silenceTimeoutMs);
  const upload = Readable.from(archive?.read() ?? []).on('error', (error) => socket.destroy(error));
  upload.pipe(socket, { end: false });
  const lines = new LineSplitter(maxReportBytes);
  try {
    for await (const chunk of socket) {
      silence.refresh();
      for (const line of lines.push(chunk)) {
        const { progress, result, error } = JSON.parse(line.toString()) as VolumeTaskReport;
        if (progress !== undefined) onProgress?.(progress);
        if (error !== undefined) throw new Error(error);
        if (result !== undefined) return printable(result);
      }
    }
    throw new Error('the connection to the kubelet was lost');
  } finally {
    clearTimeout(silence);
    upload.destroy();
  }
}

/** Messages can contain the names of a pod's files. */
function printable(text: string): string {
  return text.replaceAll(/\p{C}/gu, ' ');
}
