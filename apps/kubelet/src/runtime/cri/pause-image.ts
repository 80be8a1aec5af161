import { type Cri, inspectImage, isCriImageDamaged, loadImages, toLayer, writeImageArchive } from '@wherry/grpc/cri';
import { containerLabels } from '../labels.ts';
import { createPauseLayer } from '../pause-elf.ts';

const program = '/pause';

/** Loads the kubelet's own image for sandboxes. */
export async function buildPauseImage(cri: Cri, names: readonly string[]): Promise<void> {
  const configuration = { Entrypoint: [program], Labels: { [containerLabels.ours]: 'true' } };
  await loadImages(cri, writeImageArchive([{ names, configuration, layers: [toLayer(await createPauseLayer())] }]));
}

/** Replaces damaged copies of that image. They can have any name, because the runtime chooses it. */
export async function repairPauseImages(cri: Cri): Promise<void> {
  for (const { id, repoTags } of (await cri.images.call('ListImages', {})).images) {
    const { Entrypoint, Labels } = (await inspectImage(cri, id))?.configuration ?? {};
    const isOwn = Entrypoint?.[0] === program && Labels?.[containerLabels.ours] === 'true';
    if (isOwn && repoTags.length > 0 && (await isCriImageDamaged(cri, id))) await buildPauseImage(cri, repoTags);
  }
}
