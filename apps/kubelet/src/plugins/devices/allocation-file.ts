import { readFile } from 'node:fs/promises';
import type { PodStatus } from '@wherry/api';
import { ignoreMissing } from '@wherry/basics';
import type { ContainerAllocation } from '@wherry/grpc/kubelet-plugins/devices';

/** The devices of one resource that a container has received. */
export interface DeviceAllocation {
  readonly container: string;
  readonly resource: string;
  readonly ids: readonly string[];
  /** The response of the plugin's Allocate. It is valid until the host reboots. */
  readonly response: ContainerAllocation;
  readonly bootId: string;
  /** Whether the plugin must be called before each start of the container. */
  readonly needsPreStart: boolean;
}

export interface DeviceRecords {
  /** The resources that belong to plugins. All other extended resources of the node come from an administrator. */
  readonly resources: readonly string[];
  /** The allocations by the uid of their pod. */
  readonly pods: Readonly<Record<string, readonly DeviceAllocation[]>>;
}

const version = 1;

export function formatRecords(records: DeviceRecords): string {
  return `${JSON.stringify({ version, ...records })}\n`;
}

/** @throws {Error} if the file is damaged or has another version */
export async function readRecords(path: string): Promise<DeviceRecords | undefined> {
  const text = await readFile(path, 'utf8').catch(ignoreMissing);
  if (text === undefined) return undefined;
  const { version: found, resources, pods } = JSON.parse(text) as DeviceRecords & { readonly version: unknown };
  if (found !== version)
    throw new Error(`the file has version ${JSON.stringify(found)}, but only ${version} is supported`);
  const isComplete = (one: DeviceAllocation): boolean => Array.isArray(one.ids) && Array.isArray(one.response.mounts);
  if (!Array.isArray(resources) || !Object.values(pods).every((allocations) => allocations.every(isComplete)))
    throw new Error('the file is incomplete');
  return { resources, pods };
}

/**
 * Returns the allocations of a container whose records are lost. They belong to no boot, so the plugin is asked for the
 * same devices before the next start.
 */
export function rebuildAllocations(
  container: string,
  deviceIds: string | undefined,
  status: PodStatus | undefined,
): DeviceAllocation[] {
  const reported = status?.containerStatuses?.find(({ name }) => name === container)?.allocatedResourcesStatus ?? [];
  const entries =
    deviceIds === undefined
      ? reported.map(({ name, resources = [] }) => [name, resources.map(({ resourceID }) => resourceID)] as const)
      : parseDeviceIds(deviceIds);
  const response = { envs: {}, mounts: [], devices: [], annotations: {}, cdiDevices: [] };
  return entries.map(([resource, ids]) => ({
    container,
    resource,
    ids,
    response,
    bootId: 'unknown',
    needsPreStart: false,
  }));
}

function parseDeviceIds(text: string): [resource: string, ids: string[]][] {
  try {
    return Object.entries(JSON.parse(text) as Record<string, unknown[]>).map(([name, ids]) => [name, ids.map(String)]);
  } catch {
    // A container of an older kubelet can have inherited a label of this name, with any text, from its image.
    return [];
  }
}
