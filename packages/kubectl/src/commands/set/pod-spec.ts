import { podSpecOf } from '@wherry/api/pod-logic';
import type { Unstructured } from '../../resources/unstructured.ts';
import { ObjectError } from './object-changes.ts';

/** Fields of a container that the `set` commands change. */
export interface SetContainer {
  name: string;
  image?: string;
  env?: { name: string; value?: string; valueFrom?: unknown }[];
  resources?: { limits?: Record<string, string>; requests?: Record<string, string> };
}

/** Fields of a pod spec that the `set` commands change. */
export interface SetPodSpec {
  containers?: SetContainer[];
  initContainers?: SetContainer[];
  serviceAccountName?: string;
  serviceAccount?: string;
}

/** Returns the pod spec in a Pod, a workload or a CronJob. */
export function requirePodSpec(object: Unstructured): SetPodSpec {
  const spec: unknown = podSpecOf(object);
  if (typeof spec !== 'object' || spec === null) {
    throw new ObjectError(`the object is not a pod or does not have a pod template: *v1.${object.kind}`);
  }
  return spec as SetPodSpec;
}

/** Returns the containers whose names match a pattern. `*` matches any text. */
export function matchingContainers(containers: readonly SetContainer[], pattern: string): SetContainer[] {
  const expression = new RegExp(
    `^${pattern
      .split('*')
      .map((part) => part.replaceAll(/[\\^$.+?()[\]{}|]/g, String.raw`\$&`))
      .join('.*')}$`,
  );
  return containers.filter(({ name }) => expression.test(name));
}
