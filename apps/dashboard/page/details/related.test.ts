import { expect, test } from 'vitest';
import { relationsOf, type Relation } from './related.ts';

const describeRelation = (relation: Relation): string => {
  if ('ref' in relation) return `${relation.title} ${relation.ref.plural}/${relation.ref.name}`;
  const { labelSelector, fieldSelector } = relation.selection;
  return `${relation.title} ${relation.resource.plural} ${labelSelector ?? fieldSelector ?? relation.ownerUid}`;
};

test('a pod is related to all that it uses, each once', () => {
  const spec = {
    nodeName: 'node-0',
    serviceAccountName: 'web',
    volumes: [
      { configMap: { name: 'settings' } },
      { secret: { secretName: 'key' } },
      { persistentVolumeClaim: { claimName: 'data' } },
      { projected: { sources: [{ configMap: { name: 'kube-root-ca.crt' } }] } },
      { projected: { sources: [{ clusterTrustBundle: { name: 'roots' } }, { clusterTrustBundle: {} }] } },
      { emptyDir: {} },
    ],
    containers: [
      { envFrom: [{ configMapRef: { name: 'settings' } }], env: [{ valueFrom: { secretKeyRef: { name: 'key' } } }] },
    ],
  };
  const pod = { kind: 'Pod', metadata: { name: 'web-1', namespace: 'default', uid: '1' }, spec };
  expect(relationsOf(pod).map(describeRelation)).toEqual([
    'Runs on nodes/node-0',
    'Uses configmaps/settings',
    'Uses configmaps/kube-root-ca.crt',
    'Uses secrets/key',
    'Uses persistentvolumeclaims/data',
    'Uses clustertrustbundles/roots',
    'Acts as serviceaccounts/web',
  ]);
});

test('a service is related to the pods that it selects', () => {
  const service = { kind: 'Service', metadata: { name: 'web', namespace: 'default', uid: '2' } };
  expect(relationsOf({ ...service, spec: { selector: { app: 'web', tier: 'front' } } }).map(describeRelation)).toEqual([
    'Selects pods app=web,tier=front',
    'Owns endpointslices 2',
  ]);
  // A service without a selector selects nothing, not everything.
  expect(relationsOf({ ...service, spec: {} }).map(describeRelation)).toEqual(['Owns endpointslices 2']);
});

test('a custom resource may own objects of the common kinds', () => {
  const database = { kind: 'Database', metadata: { name: 'main', namespace: 'default', uid: '3' } };
  expect(relationsOf(database).map(describeRelation)).toContain('Owns deployments 3');
});

test('an ingress is related to each service that it routes to', () => {
  const backend = { service: { name: 'web' } };
  const spec = {
    defaultBackend: backend,
    rules: [{ http: { paths: [{ backend }, { backend: { service: { name: 'api' } } }] } }, {}],
  };
  const ingress = { kind: 'Ingress', metadata: { name: 'main', namespace: 'default', uid: '4' }, spec };
  expect(relationsOf(ingress).map(describeRelation)).toEqual(['Routes to services/web', 'Routes to services/api']);
});

test('a route is related to its Gateways and Services, also in other namespaces', () => {
  const [apiVersion, metadata] = ['gateway.networking.k8s.io/v1', { name: 'main', namespace: 'default', uid: '4' }];
  const spec = {
    parentRefs: [{ name: 'traefik', namespace: 'kube-system' }],
    rules: [{ backendRefs: [{ name: 'web' }, { name: 'web' }, { name: 'b', kind: 'Bucket' }] }, {}],
  };
  expect(relationsOf({ apiVersion, kind: 'HTTPRoute', metadata, spec })).toMatchObject([
    { title: 'Attached to', ref: { plural: 'gateways', namespace: 'kube-system', name: 'traefik' } },
    { title: 'Routes to', ref: { plural: 'services', namespace: 'default', name: 'web' } },
  ]);
  const gateway = { apiVersion, kind: 'Gateway', metadata, spec: { gatewayClassName: 'traefik' } };
  expect(relationsOf(gateway).map(describeRelation)).toContain('Served by gatewayclasses/traefik');
});

test('a Deployment is related to its pods, and a binding to its role', () => {
  const metadata = { name: 'web', namespace: 'default', uid: '5' };
  const selector = { matchExpressions: [{ key: 'app', operator: 'In', values: ['web'] }] };
  expect(relationsOf({ kind: 'Deployment', metadata, spec: { selector } }).map(describeRelation)).toEqual([
    'Runs pods app in (web)',
    'Owns replicasets 5',
  ]);
  const binding = { kind: 'RoleBinding', metadata, roleRef: { kind: 'ClusterRole', name: 'view' } };
  expect(relationsOf(binding).map(describeRelation)).toEqual(['Grants clusterroles/view']);
});
