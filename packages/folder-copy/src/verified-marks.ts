import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { ignoreMissing } from '@wherry/basics';

/** A file is verified and flushed if it has changed on neither node since the mark of that node. */
export interface VerifiedMarks {
  readonly source: string;
  readonly target: string;
}

/** Returns empty marks if the file is missing, damaged or of another version. All files are then verified again. */
export async function readMarks(workDir: string): Promise<VerifiedMarks> {
  const text = await readFile(join(workDir, 'verified'), 'utf8').catch(ignoreMissing);
  const [, source = '', target = ''] = /^v1 ([\w-]{1,64}) ([\w-]{1,64})\n$/.exec(text ?? '') ?? [];
  return { source, target };
}

/** The file is not flushed, because a reboot makes the marks invalid. */
export function writeMarks(workDir: string, { source, target }: VerifiedMarks): Promise<void> {
  return writeFile(join(workDir, 'verified'), `v1 ${source} ${target}\n`);
}
