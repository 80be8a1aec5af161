import { createHash } from 'node:crypto';
import { mkdir, realpath, stat, statfs } from 'node:fs/promises';
import { join } from 'node:path';
import { addAbortSignal, type Duplex } from 'node:stream';
import { json } from 'node:stream/consumers';
import { localPath, volumeMove, volumeTaskPath, type PodToPrepare } from '@wherry/api';
import { poll, runProgram } from '@wherry/basics';
import { receiveFolder, sendFolder } from '@wherry/folder-copy';
import { isMountedAnywhere, leavingFreeSpace, minFreeBytes } from '@wherry/host';
import { unpackVolume } from '@wherry/host/volume-tar';
import { isMounted } from '../disk/mounts.ts';
import { applySizeLimit, removeSizeLimit } from '../disk/size-limit.ts';
import { VolumeRecords } from '../disk/volume-records.ts';
import { prepareProvisionedDirectory } from '../host-path.ts';
import type { TaskContext } from './move-context.ts';
import { diskTimeoutMs, MoveFolders } from './move-folders.ts';

const releaseTimeoutMs = 60_000;
const maxPodBytes = 8 * 1024 * 1024;

export const moveTasks = {
  prepare,
  'prepare-pod': preparePod,
  send,
  release,
  receive,
  unpack,
  activate: (context: TaskContext) => new MoveFolders(context.volume, context).activate(context.move.existingFolder),
  'keep-copy': (context: TaskContext) => new MoveFolders(context.volume, context).keepCopy(),
  'clean-up': (context: TaskContext) => new MoveFolders(context.volume, context).cleanUp(),
};

/** On the source, checks that the folder can be given up later. */
async function prepare(context: TaskContext): Promise<void> {
  const { name, annotations } = context.volume.metadata;
  const { current } = new MoveFolders(context.volume, context);
  // A volume has no folder until its first pod starts.
  const isUsed =
    annotations?.[localPath.usedAnnotation] !== 'false' || (await new VolumeRecords(context.rootDir).has(name));
  await prepareProvisionedDirectory(current, isUsed);
  if (await isMounted(await realpath(current)))
    throw new Error(`${current} is a mount point, and only a plain folder can move`);
}

/** On the target, gets ready for a pod that the command sends. */
async function preparePod(context: TaskContext): Promise<void> {
  if (!(Number(context.query.get('size')) <= maxPodBytes))
    throw new Error('the pod and its pull secrets are too large');
  await context.preparePod((await json(readArchive(context))) as PodToPrepare, context.signal);
}

/** On the source, serves one request of the target. */
async function send(context: TaskContext): Promise<void> {
  const { volume, stream, query, signal } = context;
  const { current } = new MoveFolders(volume, context);
  await sendFolder({ path: current, request: query.get('request') ?? '', stream, signal });
}

/** On the source, waits until no container has the volume. A pod that was deleted by force outlives its object. */
async function release(context: TaskContext): Promise<void> {
  const path = await realpath(new MoveFolders(context.volume, context).current);
  const patience = { timeoutMs: releaseTimeoutMs, intervalMs: 500, signal: context.signal };
  if (!(await poll(() => !isMountedAnywhere(path), patience)))
    throw new Error(`${path} is still mounted, for example by a pod with a hostPath`);
}

/** On the target, brings the copy up to date. In the step `stopping`, the result is verified and on the disk. */
async function receive(context: TaskContext): Promise<void> {
  const { volume, move, client, secret, signal, onProgress } = context;
  const folders = new MoveFolders(volume, context);
  await folders.prepareCopy();
  const connect = async (request: string): Promise<Duplex> => {
    const path = volumeTaskPath(move.from, volume.metadata.name, 'send');
    const options = { query: { request }, headers: { [volumeMove.secretHeader]: secret }, signal };
    const { socket } = await client.upgrade(path, volumeMove.protocol, options).catch((cause: Error) => {
      throw new Error(`cannot read from ${move.from}: ${cause.message}`, { cause });
    });
    return socket;
  };
  const { capacityBytes, evictionBytes } = await readDisk(folders.incoming, context);
  await receiveFolder({
    path: folders.copy,
    workDir: await makeWorkDir(folders.incoming, move.id),
    isFinal: move.step === 'stopping',
    reserveBytes: evictionBytes + minFreeBytes(capacityBytes),
    connect,
    onProgress,
    signal,
  });
}

/** On the target, makes the copy from the archive of a backup, which the command sends. Returns a warning. */
async function unpack(context: TaskContext): Promise<string> {
  const folders = new MoveFolders(context.volume, context);
  await folders.discardCopy();
  await folders.prepareCopy();
  const { evictionBytes } = await readDisk(folders.incoming, context);
  const warnings: string[] = [];
  const archive = leavingFreeSpace(folders.incoming, readArchive(context), evictionBytes);
  // A backup can be larger than the limit of its volume, which xfs also enforces for root.
  await removeSizeLimit(folders.copy);
  await unpackVolume(folders.copy, archive, (problem) => warnings.push(`some files ${problem}`));
  await applySizeLimit(folders.copy, context.volume);
  await runProgram('sync', ['--file-system', folders.incoming], { timeoutMs: diskTimeoutMs });
  return warnings.join('; ');
}

/** Yields the number of bytes that the query announces, and verifies their checksum. */
async function* readArchive({ stream, query, signal, onProgress }: TaskContext): AsyncGenerator<Uint8Array> {
  const totalBytes = Number(query.get('size'));
  const checksum = createHash('sha256');
  let bytes = 0;
  for await (const chunk of addAbortSignal(signal, stream).iterator({ destroyOnReturn: false })) {
    checksum.update(chunk);
    bytes += chunk.length;
    onProgress({ activity: 'copying', bytes, totalBytes });
    yield chunk;
    if (bytes >= totalBytes) break;
  }
  if (checksum.digest('hex') !== query.get('sha256')) throw new Error('the archive did not arrive completely');
}

/** A copy must not cause evictions, if it is on the kubelet's own disk. */
async function readDisk(path: string, context: TaskContext): Promise<{ capacityBytes: number; evictionBytes: number }> {
  const { blocks, bsize } = await statfs(path);
  const capacityBytes = blocks * bsize;
  const isOwnDisk = (await stat(path)).dev === (await stat(context.rootDir)).dev;
  return { capacityBytes, evictionBytes: isOwnDisk ? context.evictionBytes(capacityBytes) : 0 };
}

/** Each move has its own folder, so that it never trusts the checksums of an earlier one. */
async function makeWorkDir(parent: string, moveId: string): Promise<string> {
  const path = join(parent, `move-${encodeURIComponent(moveId)}`);
  await mkdir(path, { recursive: true, mode: 0o700 });
  return path;
}
