const restricted = 'node-restriction.kubernetes.io';
/** Labels that a kubelet may set on its node (upstream: k8s.io/kubelet/pkg/apis). */
const own = new Set([
  'kubernetes.io/hostname',
  'topology.kubernetes.io/zone',
  'topology.kubernetes.io/region',
  'failure-domain.beta.kubernetes.io/zone',
  'failure-domain.beta.kubernetes.io/region',
  'node.kubernetes.io/instance-type',
  'beta.kubernetes.io/instance-type',
  'node.kubernetes.io/windows-build',
  'kubernetes.io/os',
  'kubernetes.io/arch',
  'beta.kubernetes.io/os',
  'beta.kubernetes.io/arch',
]);
const ownNamespaces = ['kubelet.kubernetes.io', 'node.kubernetes.io'];

/** Whether the admission plugin NodeRestriction keeps a kubelet from setting this label on its node. */
export function isForbiddenKubeletLabel(key: string): boolean {
  const namespace = key.includes('/') ? key.slice(0, key.indexOf('/')) : '';
  if (isWithin(namespace, restricted)) return true;
  const reserved = isWithin(namespace, 'kubernetes.io') || isWithin(namespace, 'k8s.io');
  return reserved && !own.has(key) && !ownNamespaces.some((allowed) => isWithin(namespace, allowed));
}

function isWithin(namespace: string, domain: string): boolean {
  return namespace === domain || namespace.endsWith(`.${domain}`);
}
