import type { Deployment, PodSpec, Service } from '@wherry/api';

/**
 * The replicas of the Deployments of a namespace. As in upstream's load test, a quarter of the pods belong to large
 * Deployments, a quarter to medium ones, and half to small ones.
 */
export const workloadSizes: readonly number[] = [
  ...Array.from({ length: 3 }, () => 250),
  ...Array.from({ length: 25 }, () => 30),
  ...Array.from({ length: 300 }, () => 5),
];

export const podSpec: PodSpec = {
  terminationGracePeriodSeconds: 1,
  containers: [{ name: 'app', image: 'app:1', resources: { requests: { cpu: '10m', memory: '10M' } } }],
};

export function deploymentOf(namespace: string, name: string, replicas: number, spec: PodSpec = podSpec): Deployment {
  const labels = { app: name };
  return {
    metadata: { name, namespace },
    spec: { replicas, selector: { matchLabels: labels }, template: { metadata: { name: '', labels }, spec } },
  };
}

export function serviceOf(namespace: string, name: string): Service {
  return { metadata: { name, namespace }, spec: { selector: { app: name }, ports: [{ port: 80 }] } };
}
