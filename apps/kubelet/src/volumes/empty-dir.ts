import { chmod, chown, mkdir } from 'node:fs/promises';
import { quantityValue } from '@wherry/apimachinery';
import type { Volume } from '@wherry/api';
import { mountTmpfs } from './disk/mounts.ts';

const setGid = 0o2000;
const sticky = 0o1000;

/**
 * Creates the directory of an emptyDir volume if it does not exist. Every user can write to it. If the pod has an
 * fsGroup, new files belong to that group.
 */
export async function prepareEmptyDir(
  { medium, sizeLimit }: NonNullable<Volume['emptyDir']>,
  dir: string,
  group: number | undefined,
): Promise<void> {
  const isNew = (await mkdir(dir, { recursive: true })) !== undefined;
  const isMounted = medium === 'Memory' && (await mountTmpfs(dir, quantityValue(sizeLimit ?? '0')));
  if (!isNew && !isMounted) return;
  if (group !== undefined) await chown(dir, 0, group);
  // As in upstream, a volume in memory keeps the sticky bit of a new tmpfs.
  await chmod(dir, 0o777 | (group === undefined ? 0 : setGid) | (medium === 'Memory' ? sticky : 0));
}
