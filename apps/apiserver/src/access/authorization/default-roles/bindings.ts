import type { ClusterRole, ClusterRoleBinding } from '@wherry/api';
import { controllerRules } from './controller-roles.ts';
import { serviceAccountSubject, groupSubject, roleBinding, userSubject } from './rule.ts';

const prefix = 'system:controller:';
const everyone = ['system:authenticated', 'system:unauthenticated'];

export function defaultClusterRoleBindings(): ClusterRoleBinding[] {
  const bind = (role: string, ...subjects: Parameters<typeof roleBinding>[2]) =>
    roleBinding('ClusterRole', role, subjects);
  return [
    bind('cluster-admin', groupSubject('system:masters')),
    bind('system:monitoring', groupSubject('system:monitoring')),
    bind('system:discovery', groupSubject('system:authenticated')),
    bind('system:basic-user', groupSubject('system:authenticated')),
    bind('system:public-info-viewer', ...everyone.map(groupSubject)),
    bind('system:node-proxier', userSubject('system:kube-proxy')),
    bind('system:kube-controller-manager', userSubject('system:kube-controller-manager')),
    bind('system:kube-dns', serviceAccountSubject('kube-system', 'kube-dns')),
    bind('system:kube-scheduler', userSubject('system:kube-scheduler')),
    bind('system:volume-scheduler', userSubject('system:kube-scheduler')),
    bind('system:service-account-issuer-discovery', groupSubject('system:serviceaccounts')),
    bind('system:cluster-trust-bundle-discovery', groupSubject('system:serviceaccounts')),
    // Has no subjects, because the Node authorizer authorizes kubelets.
    bind('system:node'),
    ...Object.keys(controllerRules).map((name) => bind(`${prefix}${name}`, serviceAccountSubject('kube-system', name))),
  ];
}

export function controllerClusterRoles(): ClusterRole[] {
  return Object.entries(controllerRules).map(([name, rules]) => ({
    metadata: { name: `${prefix}${name}` },
    rules: [...rules],
  }));
}
