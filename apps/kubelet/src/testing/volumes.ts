import type { Pod, Volume, PersistentVolume } from '@wherry/api';
import { configMapPlugin } from '../volumes/config-map.ts';
import type { VolumeFiles } from '../volumes/disk/atomic-writer.ts';
import { downwardApiPlugin } from '../volumes/downward-api.ts';
import { projectedPlugin } from '../volumes/projected.ts';
import { secretPlugin } from '../volumes/secret.ts';
import { volumeFilesBudget, type FileVolumeType, createVolumeFiles } from '../volumes/volume-files.ts';
import { VolumeManager } from '../volumes/volume-manager.ts';
import type { VolumeObjects } from '../volumes/volume-plugin.ts';

export const context = { podIps: [], hostIps: [], nodeName: 'n', allocatable: {} };

/** Returns the files of a volume whose content comes from API objects, without writing them. */
export function volumeFiles(
  pod: Pod,
  volume: Volume,
  objects: VolumeObjects,
  budget = volumeFilesBudget(),
): VolumeFiles {
  const types: FileVolumeType<unknown>[] = [configMapPlugin, secretPlugin, downwardApiPlugin, projectedPlugin];
  const type = types.find((candidate) => candidate.sourceOf(volume) !== undefined)!;
  return createVolumeFiles(type, type.sourceOf(volume), { pod, objects, context, budget });
}

/** Sets up a claim that is bound to a volume with this spec, and returns its path. */
export function setUpClaim(rootDir: string, spec: PersistentVolume['spec']): Promise<string> {
  return setUpVolume(rootDir, { persistentVolumeClaim: { claimName: 'c' } }, spec);
}

/** Sets up the only volume of a pod, and returns its path. A claim is bound to a volume with `spec`. */
export async function setUpVolume(
  rootDir: string,
  source: Omit<Volume, 'name'>,
  spec: PersistentVolume['spec'] = {},
): Promise<string> {
  const volumes = [{ name: 'v', ...source }];
  const pod = { metadata: { name: 'p', uid: 'u' }, spec: { containers: [], volumes } };
  const persistentVolume = (): PersistentVolume => ({ metadata: { name: 'v' }, spec });
  const objects = { configMap: () => undefined, secret: () => undefined, token: () => '', persistentVolume };
  return (await new VolumeManager(rootDir).setUp(pod, objects, context)).get('v')!;
}
