import { StatusError } from '@wherry/apimachinery';
import type { Pod } from '@wherry/api';
import { listObjects } from '../../client/objects.ts';
import { request } from '../../client/request.ts';
import { objectPath } from '../../client/resource.ts';
import type { EvictionAnswer } from './drain.ts';

const pods = { group: '', version: 'v1', plural: 'pods' };

export async function podsOnNode(node: string): Promise<Pod[]> {
  return (await listObjects<Pod>(pods, { fieldSelector: `spec.nodeName=${node}` })).items;
}

export async function evictPod({ metadata: { name, namespace, uid } }: Pod): Promise<EvictionAnswer> {
  try {
    await request('POST', objectPath({ ...pods, namespace, name }, 'eviction'), {
      body: {
        apiVersion: 'policy/v1',
        kind: 'Eviction',
        metadata: { name, namespace },
        deleteOptions: { preconditions: { uid } },
      },
    });
    return { result: 'accepted' };
  } catch (error) {
    if (!(error instanceof StatusError)) throw error;
    if (error.code === 404) return { result: 'accepted' };
    // 409: another pod has the name now. The next list shows that the old one is gone.
    return { result: error.code === 429 || error.code === 409 ? 'blocked' : 'failed', message: error.message };
  }
}
