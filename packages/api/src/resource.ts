import type { FieldError, KubeObject, ObjectSchema, Typed } from '@wherry/apimachinery';
import type { JSONSchemaProps } from './types/apiextensions.ts';

/** A printer column of `kubectl get`. */
export interface Column<T> {
  name: string;
  type: 'string' | 'integer' | 'number' | 'boolean' | 'date';
  format?: string | undefined;
  description: string;
  /** Columns with priority 0 are always shown, others only with `-o wide`. */
  priority: number;
  /** The value of the column; null if the object has none. */
  cell(object: T, now: Date): string | number | bigint | boolean | null;
}

/**
 * Reads the value of a field for field selectors. It is a method type because the parameters of methods are bivariant,
 * which makes Resource<Pod> assignable to Resource.
 */
type FieldReader<T> = { read(object: T): string }['read'];

/** Defaulting and validation of kinds that are not built in, such as custom resources. */
export interface ResourceRules {
  /** Sets the defaults of an object in place. */
  applyDefaults(object: KubeObject): void;
  validateCreate(object: KubeObject): FieldError[];
  validateUpdate(object: KubeObject, old: KubeObject): FieldError[];
  validateStatusUpdate(object: KubeObject, old: KubeObject): FieldError[];
  /** Returns warnings about a valid object. Without this method, there are only warnings about its finalizers. */
  warningsAbout?(object: KubeObject, old: KubeObject | undefined): string[];
  /**
   * Evaluates the validation rules of a CustomResourceDefinition, which are CEL expressions, and appends failures to
   * `errors`. It runs after the other validation, and in time slices because expressions can take long.
   * @param old undefined for a new object
   */
  evaluateExpressions?(
    object: KubeObject,
    old: KubeObject | undefined,
    errors: FieldError[],
  ): Promise<void> | undefined;
}

/** A resource of the API: its names, schema, selectable fields and printer columns. */
export interface Resource<T extends KubeObject = KubeObject> extends Typed<T> {
  /** The API group; empty for the core group. */
  group: string;
  version: string;
  kind: string;
  plural: string;
  singular: string;
  shortNames: readonly string[];
  categories: readonly string[];
  namespaced: boolean;
  schema: ObjectSchema;
  subresources: readonly string[];
  columns: readonly Column<T>[];
  /** The fields that a field selector supports, including metadata.name and metadata.namespace. */
  selectableFields: Readonly<Record<string, FieldReader<T>>>;
  /**
   * The storage prefix, if it differs from the name of the resource. Events of events.k8s.io are stored with the events
   * of the core group.
   */
  storage?: string | undefined;
  /** The supported verbs; all if absent. */
  verbs?: readonly string[] | undefined;
  /**
   * False for resources such as TokenReviews, whose objects are only sent back in the response to the create request.
   */
  stored?: false | undefined;
  /** The kind of lists, if it differs from `${kind}List`. */
  listKind?: string | undefined;
  /** Defaulting and validation of custom resources. They replace the functions for built-in kinds. */
  rules?: ResourceRules | undefined;
  /** True for custom resources, which support neither strategic merge patch nor protobuf. */
  custom?: true | undefined;
  /** The OpenAPI schema from the CustomResourceDefinition. */
  definition?: JSONSchemaProps | undefined;
  /** The text of the Warning header that clients of a deprecated resource receive. */
  deprecation?: string | undefined;
  /** True for resources that do not support deletecollection, like upstream. */
  noCollectionDelete?: boolean | undefined;
}

/** Returns the apiVersion of a resource's objects, such as `v1` or `apps/v1`. */
export function apiVersionOf(resource: { group: string; version: string }): string {
  return resource.group === '' ? resource.version : `${resource.group}/${resource.version}`;
}

/** The inverse of `apiVersionOf`. The core group is the empty string. */
export function splitApiVersion(apiVersion: string): { group: string; version: string } {
  const slash = apiVersion.indexOf('/');
  return { group: apiVersion.slice(0, Math.max(0, slash)), version: apiVersion.slice(slash + 1) };
}
