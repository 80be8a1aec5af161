import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { pipeline } from 'node:stream/promises';

/*
 * GNU tar reads and writes the files of volumes, because Node can neither find holes nor open a file relative to a
 * directory. tar opens each name relative to its parent and without following links, so a pod that replaces a directory
 * by a link cannot lead it out of the volume. When it unpacks, it creates the links that lead outside last.
 */
const commonFlags = ['--file=-', '--numeric-owner', '--xattrs', '--xattrs-include=*'];
/** Without these times, unchanged files give the same bytes, which programs such as restic store only once. */
const formatFlags = ['--format=posix', '--pax-option=delete=atime,delete=ctime', '--sparse', '--blocking-factor=128'];
const timeoutMs = 6 * 3_600_000;
const maxErrorLength = 1_000;

/** Yields a tar archive of a directory, without the file systems that are mounted in it. */
export async function* packVolume(path: string, onChanged: () => void): AsyncGenerator<Uint8Array> {
  using tar = startTar(path, ['--create', ...formatFlags, '--one-file-system', '--warning=none', '.']);
  yield* tar.child.stdout;
  const { code, errors } = await tar.ended;
  if (code === 1) onChanged();
  else if (code !== 0) throw new Error(`${path} cannot be read: ${errors}`);
}

/** Unpacks an archive of `packVolume`. The directory must be empty, so that it has no links to follow. */
export async function unpackVolume(path: string, archive: AsyncIterable<Uint8Array>): Promise<void> {
  // With --ignore-zeros, tar reads its input to the end.
  using tar = startTar(path, ['--extract', '--preserve-permissions', '--ignore-zeros', '--warning=no-timestamp']);
  const [written] = await Promise.allSettled([pipeline(archive, tar.child.stdin)]);
  const { code, errors } = await tar.ended;
  // If tar has closed the pipe, its own message has the cause.
  if (written.status === 'rejected' && !/EPIPE|ERR_STREAM/.test(written.reason.code)) throw written.reason;
  if (code !== 0 || written.status === 'rejected') throw new Error(`${path} cannot be written: ${errors}`);
}

interface Tar extends Disposable {
  child: ChildProcessWithoutNullStreams;
  ended: Promise<{ code: number | null; errors: string }>;
}

function startTar(cwd: string, args: readonly string[]): Tar {
  const env = { ...process.env, TAR_OPTIONS: '', LC_ALL: 'C' };
  const child = spawn('tar', [...commonFlags, ...args], { cwd, env, signal: AbortSignal.timeout(timeoutMs) });
  let errors = '';
  const collect = (text: unknown): void => void (errors = `${errors}${String(text)}`.slice(0, maxErrorLength));
  child.on('error', collect).stderr.on('data', collect);
  const ended: Tar['ended'] = new Promise((resolve) => {
    child.once('close', (code, signal) =>
      resolve({ code, errors: errors.split('\n')[0] || `tar ended with ${signal ?? code}` }),
    );
  });
  return { child, ended, [Symbol.dispose]: () => void child.kill('SIGKILL') };
}
