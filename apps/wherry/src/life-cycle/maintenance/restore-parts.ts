import { rebuildAppImages } from '../../add-ons/images/app-images.ts';
import { buildDemoImage, demoImage } from '../../add-ons/images/demo.ts';
import { ensureBaseImage } from '../../add-ons/images/node-image.ts';
import { findLostImages, hasLostKubeletLink } from '../../checks/lost-parts.ts';
import type { Host } from '../../config/host.ts';
import { createKubeletLink, hasKubeletLink } from '../../host/files/kubelet-link.ts';
import type { ClusterPaths } from '../../host/paths.ts';
import { requireHostRuntime } from '../../runtimes/open-runtime.ts';

/** Creates the link /var/lib/kubelet and the images of Wherry again if they are gone. It needs no apiserver. */
export async function restoreLostParts(paths: ClusterPaths, host: Host, print: (text: string) => void): Promise<void> {
  if (hasLostKubeletLink(paths)) {
    createKubeletLink(paths);
    if (hasKubeletLink(paths)) print(`link ${paths.kubeletLink} restored\n`);
  }
  const lost = (await findLostImages(paths, host)) ?? [];
  if (lost.length === 0) return;
  const runtime = await requireHostRuntime(host.runtimeEndpoint);
  await ensureBaseImage(runtime);
  await rebuildAppImages(runtime, paths, lost);
  if (lost.includes(demoImage)) await buildDemoImage(runtime);
  for (const name of lost) print(`image ${name} restored\n`);
}
