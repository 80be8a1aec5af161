import type { Pod } from '@wherry/api';

/** Returns the properties of pods that must stay equal if only apiservers die. */
export const podIdentity = (items: readonly Pod[]): unknown =>
  items
    .map(({ metadata, status }) => [
      metadata.name,
      metadata.uid,
      status?.podIP,
      status?.containerStatuses?.map(({ containerID, restartCount }) => [containerID, restartCount]),
    ])
    .toSorted((a, b) => String(a[0]).localeCompare(String(b[0])));
