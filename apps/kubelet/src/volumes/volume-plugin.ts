import type { Volume, PersistentVolume, Pod } from '@wherry/api';
import type { FieldContext } from '../env/field-ref.ts';
import type { SizeBudget } from '../size-budget.ts';
import type { CertificatesByVolume } from './certificates/volume-certificates.ts';
import type { VolumeRecords } from './disk/volume-records.ts';
import type { FetchedObjects } from './objects/config-objects.ts';
import type { TokenLookup } from './objects/tokens.ts';

/**
 * Provides the volumes of one type as paths on this host. Plugins are listed in volume-manager.ts.
 *
 * - setUp() is called before containers start, when referenced objects change, and after a restart of the kubelet. It
 *   must keep the data of a volume that exists.
 * - setUp() throws a VolumeError with upstream's message. The kubelet reports it as an event, and tries again.
 * - When the pod ends, the kubelet calls tearDown(). It then unmounts and deletes everything in `request.dir`. It changes no other path.
 *
 * @example
 * const hostPathPlugin: VolumePlugin<{ path: string }> = {
 *   name: 'host-path',
 *   sourceOf: (volume, claimed) => (claimed?.spec ?? volume).hostPath,
 *   setUp: ({ path }) => realpath(path),
 * };
 */
export interface VolumePlugin<Source = unknown> {
  /** The name of upstream's plugin without `kubernetes.io/`, which is a part of the directory's name. */
  readonly name: string;
  /**
   * Returns the settings of a volume, or undefined if it has another type.
   * @param claimed the PersistentVolume, if the volume refers to a claim
   */
  sourceOf(volume: Volume, claimed?: PersistentVolume): Source | undefined;
  /** Reports whether containers must not write to the volume, whatever their mounts specify. */
  isReadOnly?(source: Source): boolean;
  /** Whether setUp() returns the path of a device for a PersistentVolume with the mode Block. */
  readonly supportsBlock?: boolean;
  /** Creates or updates the volume, and returns its path. */
  setUp(source: Source, request: VolumeRequest): Promise<string>;
  /** Undoes setUp() for all volumes of a pod, also for those of an earlier kubelet. It waits as long as that takes. */
  tearDown?(podUid: string): Promise<void>;
  /** Lets the volume at a path use the space that an administrator has added. CSI volumes have their own steps. */
  expand?(source: Source, path: string): Promise<void>;
  /** Returns the pods that need tearDown(), even if their directory is lost. */
  podUids?(): Promise<string[]>;
  /** Measures the volume at a path. Without this method, the kubelet measures the path itself. */
  usage?(path: string): Promise<VolumeUsage | undefined>;
}

export interface VolumeUsage {
  readonly usedBytes: number;
  readonly filesystem: Readonly<Record<'capacityBytes' | 'availableBytes' | 'inodes' | 'inodesFree', number>>;
}

export interface VolumeRequest extends VolumeInputs {
  readonly volume: Volume;
  readonly claimed: PersistentVolume | undefined;
  /** The directory of the volume among the pod's files. It exists only if the plugin creates it. */
  readonly dir: string;
  readonly records: VolumeRecords;
}

/** The values from which the files of a volume are made. */
export interface VolumeInputs {
  readonly pod: Pod;
  readonly objects: VolumeObjects;
  readonly context: FieldContext;
  /** The limit for the files in all volumes of the pod. */
  readonly budget: SizeBudget;
  /** The paths at which containers mount other volumes, by the name of the volume that contains them. */
  readonly mountPoints?: ReadonlyMap<string, ReadonlySet<string>>;
}

export interface VolumeObjects extends FetchedObjects {
  readonly token: TokenLookup;
  readonly certificates?: CertificatesByVolume | undefined;
}
