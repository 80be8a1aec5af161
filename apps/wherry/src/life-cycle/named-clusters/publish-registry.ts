import { isDeepStrictEqual } from 'node:util';
import { type ConfigMap, configMaps } from '@wherry/api';
import { retry } from '@wherry/basics';
import { isTemporaryFailure, type RestClient } from '@wherry/client';
import { isStatusReason } from '@wherry/command-line';
import type { Progress } from '../../host/progress.ts';

const namespace = 'kube-public';
const name = 'local-registry-hosting';
/** The address that Wherry wrote. A label would not show that the owner has edited the data since. */
const publishedAnnotation = 'wherry.io/published-registry';
const timeoutMs = 30_000;

/**
 * Names the registry in the ConfigMap of KEP-1755, which Tilt and Skaffold read. Without a port, it deletes the ConfigMap.
 *
 * A ConfigMap that the owner has created or edited stays. A failure is a warning, because the cluster works without it.
 */
export async function publishRegistry(client: RestClient, port: number | undefined, progress: Progress): Promise<void> {
  const host = port === undefined ? undefined : `localhost:${port}`;
  const isTemporary = (error: unknown): boolean => isTemporaryFailure(error) || isStatusReason(error, 'Conflict');
  try {
    await retry(() => writeDifference(client, host, progress), { timeoutMs, intervalMs: 500, isTemporary });
  } catch (error) {
    progress.warn(`the ConfigMap ${namespace}/${name} was not updated: ${(error as Error).message}`);
  }
}

async function writeDifference(client: RestClient, host: string | undefined, progress: Progress): Promise<void> {
  const api = client.resource(configMaps);
  const [live] = (await api.list({ namespace, fieldSelector: `metadata.name=${name}` })).items;
  if (live === undefined) {
    if (host !== undefined) await api.create(configMapFor(host));
    return;
  }
  const { uid, resourceVersion, annotations } = live.metadata;
  const published = annotations?.[publishedAnnotation];
  if (published === undefined || !isDeepStrictEqual(live.data, configMapFor(published).data)) {
    if (host !== undefined) progress.note(`the ConfigMap ${namespace}/${name} has your own content, and is kept`);
  } else if (host === undefined) {
    await api.delete(name, { namespace, preconditions: { uid, resourceVersion } });
  } else if (host !== published) {
    const { metadata, data } = configMapFor(host);
    await api.patch(name, { metadata: { ...metadata, resourceVersion }, data }, { namespace, type: 'merge' });
  }
}

/** The other fields of the KEP are left out: the nodes use the same address, and pods do not reach the registry. */
function configMapFor(host: string): ConfigMap {
  return {
    metadata: { name, namespace, annotations: { [publishedAnnotation]: host } },
    data: { 'localRegistryHosting.v1': `host: "${host}"\n` },
  };
}
