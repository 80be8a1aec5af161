import { claim, object, withClaim } from '../objects.ts';
import { onNode, web, type SetUp } from './set-up.ts';

/** A Node object without a kubelet. Its taint keeps all other pods away. */
const absentNode = (name: string) =>
  object(
    'v1',
    'Node',
    name,
    { spec: { taints: [{ key: 'only', value: name, effect: 'NoSchedule' }] } },
    { labels: { only: name } },
  );

export const scheduling: readonly SetUp[] = [
  ...onNode([
    {
      name: 'too-large',
      objects: [web({ container: { resources: { requests: { cpu: '640' } } } })],
      reason: 'InsufficientResources',
      cause: 'it requests 640 cpu, and at most',
    },
    {
      name: 'anti-affinity',
      objects: [
        web(
          {
            pod: {
              affinity: {
                podAntiAffinity: {
                  requiredDuringSchedulingIgnoredDuringExecution: [
                    { labelSelector: { matchLabels: { app: 'web' } }, topologyKey: 'kubernetes.io/os' },
                  ],
                },
              },
            },
          },
          { replicas: 2 },
        ),
      ],
      reason: 'PodAntiAffinity',
      cause: 'anti-affinity',
    },
  ]),
  {
    name: 'node-selector',
    objects: [web({ pod: { nodeSelector: { disk: 'ssd' } } })],
    reason: 'NodeSelector',
    cause: 'requires the label disk=ssd',
  },
  {
    name: 'taint',
    objects: [absentNode('gpu'), web({ pod: { nodeSelector: { only: 'gpu' } } })],
    reason: 'Taint',
    cause: 'does not tolerate the taint only=gpu:NoSchedule',
  },
  {
    name: 'lost-node',
    objects: [absentNode('lost'), web({ pod: { nodeName: 'lost', tolerations: [{ operator: 'Exists' }] } })],
    reason: 'NodeLost',
    cause: 'Node lost has stopped reporting',
  },
  {
    name: 'gate',
    objects: [web({ pod: { schedulingGates: [{ name: 'example.com/budget' }] } })],
    reason: 'SchedulingGate',
    cause: 'example.com/budget',
  },
  {
    name: 'no-scheduler',
    objects: [web({ pod: { schedulerName: 'mine' } })],
    reason: 'NoScheduler',
    cause: 'the scheduler mine has not decided',
  },
  {
    name: 'no-claim',
    objects: [web(withClaim('data'))],
    reason: 'MissingClaim',
    cause: 'PersistentVolumeClaim data does not exist',
  },
  {
    name: 'no-class',
    objects: [claim('data', { storageClassName: 'fast' }), web(withClaim('data'))],
    reason: 'MissingStorageClass',
    cause: 'the StorageClass fast does not exist',
  },
  {
    name: 'no-volume',
    objects: [claim('data', { storageClassName: '' })],
    ask: ['pvc/data'],
    reason: 'NoVolume',
    cause: 'no PersistentVolume fits',
  },
];
