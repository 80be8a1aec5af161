import type { KubeObject } from '@wherry/apimachinery';

/**
 * The changes that one reconcile returns, as plain data. Resources are named like `pods` and `replicasets.apps`. The
 * steps are executed in the order of these fields. After a failure, the following steps are skipped, and the key is
 * retried after a delay.
 */
export interface Plan<M = unknown> {
  readonly rewrite?: readonly RewriteStep[] | undefined;
  readonly patch?: readonly PatchStep[] | undefined;
  /**
   * Objects are created in batches of 1, 2, 4, and so on, so that a quota or an invalid template costs only one
   * request.
   */
  readonly create?: readonly CreateStep[] | undefined;
  readonly update?: readonly UpdateStep[] | undefined;
  readonly delete?: readonly DeleteStep[] | undefined;
  readonly deleteCollection?: readonly DeleteCollectionStep[] | undefined;
  /** Scale objects that are written to the subresource `scale` of the named resource. */
  readonly scale?: readonly UpdateStep[] | undefined;
  readonly status?: readonly UpdateStep[] | undefined;
  /** CertificateSigningRequests that are written to their subresource `approval`. */
  readonly approval?: readonly UpdateStep[] | undefined;
  /** Namespaces that are written to their subresource `finalize`. */
  readonly finalize?: readonly UpdateStep[] | undefined;
  readonly events?: readonly PlannedEvent[] | undefined;
  /** Time after which the key is reconciled again, even without a change. */
  readonly requeueAfterMs?: number | undefined;
  /**
   * Data that `view` receives as `memory` when it is called for the same key again. The data is lost after a restart of
   * this process.
   */
  readonly remember?: M | undefined;
}

/** The object that an Event is about. */
export interface EventSubject {
  readonly apiVersion?: string | undefined;
  readonly kind?: string | undefined;
  readonly metadata: KubeObject['metadata'];
}

export interface PlannedEvent {
  readonly about: EventSubject;
  readonly type: 'Normal' | 'Warning';
  readonly reason: string;
  readonly message: string;
}

/**
 * The Events that are written after a step has succeeded (`done`) or failed. In the messages, `{name}` stands for the
 * name of the object, and `{error}` for the error message.
 */
export interface StepEvents {
  readonly about: EventSubject;
  readonly done?: { readonly reason: string; readonly message: string } | undefined;
  readonly failed?: { readonly reason: string; readonly message: string } | undefined;
}

/**
 * An object whose existence is checked before a step: it must exist and not be being deleted (`alive`), or it must not
 * exist (`absent`). The check reads from the apiserver, not from the cache. If it fails, the plan fails.
 */
export interface Verification {
  readonly resource: string;
  readonly namespace: string | undefined;
  readonly name: string;
  /** If set, an object with the same name but another uid counts as absent. */
  readonly uid?: string | undefined;
  readonly state: 'alive' | 'absent';
}

export interface CreateStep {
  readonly resource: string;
  readonly object: KubeObject;
  readonly announce?: StepEvents | undefined;
  /** Whether the step also succeeds if the object already exists. */
  readonly mayExist?: boolean | undefined;
  /** Distinguishes objects with the same generateName that cannot take each other's place, such as pods of two nodes. */
  readonly slot?: string | undefined;
  /** Whether the plan must wait while another exclusive creation of its key has an unknown outcome. */
  readonly isExclusive?: boolean | undefined;
}

export interface UpdateStep {
  readonly resource: string;
  readonly object: KubeObject;
  readonly announce?: StepEvents | undefined;
}

export interface PatchStep {
  readonly resource: string;
  readonly namespace: string | undefined;
  readonly name: string;
  readonly uid: string | undefined;
  readonly type: 'merge' | 'strategic' | 'json';
  readonly patch: unknown;
  readonly subresource?: 'status' | undefined;
  /** The owner of the changed fields, if it must differ from that of other controllers. */
  readonly fieldManager?: string | undefined;
  readonly verify?: Verification | undefined;
}

/** Stores an object again without a change. The next reconcile does not wait until a cache shows this. */
export interface RewriteStep {
  readonly resource: string;
  /** The API version for the request, such as `v1`. */
  readonly version: string;
  readonly namespace: string | undefined;
  readonly name: string;
}

export interface DeleteStep {
  readonly resource: string;
  readonly namespace: string | undefined;
  readonly name: string;
  readonly uid: string | undefined;
  readonly resourceVersion?: string | undefined;
  readonly gracePeriodSeconds?: number | undefined;
  readonly propagationPolicy?: 'Background' | 'Foreground' | 'Orphan' | undefined;
  readonly verify?: Verification | undefined;
  readonly announce?: StepEvents | undefined;
}

export interface DeleteCollectionStep {
  readonly resource: string;
  readonly namespace: string;
}

type StepVerb =
  | 'rewrite'
  | 'patch'
  | 'create'
  | 'update'
  | 'delete'
  | 'deleteCollection'
  | 'scale'
  | 'status'
  | 'approval'
  | 'finalize';

/** A failed step, for controllers that report it in a status. */
export interface StepFailure {
  readonly verb: StepVerb;
  readonly resource: string;
  readonly namespace: string | undefined;
  readonly name: string;
  /** The HTTP status, if there was a response. */
  readonly code?: number | undefined;
  /** The reason in the apiserver's Status, such as AlreadyExists. Empty if there was no response. */
  readonly reason: string;
  readonly message: string;
}
