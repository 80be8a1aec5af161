import { readFile } from 'node:fs/promises';
import { isBundle } from '@wherry/bundle/program-path';
import { unzipSync } from 'fflate';
import type { Files } from '../src/build/serve.ts';

/** Returns the files of the playground. The npm package has them in an archive, and a clone builds them. */
export async function readPlayground(): Promise<Files> {
  if (isBundle)
    return new Map(Object.entries(unzipSync(await readFile(new URL('../playground.zip', import.meta.url)))));
  const { buildPlayground } = await import('../src/build/build.ts');
  return buildPlayground();
}
