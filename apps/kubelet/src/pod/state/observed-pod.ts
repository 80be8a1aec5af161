import type { ContainerStateTerminated, LinuxContainerUser } from '@wherry/api';

/** The state of one pod in the runtime. The next steps and the status of the pod are computed from it. */
export interface ObservedPod {
  /** Sandboxes of the pod, newest first. */
  readonly sandboxes: readonly ObservedSandbox[];
  /** Containers of the pod, including exited ones, newest attempt first. */
  readonly containers: readonly ObservedContainer[];
  /** The round in which containers start now. completeObservation() sets it. */
  readonly round?: number;
}

export interface ObservedSandbox {
  readonly id: string;
  readonly runtimeName?: string;
  readonly attempt: number;
  readonly running: boolean;
  readonly pid: number;
  readonly createdAtMs: number;
  /** The cgroup of the pod, in the form that the runtime takes; undefined if the pod has none. */
  readonly cgroupParent?: string | undefined;
  /** IP addresses of the pod, the primary one first; none until its network is set up, and in the host network. */
  readonly ips: readonly string[];
  /** Whether the sandbox runs and its network is set up. */
  readonly networkReady: boolean;
}

/** The cgroup settings of a container, which can change while it runs. A missing value means no limit. */
export interface ResourceSettings {
  readonly cpuShares: number;
  /** CPU time in each period of `cpuPeriodUs`. */
  readonly cpuQuotaUs?: number | undefined;
  /** Limit of memory and swap together. */
  readonly memoryBytes?: number | undefined;
}

export interface ObservedContainer {
  readonly id: string;
  /** The id in the format of a pod's status: RUNTIME://ID. */
  readonly qualifiedId: string;
  /** The runtime's own name for the container, for metrics. */
  readonly runtimeName?: string;
  readonly name: string;
  /** Number of earlier instances of this container, which is upstream's restartCount. */
  readonly attempt: number;
  readonly sandboxId: string;
  readonly state: 'created' | 'running' | 'exited';
  readonly pid: number;
  readonly createdAtMs: number;
  readonly startedAtMs: number;
  readonly finishedAtMs: number;
  readonly exitCode: number;
  readonly oomKilled: boolean;
  /** Error message of the runtime if the container could not be started; otherwise ''. */
  readonly startError: string;
  /** Termination message, after the container has exited. */
  readonly message: string;
  readonly image: string;
  /** Id of the image in the format of a pod's status. */
  readonly imageId: string;
  /**
   * Hash of the container's spec when it was created (see specHash()). If it differs from the current hash, the
   * container must be replaced.
   */
  readonly specHash: string;
  /** Resource limits that are currently in force. */
  readonly resources: ResourceSettings;
  /** Path of the log file; empty if the container has none. */
  readonly logPath?: string;
  /** User of the container's first process; undefined if this kubelet has never seen the container running. */
  readonly user?: LinuxContainerUser | undefined;
  /** Number of times that a rule had restarted all containers of the pod when this one was created. Defaults to 0. */
  readonly round?: number | undefined;
  /** The device manager's record of the container's devices. */
  readonly deviceIds?: string | undefined;
  /** Whether the container belongs to an earlier round, so that it must be stopped and run again. */
  readonly isSuperseded?: boolean;
  /** The state to report for a container that has vanished from the runtime. */
  readonly lostState?: ContainerStateTerminated;
}

export const emptyObservedPod: ObservedPod = { sandboxes: [], containers: [] };

/** Returns the newest instance of a container. */
export function newestInstance(observed: ObservedPod, name: string): ObservedContainer | undefined {
  return observed.containers.find((c) => c.name === name);
}

/** Returns the newest instance of a container if it belongs to this sandbox and to the current round. */
export function currentInstance(observed: ObservedPod, name: string, sandboxId: string): ObservedContainer | undefined {
  return observed.containers.find((c) => c.name === name && c.sandboxId === sandboxId && c.isSuperseded !== true);
}

/** Returns the newest instance of a container that was started, even if the start failed. */
export function lastRun(observed: ObservedPod, name: string): ObservedContainer | undefined {
  return observed.containers.find((c) => c.name === name && c.state !== 'created');
}
