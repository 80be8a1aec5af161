import type { ClusterRole, ClusterRoleBinding, PolicyRule, Role, RoleBinding, RoleRef } from '@wherry/api';
import { deepEqual, forbidden, notFound, type KubeObject } from '@wherry/apimachinery';
import { resourceAttributes } from '../../access/authorization/authorizer.ts';
import { isPrivileged } from '../../access/authorization/authorizer-chain.ts';
import { mergeVerbs, missingPermissions } from '../../access/authorization/rbac/missing-permissions.ts';
import { aggregateErrors, describeRule } from '../../access/authorization/rbac/describe.ts';
import { groupResource } from '../../registry/object-meta.ts';
import type { AdmissionPlugin, AdmissionRequest, ServerRegistry } from '../plugin.ts';

const rbacGroup = 'rbac.authorization.k8s.io';

const fullAuthority: readonly PolicyRule[] = [
  { verbs: ['*'], apiGroups: ['*'], resources: ['*'] },
  { verbs: ['*'], nonResourceURLs: ['*'] },
];

/**
 * Prevents users from granting permissions that they do not have. Users with the verb `escalate` for a role can add any
 * permissions to it, and users with the verb `bind` for a role can create any bindings to it. In upstream, the storage
 * of the RBAC resources checks this. Here, a plugin after all those that change the object does.
 */
export const privilegeEscalationCheck: AdmissionPlugin = {
  name: 'RBACGrants',
  async mutate(request, registry) {
    const { served, operation, subresource, user } = request;
    if (served.resource.group !== rbacGroup || operation === 'DELETE' || subresource !== '') return;
    if (isPrivileged(user)) return;
    if (changesOwnersAlone(request)) return;
    if (served.resource.plural.endsWith('bindings')) await checkBinding(request, registry);
    else await checkRole(request, registry);
  },
};

async function checkRole(request: AdmissionRequest, registry: ServerRegistry): Promise<void> {
  const { served, user, namespace, operation } = request;
  const role = request.object as Role | ClusterRole;
  const name = operation === 'CREATE' ? '' : request.name;
  const resource = served.resource.plural;
  const escalate = resourceAttributes({ verb: 'escalate', group: rbacGroup, resource, namespace, name });
  if ((await registry.authorizer.authorize(user, escalate)).allowed) return;
  confirm(request, registry, role.rules ?? []);
  if (!aggregates(role) && !aggregates(request.old as ClusterRole | undefined)) return;
  if (missingRights(request, registry, fullAuthority).missing.length === 0) return;
  const why = 'must have cluster-admin privileges to use an aggregationRule';
  throw forbidden(groupResource(served), role.metadata.name ?? '', why);
}

async function checkBinding(request: AdmissionRequest, registry: ServerRegistry): Promise<void> {
  const { roleRef } = request.object as RoleBinding | ClusterRoleBinding;
  const resource = roleResource(roleRef);
  const { namespace } = request;
  const bind = resourceAttributes({
    verb: 'bind',
    group: roleRef.apiGroup ?? '',
    resource,
    namespace,
    name: roleRef.name,
  });
  if ((await registry.authorizer.authorize(request.user, bind)).allowed) return;
  const rules = registry.rbac.rulesOf(roleRef, namespace);
  if (rules === undefined) throw notFound({ group: rbacGroup, resource }, roleRef.name);
  confirm(request, registry, rules);
}

/** Throws a 403 error that lists all permissions in `rules` that the user does not have. */
function confirm(request: AdmissionRequest, registry: ServerRegistry, rules: readonly PolicyRule[]): void {
  const { missing, errors } = missingRights(request, registry, rules);
  if (missing.length === 0) return;
  const { user, served, object } = request;
  const shown = [...new Set(mergeVerbs(missing).map(describeRule))].sort();
  const groups = user.groups.map((group) => JSON.stringify(group)).join(' ');
  const trouble = errors.length === 0 ? '' : `; resolution errors: [${aggregateErrors(errors.map(plural))}]`;
  const why = `user ${JSON.stringify(user.name)} (groups=[${groups}]) is attempting to grant RBAC permissions not currently held:\n${shown.join('\n')}${trouble}`;
  throw forbidden(groupResource(served), object?.metadata.name ?? '', why);
}

function missingRights({ user, namespace }: AdmissionRequest, { rbac }: ServerRegistry, rules: readonly PolicyRule[]) {
  const held = rbac.policyRulesFor(user, namespace);
  return { missing: missingPermissions(held.rules, rules), errors: held.errors };
}

/**
 * Converts the error for a missing role to upstream's message for this check, which has the plural of the resource:
 * `clusterroles.rbac.authorization.k8s.io "view" not found`.
 */
function plural(error: string): string {
  return error.replace(/^(clusterrole|role)\./, '$1s.');
}

function roleResource({ kind }: RoleRef): string {
  return kind === 'ClusterRole' ? 'clusterroles' : 'roles';
}

function aggregates(role: Role | ClusterRole | undefined): boolean {
  return role !== undefined && 'aggregationRule' in role && role.aggregationRule !== undefined;
}

/**
 * Returns true if only owners, finalizers and similar metadata have changed. The garbage collector must be able to
 * change these fields.
 */
export function changesOwnersAlone({ object, old }: AdmissionRequest): boolean {
  if (object === undefined || old === undefined) return false;
  return deepEqual(withoutOwners(object), withoutOwners(old));
}

function withoutOwners({ metadata, ...rest }: KubeObject) {
  const without = {
    ownerReferences: undefined,
    finalizers: undefined,
    managedFields: undefined,
    selfLink: undefined,
    resourceVersion: undefined,
  };
  return { ...rest, metadata: { ...metadata, ...without } };
}
