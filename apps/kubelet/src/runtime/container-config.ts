import type { Pod, Container } from '@wherry/api';

/** Settings that are the same for the sandbox and all containers of a pod. */
export interface SandboxPlacement {
  /** The handler of the pod's RuntimeClass; undefined for the default one. */
  readonly handler?: string | undefined;
  /** Parent cgroup of the pod's containers; undefined for the default of the runtime. */
  readonly cgroupParent?: string | undefined;
}

export interface SandboxConfig {
  readonly pod: Pod;
  readonly attempt: number;
  readonly hostname: string;
  readonly placement: SandboxPlacement;
}

/** The spec of a container, and all values that the kubelet has determined for it. */
export interface ContainerConfig {
  readonly pod: Pod;
  readonly container: Container;
  readonly attempt: number;
  /** Number of times that a rule has restarted all containers of the pod. */
  readonly round?: number | undefined;
  readonly sandboxId: string;
  readonly hostname: string;
  /** Id of the container whose process namespace this container joins. */
  readonly targetId?: string | undefined;
  readonly imageId: string;
  /** The user of the image, and the user that replaces it, as USER or USER:GROUP. */
  readonly imageUser: string;
  readonly user: string | undefined;
  /** Path of the seccomp profile, if it has the type Localhost. */
  readonly seccompFile?: string | undefined;
  readonly placement: SandboxPlacement;
  readonly env: ReadonlyMap<string, string>;
  readonly mounts: readonly ContainerMount[];
  readonly devices?: readonly ContainerDevice[] | undefined;
  /** Names in the Container Device Interface (CDI), such as vendor.com/gpu=0. */
  readonly cdiDevices?: readonly string[] | undefined;
  /** The device manager's record of the container's devices, which the runtime returns unchanged. */
  readonly deviceIds?: string | undefined;
  /** Annotations of device plugins for the runtime. */
  readonly annotations?: Readonly<Record<string, string>> | undefined;
  /** Path of the file for the termination message on the host. It is one of the mounts. */
  readonly messageFile: string;
}

export interface ContainerMount {
  /** Path on the host, or the id of an image if `imageSubPath` is set. */
  readonly source: string;
  /** Path in the image, or '' for its root. It is set only if the runtime itself mounts an image volume. */
  readonly imageSubPath?: string | undefined;
  readonly target: string;
  readonly readOnly: boolean;
  /** Whether the files belong only to this pod, so that they may get its SELinux label. */
  readonly relabel?: boolean | undefined;
  readonly propagation?: 'rslave' | 'rshared' | undefined;
}

/** A character or block device of the host that the container may use. */
export interface ContainerDevice {
  readonly hostPath: string;
  readonly containerPath: string;
  /** One or more of r (read), w (write) and m (mknod). */
  readonly permissions: string;
}

/** Settings of this node that apply to all containers. They are determined when the kubelet starts. */
export interface NodeContainerSettings {
  /** Memory of the node. The OOM scores of containers depend on it. */
  readonly memoryBytes: number;
  /** The lowest OOM score adjustment that the runtime may set: -998 or less, unless CAP_SYS_RESOURCE is missing. */
  readonly lowestOomScore: number;
  /** Size at which the log file of a container is rotated. */
  readonly logFileBytes: number;
  /** Maximum number of log files for each container. */
  readonly logFiles: number;
  /** Maximum number of processes and threads of a container, also if its pod has no cgroup; -1 for no limit. */
  readonly pids: number;
  /** Maximum number of open files of a process; undefined for the default of the runtime. */
  readonly openFiles?: number | undefined;
  /** Whether containers without a seccomp profile get the runtime's default profile. */
  readonly seccompDefault: boolean;
}

/** The settings with which the kubelet opens any runtime. */
export interface RuntimeOptions {
  readonly endpoint: string;
  readonly timeoutMs: number;
  readonly owner: ContainerOwner;
  readonly sandboxImage: string;
  readonly limits: NodeContainerSettings;
  readonly observe: OperationObserver;
}

/**
 * Identifies the containers of this kubelet. The kubelet lists, stops and removes only containers with both labels,
 * io.wherry.home and io.wherry.node.
 */
export interface ContainerOwner {
  readonly home: string;
  readonly node: string;
}

/** Called after each request to the runtime, with upstream's name of the operation. */
export type OperationObserver = (operation: string, seconds: number, hasFailed: boolean) => void;

/** Name of the default image for the pod sandbox, which the kubelet builds itself. */
export const defaultPauseImage = 'wherry/pause:1';
