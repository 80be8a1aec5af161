import type { AdmissionRejection } from '../pod/admission/admission-rejection.ts';
import type { CoreHandle } from './core/core-handle.ts';
import type { KubeletComponents } from './kubelet-components.ts';

/** The interface of a pod's worker for its steps on a real host. */
export interface PodHandle extends CoreHandle {
  /** Whether the pod no longer exists in the API. */
  readonly removed: boolean;
  readonly parts: KubeletComponents;
  readonly ending: AbortSignal;
  /** Returns a signal that is aborted when the pod ends, or when its containers get other images than this one. */
  whileNeeding(image: string): AbortSignal;
  reject(rejection: AdmissionRejection): void;
  /** Computes the pod's status and writes it to the API. */
  report(): void;
  /** Ends the worker. Call this after everything of the pod was removed from this node. */
  end(): void;
}
