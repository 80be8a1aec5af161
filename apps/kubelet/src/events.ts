import type { Pod } from '@wherry/api';
import { objectReference } from '@wherry/client';
import type { KubeletComponents } from './worker/kubelet-components.ts';

/** Records an event about a pod. */
export function recordPodEvent(
  { recorder }: Pick<KubeletComponents, 'recorder'>,
  pod: Pod,
  type: 'Normal' | 'Warning',
  reason: string,
  message: string,
): void {
  recorder.event(typed(pod), type, reason, message);
}

/**
 * Records an event about one container of a pod. The event's fieldPath names the container, so that `kubectl describe`
 * shows it.
 */
export function recordContainerEvent(
  { recorder }: Pick<KubeletComponents, 'recorder'>,
  pod: Pod,
  container: string,
  type: 'Normal' | 'Warning',
  reason: string,
  message: string,
): void {
  const has = (list: readonly { readonly name: string }[] | undefined): boolean =>
    list?.some(({ name }) => name === container) === true;
  const { initContainers, ephemeralContainers } = pod.spec;
  const list = has(initContainers) ? 'initContainers' : has(ephemeralContainers) ? 'ephemeralContainers' : 'containers';
  const fieldPath = `spec.${list}{${container}}`;
  recorder.event({ ...objectReference(typed(pod)), fieldPath }, type, reason, message);
}

function typed(pod: Pod): Pod {
  return { ...pod, apiVersion: 'v1', kind: 'Pod' };
}
