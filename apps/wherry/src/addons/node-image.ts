import type Docker from 'dockerode';
import { spawn } from 'node:child_process';
import { createHash, randomBytes } from 'node:crypto';
import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { Readable } from 'node:stream';
import { runProgram } from '@wherry/basics';
import { startTimeOf } from '../host/proc.ts';

/** Path of the Node.js binary in all images. */
const nodeInImage = '/usr/local/bin/node';
/** Folder for licenses and notices in all images. */
export const licenseFolder = '/licenses';
const contentLabel = 'io.wherry.content';

interface ImageFile {
  /** Path on this host. */
  source: string;
  /** Path in the image. */
  target: string;
}

export interface NodeImage {
  /** Name of the image, as `repository:tag`. */
  name: string;
  /** Hash of the image's content. An existing image with the same name and hash is used again. */
  content: string;
  /** Script that the image runs. Without a script, it runs Node.js. */
  script?: ImageFile;
  /** Additional files. */
  files?: readonly ImageFile[];
  /** Names of programs to copy from this host. */
  programs: readonly string[];
  /** Additional Dockerfile instructions. */
  changes: readonly string[];
  /** Existing image with the same Node.js binary. Importing the binary again would take more than a second. */
  baseImage?: string | undefined;
}

/** Returns the hash of the content of an existing image, or undefined if it was not built here. */
export async function contentHashOfImage(docker: Docker, image: string): Promise<string | undefined> {
  try {
    const { Config } = await docker.getImage(image).inspect();
    return Config.Labels?.[contentLabel];
  } catch (error) {
    if ((error as { statusCode?: number }).statusCode === 404) return undefined;
    throw error;
  }
}

/**
 * Builds the image that contains only Node.js. The images of all apps have it as their base, so that they share a
 * layer.
 */
export async function ensureBaseImage(docker: Docker): Promise<string> {
  const license = nodeLicense();
  const content = createHash('sha256').update(`base ${process.version} ${process.arch}`).digest('hex').slice(0, 16);
  return ensureNodeImage(docker, {
    name: `wherry/node:${content}`,
    content,
    files: license === undefined ? [] : [{ source: license, target: `${licenseFolder}/LICENSE.node` }],
    programs: [],
    changes: [],
  });
}

/** Returns the license file of the Node.js binary that runs this process. Its location depends on the installation. */
function nodeLicense(): string | undefined {
  const folder = dirname(dirname(process.execPath));
  const places = [join(folder, 'LICENSE.node'), join(folder, 'LICENSE'), '/usr/share/doc/nodejs/copyright'];
  return places.find((path) => existsSync(path));
}

/** Builds an image from the Node.js binary, its libraries and some programs of this host. No registry is needed. */
export async function ensureNodeImage(docker: Docker, image: NodeImage): Promise<string> {
  const { name, content, script } = image;
  const ownFiles = [...(script === undefined ? [] : [script]), ...(image.files ?? [])];
  const existing = await docker.listImages({ filters: { label: [`${contentLabel}=${content}`] } });
  if (existing.some(({ RepoTags }) => RepoTags?.includes(name))) return name;

  const programs = await Promise.all(
    image.programs.map(async (program) => (await runProgram('sh', ['-c', `command -v ${program} || true`])).trim()),
  );
  const node = image.baseImage === undefined ? [process.execPath] : [];
  const files = [...node, ...programs.filter((path) => path.startsWith('/'))];
  const libraries = new Set((await Promise.all(files.map(librariesOf))).flat());
  const renames = [{ source: process.execPath, target: nodeInImage }, ...ownFiles];
  const transforms = [...renames.map(({ source, target }) => `s,^${source}$,${target},`), 's,^/,,'];
  const flags = ['--create', '--dereference', '--absolute-names', '--owner=0', '--group=0'];
  const contents = [...ownFiles.map(({ source }) => source), ...files, ...libraries];
  const tar = spawn('tar', [...flags, ...transforms.map((rename) => `--transform=${rename}`), ...contents], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  const changes = [
    'ENV PATH=/usr/local/bin:/usr/bin:/bin',
    ...image.changes,
    `ENTRYPOINT ${JSON.stringify(['node', ...(script === undefined ? [] : [script.target])])}`,
    `LABEL io.wherry=true ${contentLabel}=${content}`,
  ];
  const [repo, tag] = name.split(':') as [string, string];
  if (image.baseImage === undefined) await importImage(docker, tar.stdout, { repo, tag, changes });
  else await addToImage(docker, image.baseImage, tar.stdout, { repo, tag, changes });
  return name;
}

interface ImageConfig {
  repo: string;
  tag: string;
  changes: string[];
}

async function importImage(docker: Docker, tar: Readable, made: ImageConfig): Promise<void> {
  const answer = await docker.importImage(tar, made);
  await new Promise((resolve, reject) => {
    docker.modem.followProgress(answer, (error, lines) => (error ? reject(error) : resolve(lines)));
  });
}

/** The beginning of the names of all containers that only build an image. */
export const buildContainer = 'wherry-build-';

/**
 * Returns the beginning of the names of the containers in which a process builds images. It contains the start time of
 * the process, because a later process can have the same ID.
 */
export function buildContainerPrefix(pid: number): string {
  return `${buildContainer}${pid}-${startTimeOf(pid) ?? 'ended'}-`;
}

/** Adds the files of a tar archive to an image as a new layer. This needs a container, which never runs. */
async function addToImage(
  docker: Docker,
  baseImage: string,
  tar: Readable,
  { repo, tag, changes }: ImageConfig,
): Promise<void> {
  const name = `${buildContainerPrefix(process.pid)}${randomBytes(4).toString('hex')}`;
  const container = await docker.createContainer({ name, Image: baseImage, NetworkDisabled: true });
  try {
    await container.putArchive(tar, { path: '/' });
    await container.commit({ repo, tag, changes: changes.join('\n') });
  } finally {
    await container.remove({ force: true });
  }
}

async function librariesOf(program: string): Promise<string[]> {
  const stdout = await runProgram('sh', ['-c', `ldd "$0" || true`, program]);
  return [...stdout.matchAll(/(?:=> )?(\/\S+) \(0x/g)].map((match) => match[1]!);
}
