import { type Finding, finding } from '../../host/finding.ts';
import { type ClusterPaths, commandFor } from '../../host/paths.ts';
import { openHostRuntime } from '../../runtimes/open-runtime.ts';

const check = 'files of images';
/** A host can have millions of files in its images. No further image is checked after this time. */
const timeoutMs = 20_000;

/** Looks for damaged images. Those without a name are left out, because no pod uses them. */
export async function checkImageDamage(paths: ClusterPaths, endpoint: string): Promise<Finding[]> {
  const runtime = await openHostRuntime(endpoint);
  if (runtime === undefined) return [];
  const images = (await runtime.listImages()).filter(({ names }) => names.length > 0);
  const endMs = performance.now() + timeoutMs;
  const damaged = [];
  let checked = 0;
  for (const { id, names } of images) {
    if (performance.now() > endMs) break;
    if (await runtime.isDamaged(id)) damaged.push(names[0]);
    checked++;
  }
  return [
    finding(check, damaged.length === 0, {
      found: `no damage found in ${checked} of ${images.length} images`,
      problem: `damaged, for example by a power cut: ${damaged.join(', ')}`,
      remedy: `run "${commandFor(paths, 'maintain --remove-damaged-images')}", and load those again that no registry has`,
    }),
  ];
}
