import type { DownwardAPIVolumeFile } from '@wherry/api';
import { fieldValue, resourceValue } from '../env/field-ref.ts';
import { VolumeError } from './disk/volume-error.ts';
import { fileVolumePlugin, type AddFile } from './volume-files.ts';
import type { VolumeInputs } from './volume-plugin.ts';

export const downwardApiPlugin = fileVolumePlugin({
  name: 'downward-api',
  inMemory: false,
  sourceOf: (volume) => volume.downwardAPI,
  addFiles: (add, { items = [], defaultMode = 0o644 }, inputs) => addDownward(add, inputs, items, defaultMode),
});

export function addDownward(
  add: AddFile,
  { pod, context }: VolumeInputs,
  items: readonly DownwardAPIVolumeFile[],
  defaultMode: number,
): void {
  for (const item of items) {
    let text = '';
    if (item.fieldRef) text = fieldValue(pod, item.fieldRef.fieldPath, context);
    else if (item.resourceFieldRef) {
      const { containerName } = item.resourceFieldRef;
      const container = [...pod.spec.containers, ...(pod.spec.initContainers ?? [])].find(
        (candidate) => candidate.name === containerName,
      );
      if (container === undefined) throw new VolumeError(`container ${containerName} not found`);
      text = resourceValue(container, item.resourceFieldRef, context);
    }
    add(item.path, { data: Buffer.from(text), mode: item.mode ?? defaultMode });
  }
}
