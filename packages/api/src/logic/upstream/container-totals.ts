import { formatQuantity, quantityFromMilliValue, quantityFromValue } from '@wherry/apimachinery';
import type { PodSpec } from '../../types/core/pod.ts';
import { podLimits, podRequests } from './pod-requests.ts';

/** Returns the requests or limits of all containers together, for a comparison with those of the pod (spec.resources). */
export function containerTotals(spec: PodSpec, kind: 'requests' | 'limits'): Record<string, string> {
  const pod = { metadata: { name: '' }, spec: { ...spec, resources: undefined, overhead: undefined } };
  const { cpuMilli, memoryBytes, other } = kind === 'requests' ? podRequests(pod) : podLimits(pod);
  const inBytes = (value: number): string => formatQuantity(quantityFromValue(value, 'BinarySI'));
  return {
    cpu: formatQuantity(quantityFromMilliValue(cpuMilli)),
    memory: inBytes(memoryBytes),
    ...Object.fromEntries(Object.entries(other).map(([name, value]) => [name, inBytes(value)])),
  };
}
