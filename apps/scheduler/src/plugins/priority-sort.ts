import type { Plugin } from '@wherry/scheduling';

/** Sorts the queue by priority, and pods of the same priority by their waiting time. */
export const prioritySort: Plugin = {
  name: 'PrioritySort',
  compare: (a, b) => b.info.priority - a.info.priority || a.queuedMs - b.queuedMs,
};
