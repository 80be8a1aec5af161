import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { writeFileAtomicallySync } from '@wherry/basics';
import { podPrograms } from '@wherry/bundle/program-path';
import { readJsonFile } from '../../host/files/record-file.ts';
import type { ClusterPaths } from '../../host/paths.ts';

/** Names of the images in the manifests of deploy/addons. */
export const sharedImages: readonly string[] = podPrograms.map((app) => `wherry/${app}:1`);
export const demoImage = 'wherry/demo:1';

/** Returns the images that this host must have, because no registry has them. */
export function wantedImages(paths: ClusterPaths): string[] {
  return [...sharedImages, ...readRecord(paths)];
}

/** Adds a name that not every host has: the demo, or a tag of `wherry up`. It replaces the earlier tag of its app. */
export function recordImage(paths: ClusterPaths, name: string): void {
  const recorded = readRecord(paths);
  if (recorded.includes(name)) return;
  const names = [...recorded.filter((other) => appOfImage(other) !== appOfImage(name)), name];
  mkdirSync(paths.state, { recursive: true });
  writeFileAtomicallySync(imageRecordPath(paths), `${JSON.stringify({ version: 1, names })}\n`, { mode: 0o644 });
}

export function appOfImage(name: string): string | undefined {
  return /^wherry\/([\w-]+):\w+$/.exec(name)?.[1];
}

export function imageRecordPath(paths: ClusterPaths): string {
  return join(paths.state, 'images.json');
}

/** The next `wherry up` writes a damaged file again. Until then, the images that every host has still come back. */
function readRecord(paths: ClusterPaths): string[] {
  const { value } = readJsonFile<{ version: number; names: string[] }>(imageRecordPath(paths));
  const names = value?.version === 1 ? value.names : [];
  return names.filter((name) => [...podPrograms, 'demo'].includes(appOfImage(name) ?? ''));
}
