import { spawn } from 'node:child_process';
import { CliError } from './errors.ts';
import type { Io } from './io.ts';

/**
 * Opens a file in the user's editor, which is the program in KUBE_EDITOR or EDITOR, or else vi, or Notepad on Windows.
 * Resolves when the editor is closed.
 */
export async function openEditor(io: Pick<Io, 'env'>, file: string): Promise<void> {
  const isWindows = process.platform === 'win32';
  const editor = io.env['KUBE_EDITOR'] || io.env['EDITOR'] || (isWindows ? 'notepad' : 'vi');
  const options = { stdio: 'inherit', env: { ...io.env } } as const;
  // Windows does not allow quotation marks in paths.
  const child = isWindows
    ? spawn(`${editor} "${file}"`, { ...options, shell: true })
    : spawn('sh', ['-c', `${editor} "$1"`, 'sh', file], options);
  const code = await new Promise<number | null>((resolve, reject) => {
    child.once('error', reject);
    child.once('close', resolve);
  });
  if (code !== 0) throw new CliError(`there was a problem with the editor ${JSON.stringify(editor)}`);
}
