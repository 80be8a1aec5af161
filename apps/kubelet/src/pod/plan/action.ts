import type { ResourceSettings } from '../state/observed-pod.ts';

/** The list in the pod's spec that contains a container: initContainers, containers or ephemeralContainers. */
export type ContainerKind = 'init' | 'app' | 'ephemeral';

/**
 * A step that changes the containers of a pod in the runtime. The steps of a plan are executed in order, but several
 * containers can start at the same time.
 */
export type PodAction =
  | { readonly type: 'createSandbox'; readonly attempt: number; readonly changed: boolean }
  | { readonly type: 'stopSandbox'; readonly id: string }
  | {
      readonly type: 'startContainer';
      readonly kind: ContainerKind;
      readonly name: string;
      readonly attempt: number;
      /** The round of the new container, if a rule can restart all containers of the pod. */
      readonly round?: number | undefined;
      /** Time at which the previous instance exited, for the restart back-off; undefined for the first start. */
      readonly afterExitMs?: number | undefined;
    }
  | {
      readonly type: 'killContainer';
      readonly id: string;
      readonly name: string;
      readonly graceSeconds: number;
      readonly message: string;
      /** Whether the container must start again after it was killed, even if its restart policy forbids restarts. */
      readonly restart?: boolean;
    }
  /** Changes the resource limits of a running container. */
  | {
      readonly type: 'resizeContainer';
      readonly id: string;
      readonly name: string;
      readonly pid: number;
      readonly settings: ResourceSettings;
    }
  | { readonly type: 'removeContainer'; readonly id: string }
  /** Sets the resource limits of the pod as a whole again. */
  | { readonly type: 'resizePod' }
  /**
   * Releases the address, volumes and sandboxes of a pod that has ended. Its containers stay, because the runtime
   * stores their logs.
   */
  | { readonly type: 'release' }
  /** Removes all containers, volumes and addresses of the pod from this node. */
  | { readonly type: 'tearDown' };

export interface PodPlan {
  readonly actions: readonly PodAction[];
  /** Time at which the pod must be planned again, even if nothing changes; undefined if that is not necessary. */
  readonly wakeAtMs?: number | undefined;
}
