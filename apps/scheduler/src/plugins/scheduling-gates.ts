import type { Plugin } from '@wherry/scheduling';

/** Keeps pods with scheduling gates out of the queue. */
export const schedulingGates: Plugin = {
  name: 'SchedulingGates',
  preEnqueue(info) {
    const gates = info.pod.spec.schedulingGates ?? [];
    if (gates.length === 0) return undefined;
    return `waiting for scheduling gates: [${gates.map((gate) => gate.name).join(' ')}]`;
  },
};
