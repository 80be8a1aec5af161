import type { ClusterRole, ClusterRoleBinding, PolicyRule } from '@wherry/api';
import { controllerRules } from './controller-roles.ts';
import { allowResources, roleBinding, userSubject } from './rule.ts';

const controllers = 'wherry:controllers';
const certificates = 'certificates.k8s.io';

/**
 * Permissions of Wherry's kube-proxy in addition to system:node-proxier. It also implements NetworkPolicies, which
 * upstream leaves to network plugins.
 */
const nodeProxier: ClusterRole = {
  metadata: { name: 'wherry:node-proxier' },
  rules: [
    allowResources('list watch', 'core', 'namespaces pods'),
    allowResources('list watch', 'networking.k8s.io', 'networkpolicies'),
  ],
};

/**
 * Permission to have a client certificate for kube-proxy approved automatically, like upstream's nodeclient for
 * kubelets.
 */
const kubeProxyClient: ClusterRole = {
  metadata: { name: 'wherry:certificatesigningrequests:kubeproxyclient' },
  rules: [allowResources('create', certificates, 'certificatesigningrequests/kubeproxyclient')],
};

/**
 * Permission to approve client certificates of kube-proxy and serving certificates of kubelets. Upstream does not
 * approve them automatically.
 */
const ownControllerRules: readonly PolicyRule[] = [
  allowResources(
    'approve',
    certificates,
    'signers',
    'kubernetes.io/kube-apiserver-client kubernetes.io/kubelet-serving',
  ),
];

/**
 * ClusterRoles that upstream does not have. All controllers run as system:kube-controller-manager, so this user gets
 * the permissions of all controllers.
 */
export function wherryClusterRoles(): ClusterRole[] {
  const distinct = new Map<string, PolicyRule>();
  for (const rules of Object.values(controllerRules)) {
    for (const rule of rules) distinct.set(JSON.stringify(rule), rule);
  }
  return [
    { metadata: { name: controllers }, rules: [...distinct.values(), ...ownControllerRules] },
    nodeProxier,
    kubeProxyClient,
  ];
}

export function wherryClusterRoleBindings(): ClusterRoleBinding[] {
  return [
    roleBinding('ClusterRole', controllers, [userSubject('system:kube-controller-manager')]),
    roleBinding('ClusterRole', 'wherry:node-proxier', [userSubject('system:kube-proxy')]),
  ];
}
