import type { FieldError, KubeObject } from '@wherry/apimachinery';
import type { Compare, Operation } from '@wherry/store';
import type { User } from '../request/context.ts';
import type { ValidationModule } from './load-validation.ts';

/** Comparisons and operations that are added to the transaction which writes an object. */
export interface SideEffects {
  compares: Compare[];
  operations: Operation[];
}

export function noSideEffects(): SideEffects {
  return { compares: [], operations: [] };
}

export function addSideEffects(to: SideEffects, more: SideEffects | undefined): SideEffects {
  if (more !== undefined) {
    to.compares.push(...more.compares);
    to.operations.push(...more.operations);
  }
  return to;
}

/** Allocates numbers or addresses that only one object can have; see services/allocator.ts. */
export interface Allocator {
  /** Sets the allocated fields of `object`. Throws a StatusError if that is impossible. */
  forCreate(object: KubeObject): SideEffects;
  forUpdate(object: KubeObject, old: KubeObject): SideEffects;
  forDelete(old: KubeObject): SideEffects;
}

/** A subresource other than `status` that changes a part of the object. */
export interface SubresourceStrategy {
  /** Restores the fields that this subresource does not change. */
  prepare(object: KubeObject, old: KubeObject, now: Date): void;
  validate(object: KubeObject, old: KubeObject, rules: ValidationModule): FieldError[];
}

/** The behaviour that is specific to one kind when its objects are written. */
export interface Strategy {
  /** Whether metadata.generation counts the changes of `generationFields`. It starts at 1. */
  readonly countsGeneration?: boolean;
  /** The fields whose changes metadata.generation counts; by default only `spec`. */
  readonly generationFields?: readonly string[];
  readonly hasStatus?: boolean;
  /** Whether the subresource `status` cannot change labels, annotations, finalizers and owners. */
  readonly keepsMetadataInStatusUpdates?: boolean;
  /** Whether an update without a resourceVersion overwrites the current object. */
  readonly allowsUnconditionalUpdate?: boolean;
  /** Whether a PUT creates the object if it does not exist. */
  readonly createsOnUpdate?: boolean;
  /** Whether a deletion returns the object instead of a Status. */
  readonly returnsDeleted?: boolean;
  /** Whether a deletion without a propagation policy leaves the dependent objects. */
  readonly orphansByDefault?: boolean;
  readonly allocator?: Allocator;
  readonly subresources?: Readonly<Record<string, SubresourceStrategy>>;
  /** Whether objects can only be read and deleted, because the CustomResourceDefinition is being deleted. */
  rejectsNewObjects?(): boolean;
  prepareForCreate?(object: KubeObject, now: Date, user: User): void;
  /** Checks a new object asynchronously, such as the signature of a certificate request. */
  checkNew?(object: KubeObject, findNamespace: () => Promise<KubeObject | undefined>): Promise<FieldError[]>;
  /** Like `checkNew`, for an otherwise valid update of the object or its status. */
  checkUpdate?(object: KubeObject, old: KubeObject, now: Date): Promise<FieldError[]>;
  prepareForUpdate?(object: KubeObject, old: KubeObject, now: Date): void;
  prepareForStatusUpdate?(object: KubeObject, old: KubeObject, now: Date): void;
  /** The grace period in seconds; 0 deletes at once. Absent for kinds without graceful deletion. */
  graceSeconds?(object: KubeObject, requestedSeconds: number | undefined): number;
  /** Whether the deletion of the object must wait for something other than metadata.finalizers. */
  isHeld?(object: KubeObject): boolean;
  /** Prepares an object whose deletion has to wait. */
  prepareForDeletion?(object: KubeObject, now: Date): void;
}

/**
 * Returns a strategy that sets the status of new objects to `status`. The status that the client has sent is ignored.
 */
export function withInitialStatus(status: object): Pick<Strategy, 'prepareForCreate'> {
  return {
    prepareForCreate(object) {
      (object as KubeObject & { status?: object }).status = { ...status };
    },
  };
}
