import { isNotFound } from '@wherry/apimachinery';
import { localPath, nodes, sharedVolumes, type Node } from '@wherry/api';
import type { RestClient } from '@wherry/client';

/**
 * Confirms that the directories of deleted volumes are removed. The volume provisioner requests a removal by a
 * node annotation and waits until its value is empty. Simulated nodes have no such directories.
 */
export async function confirmVolumeRemovals(client: RestClient, node: Node, signal: AbortSignal): Promise<void> {
  const { name, uid } = node.metadata;
  const annotations = requestedRemovals(node);
  if (Object.keys(annotations).length === 0) return;
  try {
    await client.resource(nodes).patch(name, { metadata: { uid, annotations } }, { type: 'merge', signal });
  } catch (error) {
    if (!isNotFound(error)) throw error;
  }
}

function requestedRemovals({ metadata }: Node): Record<string, string> {
  const all = Object.entries(metadata.annotations ?? {});
  const prefixes = [localPath.removalAnnotationPrefix, sharedVolumes.removalAnnotationPrefix];
  return Object.fromEntries(
    all
      .filter(([key, path]) => prefixes.some((prefix) => key.startsWith(prefix)) && path !== '')
      .map(([key]) => [key, '']),
  );
}
