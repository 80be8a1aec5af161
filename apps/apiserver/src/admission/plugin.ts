import type { DeleteOptions } from '@wherry/api';
import type { KubeObject, ObjectSchema } from '@wherry/apimachinery';
import type { RbacAuthorizer } from '../access/authorization/rbac/rbac-authorizer.ts';
import type { AccessControl } from '../access/identify.ts';
import type { Registry } from '../registry/registry.ts';
import type { Served } from '../registry/served.ts';
import type { SideEffects } from '../registry/strategy.ts';
import type { RequestContext, User } from '../request/context.ts';
import type { AdmissionDurations } from './durations.ts';
import type { Reinvocation } from './dynamic/reinvocation.ts';
import type { AdmissionManifests } from './manifests/open-manifests.ts';

/** The registry of a running apiserver, with its access control and admission plugins. */
export interface ServerRegistry extends Registry, AccessControl {
  /** The RBAC authorizer, for the checks against privilege escalation. */
  readonly rbac: RbacAuthorizer;
  readonly admission: readonly AdmissionPlugin[];
  readonly admissionManifests?: AdmissionManifests | undefined;
  readonly admissionDurations: AdmissionDurations;
}

/** The schema of a subresource that has its own kind, such as Scale or Binding. */
export interface SubresourceShape {
  readonly schema: ObjectSchema;
  /**
   * Reads and writes the subresource in its parent object. A Scale, for example, contains fields of a Deployment.
   * Absent if the request contains the subresource itself, such as a Binding.
   */
  readonly part?: { of(object: KubeObject): KubeObject; put(object: KubeObject, part: KubeObject): void } | undefined;
}

export interface AdmissionRequest {
  operation: 'CREATE' | 'UPDATE' | 'DELETE' | 'CONNECT';
  served: Served;
  namespace: string;
  name: string;
  subresource: string;
  user: User;
  now: Date;
  dryRun: boolean;
  warn?: ((text: string) => void) | undefined;
  /** Comparisons and writes that plugins add to the transaction that stores the object. */
  effects: SideEffects;
  /** The new object. Absent for deletions. Mutating plugins change it in place. */
  object?: KubeObject | undefined;
  old?: KubeObject | undefined;
  shape?: SubresourceShape | undefined;
  deleteOptions?: DeleteOptions | undefined;
  /** The HTTP request. Absent for writes by the apiserver itself. */
  context?: Pick<RequestContext, 'info' | 'query' | 'signal' | 'audit'> | undefined;
  /** State for the second run of the mutating policies and webhooks. */
  reinvocation?: Reinvocation | undefined;
}

/**
 * An admission plugin. `mutate` runs before the object is validated, and `validate` runs afterwards. Both reject a
 * request by throwing a StatusError.
 */
export interface AdmissionPlugin {
  readonly name: string;
  /** True if the plugin runs only when --enable-admission-plugins contains it. */
  readonly offByDefault?: boolean;
  /** The resources that the plugin handles, as `group/plural`. Absent: all resources. */
  readonly concerns?: readonly string[];
  /** True if the plugin also handles CONNECT requests: exec, attach, port-forward and proxy subresources. */
  readonly connects?: boolean;
  mutate?(request: AdmissionRequest, registry: ServerRegistry): void | Promise<void>;
  validate?(request: AdmissionRequest, registry: ServerRegistry): void | Promise<void>;
}
