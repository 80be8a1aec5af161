import type { Container, Pod } from '@wherry/api';
import { clusterObjectsCheck, listPodNames } from './access-controls.ts';
import {
  type ControlCheck,
  type CisControl,
  createControls,
  fail,
  listNames,
  neverApplicable,
  pass,
  flagCheck,
  splitFlagList,
} from './control.ts';

const organization = 'a decision of your organization';
/** Capability for listening on ports below 1024. Many images need it, and the Pod Security Standards allow it. */
const harmlessCapability = 'NET_BIND_SERVICE';

/**
 * Sections 5.2 to 5.6 of the CIS Kubernetes Benchmark: pods of users. Pods in the namespace kube-system belong to the
 * cluster, and are not checked.
 */
export const podControls: readonly CisControl[] = createControls([
  ['5.2.1', 'Pod Security admission', podSecurity()],
  ['5.2.2', 'No privileged containers', noPod((_, { securityContext }) => securityContext?.privileged === true)],
  ['5.2.3', 'No access to processes of the host', noPod(({ spec }) => spec.hostPID === true)],
  ['5.2.4', "No access to the host's shared memory", noPod(({ spec }) => spec.hostIPC === true)],
  ['5.2.5', "No access to the host's network", noPod(({ spec }) => spec.hostNetwork === true)],
  [
    '5.2.6',
    'No privilege escalation',
    noPod((_, { securityContext }) => securityContext?.allowPrivilegeEscalation === true),
  ],
  ['5.2.7', 'No containers that run as root', noPod(mayRunAsRoot, 'restricted')],
  ['5.2.8', 'Containers without the capability NET_RAW', noPod(hasNetRaw, 'restricted')],
  ['5.2.9', 'No additional capabilities', noPod(addsCapabilities)],
  ['5.2.10', 'No HostProcess containers', neverApplicable('nodes run Linux')],
  ['5.2.11', 'No hostPath volumes', noPod(({ spec }) => spec.volumes?.some(({ hostPath }) => hostPath) === true)],
  ['5.2.12', 'No ports of the host', noPod((_, { ports }) => ports?.some(({ hostPort }) => hostPort) === true)],
  ['5.3.1', 'Network policies are enforced', policiesEnforced()],
  ['5.3.2', 'Every namespace with pods has a network policy', networkPolicies()],
  ['5.4.1', 'Secrets are files, and not environment variables', secretVariables()],
  ['5.4.2', 'External storage of Secrets', neverApplicable(organization)],
  [
    '5.5.1',
    'Images come from trusted registries',
    neverApplicable('ValidatingAdmissionPolicies and webhooks can check images'),
  ],
  ['5.6.1', 'Namespaces separate users', neverApplicable(organization)],
  ['5.6.2', 'Pods have a seccomp profile', seccomp()],
  ['5.6.3', 'Pods have a security context', noPod(hasNoSecurityContext, 'restricted')],
  ['5.6.4', 'The namespace default is not used', defaultNamespace()],
]);

function podSecurity(): ControlCheck {
  return flagCheck({
    daemon: 'apiserver',
    flag: 'disable-admission-plugins',
    byDefault: '',
    accepts: (value) => !splitFlagList(value).includes('PodSecurity'),
    wanted: '',
  });
}

/**
 * Creates a check that fails if `has` returns true for a container of any pod.
 * @param level the Pod Security Standard that rejects such pods
 */
function noPod(
  has: (pod: Pod, container: Container) => boolean,
  level: 'baseline' | 'restricted' = 'baseline',
): ControlCheck {
  return clusterObjectsCheck(({ pods }) => {
    const found = pods.filter((pod) => containersOf(pod).some((container) => has(pod, container)));
    if (found.length === 0)
      return pass(pods.length === 0 ? 'there are no pods of users' : `all ${pods.length} pods comply`);
    const namespace = found[0]?.metadata.namespace;
    return fail(
      `${found.length} of ${pods.length} pods: ${listPodNames(found)}`,
      `change the templates of the pods, then: kubectl label namespace ${namespace} pod-security.kubernetes.io/enforce=${level}`,
    );
  });
}

function containersOf({ spec }: Pod): Container[] {
  return [...(spec.initContainers ?? []), ...spec.containers];
}

function mayRunAsRoot({ spec }: Pod, { securityContext: own = {} }: Container): boolean {
  const user = own.runAsUser ?? spec.securityContext?.runAsUser;
  const isChecked = own.runAsNonRoot ?? spec.securityContext?.runAsNonRoot ?? false;
  return user === undefined ? !isChecked : user === 0;
}

function hasNetRaw(_: Pod, { securityContext }: Container): boolean {
  const { drop = [], add = [] } = securityContext?.capabilities ?? {};
  return add.includes('NET_RAW') || !drop.some((name) => ['ALL', 'NET_RAW'].includes(name));
}

function addsCapabilities(_: Pod, { securityContext }: Container): boolean {
  return securityContext?.capabilities?.add?.some((name) => name !== harmlessCapability) ?? false;
}

function hasNoSecurityContext({ spec }: Pod, { securityContext }: Container): boolean {
  const isEmpty = (context: object | undefined): boolean => Object.keys(context ?? {}).length === 0;
  return isEmpty(securityContext) && isEmpty(spec.securityContext);
}

function policiesEnforced(): ControlCheck {
  return flagCheck({
    daemon: 'kube-proxy',
    flag: 'network-policies',
    byDefault: 'true',
    accepts: (value) => value === 'true',
    wanted: '',
    exempt: ({ flags }) =>
      flags.get('proxy-mode') === 'none' ? 'the proxy mode none leaves them to an add-on' : undefined,
  });
}

function networkPolicies(): ControlCheck {
  return clusterObjectsCheck(({ pods, networkPolicies: policies }) => {
    const used = new Set(pods.filter((pod) => !isDemo(pod)).map(({ metadata }) => metadata.namespace ?? ''));
    const open = [...used].filter((name) => !policies.some(({ metadata }) => metadata.namespace === name));
    if (open.length === 0) return pass(used.size === 0 ? 'there are no pods of users' : listNames([...used]));
    return fail(
      `every pod of the cluster can connect to those in ${listNames(open)}`,
      `create a NetworkPolicy: kubectl explain networkpolicy.spec; then "kubectl apply -n ${open[0]} -f FILE"`,
    );
  });
}

function secretVariables(): ControlCheck {
  const usesSecret = (_: Pod, { env = [], envFrom = [] }: Container): boolean =>
    env.some(({ valueFrom }) => valueFrom?.secretKeyRef !== undefined) ||
    envFrom.some(({ secretRef }) => secretRef !== undefined);
  return clusterObjectsCheck(({ pods }) => {
    const found = pods.filter((pod) => containersOf(pod).some((container) => usesSecret(pod, container)));
    if (found.length === 0) return pass('no pod has a Secret in its environment');
    return fail(
      `environment variables often end up in logs: ${listPodNames(found)}`,
      'mount the Secrets as volumes in the templates of the pods',
    );
  });
}

function seccomp(): ControlCheck {
  const hasNone = ({ spec }: Pod, { securityContext }: Container): boolean => {
    const type = (securityContext?.seccompProfile ?? spec.securityContext?.seccompProfile)?.type ?? 'Unconfined';
    return type === 'Unconfined' && securityContext?.privileged !== true;
  };
  const perPod = noPod(hasNone, 'restricted');
  return (facts) =>
    facts.kubelet?.['seccompDefault'] === true ? pass('the kubelet gives every pod one') : perPod(facts);
}

function defaultNamespace(): ControlCheck {
  return clusterObjectsCheck(({ pods }) => {
    const found = pods.filter((pod) => pod.metadata.namespace === 'default' && !isDemo(pod));
    if (found.length === 0) return pass('it has no pods of users');
    return fail(
      `permissions and policies apply to namespaces: ${listPodNames(found)}`,
      'kubectl create namespace NAME',
    );
  });
}

/** Whether a pod belongs to the demo of `wherry up`. */
function isDemo({ metadata, spec }: Pod): boolean {
  return metadata.labels?.['app'] === 'demo' && spec.containers.every(({ image }) => image?.startsWith('wherry/demo:'));
}
