import type { PodSpec } from '@wherry/api';
import type { KubeObject } from '@wherry/apimachinery';
import { hostname, type Workload } from './workloads.ts';

export const namespace = 'truth';
const tolerationSeconds = 10;

export interface PodSettings {
  /** An image with `sleep` and `echo`. */
  readonly image: string;
  readonly overHalfOfNode: { readonly cpu: string; readonly memory: string };
}

/** Returns the objects of a workload, in the order of their creation. All have its name. */
export function objectsOf(workload: Workload, settings: PodSettings): KubeObject[] {
  const { name, kind = 'Deployment', budget, priority, hasClaim } = workload;
  const labels = { app: name };
  const objects: KubeObject[] = [];
  const add = (apiVersion: string, addedKind: string, fields: object): void => {
    objects.push({ apiVersion, kind: addedKind, metadata: { name, namespace, labels }, ...fields });
  };
  if (priority !== undefined) add('scheduling.k8s.io/v1', 'PriorityClass', { metadata: { name }, value: priority });
  if (budget) add('policy/v1', 'PodDisruptionBudget', { spec: { ...budget, selector: { matchLabels: labels } } });
  if (hasClaim) {
    const spec = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Mi' } } };
    add('v1', 'PersistentVolumeClaim', { spec });
  }
  if (kind !== 'CronJob') add('v1', 'Service', { spec: { selector: labels, ports: [{ port: 80 }] } });

  const template = { metadata: { labels }, spec: podSpecOf(workload, settings) };
  const selected = { selector: { matchLabels: labels }, template };
  if (kind === 'Pod') add('v1', kind, { spec: template.spec });
  else if (kind === 'Job') add('batch/v1', kind, { spec: { template } });
  else if (kind === 'DaemonSet') add('apps/v1', kind, { spec: selected });
  // The schedule is February 29, because the observer creates the Jobs.
  else if (kind === 'CronJob')
    add('batch/v1', kind, { spec: { schedule: '0 0 29 2 *', jobTemplate: { spec: { template } } } });
  else add('apps/v1', kind, { spec: { ...selected, replicas: workload.homes.length } });
  return objects;
}

function podSpecOf(workload: Workload, { image, overHalfOfNode }: PodSettings): object {
  const { name, kind, homes, fills, hasClaim, priority } = workload;
  const container = {
    name: 'main',
    image,
    command: ['sleep', '1000000'],
    ...(fills && { resources: { requests: { [fills]: overHalfOfNode[fills] } } }),
    ...(hasClaim && { volumeMounts: [{ name: 'data', mountPath: '/data' }] }),
    ...workload.container,
  };
  const taints = ['node.kubernetes.io/not-ready', 'node.kubernetes.io/unreachable'];
  return {
    containers: [container],
    restartPolicy: kind === 'Job' || kind === 'CronJob' ? 'Never' : 'Always',
    terminationGracePeriodSeconds: 1,
    tolerations: taints.map((key) => ({ key, operator: 'Exists', effect: 'NoExecute', tolerationSeconds })),
    ...(new Set(homes).size === 1 && { affinity: preferring(homes[0]!) }),
    ...(priority !== undefined && { priorityClassName: name }),
    ...(hasClaim && { volumes: [{ name: 'data', persistentVolumeClaim: { claimName: name } }] }),
    ...workload.pod,
  };
}

function preferring(node: string): PodSpec['affinity'] {
  const preference = { matchExpressions: [{ key: hostname, operator: 'In' as const, values: [node] }] };
  return { nodeAffinity: { preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 100, preference }] } };
}
