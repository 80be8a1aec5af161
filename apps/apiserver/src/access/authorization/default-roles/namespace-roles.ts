import type { PolicyRule, Role, RoleBinding, Subject } from '@wherry/api';
import { serviceAccountSubject, allowResources, writeEvents, readVerbs, roleBinding, userSubject } from './rule.ts';

const system = 'kube-system';
const publicNamespace = 'kube-public';
const manager = 'system:kube-controller-manager';
const scheduler = 'system:kube-scheduler';

/** Upstream's default Roles. Their namespaces, kube-system and kube-public, may not exist yet at the first start. */
export function defaultRoles(): Role[] {
  return [
    role(system, 'extension-apiserver-authentication-reader', [
      allowResources(readVerbs, 'core', 'configmaps', 'extension-apiserver-authentication'),
    ]),
    role(system, 'system:controller:bootstrap-signer', [allowResources(readVerbs, 'core', 'secrets')]),
    role(system, 'system:controller:cloud-provider', [allowResources('create get list watch', 'core', 'configmaps')]),
    role(system, 'system:controller:token-cleaner', [
      allowResources('get list watch delete', 'core', 'secrets'),
      writeEvents,
    ]),
    role(system, 'system::leader-locking-kube-controller-manager', leaderLocking('kube-controller-manager')),
    role(system, 'system::leader-locking-kube-scheduler', leaderLocking('kube-scheduler')),
    role(publicNamespace, 'system:controller:bootstrap-signer', [
      allowResources(readVerbs, 'core', 'configmaps'),
      allowResources('update', 'core', 'configmaps', 'cluster-info'),
      writeEvents,
    ]),
  ];
}

export function defaultRoleBindings(): RoleBinding[] {
  return [
    binding(
      system,
      'system::extension-apiserver-authentication-reader',
      [userSubject(manager), userSubject(scheduler)],
      'extension-apiserver-authentication-reader',
    ),
    binding(system, 'system::leader-locking-kube-controller-manager', [
      userSubject(manager),
      serviceAccountSubject(system, 'kube-controller-manager'),
    ]),
    binding(system, 'system::leader-locking-kube-scheduler', [
      userSubject(scheduler),
      serviceAccountSubject(system, 'kube-scheduler'),
    ]),
    binding(system, 'system:controller:bootstrap-signer', [serviceAccountSubject(system, 'bootstrap-signer')]),
    binding(system, 'system:controller:cloud-provider', [serviceAccountSubject(system, 'cloud-provider')]),
    binding(system, 'system:controller:token-cleaner', [serviceAccountSubject(system, 'token-cleaner')]),
    binding(publicNamespace, 'system:controller:bootstrap-signer', [serviceAccountSubject(system, 'bootstrap-signer')]),
  ];
}

function leaderLocking(component: string): PolicyRule[] {
  const lock = 'get watch list create update';
  return [
    allowResources('watch', 'core', 'configmaps'),
    allowResources('get update', 'core', 'configmaps', component),
    allowResources(lock, 'coordination.k8s.io', 'leases'),
    allowResources(lock, 'coordination.k8s.io', 'leasecandidates'),
  ];
}

function role(namespace: string, name: string, rules: PolicyRule[]): Role {
  return { metadata: { namespace, name }, rules };
}

function binding(namespace: string, name: string, subjects: Subject[], roleName = name): RoleBinding {
  return { ...roleBinding('Role', roleName, subjects), metadata: { namespace, name } };
}
