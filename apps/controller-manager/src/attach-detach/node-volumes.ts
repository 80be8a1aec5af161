import { controllerManagedAttachAnnotation, type Node } from '@wherry/api';
import type { PatchStep } from '../runner/plan.ts';

export function isManaged(node: Node | undefined): node is Node {
  return node?.metadata.annotations?.[controllerManagedAttachAnnotation] !== undefined;
}

export function attachedVolumesOf(node: Node | undefined): string[] {
  return node?.status?.volumesAttached?.map(({ name }) => name) ?? [];
}

/** Adds a volume to status.volumesAttached, which allows the kubelet to mount it. */
export function listAsAttached(node: Node, volumeName: string): PatchStep {
  const entry = { name: volumeName, devicePath: '' };
  if (attachedVolumesOf(node).length === 0) return replaceAttached(node, [entry]);
  // An addition to an existing list needs no precondition, so the volumes of one node do not conflict with each other.
  return statusPatch(node, 'json', [{ op: 'add', path: '/status/volumesAttached/-', value: entry }]);
}

/**
 * Removes a volume from status.volumesAttached. The patch fails if the Node has changed, because its kubelet may have
 * begun to use the volume.
 */
export function unlistAsAttached(node: Node, volumeName: string): PatchStep {
  const others = node.status?.volumesAttached?.filter(({ name }) => name !== volumeName) ?? [];
  return replaceAttached(node, others.length === 0 ? null : others);
}

function replaceAttached(node: Node, volumesAttached: readonly object[] | null): PatchStep {
  const { resourceVersion } = node.metadata;
  return statusPatch(node, 'merge', { metadata: { resourceVersion }, status: { volumesAttached } });
}

function statusPatch({ metadata: { name, uid } }: Node, type: PatchStep['type'], patch: unknown): PatchStep {
  return { resource: 'nodes', namespace: undefined, name, uid, type, subresource: 'status', patch };
}
