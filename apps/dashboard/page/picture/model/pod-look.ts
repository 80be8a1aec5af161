import type { PodState } from './pod-states.ts';

export type PodLook = 'waiting' | 'starting' | 'running' | 'ready' | 'done' | 'failed' | 'ending';

export const podLooks: Readonly<Record<PodLook, string>> = {
  waiting: 'waits for a node',
  starting: 'starts',
  running: 'runs, but is not ready',
  ready: 'ready',
  done: 'has done its work',
  failed: 'failed',
  ending: 'is being stopped',
};

export function lookOf({ node, phase, isReady, isEnding, mark }: PodState): PodLook {
  if (phase === 'Succeeded') return 'done';
  if (phase === 'Failed') return 'failed';
  if (isEnding) return 'ending';
  if (mark?.fault !== undefined && !isReady) return 'failed';
  if (node === undefined) return 'waiting';
  if (phase !== 'Running') return 'starting';
  return isReady ? 'ready' : 'running';
}

/** Returns the name of the workload in the name of its pod, such as `web` for `web-7d4b9c6f5-x2x7k`. */
export function appOf(name: string): string {
  return name.replace(/(-[bcdfghjklmnpqrstvwxz2456789]{5,10})?-([bcdfghjklmnpqrstvwxz2456789]{5}|\d+)$/, '') || name;
}
