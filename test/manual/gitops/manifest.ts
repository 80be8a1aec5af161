import { readFileSync } from 'node:fs';
import { toManifest } from '../../harness/control-plane/gateway-definitions.ts';
import { argoImage, redisImage } from './images.ts';

/**
 * Returns the file that $WHERRY_ARGOCD names, which is core-install.yaml of a release, with the images of this test. Without
 * the variable, returns a small manifest with the same names, because the tests cannot download that file.
 */
export function argoManifest(): string {
  const file = process.env['WHERRY_ARGOCD'];
  if (file === undefined) return toManifest([...definitions(), ...settings(), ...access(), ...servers()]);
  return readFileSync(file, 'utf8')
    .replaceAll(/image: \S+\/argocd:\S+/g, `image: ${argoImage}`)
    .replaceAll(/image: \S+\/redis:\S+/g, `image: ${redisImage}`)
    .replaceAll('imagePullPolicy: Always', 'imagePullPolicy: Never');
}

function definitions(): object[] {
  const column = (name: string, jsonPath: string) => ({ name, jsonPath, type: 'string' });
  const columns = [column('Sync Status', '.status.sync.status'), column('Health Status', '.status.health.status')];
  return [
    definition('Application', { additionalPrinterColumns: columns }),
    definition('ApplicationSet', { subresources: { status: {} } }),
    definition('AppProject', {}),
  ];
}

function definition(kind: string, version: object): object {
  const plural = `${kind.toLowerCase()}s`;
  const schema = { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } };
  return {
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: { name: `${plural}.argoproj.io` },
    spec: {
      group: 'argoproj.io',
      names: { kind, plural },
      scope: 'Namespaced',
      versions: [{ name: 'v1alpha1', served: true, storage: true, schema, ...version }],
    },
  };
}

function settings(): object[] {
  return [
    { apiVersion: 'v1', kind: 'ConfigMap', metadata: metadataOf('argocd-cm') },
    { apiVersion: 'v1', kind: 'Secret', metadata: metadataOf('argocd-secret') },
  ];
}

/** The controllers need rights only in their namespace, because they manage each cluster with its registered token. */
function access(): object[] {
  const apiGroup = 'rbac.authorization.k8s.io';
  const common = { apiVersion: `${apiGroup}/v1`, metadata: metadataOf('argocd') };
  const rules = [{ apiGroups: ['', 'apps', 'argoproj.io'], resources: ['*'], verbs: ['*'] }];
  const subjects = [{ kind: 'ServiceAccount', name: 'default' }];
  return [
    { ...common, kind: 'Role', rules },
    { ...common, kind: 'RoleBinding', roleRef: { apiGroup, kind: 'Role', name: 'argocd' }, subjects },
  ];
}

function servers(): object[] {
  const env = [
    ['ARGOCD_RECONCILIATION_TIMEOUT', 'timeout.reconciliation'],
    ['ARGOCD_RECONCILIATION_JITTER', 'timeout.reconciliation.jitter'],
  ].map(([name, key]) => ({ name, valueFrom: { configMapKeyRef: { name: 'argocd-cm', key } } }));
  const argo = (kind: string, name: string, port: number) =>
    workload(kind, name, port, { image: argoImage, args: [name], env });
  return [
    workload('Deployment', 'argocd-redis', 6379, { image: redisImage, args: ['--save', '', '--protected-mode', 'no'] }),
    service('argocd-redis', 6379),
    argo('Deployment', 'argocd-repo-server', 8081),
    service('argocd-repo-server', 8081),
    argo('Deployment', 'argocd-applicationset-controller', 8080),
    argo('StatefulSet', 'argocd-application-controller', 8082),
  ];
}

function workload(kind: string, name: string, port: number, container: object): object {
  const metadata = metadataOf(name);
  const { labels } = metadata;
  const readinessProbe = { tcpSocket: { port }, periodSeconds: 1 };
  const spec = {
    containers: [{ name, ports: [{ containerPort: port }], readinessProbe, ...container }],
  };
  return {
    apiVersion: 'apps/v1',
    kind,
    metadata,
    spec: { selector: { matchLabels: labels }, template: { metadata: { labels }, spec } },
  };
}

function service(name: string, port: number): object {
  const metadata = metadataOf(name);
  return { apiVersion: 'v1', kind: 'Service', metadata, spec: { selector: metadata.labels, ports: [{ port }] } };
}

/** Argo CD finds its settings and its pods by these labels. */
function metadataOf(name: string): { name: string; labels: Record<string, string> } {
  return { name, labels: { 'app.kubernetes.io/name': name, 'app.kubernetes.io/part-of': 'argocd' } };
}
