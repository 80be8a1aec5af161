import { mkdir, chmod } from 'node:fs/promises';
import { join } from 'node:path';
import { SizeBudget } from '../size-budget.ts';
import { isSafeVolumePath, type VolumeFiles, type VolumeFile, writeVolumeFiles } from './disk/atomic-writer.ts';
import { mountTmpfs } from './disk/mounts.ts';
import { VolumeError } from './disk/volume-error.ts';
import type { VolumePlugin, VolumeInputs, VolumeRequest } from './volume-plugin.ts';

type Items = readonly { key: string; path: string; mode?: number | undefined }[] | undefined;

/** Creates the budget for the files in all volumes of a pod, which are in the kubelet's memory at the same time. */
export function volumeFilesBudget(): SizeBudget {
  return new SizeBudget('the files in the volumes of the pod', 64);
}

/** Each file takes at least one block of a disk or one page of a tmpfs. */
const minFileBytes = 4096;

export type AddFile = (path: string, file: VolumeFile) => void;

/** A type of volume whose files come from API objects. */
export interface FileVolumeType<Source> extends Pick<VolumePlugin<Source>, 'name' | 'sourceOf'> {
  /** Whether the files are in a tmpfs. Secrets and tokens must not be written to the disk. */
  readonly inMemory: boolean;
  /** @throws {VolumeError} if an object or a key does not exist */
  addFiles(add: AddFile, source: Source, inputs: VolumeInputs): void;
}

export function fileVolumePlugin<Source>(type: FileVolumeType<Source>): FileVolumeType<Source> & VolumePlugin<Source> {
  return {
    ...type,
    isReadOnly: () => true,
    async setUp(source, request) {
      const { dir, pod } = request;
      const files = createVolumeFiles(type, source, request);
      const isNew = (await mkdir(dir, { recursive: true })) !== undefined;
      const isNewMount = type.inMemory && (await mountTmpfs(dir, 0));
      if (isNew || isNewMount) await chmod(dir, 0o755);
      await writeVolumeFiles(dir, files, pod.spec.securityContext?.fsGroup);
      await createMountPoints(request, files);
      return dir;
    },
  };
}

/** Creates the directories for nested volumes, which the runtime cannot do in a read-only volume. */
async function createMountPoints(
  { dir, volume, mountPoints, budget }: VolumeRequest,
  files: VolumeFiles,
): Promise<void> {
  const links = new Set(files.keys().map((path) => path.split('/')[0]));
  for (const path of mountPoints?.get(volume.name) ?? []) {
    const parts = path.split('/');
    // A directory behind a link would disappear with the next update, and its mount with it.
    if (!isSafeVolumePath(path) || links.has(parts[0])) continue;
    budget.spend(parts.length * minFileBytes);
    await mkdir(join(dir, path), { recursive: true, mode: 0o755 });
  }
}

/** @throws {TooLargeError} if the files exceed the budget */
export function createVolumeFiles<Source>(
  type: FileVolumeType<Source>,
  source: Source,
  inputs: VolumeInputs,
): VolumeFiles {
  const files = new Map<string, VolumeFile>();
  const add: AddFile = (path, file) => {
    inputs.budget.spend(Math.max(file.data.length, minFileBytes));
    files.set(path, file);
  };
  type.addFiles(add, source, inputs);
  return files;
}

/** A reference to a ConfigMap or Secret. */
export interface KeySelection {
  readonly name?: string | undefined;
  readonly items?: Items;
  readonly optional?: boolean | undefined;
}

export function failUnlessOptional(kind: string, { name = '', optional }: KeySelection): void {
  if (!optional) throw new VolumeError(`${kind} "${name}" not found`);
}

export function addEntries(
  add: AddFile,
  { text, base64 }: Record<'text' | 'base64', Readonly<Record<string, string>>>,
  { items, optional }: KeySelection,
  defaultMode: number,
  message: string,
): void {
  const wanted: Items = items?.length ? items : Object.keys({ ...text, ...base64 }).map((key) => ({ key, path: key }));
  for (const { key, path, mode = defaultMode } of wanted) {
    if (Object.hasOwn(base64, key)) add(path, { data: Buffer.from(base64[key] ?? '', 'base64'), mode });
    else if (Object.hasOwn(text, key)) add(path, { data: Buffer.from(text[key] ?? ''), mode });
    else if (!optional) throw new VolumeError(`${message}: ${key}`);
  }
}
