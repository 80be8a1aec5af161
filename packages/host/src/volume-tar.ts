import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { pipeline } from 'node:stream/promises';
import { type ProgramError, runProgram } from '@wherry/basics';

/*
 * GNU tar reads and writes the files of volumes, because Node can neither find holes nor open a file relative to a
 * directory. tar opens each name relative to its parent and without following links, so a pod that replaces a directory
 * by a link cannot lead it out of the volume. When it unpacks, it creates the links that lead outside last.
 */
const commonFlags = ['--file=-', '--numeric-owner', '--xattrs', '--xattrs-include=*'];
/** Without these times, unchanged files give the same bytes, which programs such as restic store only once. */
const formatFlags = ['--format=posix', '--pax-option=delete=atime,delete=ctime', '--sparse', '--blocking-factor=128'];
const timeoutMs = 6 * 3_600_000;
const maxMessageLength = 300;
/** tar creates each file by its whole path, which must be shorter than PATH_MAX. A very deep folder also crashes it. */
const tooLongPattern = `${'?'.repeat(4096)}*`;
/** A pod causes these errors with a lease on a file, or by replacing a file while tar reads its folder. */
const busyFileError =
  /: (Resource temporarily unavailable|No such (file or directory|device or address)|(Not|Is) a directory|Too many levels of symbolic links|Illegal seek|Cannot readlink: Invalid argument)$/;
/** Backups of version 0.3.0 can contain such paths. */
const longPathError = /: File name too long$/;
/** These messages name no cause of a failure. */
const remark = /^tar: (Exiting with failure status|\w+xattrat: )|: Warning: Cannot \w+: [\w /]+$/;

/** Receives the rest of a sentence whose subject is some files of the volume. */
type Warn = (problem: string) => void;

export class UnreadableVolumeError extends Error {
  readonly path: string;

  constructor(path: string, cause: unknown) {
    super(`${path} cannot be read: ${(cause as Error).message}`, { cause });
    this.path = path;
  }
}

/**
 * Yields a tar archive of a directory, without the file systems that are mounted in it.
 * @throws {UnreadableVolumeError}
 */
export async function* packVolume(path: string, warn: Warn): AsyncGenerator<Uint8Array> {
  try {
    const selection = ['--one-file-system', '--anchored', `--exclude=${tooLongPattern}`, '.'];
    using tar = startTar(path, ['--create', ...formatFlags, '--warning=none', ...selection], busyFileError);
    yield* tar.child.stdout;
    const { hasChanged, skipped, failure } = await tar.ended;
    if (failure !== undefined) throw new Error(failure);
    if (hasChanged) warn('changed during the backup; a running database needs a dump');
    if (skipped !== undefined) warn(`were locked or replaced, and are not saved; the first is ${skipped}`);
    const long = await findLongPath(path);
    if (long !== '') warn(`are not saved, because their paths are too long to be restored; the first is ${long}`);
  } catch (error) {
    throw new UnreadableVolumeError(path, error);
  }
}

/** Unpacks an archive of `packVolume`. The directory must be empty, so that it has no links to follow. */
export async function unpackVolume(path: string, archive: AsyncIterable<Uint8Array>, warn: Warn): Promise<void> {
  // With --ignore-zeros, tar reads its input to the end.
  const args = ['--extract', '--preserve-permissions', '--ignore-zeros', '--warning=no-timestamp'];
  using tar = startTar(path, args, longPathError);
  const [written] = await Promise.allSettled([pipeline(archive, tar.child.stdin)]);
  const { skipped, failure } = await tar.ended;
  // If tar has closed the pipe, its own message has the cause.
  if (written.status === 'rejected' && !/EPIPE|ERR_STREAM/.test(written.reason.code)) throw written.reason;
  if (failure !== undefined || written.status === 'rejected')
    throw new Error(`${path} cannot be written: ${failure ?? 'tar ended early'}`);
  if (skipped !== undefined) warn(`are not restored; the first is ${skipped}`);
}

/** tar does not report the files that it excludes. */
async function findLongPath(cwd: string): Promise<string> {
  const args = ['.', '-xdev', '-path', tooLongPattern, '-print', '-quit'];
  const found = await runProgram('find', args, { cwd, env: { LC_ALL: 'C' }, timeoutMs }).catch(
    (error: ProgramError) => {
      // find goes on after a file that has vanished, but fails at its end.
      if (error.reason === 'failed') return error.output;
      throw error;
    },
  );
  return shorten(found.trim());
}

interface Tar extends Disposable {
  child: ChildProcessWithoutNullStreams;
  /** `skipped` is the first tolerated error, and `failure` the first other one. */
  ended: Promise<{ hasChanged: boolean; skipped: string | undefined; failure: string | undefined }>;
}

function startTar(cwd: string, args: readonly string[], tolerated: RegExp): Tar {
  const env = { ...process.env, TAR_OPTIONS: '', LC_ALL: 'C' };
  const child = spawn('tar', [...commonFlags, ...args], { cwd, env, signal: AbortSignal.timeout(timeoutMs) });
  let skipped: string | undefined;
  let error: string | undefined;
  child.on('error', ({ message }) => {
    error ??= message;
  });
  // tar escapes line breaks in names.
  createInterface(child.stderr).on('line', (line) => {
    if (remark.test(line)) return;
    if (tolerated.test(line)) skipped ??= shorten(line.replace(/^tar: /, ''));
    else error ??= shorten(line);
  });
  const ended: Tar['ended'] = new Promise((resolve) => {
    child.once('close', (code, signal) => {
      // GNU tar exits with 1 if a file changed while it was read, and with 2 after any error.
      const hasChanged = code === 1 && args.includes('--create');
      const hasOnlySkipped = code === 2 && skipped !== undefined && error === undefined;
      const isComplete = code === 0 || hasChanged || hasOnlySkipped;
      resolve({ hasChanged, skipped, failure: isComplete ? undefined : (error ?? `tar ended with ${signal ?? code}`) });
    });
  });
  return { child, ended, [Symbol.dispose]: () => void child.kill('SIGKILL') };
}

/** A pod chooses the names in a message. The end stays, because it has the cause. */
function shorten(message: string): string {
  const text = message.replaceAll(/\p{C}/gu, '?');
  const half = maxMessageLength / 2;
  return text.length <= maxMessageLength ? text : `${text.slice(0, half)}...${text.slice(-half)}`;
}
