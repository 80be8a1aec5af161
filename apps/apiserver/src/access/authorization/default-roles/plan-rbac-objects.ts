import type { ClusterRole, ClusterRoleBinding, Role, RoleBinding, Subject } from '@wherry/api';
import { clone, deepEqual } from '@wherry/apimachinery';
import { missingPermissions } from '../rbac/missing-permissions.ts';
import { controllerClusterRoles, defaultClusterRoleBindings } from './bindings.ts';
import { defaultClusterRoles } from './cluster-roles.ts';
import { defaultRoleBindings, defaultRoles } from './namespace-roles.ts';
import { wherryClusterRoleBindings, wherryClusterRoles } from './wherry-roles.ts';

export type RbacObject = Role | ClusterRole | RoleBinding | ClusterRoleBinding;
export type RbacResource = 'clusterroles' | 'clusterrolebindings' | 'roles' | 'rolebindings';

/**
 * A write that restores a default object. If `object` is undefined, the stored object is deleted: it is a binding with
 * a wrong roleRef, which is immutable. The next call of planDefaultRbacObjects creates the binding again.
 */
export interface RbacObjectWrite {
  readonly plural: RbacResource;
  readonly key: string;
  readonly object: RbacObject | undefined;
}

const autoUpdate = 'rbac.authorization.kubernetes.io/autoupdate';
const labels = { 'kubernetes.io/bootstrapping': 'rbac-defaults' };
const annotations = { [autoUpdate]: 'true' };

/**
 * Returns the writes that restore the default roles and bindings. As in upstream, only missing parts are added.
 * Additional rules, subjects and labels stay, and objects with the annotation autoupdate=false are not changed.
 */
export function planDefaultRbacObjects(
  find: (plural: RbacResource, key: string) => RbacObject | undefined,
): RbacObjectWrite[] {
  const writes: RbacObjectWrite[] = [];
  for (const { plural, object } of wantedObjects()) {
    const { namespace, name } = object.metadata;
    const key = namespace === undefined ? name : `${namespace}/${name}`;
    const present = find(plural, key);
    if (present === undefined) writes.push({ plural, key, object });
    else if (present.metadata.annotations?.[autoUpdate] !== 'false') {
      const next = reconcile(object, present);
      if (next === undefined || !deepEqual(next, present)) writes.push({ plural, key, object: next });
    }
  }
  return writes;
}

function wantedObjects(): { plural: RbacResource; object: RbacObject }[] {
  const kinds: Record<RbacResource, RbacObject[]> = {
    clusterroles: [...defaultClusterRoles(), ...controllerClusterRoles(), ...wherryClusterRoles()],
    clusterrolebindings: [...defaultClusterRoleBindings(), ...wherryClusterRoleBindings()],
    roles: defaultRoles(),
    rolebindings: defaultRoleBindings(),
  };
  return Object.entries(kinds).flatMap(([plural, objects]) =>
    objects.map((object) => {
      const metadata = { ...object.metadata, labels: { ...object.metadata.labels, ...labels }, annotations };
      return { plural: plural as RbacResource, object: { ...object, metadata } };
    }),
  );
}

function reconcile(wanted: RbacObject, present: RbacObject): RbacObject | undefined {
  const next = clone(present);
  next.metadata.labels = { ...wanted.metadata.labels, ...present.metadata.labels };
  next.metadata.annotations = { ...wanted.metadata.annotations, ...present.metadata.annotations };
  if ('roleRef' in wanted) {
    const bound = next as RoleBinding;
    // A binding with another roleRef must be deleted and created again, because the field is immutable.
    if (!deepEqual(bound.roleRef, wanted.roleRef)) return undefined;
    const missing = (wanted.subjects ?? []).filter((subject) => !(bound.subjects ?? []).some(isSame(subject)));
    if (missing.length > 0) bound.subjects = [...(bound.subjects ?? []), ...missing];
    return bound;
  }
  return reconcileRole(wanted, next as ClusterRole);
}

function reconcileRole(wanted: ClusterRole, next: ClusterRole): ClusterRole {
  const selectors = wanted.aggregationRule?.clusterRoleSelectors;
  if (selectors !== undefined) {
    const present = next.aggregationRule?.clusterRoleSelectors ?? [];
    const missing = selectors.filter((selector) => !present.some((other) => deepEqual(other, selector)));
    if (missing.length > 0) next.aggregationRule = { clusterRoleSelectors: [...present, ...missing] };
    // The clusterrole-aggregation controller maintains the rules of this role.
    return next;
  }
  // Unchanged rules are the common case. This comparison is faster than the one below, and every start checks about a
  // hundred roles.
  if (deepEqual(next.rules, wanted.rules)) return next;
  const missing = missingPermissions(next.rules ?? [], wanted.rules ?? []);
  if (missing.length > 0) next.rules = [...(next.rules ?? []), ...missing];
  return next;
}

function isSame(a: Subject): (b: Subject) => boolean {
  return (b) => a.kind === b.kind && a.name === b.name && (a.namespace ?? '') === (b.namespace ?? '');
}
