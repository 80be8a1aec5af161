import { claim, object, withClaim } from '../objects.ts';
import { onNode, rolledOut, web, type SetUp } from './set-up.ts';

const held = object('v1', 'ConfigMap', 'held', {}, { finalizers: ['example.com/clean-up'] });
const budget = object('policy/v1', 'PodDisruptionBudget', 'web', {
  spec: { minAvailable: 1, selector: { matchLabels: { app: 'web' } } },
});
const realNodes = ['-l', 'kubernetes.io/os=linux'];

export const deletions: readonly SetUp[] = [
  {
    name: 'finalizer',
    objects: [held],
    commands: [['delete', 'configmap/held', '--wait=false']],
    ask: ['configmap/held'],
    reason: 'Finalizer',
    cause: 'the finalizer example.com/clean-up',
  },
  {
    name: 'namespace-stays',
    objects: [held],
    commands: [['delete', 'namespace/namespace-stays', '--wait=false']],
    ask: ['namespace/namespace-stays'],
    reason: 'Finalizer',
    cause: 'ConfigMap held is not deleted',
  },
  ...onNode([
    {
      name: 'claim-in-use',
      objects: [claim('data'), web(withClaim('data'))],
      commands: [rolledOut, ['delete', 'pvc/data', '--wait=false']],
      ask: ['pvc/data'],
      reason: 'ClaimInUse',
      cause: 'as long as the pod web-',
    },
    {
      name: 'drain',
      objects: [web(), budget],
      commands: [rolledOut, ['cordon', ...realNodes]],
      ask: [],
      reason: 'BudgetBlocksDrain',
      cause: 'PodDisruptionBudget web allows no eviction',
      isRepaired: true,
      undo: [['uncordon', ...realNodes]],
    },
    {
      name: 'cordoned',
      objects: [web({}, { replicas: 0 })],
      commands: [
        ['cordon', ...realNodes],
        [
          'patch',
          'deployment/web',
          '-p',
          '{"spec":{"replicas":1,"template":{"spec":{"nodeSelector":{"kubernetes.io/os":"linux"}}}}}',
        ],
      ],
      reason: 'Cordoned',
      cause: 'the node is cordoned',
      undo: [['uncordon', ...realNodes]],
    },
  ]),
  {
    name: 'api-gone',
    objects: [
      object('apiregistration.k8s.io/v1', 'APIService', 'v1.gone.example.com', {
        spec: {
          group: 'gone.example.com',
          version: 'v1',
          groupPriorityMinimum: 10,
          versionPriority: 10,
          insecureSkipTLSVerify: true,
          service: { name: 'gone', namespace: 'default' },
        },
      }),
    ],
    ask: ['apiservice/v1.gone.example.com'],
    reason: 'ApiUnavailable',
    cause: 'Its Service default/gone does not exist',
    undo: [['delete', 'apiservice/v1.gone.example.com']],
  },
];
