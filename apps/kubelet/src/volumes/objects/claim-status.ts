import type { PersistentVolumeClaim } from '@wherry/api';

type Status = NonNullable<PersistentVolumeClaim['status']>;

const resizeConditions = ['Resizing', 'FileSystemResizePending', 'ControllerResizeError', 'NodeResizeError'];

/** Reports whether the controller of a driver has grown the volume, and waits for a node to grow its file system. */
export function waitsForNode({ status }: PersistentVolumeClaim): boolean {
  const step = status?.allocatedResourceStatuses?.['storage'];
  if (step !== undefined) return step === 'NodeResizePending' || step === 'NodeResizeInProgress';
  // Older resizers set only the condition.
  return status?.conditions?.some(({ type }) => type === 'FileSystemResizePending') ?? false;
}

/** Returns the merge patch of a claim's status for the start of an expansion; undefined if it would change nothing. */
export function startedPatch({ allocatedResourceStatuses }: Status = {}): object | undefined {
  if (allocatedResourceStatuses?.['storage'] !== 'NodeResizePending') return undefined;
  return { allocatedResourceStatuses: { storage: 'NodeResizeInProgress' } };
}

export function finishedPatch(status: Status | undefined, storage: string): object {
  const conditions = status?.conditions?.filter(({ type }) => !resizeConditions.includes(type));
  return { capacity: { storage }, allocatedResourceStatuses: { storage: null }, conditions };
}

/** @param isInfeasible whether the driver has refused this size, so that trying again is useless */
export function failedPatch(status: Status | undefined, message: string, isInfeasible: boolean, now: string): object {
  const before = status?.conditions?.find(({ type }) => type === 'NodeResizeError');
  const others = status?.conditions?.filter((condition) => condition !== before) ?? [];
  const lastTransitionTime = before?.lastTransitionTime ?? now;
  const condition = {
    type: 'NodeResizeError',
    status: 'True',
    lastTransitionTime,
    message: `failed to expand pvc with ${message}`,
  };
  const step = isInfeasible ? { allocatedResourceStatuses: { storage: 'NodeResizeInfeasible' } } : {};
  return { ...step, conditions: [...others, condition] };
}
