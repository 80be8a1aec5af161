import type { KubeObject } from '@wherry/apimachinery';

export function object(apiVersion: string, kind: string, fields: object, name = 'web'): KubeObject {
  return { apiVersion, kind, metadata: { name }, ...fields };
}

export interface Parts {
  readonly name?: string;
  readonly spec?: object;
  readonly pod?: object;
  readonly container?: object;
}

export function workload(kind: string, { name = 'web', spec, pod, container }: Parts = {}): KubeObject {
  const labels = { app: name };
  const containers = [{ name: 'app', image: 'app:1', ...container }];
  const restartPolicy = kind.endsWith('Job') ? 'Never' : 'Always';
  const template = {
    metadata: { labels },
    spec: { containers, restartPolicy, terminationGracePeriodSeconds: 1, ...pod },
  };
  const create = (apiVersion: string, fields: object) =>
    object(apiVersion, kind, { spec: { ...fields, ...spec } }, name);
  if (kind === 'Pod') return create('v1', template.spec);
  if (kind === 'Job') return create('batch/v1', { template });
  if (kind === 'CronJob') return create('batch/v1', { schedule: '@yearly', jobTemplate: { spec: { template } } });
  if (kind === 'ReplicationController') return create('v1', { template });
  return create('apps/v1', { selector: { matchLabels: labels }, template });
}

export function deployment(name: string, parts: Parts = {}): KubeObject {
  return workload('Deployment', { name, ...parts });
}

export function service(name: string, spec: object = {}): KubeObject {
  return object('v1', 'Service', { spec: { selector: { app: name }, ports: [{ port: 80 }], ...spec } }, name);
}

export function claim(name: string, spec: object = {}): KubeObject {
  const usual = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } };
  return object('v1', 'PersistentVolumeClaim', { spec: { ...usual, ...spec } }, name);
}

export function withClaim(claimName: string): Parts {
  return { pod: { volumes: [{ name: 'data', persistentVolumeClaim: { claimName } }] } };
}

export function withSecret(name: string, key: string): Parts {
  return { container: { env: [{ name: 'PASSWORD', valueFrom: { secretKeyRef: { name, key } } }] } };
}

export function withCpu(cpu: string): Parts {
  return { container: { resources: { requests: { cpu } } } };
}

/** A webhook for new pods. */
export function webhook(fields: object): KubeObject {
  const rules = [{ operations: ['CREATE'], apiGroups: [''], apiVersions: ['v1'], resources: ['pods'] }];
  const webhooks = [
    { name: 'inject.example.com', rules, sideEffects: 'None', admissionReviewVersions: ['v1'], ...fields },
  ];
  return object('admissionregistration.k8s.io/v1', 'MutatingWebhookConfiguration', { webhooks });
}
