import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { readTextFile } from '@wherry/basics';
import { type Invocation, openEditor } from '@wherry/command-line';
import { escapeFileName } from '../file-name.ts';
import { parseManifests } from './manifests.ts';
import type { ResourceInfo } from './read-objects.ts';
import type { Unstructured } from './unstructured.ts';

export const header = `# Please edit the object below. Lines beginning with a '#' will be ignored,
# and an empty file will abort the edit. If an error occurs while saving this file will be
# reopened with the relevant failures.
#
`;

/** Opens a text in the user's editor. Returns undefined if the text was not changed. */
export async function editObjectText(
  invocation: Pick<Invocation, 'io'>,
  info: ResourceInfo,
  text: string,
): Promise<Unstructured | undefined> {
  const directory = await mkdtemp(join(tmpdir(), 'wherry-edit-'));
  try {
    const file = join(directory, escapeFileName(`${info.resource.plural}-${info.name}.yaml`));
    await writeFile(file, header + text, { mode: 0o600 });
    await openEditor(invocation.io, file);
    const edited = withoutComments(await readTextFile(file));
    return edited.trim() === '' || edited === text ? undefined : parseManifests(edited, file)[0]?.object;
  } finally {
    await rm(directory, { recursive: true, force: true });
  }
}

/** Removes the comment lines of `edit` at the start of the file. Later lines with `#` can be part of a value. */
export function withoutComments(text: string): string {
  const lines = text.split('\n');
  const first = lines.findIndex((line) => !line.startsWith('#'));
  return first < 0 ? '' : lines.slice(first).join('\n');
}
