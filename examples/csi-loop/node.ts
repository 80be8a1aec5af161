// The node service, which the kubelet calls. Staging makes a volume usable on the node once, and publishing shows it
// to one pod. Each step first looks at the kernel's state, so a repeated call continues where a killed one stopped.
import { existsSync, linkSync, mkdirSync, readFileSync, realpathSync, rmdirSync, rmSync } from 'node:fs';
import { stat, statfs, writeFile } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { quantityValue, tryParseQuantity } from '@wherry/apimachinery';
import { runProgram } from '@wherry/basics';
import { type Decoded, GrpcError, type Handlers } from '@wherry/grpc';
import type { nodeService } from '@wherry/grpc/kubelet-plugins/csi';
import {
  findDisk,
  isId,
  isSameDisk,
  oneCallAtATime,
  pathIn,
  type Pool,
  readRecord,
  removeDisk,
  sizeFor,
  writeDisk,
} from './pool.ts';

type Methods = typeof nodeService.methods;
type Request<K extends keyof Methods> = Decoded<Methods[K]['request']>;
/** A pool, as one node uses it. */
type NodePool = Pool & { readonly nodeId: string };

const capabilities = ['STAGE_UNSTAGE_VOLUME', 'GET_VOLUME_STATS', 'EXPAND_VOLUME', 'SINGLE_NODE_MULTI_WRITER'] as const;

export function nodeHandlers(pool: NodePool): Handlers<Methods> {
  const alone = oneCallAtATime();
  return {
    NodeGetInfo: () => ({ nodeId: pool.nodeId, accessibleTopology: { segments: pool.segments } }),
    NodeGetCapabilities: () => ({ capabilities: capabilities.map((type) => ({ rpc: { type } })) }),
    NodeStageVolume: (request) => alone(request.volumeId, () => stage(pool, request)),
    NodeUnstageVolume: (request) => alone(request.volumeId, () => unstage(pool, request)),
    NodePublishVolume: (request) => alone(request.volumeId, () => publish(pool, request)),
    NodeUnpublishVolume: (request) => alone(request.volumeId, () => unpublish(pool, request)),
    NodeExpandVolume: (request) => alone(request.volumeId, () => expand(pool, request)),
    NodeGetVolumeStats: ({ volumePath }) => statistics(volumePath),
  };
}

async function stage(pool: NodePool, request: Request<'NodeStageVolume'>): Promise<object> {
  const { volumeId, stagingTargetPath, volumeCapability } = request;
  const disk = findDisk(pool, 'volumes', volumeId);
  const link = pathIn(pool, 'nodes', pool.nodeId, volumeId);
  const checkAttached = (): void => {
    if (readRecord(pathIn(pool, 'attachments', volumeId)) !== pool.nodeId)
      throw new GrpcError('FailedPrecondition', `${volumeId} is not attached to ${pool.nodeId}`);
  };
  checkAttached();
  if (!isSameDisk(disk, link)) {
    // After a forced detach, this node may still have the old copy of the disk.
    await unstage(pool, request);
    mkdirSync(dirname(link), { recursive: true, mode: 0o700 });
    linkSync(disk, link);
    // The controller may have attached the volume elsewhere just before it could see the link.
    checkAttached();
  }
  const device = await attachLoop(link);
  if (volumeCapability?.mount) {
    const flags = volumeCapability.mount.mountFlags;
    await mountDevice(device, stagingTargetPath, flags);
    // A clone can be larger than the file system that it has inherited.
    if (!flags.includes('ro')) await runProgram('xfs_growfs', [stagingTargetPath]);
  }
  return {};
}

async function unstage(pool: NodePool, request: Request<'NodeUnstageVolume'>): Promise<object> {
  await unmount(request.stagingTargetPath);
  if (isId(request.volumeId)) await release(pathIn(pool, 'nodes', pool.nodeId, request.volumeId));
  return {};
}

async function publish(pool: NodePool, request: Request<'NodePublishVolume'>): Promise<object> {
  const { volumeId, stagingTargetPath, targetPath, volumeContext } = request;
  if (volumeContext['csi.storage.k8s.io/ephemeral'] === 'true') {
    // An inline volume is neither provisioned nor staged. It begins here, and ends when it is unpublished.
    const disk = pathIn(pool, 'inline', volumeId);
    const size = tryParseQuantity(volumeContext['size'] ?? '0');
    if (typeof size === 'string') throw new GrpcError('InvalidArgument', `size: ${size}`);
    if (!existsSync(disk)) await writeDisk(disk, { bytes: sizeFor(pool, quantityValue(size)), isFormatted: true });
    await mountDevice(await attachLoop(disk), targetPath, []);
  } else if (request.volumeCapability?.block) {
    const device = await stagedDevice(pool, volumeId);
    if (!existsSync(targetPath)) await writeFile(targetPath, '');
    if (!isMounted(targetPath)) await runProgram('mount', ['--bind', device, targetPath]);
  } else {
    // Without this check, the pod would write to the node's own disk.
    if (!isMounted(stagingTargetPath)) throw new GrpcError('FailedPrecondition', `${volumeId} is not staged`);
    mkdirSync(targetPath, { recursive: true });
    if (!isMounted(targetPath)) await runProgram('mount', ['--bind', stagingTargetPath, targetPath]);
  }
  if (request.readonly) await runProgram('mount', ['-o', 'remount,bind,ro', targetPath]);
  return {};
}

async function unpublish(pool: NodePool, { volumeId, targetPath }: Request<'NodeUnpublishVolume'>): Promise<object> {
  await unmount(targetPath);
  // This is never recursive, so it cannot delete data.
  if (existsSync(targetPath)) ((await stat(targetPath)).isDirectory() ? rmdirSync : rmSync)(targetPath);
  if (isId(volumeId)) await release(pathIn(pool, 'inline', volumeId));
  return {};
}

async function expand(pool: NodePool, { volumeId, volumePath, stagingTargetPath }: Request<'NodeExpandVolume'>) {
  const device = await stagedDevice(pool, volumeId);
  await runProgram('losetup', ['--set-capacity', device]);
  // The pod's own mount may be read-only.
  if ((await stat(volumePath)).isDirectory()) await runProgram('xfs_growfs', [stagingTargetPath || volumePath]);
  return { capacityBytes: await deviceBytes(device) };
}

async function statistics(path: string) {
  if (!isMounted(path)) throw new GrpcError('NotFound', `no volume is mounted at ${path}`);
  if ((await stat(path)).isBlockDevice())
    return { usage: [{ unit: 'BYTES', total: await deviceBytes(path) }] } as const;
  const { bsize, blocks, bfree, bavail, files, ffree } = await statfs(path);
  const bytes = {
    unit: 'BYTES',
    total: blocks * bsize,
    available: bavail * bsize,
    used: (blocks - bfree) * bsize,
  } as const;
  return { usage: [bytes, { unit: 'INODES', total: files, available: ffree, used: files - ffree }] } as const;
}

/** Returns the loop device of a file, and creates it if there is none. */
async function attachLoop(file: string): Promise<string> {
  return (await runProgram('losetup', ['--find', '--show', '--nooverlap', file])).trim();
}

async function loopsOf(file: string): Promise<string[]> {
  if (!existsSync(file)) return [];
  const output = await runProgram('losetup', ['--list', '--noheadings', '--output=NAME', `--associated=${file}`]);
  return output.match(/\S+/g) ?? [];
}

async function stagedDevice(pool: NodePool, volumeId: string): Promise<string> {
  const [device] = await loopsOf(pathIn(pool, 'nodes', pool.nodeId, volumeId));
  if (device === undefined) throw new GrpcError('FailedPrecondition', `${volumeId} is not staged`);
  return device;
}

/** The file goes last, because a repeated call needs it to find the device. */
async function release(file: string): Promise<void> {
  for (const device of await loopsOf(file)) await runProgram('losetup', ['--detach', device]);
  await removeDisk(file);
}

async function deviceBytes(device: string): Promise<number> {
  return Number(await runProgram('blockdev', ['--getsize64', device]));
}

async function mountDevice(device: string, path: string, flags: readonly string[]): Promise<void> {
  mkdirSync(path, { recursive: true });
  // A clone has the UUID of its source, which xfs rejects by default.
  if (!isMounted(path)) await runProgram('mount', ['-t', 'xfs', '-o', ['nouuid', ...flags].join(','), device, path]);
}

async function unmount(path: string): Promise<void> {
  // The mount command of a killed process may have added a second mount.
  for (let left = mountCount(path); left > 0; left--) await runProgram('umount', [path]);
}

function isMounted(path: string): boolean {
  return mountCount(path) > 0;
}

function mountCount(path: string): number {
  if (!existsSync(dirname(path))) return 0;
  const real = join(realpathSync(dirname(path)), basename(path));
  const escaped = real.replace(/[ \t\n\\]/g, (one) => `\\${one.charCodeAt(0).toString(8).padStart(3, '0')}`);
  const mounts = readFileSync('/proc/self/mounts', 'utf8').split('\n');
  return mounts.filter((line) => line.split(' ')[1] === escaped).length;
}
