import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { buildInfo } from '@wherry/build-info';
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
import { allOf, runInBackground } from '../../host/progress.ts';
import type { HostRuntime } from '../../runtimes/host-runtime.ts';
import { requireHostRuntime } from '../../runtimes/open-runtime.ts';
import { appOfImage, recordImage, sharedTag } from './image-record.ts';
import { ensureBaseImage, ensureNodeImage, licenseFolder } from './node-image.ts';

/**
 * Text that is hashed together with an app to identify its image. Change it when other files of the images change, such
 * as the licenses, so that existing images are rebuilt.
 */
const imageLayout = 'with licenses';

export interface AppImages {
  /** Waits for the base image, which contains only Node.js. Returns the runtime that has it. */
  base(): Promise<HostRuntime>;
  /** Waits for the image of an app, such as `cluster-dns`. Returns its name. */
  of(app: string): Promise<string>;
  /** Waits for all images. Returns the errors of those that could not be built. */
  all(): Promise<string[]>;
}

/**
 * Starts to build the images of all apps that run in pods, at the same time and in the background.
 * @param tag `content` for a tag that changes with the app, so that its pods are replaced; `shared` for the tag in the
 *   manifests, which is the same on all hosts of a cluster
 */
export function buildAppImages(endpoint: string, paths: ClusterPaths, tag: 'content' | 'shared'): AppImages {
  const base = runInBackground(
    requireHostRuntime(endpoint).then(async (runtime) => {
      await ensureBaseImage(runtime);
      return runtime;
    }),
  );
  const programs = runInBackground(loadPrograms());
  const build = async (app: string): Promise<string> => {
    // An add-on that is enabled later uses the name in its manifest, until the next `wherry up`.
    const shared = `wherry/${app}:${sharedTag}`;
    const built = await buildAppImage({ app, paths, aliases: [shared], base, programs });
    if (tag === 'shared') return shared;
    recordImage(paths, built);
    return built;
  };
  const images = new Map(podPrograms.map((app) => [app, runInBackground(build(app))]));
  return {
    base,
    of: async (app) => {
      const image = images.get(app);
      if (image === undefined) throw new Error(`there is no program ${app}`);
      return image();
    },
    all: async () => {
      const results = await Promise.allSettled([...images.values()].map((image) => image()));
      return results.flatMap((result, index) =>
        result.status === 'rejected' ? [`image of ${podPrograms[index]}: ${(result.reason as Error).message}`] : [],
      );
    },
  };
}

/**
 * Builds images of apps under the names that pods use, even if the installed programs have changed since. The runtime
 * must have the base image.
 */
export async function rebuildAppImages(
  runtime: HostRuntime,
  paths: ClusterPaths,
  names: readonly string[],
): Promise<void> {
  const base = () => Promise.resolve(runtime);
  const programs = runInBackground(loadPrograms());
  const apps = podPrograms.map((app) => ({ app, aliases: names.filter((name) => appOfImage(name) === app) }));
  await allOf(
    apps.filter(({ aliases }) => aliases.length > 0).map((app) => buildAppImage({ ...app, paths, base, programs })),
  );
}

interface AppImage {
  app: string;
  paths: ClusterPaths;
  aliases: readonly string[];
  base(): Promise<HostRuntime>;
  programs(): Promise<ReadonlyMap<string, BundledProgram>>;
}

/** Builds an image with Node.js, the bundled app, and the licenses of the code in it. */
async function buildAppImage({ app, paths, aliases, base, programs }: AppImage): Promise<string> {
  const { program, notices } = (await programs()).get(app)!;
  // The notices of a bundle are those of all programs. A change of another program must not replace this app's pods.
  const hash = createHash('sha256').update(imageLayout).update(program).update(process.version);
  const content = hash.digest('hex').slice(0, 16);
  const source = join(paths.run, `${app}.mjs`);
  const noticesSource = join(paths.run, `${app}.notices`);
  mkdirSync(paths.run, { recursive: true });
  writeFileSync(source, program);
  writeFileSync(noticesSource, notices);
  const license = ownLicense();
  return await ensureNodeImage(await base(), {
    name: `wherry/${app}:${content}`,
    aliases,
    content,
    script: { source, target: `/srv/${app}.mjs` },
    files: [
      { source: noticesSource, target: `${licenseFolder}/${licenseNoticesFile}` },
      ...(license === undefined ? [] : [{ source: license, target: `${licenseFolder}/LICENSE` }]),
    ],
    programs: [],
    env: daemonEnvironment([]),
    hasBase: true,
  });
}

async function loadPrograms(): Promise<ReadonlyMap<string, BundledProgram>> {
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
