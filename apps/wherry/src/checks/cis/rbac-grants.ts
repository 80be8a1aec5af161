import type { PolicyRule, RoleRef, Subject } from '@wherry/api';
import { holdsGroup, holdsResource, holdsVerb, ruleSetsOf } from '@wherry/api/rbac';
import { shellWord } from '@wherry/basics';
import type { ClusterObjects } from './facts.ts';

/** Permissions that a binding gives to its subjects. */
export interface RbacGrant {
  /** The binding in kubectl's form, such as `clusterrolebinding/admins`. */
  readonly binding: string;
  readonly namespace: string | undefined;
  readonly role: string;
  readonly subjects: readonly Subject[];
  readonly rules: readonly PolicyRule[];
}

export function rbacGrantsOf(objects: ClusterObjects): RbacGrant[] {
  const { clusterRoles, roles, clusterRoleBindings, roleBindings } = objects;
  const rulesOf = ({ kind, name }: RoleRef, namespace?: string): readonly PolicyRule[] => {
    const role =
      kind === 'ClusterRole'
        ? clusterRoles.find(({ metadata }) => metadata.name === name)
        : roles.find(({ metadata }) => metadata.name === name && metadata.namespace === namespace);
    return role?.rules ?? [];
  };
  return [
    ...clusterRoleBindings.map(({ metadata, roleRef, subjects = [] }) => ({
      binding: shellWord(`clusterrolebinding/${metadata.name}`),
      namespace: undefined,
      role: roleRef.name,
      subjects,
      rules: rulesOf(roleRef),
    })),
    ...roleBindings.map(({ metadata, roleRef, subjects = [] }) => ({
      binding: `${shellWord(`rolebinding/${metadata.name}`)} -n ${metadata.namespace}`,
      namespace: metadata.namespace,
      role: roleRef.name,
      subjects,
      rules: rulesOf(roleRef, metadata.namespace),
    })),
  ];
}

const everybody = ['system:authenticated', 'system:unauthenticated', 'system:anonymous', 'system:serviceaccounts'];

/** Whether a subject includes all users or all service accounts, or is a default service account. */
export function isEverybody({ kind, name }: Subject): boolean {
  if (kind === 'ServiceAccount') return name === 'default';
  return everybody.includes(name) || name.startsWith('system:serviceaccounts:');
}

/** Whether Kubernetes itself has created a user, group or service account. */
export function isSystemSubject({ kind, name, namespace }: Subject): boolean {
  return kind === 'ServiceAccount'
    ? namespace === 'kube-system'
    : /^(system|kubeadm|wherry:user:kubernetes-admin):/.test(name);
}

/** Whether a rule allows one of the verbs for the resource, which may have a subresource. */
export function ruleAllows(rule: PolicyRule, verbs: readonly string[], group: string, resource: string): boolean {
  const sets = ruleSetsOf(rule);
  return verbs.some((verb) => holdsVerb(sets, verb)) && holdsGroup(sets, group) && holdsResource(sets, resource);
}

const anonymous = ['system:anonymous', 'system:unauthenticated'];
const publicRoles = ['system:public-info-viewer', 'kubeadm:bootstrap-signer-clusterinfo'];

/** Returns the bindings that allow anonymous users more than new hosts and health checks need. */
export function unneededAnonymousBindings(objects: ClusterObjects): string[] {
  return rbacGrantsOf(objects)
    .filter(({ subjects }) => subjects.some(({ name }) => anonymous.includes(name)))
    .filter(({ role, rules }) => rules.length > 0 && !publicRoles.includes(role))
    .map(({ binding }) => binding);
}
