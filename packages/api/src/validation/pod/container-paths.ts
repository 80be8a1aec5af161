import type { Container, EphemeralContainer } from '../../types/core/container.ts';
import type { PodSpec } from '../../types/core/pod.ts';

/** Returns the containers of all types, each with its field path. */
export function* containersWithPaths(spec: PodSpec, field: string): Iterable<[Container | EphemeralContainer, string]> {
  for (const list of ['containers', 'initContainers', 'ephemeralContainers'] as const) {
    for (const [index, container] of (spec[list] ?? []).entries()) yield [container, `${field}.${list}[${index}]`];
  }
}
