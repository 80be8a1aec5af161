import { createHash } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { buildInfo } from '@wherry/basics/build-info';
import type { BundledProgram } from '@wherry/bundle';
import { withBundleCache } from '@wherry/bundle/cache';
import {
  licenseNoticesFile,
  podPrograms,
  installationFolder,
  isBundle,
  programPath,
} from '@wherry/bundle/program-path';
import type { ClusterPaths } from '../../host/paths.ts';
import { daemonEnvironment } from '../../host/processes/processes.ts';
import type { HostRuntime } from '../../runtimes/host-runtime.ts';
import { requireHostRuntime } from '../../runtimes/open-runtime.ts';
import { appOfImage, recordImage, sharedImages } from './image-record.ts';
import { ensureNodeImages, licenseFolder, type NodeImage, type NodejsSource } from './node-image.ts';

/**
 * Text that is hashed together with an app to identify its image. Change it when other files of the images change, such
 * as the licenses, so that existing images are rebuilt.
 */
const imageLayout = 'with licenses';

export interface AppImages {
  /** Waits for the image of an app, such as `cluster-dns`. Returns its name. */
  of(app: string): Promise<string>;
  /** Waits for all images. Returns the errors of those that could not be built. */
  all(): Promise<string[]>;
}

/**
 * Returns the images of all apps that run in pods. The first call of a method builds all of them.
 * @param tag `content` for a tag that changes with the app, so that its pods are replaced; `shared` for the tag in the
 *   manifests, which is the same on all hosts of a cluster
 */
export function appImages(
  endpoint: string,
  paths: ClusterPaths,
  tag: 'content' | 'shared',
  nodejs: NodejsSource,
): AppImages {
  const build = async (): Promise<string[]> => {
    // An add-on that is enabled later uses the name in its manifest, until the next `wherry up`.
    const built = await buildAppImages(await requireHostRuntime(endpoint), sharedImages, nodejs);
    if (tag === 'shared') return [...sharedImages];
    for (const name of built) recordImage(paths, name);
    return built;
  };
  let building: Promise<string[]> | undefined;
  const names = (): Promise<string[]> => (building ??= build());
  return {
    of: async (app) => {
      const image = (await names()).find((name) => appOfImage(name) === app);
      if (image === undefined) throw new Error(`there is no program ${app}`);
      return image;
    },
    all: () =>
      names().then(
        () => [],
        (error: unknown) => [`images of add-ons: ${(error as Error).message}`],
      ),
  };
}

/**
 * Builds images of apps under the names that pods use, even if the installed programs have changed since.
 * @returns the further names whose tag is the hash of the content
 */
export async function buildAppImages(
  runtime: HostRuntime,
  names: readonly string[],
  nodejs: NodejsSource,
): Promise<string[]> {
  const programs = await loadPodPrograms();
  const images = podPrograms.flatMap((app) => {
    const aliases = names.filter((name) => appOfImage(name) === app);
    return aliases.length === 0 ? [] : [{ ...describeImage(app, programs.get(app)!, nodejs), aliases }];
  });
  await ensureNodeImages(runtime, images, nodejs);
  return images.map(({ name }) => name);
}

/** Describes an image with the bundled app, and the licenses of the code in it. */
function describeImage(app: string, { program, notices }: BundledProgram, nodejs: NodejsSource): NodeImage {
  // The notices of a bundle are those of all programs. A change of another program must not replace this app's pods.
  const hash = createHash('sha256').update(imageLayout).update(nodejs).update(program).update(process.version);
  const content = hash.digest('hex').slice(0, 16);
  const license = ownLicense();
  return {
    name: `wherry/${app}:${content}`,
    content,
    script: { data: Buffer.from(program), target: `/srv/${app}.mjs` },
    files: [
      { data: Buffer.from(notices), target: `${licenseFolder}/${licenseNoticesFile}` },
      ...(license === undefined ? [] : [{ source: license, target: `${licenseFolder}/LICENSE` }]),
    ],
    programs: [],
    env: daemonEnvironment([]),
  };
}

/** Returns the programs of the add-ons. A checkout bundles them, and keeps the result for other processes. */
export async function loadPodPrograms(): Promise<ReadonlyMap<string, BundledProgram>> {
  if (!isBundle) {
    // The module is imported on demand, because it loads esbuild.
    const build = async () => (await import('@wherry/bundle')).bundlePodPrograms();
    return withBundleCache(installationFolder(), await buildInfo(), build);
  }
  const notices = readFileSync(join(dirname(programPath('wherry')), licenseNoticesFile), 'utf8');
  return new Map(podPrograms.map((app) => [app, { program: readFileSync(programPath(app)), notices }]));
}

/** Returns Wherry's license file: in the repository, beside the folders of a bundle, or in the npm package. */
function ownLicense(): string | undefined {
  const places = isBundle ? ['../LICENSE', '../../LICENSE'] : ['../../../../../LICENSE'];
  return places.map((place) => fileURLToPath(new URL(place, import.meta.url))).find((path) => existsSync(path));
}
