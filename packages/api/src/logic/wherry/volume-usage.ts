// These functions need none of the schemas, so a browser can load them as `@wherry/api/volume-usage`.
import type { Node } from '../../types/core/node.ts';
import type { PersistentVolume } from '../../types/core/persistent-volume.ts';
import { readyCondition } from '../upstream/conditions.ts';
import { localPath } from './local-path.ts';
import { volumeAnnotations } from '../upstream/volume-binding.ts';
import { volumeFoldersPath, type VolumeFolder } from './volume-folders.ts';

export interface NodeFolder extends VolumeFolder {
  readonly node: string;
}

export interface NodeFolders {
  readonly folders: NodeFolder[];
  /** The nodes that have reported all their folders. */
  readonly read: string[];
  /** The nodes whose folders are unknown. */
  readonly unread: { readonly node: string; readonly reason: string }[];
}

/** A volume with the folder that its pods use. */
export interface UsedVolume {
  readonly volume: PersistentVolume;
  readonly folder: NodeFolder;
}

/** Reads JSON from a path of the API, with a time limit. The `code` of an error is its HTTP status. */
type Get = (path: string) => Promise<unknown>;

const maxNodesAtOnce = 16;

/** Asks the kubelets for their folders. A node that fails does not affect the others. */
export async function readNodeFolders(nodes: readonly Node[], get: Get): Promise<NodeFolders> {
  const results: { node: string; answer: VolumeFolder[] | string }[] = [];
  const waiting = nodes.entries();
  const work = async (): Promise<void> => {
    for (const [index, node] of waiting) results[index] = { node: node.metadata.name, answer: await ask(node, get) };
  };
  await Promise.all(Array.from({ length: maxNodesAtOnce }, work));
  const found: NodeFolders = { folders: [], read: [], unread: [] };
  for (const { node, answer } of results) {
    if (typeof answer === 'string') {
      found.unread.push({ node, reason: answer });
      continue;
    }
    found.read.push(node);
    for (const folder of answer) found.folders.push({ ...folder, node });
  }
  return found;
}

/** Finds the folder of each volume. A copy of a local-path volume on another node is never that folder. */
export function usedVolumesOf(volumes: readonly PersistentVolume[], folders: readonly NodeFolder[]): UsedVolume[] {
  const byVolume = Map.groupBy(folders, ({ volume }) => volume);
  return volumes.flatMap((volume) => {
    const owner = localPathNodeOf(volume);
    const current = byVolume
      .get(volume.metadata.name)
      ?.filter(({ role, node }) => role === 'current' && (owner === undefined || node === owner));
    const folder = current?.find(({ usedBytes }) => usedBytes !== undefined) ?? current?.[0];
    return folder === undefined ? [] : [{ volume, folder }];
  });
}

/** Returns the node of a local-path volume, and undefined for all other volumes. */
export function localPathNodeOf({ metadata: { annotations } }: PersistentVolume): string | undefined {
  if (annotations?.[volumeAnnotations.provisionedBy] !== localPath.provisioner) return undefined;
  return annotations[volumeAnnotations.selectedNode];
}

export function isSimulatedNode({ status }: Node): boolean {
  return status?.nodeInfo?.containerRuntimeVersion?.startsWith('simulated://') === true;
}

/** Rounds a size to the units of a claim's request, such as `1.5Gi`. */
export function formatStorage(bytes: number): string {
  const units = ['', 'Ki', 'Mi', 'Gi', 'Ti', 'Pi'];
  const power = Math.min(units.length - 1, Math.floor(Math.log2(Math.max(bytes, 1)) / 10));
  const amount = bytes / 1024 ** power;
  return `${Number(amount.toFixed(amount < 100 ? 1 : 0))}${units[power]}`;
}

/** Returns the folders of a node, or the reason why they are unknown. */
async function ask(node: Node, get: Get): Promise<VolumeFolder[] | string> {
  if (isSimulatedNode(node)) return 'simulated nodes have no disks';
  // A node that is only not ready still responds, and a full disk may be the cause.
  if (readyCondition(node)?.status === 'Unknown') return 'the kubelet has stopped reporting';
  try {
    const answer = await get(`/api/v1/nodes/${node.metadata.name}/proxy${volumeFoldersPath}`);
    return Array.isArray(answer) && answer.every(isFolder) ? answer : 'the response of the kubelet is invalid';
  } catch (error) {
    const { code, message } = error as Error & { code?: unknown };
    if (code === 403) return 'you may not get nodes/proxy';
    return code === 404 ? 'this version of the kubelet does not report it' : message;
  }
}

function isFolder(value: Partial<Record<keyof VolumeFolder, unknown>> | null): boolean {
  const {
    volume,
    claim,
    path,
    role,
    countTime = '',
    arrivalTime = '',
    usedBytes,
    freeBytes,
    capacityBytes,
    availableBytes,
  } = value ?? {};
  return (
    [volume, claim, path, role, countTime, arrivalTime].every((text) => typeof text === 'string') &&
    [usedBytes, freeBytes, capacityBytes, availableBytes].every((size = 0) => Number.isFinite(size))
  );
}
