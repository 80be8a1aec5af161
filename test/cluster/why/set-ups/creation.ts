import { object } from '../objects.ts';
import { web, type SetUp } from './set-up.ts';

const quota = (hard: object) => object('v1', 'ResourceQuota', 'team', { spec: { hard } });
const webhook = (name: string, clientConfig: object) =>
  object('admissionregistration.k8s.io/v1', 'ValidatingWebhookConfiguration', name, {
    webhooks: [
      {
        name: `${name}.example.com`,
        admissionReviewVersions: ['v1'],
        sideEffects: 'None',
        clientConfig,
        namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': name } },
        rules: [{ operations: ['CREATE'], apiGroups: [''], apiVersions: ['v1'], resources: ['pods'] }],
      },
    ],
  });
/** The webhook must be in force before the first pod is created. */
const thenScale = [['scale', 'deployment/web', '--replicas=1']];

export const creation: readonly SetUp[] = [
  {
    name: 'quota',
    objects: [quota({ pods: '0' }), web({}, { replicas: 0 })],
    commands: thenScale,
    reason: 'QuotaExceeded',
    cause: 'the ResourceQuota team allows 0 pods',
  },
  {
    name: 'quota-needs-requests',
    objects: [quota({ 'requests.cpu': '1' }), web({}, { replicas: 0 })],
    commands: thenScale,
    reason: 'QuotaNeedsResources',
    cause: 'requires requests.cpu',
  },
  {
    name: 'limit-range',
    objects: [
      object('v1', 'LimitRange', 'small', { spec: { limits: [{ type: 'Container', max: { memory: '64Mi' } }] } }),
      web({ container: { resources: { limits: { memory: '1Gi' } } } }, { replicas: 0 }),
    ],
    commands: thenScale,
    reason: 'LimitRange',
    cause: 'maximum memory usage per Container is 64Mi',
  },
  {
    name: 'no-account',
    objects: [web({ pod: { serviceAccountName: 'robot' } })],
    reason: 'MissingServiceAccount',
    cause: 'ServiceAccount robot does not exist',
  },
  {
    name: 'pod-security',
    objects: [web({}, { replicas: 0 })],
    commands: [['label', 'namespace', 'pod-security', 'pod-security.kubernetes.io/enforce=restricted'], ...thenScale],
    reason: 'PodSecurity',
    cause: 'Pod Security level restricted',
  },
  {
    name: 'webhook-without-service',
    objects: [
      webhook('webhook-without-service', { service: { name: 'checker', namespace: 'default' } }),
      web({}, { replicas: 0 }),
    ],
    commands: thenScale,
    reason: 'WebhookFails',
    cause: 'Its Service default/checker does not exist',
  },
  {
    name: 'webhook-down',
    objects: [webhook('webhook-down', { url: 'https://127.0.0.1:1/' }), web({}, { replicas: 0 })],
    commands: thenScale,
    reason: 'WebhookFails',
    cause: 'cannot call the webhook webhook-down.example.com',
  },
];
