import type { PodSpec, PodTemplateSpec } from '../../types/core/pod.ts';

interface Workload {
  readonly kind?: string | undefined;
  readonly spec?: unknown;
}

interface WorkloadSpec {
  readonly template?: PodTemplateSpec;
  readonly jobTemplate?: { readonly spec?: WorkloadSpec };
}

/** Returns the pod template of a workload or a CronJob. Custom resources with the same fields count too. */
export function podTemplateOf(object: Workload): PodTemplateSpec | undefined {
  const spec = object.spec as WorkloadSpec | undefined;
  return spec?.jobTemplate?.spec?.template ?? spec?.template;
}

/** Returns the spec of a Pod, or that in the pod template of another object. */
export function podSpecOf(object: Workload): PodSpec | undefined {
  return object.kind === 'Pod' ? (object.spec as PodSpec | undefined) : podTemplateOf(object)?.spec;
}
