import type { ContainerStatus, PodStatus } from '@wherry/api';
import { Counter, type Registry } from '@wherry/daemon/metrics';

const containerTypes = [
  { type: 'init_container', field: 'initContainerStatuses' },
  { type: 'container', field: 'containerStatuses' },
  { type: 'ephemeral_container', field: 'ephemeralContainerStatuses' },
] as const;

/** Counts the containers that have ended between two statuses of a pod. */
export type CountTerminations = (before: PodStatus | undefined, after: PodStatus) => void;

export function registerTerminations(registry: Registry): CountTerminations {
  const terminations = new Counter({
    name: 'kubelet_terminated_containers_total',
    help: 'Number of containers that have ended.',
    labelNames: ['container_type', 'exit_code', 'reason'],
    registers: [registry],
  });
  return (before, after) => {
    for (const { type, field } of containerTypes) {
      const known = new Set(before?.[field]?.flatMap(endsOf).map(({ id }) => id));
      for (const { id, exitCode, reason = '' } of after[field]?.flatMap(endsOf) ?? []) {
        if (known.has(id)) continue;
        known.add(id);
        terminations.inc({ container_type: type, exit_code: exitCode, reason });
      }
    }
  };
}

/** If a container is restarted at once, its end appears only as the last state. */
function endsOf({ name, state, lastState }: ContainerStatus) {
  const ends = [lastState?.terminated, state?.terminated].filter((end) => end !== undefined);
  return ends.map((end) => ({ ...end, id: end.containerID ?? name }));
}
