import { setImmediate } from 'node:timers/promises';
import { podLimits, podRequests, resourceAmounts, type Pod } from '@wherry/api';
import { formatLabels, metricHeader } from '@wherry/daemon/metric-text';

/** Number of pods after which the scheduler gets a turn on the event loop. */
const podsPerTurn = 500;

/** Returns the response of /metrics/resources: the requests and limits of pods, as the scheduler adds them up. */
export async function resourceMetrics(pods: readonly Pod[]): Promise<string> {
  const lines: string[] = [];
  for (const [kind, resourcesOf] of Object.entries({ request: podRequests, limit: podLimits })) {
    const name = `kube_pod_resource_${kind}`;
    lines.push(metricHeader(name, `The ${kind} of a pod that has not ended, by resource.`, 'gauge'));
    for (const [i, pod] of pods.entries()) {
      if (i % podsPerTurn === 0) await setImmediate();
      for (const [resource, amount] of Object.entries(resourceAmounts(resourcesOf(pod))))
        if (amount > 0) lines.push(`${name}{${labelsOf(pod, resource)}} ${amount}\n`);
    }
  }
  return lines.join('');
}

function labelsOf({ metadata, spec }: Pod, resource: string): string {
  return formatLabels({
    namespace: metadata.namespace ?? '',
    pod: metadata.name,
    node: spec.nodeName ?? '',
    scheduler: spec.schedulerName ?? '',
    priority: String(spec.priority ?? ''),
    resource,
    unit: unitOf(resource),
  });
}

function unitOf(resource: string): string {
  if (resource === 'cpu') return 'cores';
  return resource === 'memory' || resource === 'ephemeral-storage' || resource.startsWith('hugepages-') ? 'bytes' : '';
}
