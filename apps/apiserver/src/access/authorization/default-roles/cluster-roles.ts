import type { ClusterRole, PolicyRule } from '@wherry/api';
import { nodeRules } from './node-rules.ts';
import { allowResources, allowPaths, writeEvents, readVerbs, readWriteVerbs, writeVerbs } from './rule.ts';

const rbac = 'rbac.authorization.k8s.io';
const authentication = 'authentication.k8s.io';
const authorization = 'authorization.k8s.io';
const certificates = 'certificates.k8s.io';
const storage = 'storage.k8s.io';
const claims = 'resource.k8s.io';

/**
 * The default ClusterRoles of Kubernetes 1.37 with the features that are on by default, except the roles of controllers
 * (upstream: plugin/pkg/auth/authorizer/rbac/bootstrappolicy).
 */
export function defaultClusterRoles(): ClusterRole[] {
  return [...userRoles(), ...componentRoles()];
}

function userRoles(): ClusterRole[] {
  return [
    role('cluster-admin', [allowResources('*', '*', '*'), allowPaths('*', '*')]),
    role('system:monitoring', [
      allowPaths('get', '/metrics /metrics/slis /livez /readyz /healthz /livez/* /readyz/* /healthz/*'),
      allowPaths('get', '/flagz'),
      allowPaths('get', '/statusz'),
      allowResources('get', 'core', 'nodes/metrics'),
    ]),
    role('system:discovery', [
      allowPaths('get', '/livez /readyz /healthz /version /version/ /openapi /openapi/* /api /api/* /apis /apis/*'),
    ]),
    role('system:basic-user', [
      allowResources('create', authorization, 'selfsubjectaccessreviews selfsubjectrulesreviews'),
      allowResources('create', authentication, 'selfsubjectreviews'),
    ]),
    role('system:public-info-viewer', [allowPaths('get', '/livez /readyz /healthz /version /version/')]),
    aggregated('admin', []),
    aggregated('edit', ['admin']),
    aggregated('view', ['edit']),
    part('admin', aggregateToAdmin),
    part('edit', aggregateToEdit),
    part('view', aggregateToView),
  ];
}

function componentRoles(): ClusterRole[] {
  return [
    role('system:heapster', [
      allowResources(readVerbs, 'core', 'events pods nodes namespaces'),
      allowResources(readVerbs, 'extensions', 'deployments'),
    ]),
    role('system:node', nodeRules),
    role('system:node-problem-detector', [
      allowResources('get', 'core', 'nodes'),
      allowResources('patch', 'core', 'nodes/status'),
      writeEvents,
    ]),
    role('system:kubelet-api-admin', [
      allowResources(readVerbs, 'core', 'nodes'),
      allowResources('proxy', 'core', 'nodes'),
      allowResources('*', 'core', 'nodes/proxy nodes/metrics nodes/stats nodes/log'),
      allowResources('*', 'core', 'nodes/configz nodes/healthz nodes/pods'),
    ]),
    role('system:node-bootstrapper', [
      allowResources('create get list watch', certificates, 'certificatesigningrequests'),
    ]),
    role('system:auth-delegator', [
      allowResources('create', authentication, 'tokenreviews'),
      allowResources('create', authorization, 'subjectaccessreviews'),
    ]),
    role('system:kube-aggregator', [allowResources(readVerbs, 'core', 'services endpoints')]),
    role('system:kube-controller-manager', controllerManager),
    role('system:kube-dns', [allowResources('list watch', 'core', 'endpoints services')]),
    role('system:persistent-volume-provisioner', [
      allowResources('get list watch create delete', 'core', 'persistentvolumes'),
      allowResources('get list watch update', 'core', 'persistentvolumeclaims'),
      allowResources(readVerbs, storage, 'storageclasses'),
      allowResources('watch', 'core', 'events'),
      writeEvents,
    ]),
    role('system:certificates.k8s.io:certificatesigningrequests:nodeclient', [
      allowResources('create', certificates, 'certificatesigningrequests/nodeclient'),
    ]),
    role('system:certificates.k8s.io:certificatesigningrequests:selfnodeclient', [
      allowResources('create', certificates, 'certificatesigningrequests/selfnodeclient'),
    ]),
    role('system:volume-scheduler', [
      allowResources('get list watch update patch', 'core', 'persistentvolumes'),
      allowResources(readVerbs, storage, 'storageclasses'),
      allowResources('get list watch update patch', 'core', 'persistentvolumeclaims'),
    ]),
    approver('legacy-unknown'),
    approver('kubelet-serving'),
    approver('kube-apiserver-client'),
    approver('kube-apiserver-client-kubelet'),
    role('system:service-account-issuer-discovery', [
      allowPaths(
        'get',
        '/.well-known/openid-configuration /.well-known/openid-configuration/ /openid/v1/jwks /openid/v1/jwks/',
      ),
    ]),
    role('system:cluster-trust-bundle-discovery', [
      allowResources(readVerbs, 'certificates.k8s.io', 'clustertrustbundles'),
    ]),
    role('system:node-proxier', [
      allowResources('list watch', 'core', 'services endpoints'),
      allowResources(readVerbs, 'core', 'nodes'),
      writeEvents,
      allowResources('list watch', 'networking.k8s.io', 'servicecidrs'),
      allowResources('list watch', 'discovery.k8s.io', 'endpointslices'),
    ]),
    role('system:kube-scheduler', scheduler),
  ];
}

const workloads =
  'statefulsets statefulsets/scale daemonsets deployments deployments/scale deployments/rollback replicasets replicasets/scale';

const aggregateToAdmin: readonly PolicyRule[] = [
  allowResources('create', authorization, 'localsubjectaccessreviews'),
  allowResources(readWriteVerbs, rbac, 'roles rolebindings'),
];

const aggregateToEdit: readonly PolicyRule[] = [
  allowResources(readVerbs, 'core', 'pods/attach pods/proxy pods/exec pods/portforward secrets services/proxy'),
  allowResources('impersonate', 'core', 'serviceaccounts'),
  allowResources(writeVerbs, 'core', 'pods pods/attach pods/proxy pods/exec pods/portforward'),
  allowResources('create', 'core', 'pods/eviction'),
  allowResources(
    writeVerbs,
    'core',
    `replicationcontrollers replicationcontrollers/scale serviceaccounts services services/proxy
     persistentvolumeclaims configmaps secrets events`,
  ),
  allowResources('create', 'core', 'serviceaccounts/token'),
  allowResources(writeVerbs, 'events.k8s.io', 'events'),
  allowResources(writeVerbs, 'apps', workloads),
  allowResources(writeVerbs, 'autoscaling', 'horizontalpodautoscalers'),
  allowResources(writeVerbs, 'batch', 'jobs cronjobs'),
  allowResources(
    writeVerbs,
    'extensions',
    `daemonsets deployments deployments/scale deployments/rollback ingresses replicasets replicasets/scale
     replicationcontrollers/scale networkpolicies`,
  ),
  allowResources(writeVerbs, 'policy', 'poddisruptionbudgets'),
  allowResources(writeVerbs, 'networking.k8s.io', 'networkpolicies ingresses'),
  allowResources(readWriteVerbs, 'coordination.k8s.io', 'leases'),
  allowResources(writeVerbs, claims, 'resourceclaims resourceclaimtemplates'),
];

const aggregateToView: readonly PolicyRule[] = [
  allowResources(
    readVerbs,
    'core',
    `pods replicationcontrollers replicationcontrollers/scale serviceaccounts services services/status endpoints
     persistentvolumeclaims persistentvolumeclaims/status configmaps`,
  ),
  allowResources(
    readVerbs,
    'core',
    `limitranges resourcequotas bindings events pods/status resourcequotas/status namespaces/status
     replicationcontrollers/status pods/log`,
  ),
  allowResources(readVerbs, 'core', 'namespaces'),
  allowResources(readVerbs, 'events.k8s.io', 'events'),
  allowResources(readVerbs, 'discovery.k8s.io', 'endpointslices'),
  allowResources(
    readVerbs,
    'apps',
    `controllerrevisions statefulsets statefulsets/status statefulsets/scale daemonsets daemonsets/status deployments
     deployments/status deployments/scale replicasets replicasets/status replicasets/scale`,
  ),
  allowResources(readVerbs, 'autoscaling', 'horizontalpodautoscalers horizontalpodautoscalers/status'),
  allowResources(readVerbs, 'batch', 'jobs jobs/status cronjobs cronjobs/status'),
  allowResources(
    readVerbs,
    'extensions',
    `daemonsets daemonsets/status deployments deployments/scale deployments/status ingresses ingresses/status
     replicasets replicasets/scale replicasets/status replicationcontrollers/scale networkpolicies`,
  ),
  allowResources(readVerbs, 'policy', 'poddisruptionbudgets poddisruptionbudgets/status'),
  allowResources(readVerbs, 'networking.k8s.io', 'networkpolicies ingresses ingresses/status'),
  allowResources(readVerbs, claims, 'resourceclaims resourceclaims/status resourceclaimtemplates'),
];

const controllerManager: readonly PolicyRule[] = [
  writeEvents,
  allowResources('create', 'coordination.k8s.io', 'leases'),
  allowResources('get update', 'coordination.k8s.io', 'leases', 'kube-controller-manager'),
  allowResources('create', 'core', 'secrets serviceaccounts'),
  allowResources('delete', 'core', 'secrets'),
  allowResources('get', 'core', 'namespaces secrets serviceaccounts configmaps'),
  allowResources('update', 'core', 'secrets serviceaccounts'),
  allowResources('create', authentication, 'tokenreviews'),
  allowResources('create', authorization, 'subjectaccessreviews'),
  allowResources('list watch', '*', '*'),
  allowResources('create', 'core', 'serviceaccounts/token'),
];

const scheduler: readonly PolicyRule[] = [
  writeEvents,
  allowResources('create', 'coordination.k8s.io', 'leases'),
  allowResources('get list update watch', 'coordination.k8s.io', 'leases', 'kube-scheduler'),
  allowResources(readVerbs, 'core', 'nodes'),
  allowResources('get list watch delete', 'core', 'pods'),
  allowResources('create', 'core', 'pods/binding bindings'),
  allowResources('update patch', 'core', 'pods/status'),
  allowResources(readVerbs, 'core', 'services replicationcontrollers'),
  allowResources(readVerbs, 'apps extensions', 'replicasets'),
  allowResources(readVerbs, 'apps', 'statefulsets'),
  allowResources(readVerbs, 'policy', 'poddisruptionbudgets'),
  allowResources(readVerbs, 'core', 'persistentvolumeclaims persistentvolumes'),
  allowResources('create', authentication, 'tokenreviews'),
  allowResources('create', authorization, 'subjectaccessreviews'),
  allowResources(readVerbs, storage, 'csinodes'),
  allowResources(readVerbs, storage, 'volumeattachments'),
  allowResources(readVerbs, 'core', 'namespaces'),
  allowResources(readVerbs, storage, 'csidrivers'),
  allowResources(readVerbs, storage, 'csistoragecapacities'),
  allowResources(readVerbs, claims, 'deviceclasses'),
  allowResources(`${readVerbs} update patch`, claims, 'resourceclaims'),
  allowResources(`${readVerbs} update patch`, claims, 'resourceclaims/status'),
  allowResources('update patch', claims, 'resourceclaims/binding'),
  allowResources('update', 'core', 'pods/finalizers'),
  allowResources(readVerbs, claims, 'resourceslices'),
  allowResources('create delete', claims, 'resourceclaims'),
  allowResources(readVerbs, claims, 'devicetaintrules'),
];

function role(name: string, rules: readonly PolicyRule[]): ClusterRole {
  return { metadata: { name }, rules: [...rules] };
}

/**
 * Creates an aggregated ClusterRole. It collects the rules of all ClusterRoles with its aggregation label.
 * @param into the aggregated roles that include this one
 */
function aggregated(name: string, into: readonly string[]): ClusterRole {
  return {
    metadata: { name, labels: Object.fromEntries(into.map((target) => [aggregationLabel(target), 'true'])) },
    aggregationRule: { clusterRoleSelectors: [{ matchLabels: { [aggregationLabel(name)]: 'true' } }] },
  };
}

function part(of: string, rules: readonly PolicyRule[]): ClusterRole {
  return {
    metadata: { name: `system:aggregate-to-${of}`, labels: { [aggregationLabel(of)]: 'true' } },
    rules: [...rules],
  };
}

function aggregationLabel(name: string): string {
  return `rbac.authorization.k8s.io/aggregate-to-${name}`;
}

function approver(signer: string): ClusterRole {
  return role(`system:certificates.k8s.io:${signer}-approver`, [
    allowResources('approve', certificates, 'signers', `kubernetes.io/${signer}`),
  ]);
}
