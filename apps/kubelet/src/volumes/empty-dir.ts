import { chmod, chown, mkdir } from 'node:fs/promises';
import type { Volume } from '@wherry/api';
import { quantityValue } from '@wherry/apimachinery';
import { mountTmpfs } from './disk/mounts.ts';
import type { VolumePlugin } from './volume-plugin.ts';

const setGid = 0o2000;
const sticky = 0o1000;

/** A directory to which every user can write. If the pod has an fsGroup, new files belong to that group. */
export const emptyDirPlugin: VolumePlugin<NonNullable<Volume['emptyDir']>> = {
  name: 'empty-dir',
  sourceOf: (volume) => volume.emptyDir,
  async setUp({ medium, sizeLimit }, { pod, dir }) {
    const group = pod.spec.securityContext?.fsGroup;
    const isNew = (await mkdir(dir, { recursive: true })) !== undefined;
    const isMounted = medium === 'Memory' && (await mountTmpfs(dir, quantityValue(sizeLimit ?? '0')));
    if (!isNew && !isMounted) return dir;
    if (group !== undefined) await chown(dir, 0, group);
    let mode = 0o777;
    if (group !== undefined) mode |= setGid;
    // As in upstream, a volume in memory keeps the sticky bit of a new tmpfs.
    if (medium === 'Memory') mode |= sticky;
    await chmod(dir, mode);
    return dir;
  },
};
