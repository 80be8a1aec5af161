import type { ConfigMap, Event, Pod, Secret } from '@wherry/api';
import type { KubeObject } from '@wherry/apimachinery';

/** Events with these reasons quote the output of a program. */
const quotingReasons = new Set(['Unhealthy', 'ProbeWarning', 'FailedPostStartHook', 'FailedPreStopHook']);

/** Removes the values of Secrets and ConfigMaps from a listed object, and the output of programs, which can contain them. */
export function withoutValues(object: KubeObject): KubeObject {
  const { kind, apiVersion, metadata } = object;
  if (kind === 'Secret' || kind === 'ConfigMap') {
    const { data, binaryData } = object as ConfigMap;
    // The annotation of `kubectl apply` contains the values too.
    const { annotations: _, ...kept } = metadata;
    return { kind, apiVersion, metadata: kept, data: emptyValues(data, binaryData) } as ConfigMap;
  }
  if (kind === 'Event' && quotingReasons.has((object as Event).reason ?? '')) delete (object as Event).message;
  if (kind === 'Pod') removeTerminationMessages(object as Pod);
  return object;
}

/** Keeps only the keys of a Secret in a manifest. It loses its type, because some types need valid values. */
export function manifestWithoutValues(object: KubeObject): KubeObject {
  const { kind, apiVersion, metadata, data, stringData } = object as Secret;
  if (kind !== 'Secret' || apiVersion !== 'v1') return object;
  const { annotations: _, ...kept } = metadata;
  return { kind, apiVersion, metadata: kept, data: emptyValues(data, stringData) } as Secret;
}

function emptyValues(...maps: (object | undefined)[]): Record<string, string> {
  return Object.fromEntries(maps.flatMap((map) => Object.keys(map ?? {})).map((key) => [key, '']));
}

function removeTerminationMessages({ status }: Pod): void {
  const { initContainerStatuses = [], containerStatuses = [], ephemeralContainerStatuses = [] } = status ?? {};
  for (const { state, lastState } of [...initContainerStatuses, ...containerStatuses, ...ephemeralContainerStatuses]) {
    delete state?.terminated?.message;
    delete lastState?.terminated?.message;
  }
}
