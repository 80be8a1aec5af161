import { mkdtemp, realpath, rm, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type Duplex, PassThrough, type Readable } from 'node:stream';
import { ignoreMissing, together } from '@wherry/basics';
import { createMark, timeOfMark } from './change-mark.ts';
import { Channel, writeIfOpen } from './channel.ts';
import { flushFileSystem, runGroup } from './process-group.ts';
import { changesOfHardLinks, lacksCause } from './rsync-errors.ts';
import { checkPathLength } from './scan-folder.ts';
import { type SourceSurvey, surveyFolder } from './survey.ts';

export interface SendOptions {
  readonly path: string;
  /** The text that `receiveFolder()` passed to `connect`. It is not trusted. */
  readonly request: string;
  readonly stream: Duplex;
  readonly signal: AbortSignal;
}

const maxWriteBytes = 2 ** 31;
const slowDiskBytesPerMs = 10_000;

// rsync reads the target's options only after the chroot. It must look up no names there, because the C library would
// load code from the volume.
const daemonConfiguration = `log file = /dev/null
reverse lookup = no
forward lookup = no
[volume]
path = %VOLUME%
use chroot = yes
read only = yes
uid = 0
gid = 0
numeric ids = yes
munge symlinks = no
refuse options = copy-* remove-* usermap groupmap chown *-batch
`;

/** Serves one connection of `receiveFolder()`, and closes it. An error is also reported to the target. */
export async function sendFolder(options: SendOptions): Promise<void> {
  const channel = new Channel(options.stream, 'target', options.signal);
  const fromTarget = new PassThrough();
  let isServed = false;
  let failure: Error | undefined;

  async function respond(signal: AbortSignal): Promise<void> {
    try {
      await serve({ ...options, signal }, channel, fromTarget);
    } catch (error) {
      failure = error as Error;
    }
    isServed = true;
    fromTarget.destroy();
    await channel.finish(failure?.message);
  }

  // The target closes the connection. Closing it here first could discard data that is on its way.
  async function listen(): Promise<void> {
    try {
      for await (const chunk of channel.receive()) await writeIfOpen(fromTarget, chunk);
      throw new Error('the target node sent invalid data');
    } catch (error) {
      if (!isServed) throw error;
    } finally {
      channel.close();
    }
  }

  await together(options.signal, respond, listen);
  if (failure !== undefined) throw failure;
}

async function serve(options: SendOptions, channel: Channel, fromTarget: Readable): Promise<void> {
  const [, task, kind, lastMark = ''] =
    /^v1\.(survey|rsync)\.(live|final)\.?([\w-]{0,64})$/.exec(options.request) ?? [];
  if (task === 'rsync') return runDaemon(options, channel, fromTarget, kind === 'final');
  if (task === undefined) throw new Error('the request is unknown: run the same version of Wherry on both nodes');
  const survey = await surveySource(options, lastMark, kind === 'final');
  await channel.send(Buffer.from(JSON.stringify(survey)));
}

async function surveySource({ path, signal }: SendOptions, lastMark: string, isFinal: boolean): Promise<SourceSurvey> {
  const folder = await stat(path).catch(ignoreMissing);
  if (!folder?.isDirectory()) throw new Error(`the folder ${path} is missing: check that its disk is mounted`);
  const verifiedMs = await timeOfMark(path, lastMark);
  const mark = isFinal ? '' : await createMark(path);
  // A write to a mapped page changes the ctime only if the page is clean.
  if (mark !== '') await flushFileSystem(path, signal);
  const survey = await surveyFolder(path, signal, (entry) => {
    checkPathLength(entry);
    // A write sets the ctime when it starts, so a large one may have continued after the mark.
    const longestWriteMs = Math.min(entry.sizeBytes, maxWriteBytes) / slowDiskBytesPerMs;
    return entry.changedMs + longestWriteMs >= verifiedMs;
  });
  return { ...survey, mark };
}

async function runDaemon(
  options: SendOptions,
  channel: Channel,
  fromTarget: Readable,
  isFinal: boolean,
): Promise<void> {
  // The file is in memory, because the disk of the source may be full.
  const folder = await mkdtemp('/dev/shm/wherry-move-');
  await using cleanUp = new AsyncDisposableStack();
  cleanUp.defer(() => rm(folder, { recursive: true, force: true }));
  const file = join(folder, 'rsyncd.conf');
  await writeFile(file, daemonConfiguration);
  await runGroup('rsync', ['--server', '--daemon', `--config=${file}`, '.'], {
    signal: options.signal,
    env: { VOLUME: await realpath(options.path) },
    tolerate: isFinal ? undefined : changesOfHardLinks,
    async use({ input, output }) {
      fromTarget.pipe(input);
      for await (const chunk of output) await channel.send(chunk);
    },
  }).catch((error: Error) => {
    if (!lacksCause(error.message)) throw error;
  });
}
