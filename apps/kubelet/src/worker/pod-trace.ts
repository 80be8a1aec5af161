import { isPodReady, type Pod } from '@wherry/api';
import { tracing, type TraceHeaders } from '@wherry/basics';

/**
 * Keeps the syncs of a pod in the trace of the write that has bound, changed or deleted it, until the pod is ready or
 * gone. Most of these syncs follow events of the runtime and results of probes, which have no trace of their own.
 */
export class PodTrace {
  #cause: TraceHeaders | undefined;

  observe(old: Pod, pod: Pod): void {
    const cause = tracing.tracer?.causeOf(pod);
    if (cause === undefined) return;
    const isChanged = pod.metadata.generation !== old.metadata.generation || isDeleted(pod) !== isDeleted(old);
    if (isChanged || this.#cause === undefined) this.#cause = cause;
  }

  /** Runs a sync in upstream's span. The span is dropped if the sync changes nothing. */
  async sync(worker: SyncedPod, updateType: string, work: () => Promise<void>): Promise<void> {
    if (tracing.tracer === undefined) return work();
    const { name, namespace, uid } = worker.pod.metadata;
    const attributes = {
      'k8s.pod.uid': uid,
      'k8s.pod': `${namespace}/${name}`,
      'k8s.pod.name': name,
      'k8s.namespace.name': namespace,
      'k8s.pod.update_type': updateType,
    };
    const cause = this.#cause;
    await tracing.tracer.react({ name: 'syncPod', causes: [cause], attributes, isOptional: true }, work);
    const isReady = isPodReady({ status: worker.reported });
    if (isReady && !isDeleted(worker.pod) && cause === this.#cause) this.#cause = undefined;
  }
}

interface SyncedPod {
  readonly pod: Pod;
  readonly reported: Pod['status'];
}

function isDeleted(pod: Pod): boolean {
  return pod.metadata.deletionTimestamp !== undefined;
}
