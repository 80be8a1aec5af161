import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { basename } from 'node:path';
import { type Readable, Transform } from 'node:stream';
import { json } from 'node:stream/consumers';
import { pipeline } from 'node:stream/promises';
import { poll, ProgramError, runProgram } from '@wherry/basics';
import { extract } from 'tar-stream';
import type { Cri } from './connect.ts';
import { inspectImage, qualifiedName } from './images.ts';

const maxManifestBytes = 16 << 20;
const loadTimeoutMs = 3_600_000;
const visibleTimeoutMs = 60_000;

interface ManifestEntry {
  readonly Config: string;
  readonly RepoTags: readonly string[] | null;
}

/**
 * Loads an archive in the format of `docker save`. Returns the ids of its images, after CRI has begun to report them.
 * If the signal is aborted before the end of the archive, no image is loaded.
 */
export async function loadImages(cri: Cri, archive: Readable, signal?: AbortSignal): Promise<string[]> {
  const [program, ...args] = await loadCommand(cri);
  const limits = { timeout: loadTimeoutMs, killSignal: 'SIGKILL', signal } as const;
  const child = spawn(program, args, { stdio: ['pipe', 'ignore', 'pipe'], ...limits });
  let errors = '';
  child.stderr.on('data', (chunk: Buffer) => {
    errors = (errors + chunk.toString()).slice(-2_000);
  });
  const manifest: ManifestEntry[] = [];
  const sending = pipeline(archive, readManifestInto(manifest), child.stdin);
  const [ended, sent] = await Promise.allSettled([once(child, 'close'), sending]);
  if (ended.status === 'rejected' && (ended.reason as NodeJS.ErrnoException).code === 'ENOENT')
    throw new Error(`loading images into this runtime needs the program ${program}, which is not on PATH`);
  if (ended.status === 'rejected') throw new Error(`${program}: ${(ended.reason as Error).message}`);
  // If the program has succeeded, it can have left the padding at the end of the archive unread.
  if (child.exitCode !== 0) {
    const reason = errors.trim().split('\n').at(-1) || (sent.status === 'rejected' ? String(sent.reason) : 'killed');
    throw new Error(`the images were not loaded: ${reason}`);
  }
  const loaded = manifest.map(({ Config, RepoTags }) => ({ hash: basename(Config, '.json'), names: RepoTags ?? [] }));
  const ids = new Set<string>();
  for (const { hash, names } of loaded) {
    for (const name of names) {
      if (program === 'podman' && qualifiedName(name) !== name) await renameInPodman(hash, name);
      const find = async (): Promise<string | false> => {
        const id = (await inspectImage(cri, name))?.id ?? '';
        return id.endsWith(hash) && id;
      };
      const id = await poll(find, { timeoutMs: visibleTimeoutMs, signal });
      if (id === undefined) throw new Error(`the image ${name} was loaded, but the runtime does not report it`);
      ids.add(id);
    }
  }
  return [...ids];
}

/** Returns the flags with which ctr sees the images and containers of CRI. */
export function ctrFlags(endpoint: string): string[] {
  return [`--address=${endpoint.replace(/^unix:\/\//, '')}`, '-n', 'k8s.io'];
}

/** podman puts `localhost/` before a short name. */
async function renameInPodman(id: string, name: string): Promise<void> {
  await runProgram('podman', ['tag', '--', id, qualifiedName(name), `localhost/${name}`]);
  await runProgram('podman', ['untag', '--', id, `localhost/${name}`]);
}

async function loadCommand({ endpoint, runtime }: Cri): Promise<[string, ...string[]]> {
  const { runtimeName } = await runtime.call('Version', {});
  // CRI-O and podman share their store of images.
  if (runtimeName === 'cri-o') return ['podman', 'load', '--quiet'];
  if (runtimeName !== 'containerd') throw new Error(`images cannot be loaded into ${runtimeName}; use a registry`);
  const help = await runProgram('ctr', ['images', 'import', '--help']).catch((error: unknown) => {
    if (!(error instanceof ProgramError && error.reason === 'missing')) throw error;
    throw new Error('loading images into containerd needs its program ctr, which is not on PATH');
  });
  // The runtime unpacks an image at its first use, with the snapshotter that it is configured with.
  const flags = ['--no-unpack', ...(help.includes('--local') ? ['--local'] : [])];
  return ['ctr', ...ctrFlags(endpoint), 'images', 'import', ...flags, '-'];
}

/** Returns a stream that passes an archive on, and adds the entries of its manifest.json to a list. */
function readManifestInto(manifest: ManifestEntry[]): Transform {
  const reader = extract();
  const passing = new Transform({
    transform(chunk: Buffer, _encoding, done) {
      if (reader.write(chunk)) done(null, chunk);
      else reader.once('drain', () => done(null, chunk));
    },
  });
  reader.on('error', (error) => passing.destroy(error));
  reader.on('entry', ({ name, size }, content, next) => {
    if (name !== 'manifest.json' || size > maxManifestBytes) return void content.on('end', next).resume();
    const read = async (): Promise<void> => {
      manifest.push(...((await json(content)) as ManifestEntry[]));
      next();
    };
    read().catch((error: Error) => passing.destroy(error));
  });
  return passing;
}
