import { csiNodes, type PersistentVolume, type Resource, type VolumeAttachment } from '@wherry/api';
import type { KubeObject } from '@wherry/apimachinery';
import type { EventRecorder, Informer, RestClient } from '@wherry/client';
import type { GrpcClient } from '@wherry/grpc';
import type { VolumeCapability } from '@wherry/grpc/kubelet-plugins/csi';
import type { controllerService } from '../protocol.ts';

/** The things that the three loops share. */
export interface Context {
  readonly client: RestClient;
  readonly driver: GrpcClient<typeof controllerService.methods>;
  readonly driverName: string;
  readonly recorder: EventRecorder;
  readonly attachments: Informer<VolumeAttachment>['store'];
}

/** Describes the use of a volume in CSI's terms, for a driver with the capability SINGLE_NODE_MULTI_WRITER. */
export function capabilityOf({
  accessModes = [],
  volumeMode,
  mountOptions,
  csi,
}: PersistentVolume['spec']): VolumeCapability {
  const modes = [
    ['ReadWriteMany', 'MULTI_NODE_MULTI_WRITER'],
    ['ReadOnlyMany', 'MULTI_NODE_READER_ONLY'],
    ['ReadWriteOncePod', 'SINGLE_NODE_SINGLE_WRITER'],
  ] as const;
  const mode = modes.find(([name]) => accessModes.includes(name))?.[1] ?? 'SINGLE_NODE_MULTI_WRITER';
  const type = volumeMode === 'Block' ? { block: {} } : { mount: { fsType: csi?.fsType, mountFlags: mountOptions } };
  return { ...type, accessMode: { mode } };
}

/** Returns the id and the topology keys that the kubelet of a node has recorded for the driver. */
export async function driverOnNode({ client, driverName }: Context, nodeName: string) {
  const { spec } = await client.resource(csiNodes).get(nodeName);
  const entry = spec.drivers?.find(({ name }) => name === driverName);
  if (entry === undefined) throw new Error(`CSINode ${nodeName} does not contain driver ${driverName}`);
  return entry;
}

/** Adds or removes a finalizer. The request fails if the object has changed, and the loop then tries again. */
export async function setFinalizer<T extends KubeObject>(
  { client }: Context,
  resource: Resource<T>,
  object: T,
  finalizer: string,
  isWanted: boolean,
): Promise<T> {
  const { name, resourceVersion, finalizers: all = [] } = object.metadata;
  if (all.includes(finalizer) === isWanted) return object;
  const finalizers = isWanted ? [...all, finalizer] : all.filter((one) => one !== finalizer);
  return client.resource(resource).patch(name, { metadata: { resourceVersion, finalizers } }, { type: 'merge' });
}

export function isAttached({ attachments }: Context, volume: PersistentVolume): boolean {
  return attachments.list().some(({ spec }) => spec.source.persistentVolumeName === volume.metadata.name);
}

export function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}
