import type { Deployment, EndpointSlice, Ingress, Pod, ReplicaSet, Service } from '@wherry/api';

/** @param owner kind/name of the controller */
function metadata(name: string, owner?: string) {
  const [kind = '', ownerName = ''] = owner?.split('/') ?? [];
  const ownerReferences = owner ? [{ apiVersion: 'v1', kind, name: ownerName, uid: owner, controller: true }] : [];
  return { namespace: 'shop', name, uid: name, ownerReferences };
}

export function pod(name: string, owner?: string, isReady = true): Pod {
  const conditions = [{ type: 'Ready', status: isReady ? 'True' : 'False' }];
  const spec = { nodeName: 'node-0', containers: [] };
  return { metadata: metadata(name, owner), spec, status: { phase: 'Running', conditions } } as Pod;
}

export function deployment(name: string, replicas: number): Deployment {
  const template = { metadata: { name: '', labels: { app: name } }, spec: { containers: [] } };
  return { metadata: metadata(name), spec: { replicas, selector: {}, template } };
}

export function replicaSet(name: string, owner: string, revision: number, replicas: number): ReplicaSet {
  const annotations = { 'deployment.kubernetes.io/revision': String(revision) };
  return { metadata: { ...metadata(name, owner), annotations }, spec: { replicas, selector: {} } } as ReplicaSet;
}

export function service(name: string, spec: Service['spec'] = {}): Service {
  return { metadata: metadata(name), spec: { clusterIP: '10.96.0.9', ports: [{ port: 80 }], ...spec } };
}

/** @param pods whether each pod is ready, by its name */
export function slice(serviceName: string, pods: Readonly<Record<string, boolean>>): EndpointSlice {
  const endpoints = Object.entries(pods).map(([name, ready], index) => ({
    addresses: [`10.244.0.${index + 2}`],
    conditions: { ready },
    targetRef: { kind: 'Pod', name },
  }));
  const labels = { 'kubernetes.io/service-name': serviceName };
  return { metadata: { ...metadata(serviceName), labels }, addressType: 'IPv4', ports: [{ port: 8080 }], endpoints };
}

/** @param ports the port of each Service, by its name */
export function ingress(name: string, ports: Readonly<Record<string, number>>): Ingress {
  const paths = Object.entries(ports).map(([target, number]) => ({
    path: `/${target}`,
    pathType: 'Prefix' as const,
    backend: { service: { name: target, port: { number } } },
  }));
  return { metadata: metadata(name), spec: { rules: [{ host: 'shop.example.com', http: { paths } }] } };
}
