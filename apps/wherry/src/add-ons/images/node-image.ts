import { spawn } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { PassThrough, type Readable } from 'node:stream';
import { runProgram } from '@wherry/basics';
import { findOnPath } from '../../host/packages.ts';
import { contentLabel, type HostRuntime, type ImageRecipe, wherryLabel } from '../../runtimes/host-runtime.ts';

/** Path of the Node.js binary in all images. */
const nodeInImage = '/usr/local/bin/node';
/** Folder for licenses and notices in all images. */
export const licenseFolder = '/licenses';

interface ImageFile {
  /** Path on this host. */
  source: string;
  /** Path in the image. */
  target: string;
}

export interface NodeImage {
  /** Name of the image, as `repository:tag`. */
  name: string;
  /** Further names. */
  aliases?: readonly string[];
  /** Hash of the image's content. An existing image with the same name and hash is used again. */
  content: string;
  /** Script that the image runs. Without a script, it runs Node.js. */
  script?: ImageFile;
  /** Additional files. */
  files?: readonly ImageFile[];
  /** Names of programs to copy from this host. */
  programs: readonly string[];
  /** Variables in addition to PATH. */
  env?: Readonly<Record<string, string>>;
  workingDir?: string;
  /** Whether the image is built on the one of ensureBaseImage(), which saves more than a second. That one must exist. */
  hasBase?: boolean | undefined;
}

/**
 * Builds the image that contains only Node.js. The images of all apps have it as their base, so that they share a
 * layer.
 */
export function ensureBaseImage(runtime: HostRuntime): Promise<string> {
  return ensureNodeImage(runtime, baseImage());
}

/** Builds an image from the Node.js binary, its libraries and some programs of this host. No registry is needed. */
export async function ensureNodeImage(runtime: HostRuntime, image: NodeImage): Promise<string> {
  await runtime.ensureImage(recipeOf(image));
  return image.name;
}

function baseImage(): NodeImage {
  const license = nodeLicense();
  const content = createHash('sha256').update(`base ${process.version} ${process.arch}`).digest('hex').slice(0, 16);
  return {
    name: `wherry/node:${content}`,
    content,
    files: license === undefined ? [] : [{ source: license, target: `${licenseFolder}/LICENSE.node` }],
    programs: [],
  };
}

/** Returns the license file of the Node.js binary that runs this process. Its location depends on the installation. */
function nodeLicense(): string | undefined {
  const folder = dirname(dirname(process.execPath));
  const places = [join(folder, 'LICENSE.node'), join(folder, 'LICENSE'), '/usr/share/doc/nodejs/copyright'];
  return places.find((path) => existsSync(path));
}

function recipeOf(image: NodeImage): ImageRecipe {
  const { name, aliases = [], content, script, env } = image;
  return {
    names: [...new Set([name, ...aliases])] as [string, ...string[]],
    base: image.hasBase === true ? recipeOf(baseImage()) : undefined,
    configuration: {
      Env: Object.entries({ PATH: '/usr/local/bin:/usr/bin:/bin', ...env }).map(([key, value]) => `${key}=${value}`),
      WorkingDir: image.workingDir,
      Entrypoint: ['node', ...(script === undefined ? [] : [script.target])],
      Labels: { [wherryLabel]: 'true', [contentLabel]: content },
    },
    files: () => archiveOf(image),
  };
}

async function archiveOf(image: NodeImage): Promise<Readable> {
  const ownFiles = [image.script ?? [], image.files ?? []].flat();
  const node = image.hasBase === true ? [] : [process.execPath];
  const files = [...node, ...image.programs.flatMap((program) => findOnPath(program) ?? [])];
  const libraries = new Set((await Promise.all(files.map(librariesOf))).flat());
  const renames = [{ source: process.execPath, target: nodeInImage }, ...ownFiles];
  const transforms = [...renames.map(({ source, target }) => `s,^${source}$,${target},`), 's,^/,,'];
  const flags = ['--create', '--dereference', '--absolute-names', '--owner=0', '--group=0'];
  const contents = [...ownFiles.map(({ source }) => source), ...files, ...libraries];
  const tar = spawn('tar', [...flags, ...transforms.map((rename) => `--transform=${rename}`), ...contents], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  // Node.js would discard the output if tar ends before the caller reads it.
  return tar.stdout.pipe(new PassThrough());
}

async function librariesOf(program: string): Promise<string[]> {
  const stdout = await runProgram('sh', ['-c', `ldd "$0" || true`, program]);
  return [...stdout.matchAll(/(?:=> )?(\/\S+) \(0x/g)].map((match) => match[1]!);
}
