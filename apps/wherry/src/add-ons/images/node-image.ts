import { randomUUID } from 'node:crypto';
import { createReadStream, existsSync, statSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { type Layer, layerOfFiles, type NewImage, type TarFile } from '@wherry/grpc/cri/write-archive';
import { type HostFile, librariesOf, mountNodejsLabel, nodejsFiles } from '@wherry/host/nodejs-files';
import { findOnPath } from '../../host/packages.ts';
import { contentLabel, type HostRuntime, wherryLabel } from '../../runtimes/host-runtime.ts';

/** Folder for licenses and notices in all images. */
export const licenseFolder = '/licenses';
const imagePath = '/usr/local/bin:/usr/bin:/bin';

/** Whether the kubelet mounts its own Node.js into the containers of an image, or the image includes a copy. */
export type NodejsSource = 'mounted' | 'included';

type ImageFile = HostFile | { readonly data: Buffer; readonly target: string };

export interface NodeImage {
  /** Name of the image, as `repository:tag`. */
  name: string;
  /** Further names. */
  aliases?: readonly string[];
  /** Hash of the image's content. An existing image with the same name and hash is used again. */
  content: string;
  /** Script that the image runs. */
  script: ImageFile;
  /** Additional files. */
  files?: readonly ImageFile[];
  /** Names of programs to copy from this host. */
  programs: readonly string[];
  /** Variables in addition to PATH. */
  env?: Readonly<Record<string, string>>;
  workingDir?: string;
}

/** Chooses the images for a kubelet with these arguments. */
export function chooseNodejsSource(kubeletArgs: readonly string[], program = process.execPath): NodejsSource {
  // SELinux does not let containers run the programs of the host.
  if (!kubeletArgs.includes('--mount-nodejs=true') || existsSync('/sys/fs/selinux/enforce')) return 'included';
  const canOthersRun = (statSync(program).mode & 0o005) === 0o005;
  return canOthersRun ? 'mounted' : 'included';
}

/** Builds an image that runs a script with the Node.js of this host. No registry is needed. */
export async function ensureNodeImage(
  runtime: HostRuntime,
  image: NodeImage,
  nodejs: NodejsSource = 'included',
): Promise<string> {
  await ensureNodeImages(runtime, [image], nodejs);
  return image.name;
}

/** Builds the images that are missing or damaged in the runtime. */
export async function ensureNodeImages(
  runtime: HostRuntime,
  images: readonly NodeImage[],
  nodejs: NodejsSource,
): Promise<void> {
  const missing: NodeImage[] = [];
  for (const image of images) {
    const contents = await Promise.all(namesOf(image).map((name) => runtime.contentOf(name)));
    if (contents.some((content) => content !== image.content)) missing.push(image);
  }
  await loadNodeImages(runtime, missing, nodejs, []);

  // A runtime never unpacks a layer that it has, so even a new image can be damaged. On a new layer, all layers are new.
  const damaged: NodeImage[] = [];
  for (const image of images) {
    const verdicts = await Promise.all(namesOf(image).map((name) => runtime.isDamaged(name)));
    if (verdicts.includes(true)) damaged.push(image);
  }
  const unique = await layerOf([{ data: Buffer.from(randomUUID()), target: '/.rebuilt' }]);
  await loadNodeImages(runtime, damaged, nodejs, [unique]);
}

/** Loads images as one archive. They share the layer with Node.js. */
async function loadNodeImages(
  runtime: HostRuntime,
  images: readonly NodeImage[],
  nodejs: NodejsSource,
  below: readonly Layer[],
): Promise<void> {
  if (images.length === 0) return;
  const base = nodejs === 'included' ? await layerOf([...(await nodejsFiles()), ...nodeLicense()]) : undefined;
  const built = await Promise.all(images.map((image) => buildImage(image, base)));
  await runtime.loadImages(built.map((image) => ({ ...image, layers: [...below, ...image.layers] })));
}

function namesOf({ name, aliases = [] }: NodeImage): string[] {
  return [...new Set([name, ...aliases])];
}

/** Returns the license file of the Node.js binary that runs this process. Its location depends on the installation. */
function nodeLicense(): HostFile[] {
  const folder = dirname(dirname(process.execPath));
  const places = [join(folder, 'LICENSE.node'), join(folder, 'LICENSE'), '/usr/share/doc/nodejs/copyright'];
  const source = places.find((path) => existsSync(path));
  return source === undefined ? [] : [{ source, target: `${licenseFolder}/LICENSE.node` }];
}

async function buildImage(image: NodeImage, base: Layer | undefined): Promise<NewImage> {
  const { content, script, files = [], env } = image;
  // A program keeps its path, so a container finds only those in the folders of the image's PATH.
  const programs = image.programs.flatMap((program) => findOnPath(program, imagePath) ?? []);
  const libraries = new Set((await Promise.all(programs.map(librariesOf))).flat());
  const copies = [...programs, ...libraries].map((path) => ({ source: path, target: path }));
  const layer = await layerOf([script, ...files, ...copies]);
  return {
    names: namesOf(image),
    configuration: {
      Env: Object.entries({ PATH: imagePath, ...env }).map(([key, value]) => `${key}=${value}`),
      WorkingDir: image.workingDir,
      Entrypoint: ['node', script.target],
      Labels: { [wherryLabel]: 'true', [contentLabel]: content, [mountNodejsLabel]: String(base === undefined) },
    },
    layers: base === undefined ? [layer] : [base, layer],
  };
}

function layerOf(files: readonly ImageFile[]): Promise<Layer> {
  return layerOfFiles(files.map(toTarFile));
}

/** All users can read the file. */
function toTarFile(file: ImageFile): TarFile {
  const name = relative('/', file.target);
  if ('data' in file) return { name, bytes: file.data.length, read: () => [file.data] };
  const { mode, size } = statSync(file.source);
  const isProgram = (mode & 0o100) !== 0;
  const read = () => createReadStream(file.source, { highWaterMark: 2 ** 20 });
  return { name, mode: isProgram ? 0o755 : 0o644, bytes: size, read };
}
