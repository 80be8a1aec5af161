import type { Pod } from '@wherry/api';
import type { ContainerCache } from '../runtime/container-cache.ts';

/**
 * Returns the pods for /runningpods/: those with a running sandbox or container in the runtime, also if the API no
 * longer has them. As in upstream, they have only their names, and the names and images of their running containers.
 */
export function runningPods(cache: Pick<ContainerCache, 'podUids' | 'pod' | 'identityOf'>): Pod[] {
  return cache.podUids().flatMap((uid) => {
    const { sandboxes, containers } = cache.pod(uid);
    const running = containers.filter(({ state }) => state === 'running');
    if (running.length === 0 && !sandboxes.some((sandbox) => sandbox.running)) return [];
    const { name = '', namespace } = cache.identityOf(uid) ?? {};
    return {
      metadata: { name, namespace, uid },
      spec: { containers: running.map(({ name, image }) => ({ name, image, resources: {} })) },
      status: {},
    };
  });
}
