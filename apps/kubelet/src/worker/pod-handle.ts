import type { Pod } from '@wherry/api';
import type { PodHistory } from '../pod/state/pod-history.ts';
import type { KubeletComponents } from './kubelet-components.ts';

/** The interface of a pod's worker for the functions that execute its actions. */
export interface PodHandle {
  readonly uid: string;
  readonly pod: Pod;
  /** Whether the pod no longer exists in the API. */
  readonly removed: boolean;
  readonly history: PodHistory;
  readonly parts: KubeletComponents;
  /** Requests another sync of the pod. */
  wake(): void;
  wakeIn(delayMs: number): void;
  /** Computes the pod's status and writes it to the API. */
  report(): void;
  /** Ends the worker. Call this after everything of the pod was removed from this node. */
  end(): void;
}
