import { semanticEqual, type ObjectMeta } from '@wherry/apimachinery';
import type { Endpoints, Pod, Service } from '@wherry/api';
import { formatTime } from '@wherry/client';
import type { Plan } from '../runner/plan.ts';
import { hasSelector, isHeadless } from './endpoint-pods.ts';
import { endpointSubsets, truncateSubsets } from './subsets.ts';

export interface EndpointsView {
  readonly service: Service | undefined;
  readonly pods: readonly Pod[];
  readonly current: Endpoints | undefined;
}

const managedByLabel = 'endpoints.kubernetes.io/managed-by';
const managedBy = 'endpoint-controller';
const headlessLabel = 'service.kubernetes.io/headless';
const overCapacity = 'endpoints.kubernetes.io/over-capacity';
const lastChange = 'endpoints.kubernetes.io/last-change-trigger-time';
const maxAddresses = 1000;
/** Endpoints that were created this long after their last change are a copy, for example from a backup. */
const copyAfterMs = 30_000;
const waitForServiceMs = 600_000;

/** Updates the Endpoints object of a Service with a selector. */
export function reconcileEndpoints({ service, pods, current }: EndpointsView, now: number): Plan {
  if (service === undefined)
    return current?.metadata.labels?.[managedByLabel] === managedBy ? removal(current, now) : {};
  if (!hasSelector(service) || service.metadata.deletionTimestamp !== undefined) return {};
  const { subsets, over } = truncateSubsets(endpointSubsets(service, pods), maxAddresses);
  const labels = labelsOf(service);
  const annotations = annotationsOf(current, over);
  if (
    current !== undefined &&
    semanticEqual(current.subsets, subsets) &&
    semanticEqual(current.metadata.labels, labels) &&
    current.metadata.annotations?.[overCapacity] === annotations[overCapacity]
  ) {
    return {};
  }
  annotations[lastChange] = formatTime(now);
  const { name, namespace } = service.metadata;
  const metadata: ObjectMeta = { ...current?.metadata, name, namespace, labels, annotations };
  const object: Endpoints = { metadata, subsets };
  const verb = current === undefined ? 'create' : 'update';
  const failed = {
    reason: current === undefined ? 'FailedToCreateEndpoint' : 'FailedToUpdateEndpoint',
    message: `Failed to ${verb} endpoint ${namespace ?? ''}/${name}: {error}`,
  };
  return {
    [verb]: [
      {
        resource: 'endpoints',
        object,
        announce: { about: { ...object, kind: 'Endpoints', apiVersion: 'v1' }, failed },
      },
    ],
  };
}

/** Backup programs restore Endpoints before their Service, so a copy stays for a while. */
function removal({ metadata }: Endpoints, now: number): Plan {
  const { namespace, name, uid, annotations, creationTimestamp = '' } = metadata;
  const createdMs = Date.parse(creationTimestamp);
  const isCopy = createdMs - Date.parse(annotations?.[lastChange] ?? '') > copyAfterMs;
  const leftMs = createdMs + waitForServiceMs - now;
  if (isCopy && leftMs > 0) return { requeueAfterMs: leftMs };
  return { delete: [{ resource: 'endpoints', namespace, name, uid }] };
}

function labelsOf(service: Service): Record<string, string> {
  const { [headlessLabel]: _, ...labels } = service.metadata.labels ?? {};
  return { ...labels, ...(isHeadless(service) ? { [headlessLabel]: '' } : {}), [managedByLabel]: managedBy };
}

function annotationsOf(current: Endpoints | undefined, over: boolean): Record<string, string> {
  const { [overCapacity]: _, ...annotations } = current?.metadata.annotations ?? {};
  return over ? { ...annotations, [overCapacity]: 'truncated' } : annotations;
}
