import {
  clusterRoleBindings,
  clusterRoles,
  configMaps,
  namespaces,
  roleBindings,
  roles,
  type PolicyRule,
  type Resource,
  type RoleBinding,
  type Subject,
} from '@wherry/api';
import type { KubeObject } from '@wherry/apimachinery';
import type { RestClient } from '@wherry/client';
import { isStatusReason } from '@wherry/command-line';
import { stringify } from 'yaml';
import {
  type ClusterConfiguration,
  clusterConfigurationKey,
  clusterConfigurationMapName,
} from '../../config/cluster-configuration.ts';
import { canonicalRanges } from '../../config/cluster-ranges.ts';
import { certificatesSecretName } from './certificates-secret.ts';
import { clusterInfoKubeconfig, clusterInfoName, clusterInfoNamespace } from './cluster-info.ts';
import { defaultBootstrapTokenGroup } from './token.ts';

export interface BootstrapObjectsOptions {
  /** URLs at which new hosts reach the apiservers. */
  readonly clusterInfoServers: readonly string[];
  readonly caPem: string;
  /** Cluster configuration for the ConfigMap kube-system/wherry-config. If undefined, the ConfigMap does not change. */
  readonly configuration?: object | undefined;
}

const configurationRole = 'wherry:cluster-config';
const podNetwork = 'wherry:pod-network';

const apiGroup = 'rbac.authorization.k8s.io';
const systemNamespace = 'kube-system';
const fieldManager = 'wherry';

/**
 * Creates or updates the objects that new hosts need to join: cluster-info, the configuration, and the permissions of
 * bootstrap tokens. The objects have kubeadm's names. The function can be called at every start.
 */
export async function ensureBootstrapObjects(client: RestClient, contents: BootstrapObjectsOptions): Promise<void> {
  await ensureNamespace(client, clusterInfoNamespace);
  const { clusterInfoServers: servers, caPem, configuration } = contents;
  const apply = createApplier(client);
  await apply(configMaps, clusterInfoNamespace, clusterInfoName, {
    data: { kubeconfig: clusterInfoKubeconfig({ caPem, servers }) },
  });
  if (configuration !== undefined)
    await apply(configMaps, systemNamespace, clusterConfigurationMapName, {
      data: { [clusterConfigurationKey]: stringify(configuration, { lineWidth: 0 }) },
    });
  await apply(clusterRoles, undefined, 'kubeadm:get-nodes', { rules: [policyRule('get', '', 'nodes')] });
  // Kubelets watch all nodes, because they set up the routes to the pods of other nodes, like flannel.
  await apply(clusterRoles, undefined, podNetwork, {
    rules: ['list', 'watch'].map((verb) => policyRule(verb, '', 'nodes')),
  });
  for (const [name, binding] of Object.entries(clusterRoleBindingSpecs))
    await apply(clusterRoleBindings, undefined, name, { ...binding });
  for (const { namespace, name, rules, subjects } of namespacedRoles) {
    await apply(roles, namespace, name, { rules });
    await apply(roleBindings, namespace, name, { ...roleBinding('Role', name, ...subjects) });
  }
}

/**
 * Allows kubelets to renew their client certificates. Clusters that other hosts cannot join need only this permission.
 */
export async function allowCertificateRotation(client: RestClient): Promise<void> {
  await createApplier(client)(clusterRoleBindings, undefined, rotation, { ...clusterRoleBindingSpecs[rotation] });
}

/**
 * Publishes the ranges of the cluster in kubeadm's ConfigMap, where network add-ons look for them. Without it, Calico
 * takes 192.168.0.0/16, which overlaps most home networks. The ranges never change, so the copy stays current.
 */
export async function publishRanges(client: RestClient, { networking }: ClusterConfiguration): Promise<void> {
  const configuration = {
    apiVersion: 'kubeadm.k8s.io/v1beta4',
    kind: 'ClusterConfiguration',
    networking: {
      dnsDomain: networking.dnsDomain,
      podSubnet: canonicalRanges(networking.podSubnet),
      serviceSubnet: canonicalRanges(networking.serviceSubnet),
    },
  };
  await createApplier(client)(configMaps, systemNamespace, 'kubeadm-config', {
    data: { [clusterConfigurationKey]: stringify(configuration, { lineWidth: 0 }) },
  });
}

const rotation = 'kubeadm:node-autoapprove-certificate-rotation';
export const bootstrapTokenGroup: Subject = groupSubject(defaultBootstrapTokenGroup);
const nodesGroup = groupSubject('system:nodes');
const approverRole = 'system:certificates.k8s.io:certificatesigningrequests';

const clusterRoleBindingSpecs: Readonly<Record<string, Pick<RoleBinding, 'roleRef' | 'subjects'>>> = {
  'kubeadm:get-nodes': roleBinding('ClusterRole', 'kubeadm:get-nodes', bootstrapTokenGroup),
  'kubeadm:kubelet-bootstrap': roleBinding('ClusterRole', 'system:node-bootstrapper', bootstrapTokenGroup),
  'kubeadm:node-autoapprove-bootstrap': roleBinding('ClusterRole', `${approverRole}:nodeclient`, bootstrapTokenGroup),
  [rotation]: roleBinding('ClusterRole', `${approverRole}:selfnodeclient`, nodesGroup),
  [podNetwork]: roleBinding('ClusterRole', podNetwork, nodesGroup),
  // All instances of kube-proxy share one user name, so every node may request a certificate for it.
  'wherry:kube-proxy-autoapprove': roleBinding(
    'ClusterRole',
    'wherry:certificatesigningrequests:kubeproxyclient',
    bootstrapTokenGroup,
    nodesGroup,
  ),
};

const namespacedRoles: readonly { namespace: string; name: string; rules: PolicyRule[]; subjects: Subject[] }[] = [
  {
    namespace: clusterInfoNamespace,
    name: 'kubeadm:bootstrap-signer-clusterinfo',
    rules: [policyRule('get', '', 'configmaps', clusterInfoName)],
    subjects: [{ apiGroup, kind: 'User', name: 'system:anonymous' }],
  },
  {
    namespace: systemNamespace,
    name: configurationRole,
    rules: [policyRule('get', '', 'configmaps', clusterConfigurationMapName)],
    subjects: [bootstrapTokenGroup, nodesGroup],
  },
  {
    namespace: systemNamespace,
    name: 'kubeadm:kubeadm-certs',
    rules: [policyRule('get', '', 'secrets', certificatesSecretName)],
    subjects: [bootstrapTokenGroup],
  },
];

export function createApplier(client: RestClient) {
  return async <T extends KubeObject>(
    resource: Resource<T>,
    namespace: string | undefined,
    name: string,
    content: Partial<Record<string, unknown>>,
  ): Promise<void> => {
    const { group: resourceGroup, version, kind } = resource;
    const object = {
      apiVersion: resourceGroup === '' ? version : `${resourceGroup}/${version}`,
      kind,
      metadata: { name, namespace },
      ...content,
    };
    await client.resource(resource).patch(name, object, { type: 'apply', namespace, fieldManager, force: true });
  };
}

async function ensureNamespace(client: RestClient, name: string): Promise<void> {
  try {
    await client.resource(namespaces).create({ metadata: { name }, spec: {} });
  } catch (error) {
    if (!isStatusReason(error, 'AlreadyExists')) throw error;
  }
}

export function policyRule(verb: string, resourceGroup: string, resource: string, name?: string): PolicyRule {
  const rule = { apiGroups: [resourceGroup], resources: [resource], verbs: [verb] };
  return name === undefined ? rule : { ...rule, resourceNames: [name] };
}

export function roleBinding(
  kind: 'Role' | 'ClusterRole',
  name: string,
  ...subjects: Subject[]
): Pick<RoleBinding, 'roleRef' | 'subjects'> {
  return { roleRef: { apiGroup, kind, name }, subjects };
}

function groupSubject(name: string): Subject {
  return { apiGroup, kind: 'Group', name };
}
