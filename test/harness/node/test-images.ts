import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { runProgram } from '@wherry/basics';
import { toLayer, writeImageArchive } from '@wherry/grpc/cri';
import { createTar } from '../../../apps/kubelet/src/runtime/tar.ts';
import type { NodeRuntime } from './node-runtime.ts';

export const testImage = 'kubelet-test:1';

/** Writes image.tar, with some programs of this host and their libraries, because no registry is available. */
export async function writeImageFiles(dir: string, more: readonly string[] = []): Promise<void> {
  const programs = ['sh', 'cat', 'sleep', 'env', 'ls', 'tar', 'stty', 'od', ...more]
    .map((name) => `$(command -v ${name})`)
    .join(' ');
  const libraries = `$(ldd ${programs} | grep -o '/[^ ]*' | grep -v ':$' | sort -u)`;
  const tar = `tar -C / -chf ${dir}/image.tar --absolute-names --transform='s,^/,,' ${programs} ${libraries}`;
  await runProgram('sh', ['-c', `${tar} 2>/dev/null || [ -s ${dir}/image.tar ]`]);
}

export interface ImageChanges {
  readonly user?: string;
  readonly command?: string[];
  /** Additional files, by their path without the first slash. */
  readonly files?: Readonly<Record<string, string>>;
}

/** Writes an archive of an image with the files of image.tar. Returns its path. */
export async function writeTestImage(
  dir: string,
  name: string,
  { user = '', command, files = {} }: ImageChanges = {},
): Promise<string> {
  const own = await Promise.all(Object.entries(files).map(([path, text]) => createTar(path, 0o644, Buffer.from(text))));
  const layers = [await readFile(join(dir, 'image.tar')), ...own].map(toLayer);
  const archive = join(dir, 'archive.tar');
  const configuration = { Env: ['PATH=/usr/bin:/bin'], User: user, ...(command && { Entrypoint: command }) };
  await writeFile(archive, writeImageArchive([{ names: [name], configuration, layers }]));
  return archive;
}

export async function loadTestImage(
  runtime: NodeRuntime,
  dir: string,
  name: string,
  changes?: ImageChanges,
): Promise<void> {
  await runtime.load(await writeTestImage(dir, name, changes));
}
