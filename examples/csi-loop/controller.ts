// The controller service changes the pool, and never touches a node. One process in the cluster serves it.
import { existsSync, rmSync, statSync } from 'node:fs';
import { type Decoded, GrpcError, type Handlers } from '@wherry/grpc';
import type { volumeCapability } from '@wherry/grpc/kubelet-plugins/csi';
import {
  claimRecord,
  findDisk,
  growDisk,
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
import type { controllerService } from './protocol.ts';

type Methods = typeof controllerService.methods;
type Request<K extends keyof Methods> = Decoded<Methods[K]['request']>;
type Capability = Decoded<typeof volumeCapability>;

const capabilities = [
  'CREATE_DELETE_VOLUME',
  'PUBLISH_UNPUBLISH_VOLUME',
  'CREATE_DELETE_SNAPSHOT',
  'CLONE_VOLUME',
  'EXPAND_VOLUME',
  'SINGLE_NODE_MULTI_WRITER',
] as const;

export function controllerHandlers(pool: Pool): Handlers<Methods> {
  const alone = oneCallAtATime();
  return {
    ControllerGetCapabilities: () => ({ capabilities: capabilities.map((type) => ({ rpc: { type } })) }),
    CreateVolume: (request) => alone(request.name, () => createVolume(pool, request)),
    DeleteVolume: ({ volumeId }) => alone(volumeId, () => deleteVolume(pool, volumeId)),
    ControllerPublishVolume: (request) => alone(request.volumeId, () => attach(pool, request)),
    ControllerUnpublishVolume: (request) => alone(request.volumeId, async () => detach(pool, request)),
    ControllerExpandVolume: (request) => alone(request.volumeId, () => expand(pool, request)),
    CreateSnapshot: (request) => alone(request.name, () => createSnapshot(pool, request)),
    DeleteSnapshot: ({ snapshotId }) => alone(snapshotId, () => deleteSnapshot(pool, snapshotId)),
    ValidateVolumeCapabilities({ volumeId, volumeCapabilities }) {
      findDisk(pool, 'volumes', volumeId);
      const message = whyUnsupported(volumeCapabilities);
      if (message !== undefined) return { message };
      const confirmed = volumeCapabilities.map(({ block, mount, accessMode }) => ({
        block: block ?? undefined,
        mount: mount ?? undefined,
        accessMode: accessMode ?? undefined,
      }));
      return { confirmed: { volumeCapabilities: confirmed } };
    },
  };
}

async function createVolume(pool: Pool, request: Request<'CreateVolume'>) {
  const { name, capacityRange, volumeCapabilities, volumeContentSource: from } = request;
  const disk = pathIn(pool, 'volumes', name);
  checkCapabilities(volumeCapabilities);
  const [parameter] = Object.keys(request.parameters).filter((key) => !key.startsWith('csi.storage.k8s.io/'));
  if (parameter !== undefined) throw new GrpcError('InvalidArgument', `unknown parameter ${parameter}`);
  const requisite = request.accessibilityRequirements?.requisite ?? [];
  const isHere = ({ segments }: (typeof requisite)[number]): boolean =>
    Object.entries(pool.segments).every(([key, value]) => segments[key] === value);
  if (requisite.length > 0 && !requisite.some(isHere))
    throw new GrpcError('ResourceExhausted', 'the requested topology does not include this pool');
  const bytes = sizeFor(pool, capacityRange?.requiredBytes, capacityRange?.limitBytes);
  if (!existsSync(disk)) {
    let source: string | undefined;
    if (from?.snapshot) source = findDisk(pool, 'snapshots', from.snapshot.snapshotId);
    else if (from?.volume) source = findDisk(pool, 'volumes', from.volume.volumeId);
    if (source !== undefined && statSync(source).size > bytes)
      throw new GrpcError('OutOfRange', 'the volume would be smaller than its source');
    await writeDisk(disk, { source, bytes, isFormatted: volumeCapabilities.some(({ mount }) => mount) });
  }
  if (statSync(disk).size !== bytes) throw new GrpcError('AlreadyExists', `${name} exists with another size`);
  const accessibleTopology = [{ segments: pool.segments }];
  // The stock provisioner deletes a volume whose source the response does not repeat.
  const contentSource = from ? { snapshot: from.snapshot ?? undefined, volume: from.volume ?? undefined } : undefined;
  return { volume: { volumeId: name, capacityBytes: bytes, contentSource, accessibleTopology } };
}

/** Like all calls that undo something, this succeeds if there is nothing to undo. */
async function deleteVolume(pool: Pool, id: string): Promise<object> {
  if (!isId(id)) return {};
  const node = readRecord(pathIn(pool, 'attachments', id));
  if (node !== undefined) throw new GrpcError('FailedPrecondition', `${id} is attached to ${node}`);
  await removeDisk(pathIn(pool, 'volumes', id));
  return {};
}

async function attach(pool: Pool, { volumeId, nodeId, volumeCapability }: Request<'ControllerPublishVolume'>) {
  const disk = findDisk(pool, 'volumes', volumeId);
  const ownLink = pathIn(pool, 'nodes', nodeId, volumeId);
  checkCapabilities(volumeCapability ? [volumeCapability] : []);
  const node = claimRecord(pathIn(pool, 'attachments', volumeId), nodeId);
  if (node !== nodeId) throw new GrpcError('FailedPrecondition', `${volumeId} is attached to ${node}`);
  // A further link belongs to a node that was detached by force, and that may write again when it returns. The volume
  // continues as a copy, so that those writes cannot reach it. Storage systems call this fencing.
  if (statSync(disk).nlink > (isSameDisk(disk, ownLink) ? 2 : 1)) await writeDisk(disk, { source: disk });
  return { publishContext: { attachedTo: nodeId } };
}

function detach(pool: Pool, { volumeId, nodeId }: Request<'ControllerUnpublishVolume'>): object {
  if (!isId(volumeId)) return {};
  const record = pathIn(pool, 'attachments', volumeId);
  if (nodeId === '' || readRecord(record) === nodeId) rmSync(record, { force: true });
  return {};
}

async function expand(pool: Pool, { volumeId, capacityRange }: Request<'ControllerExpandVolume'>) {
  const disk = findDisk(pool, 'volumes', volumeId);
  await growDisk(disk, sizeFor(pool, capacityRange?.requiredBytes, capacityRange?.limitBytes));
  return { capacityBytes: statSync(disk).size, nodeExpansionRequired: true };
}

async function createSnapshot(pool: Pool, { name, sourceVolumeId }: Request<'CreateSnapshot'>) {
  const disk = pathIn(pool, 'snapshots', name);
  const source = existsSync(disk) ? undefined : findDisk(pool, 'volumes', sourceVolumeId);
  if (claimRecord(pathIn(pool, 'sources', name), sourceVolumeId) !== sourceVolumeId)
    throw new GrpcError('AlreadyExists', `${name} is a snapshot of another volume`);
  if (source !== undefined) await writeDisk(disk, { source });
  const { size, mtimeMs } = statSync(disk);
  const creationTime = { seconds: Math.floor(mtimeMs / 1000) };
  return { snapshot: { snapshotId: name, sourceVolumeId, sizeBytes: size, creationTime, readyToUse: true } };
}

async function deleteSnapshot(pool: Pool, id: string): Promise<object> {
  if (!isId(id)) return {};
  await removeDisk(pathIn(pool, 'snapshots', id));
  rmSync(pathIn(pool, 'sources', id), { force: true });
  return {};
}

function checkCapabilities(all: readonly Capability[]): void {
  const reason = whyUnsupported(all);
  if (reason !== undefined) throw new GrpcError('InvalidArgument', reason);
}

function whyUnsupported(all: readonly Capability[]): string | undefined {
  if (all.length === 0) return 'a volume capability is required';
  if (all.some(({ accessMode }) => !accessMode?.mode.startsWith('SINGLE_NODE_')))
    return 'only one node at a time can use a volume';
  if (all.some(({ mount }) => mount?.fsType && mount.fsType !== 'xfs')) return 'the only file system is xfs';
  return undefined;
}
