import type { Duplex } from 'node:stream';
import type { PersistentVolume, PodToPrepare, VolumeMove, VolumeTaskProgress } from '@wherry/api';
import type { RestClient } from '@wherry/client';
import type { Logger } from '../../logger.ts';

export interface MoverOptions {
  readonly client: RestClient;
  readonly log: Logger;
  readonly nodeName: string;
  readonly rootDir: string;
  /** Returns the free bytes below which pods are evicted, from the size of the kubelet's disk. */
  evictionBytes(capacityBytes: number): number;
  /** Pulls the images of a pod that will follow its volume. Rejects if the pod could not start on this node. */
  preparePod(input: PodToPrepare, signal: AbortSignal): Promise<void>;
}

/** The connection on which a task was requested. */
export interface TaskCall {
  readonly stream: Duplex;
  readonly query: URLSearchParams;
  readonly signal: AbortSignal;
  readonly onProgress: (progress: VolumeTaskProgress) => void;
}

export interface TaskContext extends MoverOptions, TaskCall {
  readonly volume: PersistentVolume;
  readonly move: VolumeMove;
  readonly secret: string;
}
