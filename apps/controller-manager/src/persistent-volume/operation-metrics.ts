import {
  storageClasses,
  storageClassOf,
  volumeAnnotations,
  type PersistentVolume,
  type PersistentVolumeClaim,
} from '@wherry/api';
import type { KubeObject } from '@wherry/apimachinery';
import { Counter, Histogram, storageBuckets, type Registry } from '@wherry/daemon/metrics';
import type { Cache, ReconcileObserver, ReconcileResult } from '../runner/controller.ts';
import type { ClaimView } from './claim.ts';
import { PendingOperations } from './pending-operations.ts';
import type { VolumeView } from './volume.ts';

/** Measures how long provisioners take to create and delete volumes, and counts the binder's own failures. */
export class VolumeOperationMetrics implements ReconcileObserver<ClaimView | VolumeView> {
  readonly #pending = new PendingOperations();
  readonly #durations: Histogram;
  readonly #errors: Counter;
  readonly #defaultClasses: Counter;
  readonly #defaultClassErrors: Counter;

  constructor(registry: Registry) {
    const registers = [registry];
    const labelNames = ['plugin_name', 'operation_name'];
    this.#durations = new Histogram({
      name: 'volume_operation_total_seconds',
      help: 'Seconds from the request for a volume to its binding, or from its release to its deletion.',
      buckets: storageBuckets,
      labelNames,
      registers,
    });
    this.#errors = new Counter({
      name: 'volume_operation_errors_total',
      help: 'Number of failures to bind a provisioned volume or to delete a released one.',
      labelNames,
      registers,
    });
    this.#defaultClasses = new Counter({
      name: 'retroactive_storageclass_total',
      help: 'Number of attempts to give an existing claim the default StorageClass.',
      registers,
    });
    this.#defaultClassErrors = new Counter({
      name: 'retroactive_storageclass_errors_total',
      help: 'Number of failed attempts to give an existing claim the default StorageClass.',
      registers,
    });
  }

  claimChanged(old: PersistentVolumeClaim | undefined, claim: PersistentVolumeClaim | undefined, cache: Cache): void {
    if (claim === undefined) return old && this.#pending.end(old);
    if (claim.spec.volumeName) return this.#complete(claim, 'provision');
    if (claim.metadata.annotations?.[volumeAnnotations.provisioner] === undefined) return;
    // The owner of the claim can change the annotation, so its value must not become a label.
    const storageClass = cache.get(storageClasses, storageClassOf(claim));
    if (storageClass !== undefined) this.#pending.begin(claim, storageClass.provisioner);
  }

  volumeChanged(old: PersistentVolume | undefined, volume: PersistentVolume | undefined): void {
    if (volume === undefined) return old && this.#complete(old, 'delete');
    const { metadata, spec, status } = volume;
    const provisioner = metadata.annotations?.[volumeAnnotations.provisionedBy] ?? spec.csi?.driver ?? 'N/A';
    if (status?.phase === 'Released' && spec.persistentVolumeReclaimPolicy === 'Delete')
      this.#pending.begin(volume, provisioner);
    else this.#pending.end(volume);
  }

  reconciled({ view, plan, hasFailed }: ReconcileResult<ClaimView | VolumeView>): void {
    if (!('volumes' in view)) {
      if (!hasFailed && plan.events?.some(({ reason }) => reason === 'VolumeFailedDelete'))
        this.#errors.inc({ plugin_name: 'N/A', operation_name: 'delete' });
      return;
    }
    const pending = this.#pending.get(view.claim);
    if (hasFailed && pending) this.#errors.inc({ plugin_name: pending.plugin, operation_name: 'provision' });
    const step = plan.update?.find(({ resource }) => resource === 'persistentvolumeclaims');
    if (step && storageClassOf(step.object as PersistentVolumeClaim) === view.defaultClass) {
      this.#defaultClasses.inc();
      if (hasFailed) this.#defaultClassErrors.inc();
    }
  }

  #complete(object: KubeObject, operation: 'provision' | 'delete'): void {
    const pending = this.#pending.get(object);
    if (pending === undefined) return;
    this.#durations.observe({ plugin_name: pending.plugin, operation_name: operation }, pending.seconds);
    this.#pending.end(object);
  }
}
