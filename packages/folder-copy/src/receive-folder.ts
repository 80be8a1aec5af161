import { open, unlink } from 'node:fs/promises';
import { readStream, together } from '@wherry/basics';
import { createMark, timeOfMark } from './change-mark.ts';
import { Channel } from './channel.ts';
import { checkFreeSpace, roomIn } from './free-space.ts';
import { flushFileSystem } from './process-group.ts';
import { pull, type Target } from './pull.ts';
import { scanFolder } from './scan-folder.ts';
import {
  linkBucketOf,
  maxSurveyBytes,
  parseSourceSurvey,
  type SourceSurvey,
  type Survey,
  surveyFolder,
} from './survey.ts';
import { readMarks, type VerifiedMarks, writeMarks } from './verified-marks.ts';

export interface ReceiveOptions extends Target {
  /** A private folder for this move. */
  readonly workDir: string;
  /** Is called for each chunk of data. The numbers are estimates. */
  onProgress(progress: { activity: 'copying' | 'verifying'; bytes: number; totalBytes?: number }): void;
}

const maxVerifications = 3;

/**
 * Makes a folder a copy of the one that `sendFolder()` serves. Any call may be interrupted and repeated.
 *
 * - Calls while the pod runs are optional. They shorten the final call.
 * - After the final call, the copy is complete, verified by checksums, and flushed to the disk.
 */
export async function receiveFolder(options: ReceiveOptions): Promise<void> {
  const marks = await readMarks(options.workDir);
  const [source, present] = await together(
    options.signal,
    (signal) => requestSurvey({ ...options, signal }, marks),
    (signal) => surveyFolder(options.path, signal, () => false),
  );
  checkFreeSpace(options.path, options.reserveBytes, {
    bytes: source.diskBytes - present.diskBytes,
    inodes: source.inodes - present.inodes,
  });
  // rsync may copy a file to its new directory before it removes the file from the old one.
  if (present.sizeBytes > 0 && roomIn(options.path, options.reserveBytes) < source.diskBytes)
    await pull(options, { source, task: 'prune', files: null });
  await copy(options, source, present);
  if (options.isFinal) await verifyFinally(options, source, marks);
  else await verifyInAdvance(options, source, marks);
}

async function requestSurvey({ connect, isFinal, signal }: Target, marks: VerifiedMarks): Promise<SourceSurvey> {
  const request = `v1.survey.${isFinal ? 'final' : 'live'}.${marks.source}`;
  const channel = new Channel(await connect(request), 'source', signal);
  try {
    const response = await readStream(channel.receive(), maxSurveyBytes, 'the source node sent invalid data');
    return parseSourceSurvey(response.toString());
  } finally {
    channel.close();
  }
}

async function copy(options: ReceiveOptions, source: Survey, present: Survey): Promise<void> {
  const totalBytes = dataBytesOf(source);
  let bytes = 0;
  function advance(moreBytes: number): void {
    bytes += moreBytes;
    // The count includes names and attributes, which can outweigh the data of small files.
    options.onProgress({ activity: 'copying', bytes, ...(bytes <= totalBytes && { totalBytes }) });
  }
  advance(dataBytesOf(present));
  await pull(options, { source, task: 'copy', files: null, onData: advance });
}

async function verifyInAdvance(options: ReceiveOptions, source: SourceSurvey, marks: VerifiedMarks): Promise<void> {
  const mark = await createMark(options.path);
  // Without both marks, the final call reads all files anyway.
  if (mark === '' || source.mark === '') return flushFileSystem(options.path, options.signal);
  await verify(options, source, await surveyCopy(options, source, marks));
  await writeMarks(options.workDir, { source: source.mark, target: mark });
}

async function verifyFinally(options: ReceiveOptions, source: Survey, marks: VerifiedMarks): Promise<void> {
  let copied = await surveyCopy(options, source, marks);
  if (copied.linkSums.some((sum, bucket) => sum !== source.linkSums[bucket])) {
    await removeDifferingLinks(options, source, copied);
    await copy(options, source, copied);
    copied = await surveyCopy(options, source, marks);
  }
  const advice = 'check that no program writes to the volume';
  if (copied.entries !== source.entries)
    throw new Error(`the copy has ${copied.entries} files and folders instead of ${source.entries}: ${advice}`);

  for (let round = 1; ; round++) {
    const repaired = await verify(options, source, copied);
    if (repaired === undefined) return flushFileSystem(options.path, options.signal);
    if (round === maxVerifications)
      throw new Error(`the checksum of "${repaired.slice(0, 200)}" differed ${round} times: ${advice}`);
  }
}

/** The list of files comes from the copy itself, so that no path of the source can lead through a link. */
async function surveyCopy({ path, signal }: Target, source: Survey, marks: VerifiedMarks): Promise<Survey> {
  const verifiedMs = source.changed === null ? -Infinity : await timeOfMark(path, marks.target);
  const changedOnSource = new Set(source.changed);
  return surveyFolder(path, signal, (entry) => entry.changedMs >= verifiedMs || changedOnSource.has(entry.path));
}

/** Compares the checksums of the changed files while the copy is flushed. Returns the first file that was repaired. */
async function verify(options: ReceiveOptions, source: Survey, { changed }: Survey): Promise<string | undefined> {
  options.onProgress({ activity: 'verifying', bytes: dataBytesOf(source) });
  if (changed?.length === 0) return undefined;
  const [repaired] = await together(
    options.signal,
    (signal) => pull({ ...options, signal }, { source, task: 'verify', files: changed }),
    (signal) => flushFileSystem(options.path, signal),
  );
  return repaired;
}

/** rsync creates hard links, but does not separate files that are no longer linked on the source. */
async function removeDifferingLinks({ path, signal }: Target, source: Survey, copied: Survey): Promise<void> {
  // The absolute path of an entry may be too long for the kernel.
  const folder = await open(path);
  try {
    await scanFolder(path, signal, async (entry) => {
      if (entry.links === 1) return;
      const bucket = linkBucketOf(entry.path);
      if (source.linkSums[bucket] === copied.linkSums[bucket]) return;
      await unlink(Buffer.from(`/proc/self/fd/${folder.fd}/${entry.path}`, 'latin1'));
    });
  } finally {
    await folder.close();
  }
}

function dataBytesOf({ sizeBytes, holeBytes }: Survey): number {
  return Math.round(sizeBytes - holeBytes);
}
