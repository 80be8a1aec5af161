import { object, shell, template } from '../objects.ts';
import { fastProbe, onNode, rolledOut, web, type SetUp } from './set-up.ts';

const statefulSet = object('apps/v1', 'StatefulSet', 'db', {
  spec: {
    selector: { matchLabels: { app: 'db' } },
    template: template('db', { pod: { nodeSelector: { disk: 'none' } } }),
  },
});

export const rollouts: readonly SetUp[] = [
  {
    name: 'paused',
    objects: [web({}, { paused: true })],
    reason: 'RolloutPaused',
    cause: 'it is paused',
    needsNode: true,
    isRepaired: true,
  },
  ...onNode([
    {
      name: 'bad-rollout',
      objects: [web()],
      commands: [
        rolledOut,
        [
          'patch',
          'deployment/web',
          '-p',
          JSON.stringify({
            spec: {
              template: {
                spec: {
                  containers: [{ name: 'app', ...shell('echo bad version; exit 1'), readinessProbe: fastProbe(8080) }],
                },
              },
            },
          }),
        ],
      ],
      reason: 'Crash',
      cause: 'bad version',
    },
  ]),
  {
    name: 'stateful-set-waits',
    objects: [statefulSet],
    commands: [
      ['wait', '--for=create', 'pod/db-0', '--timeout=170s'],
      ['patch', 'statefulset/db', '--type=json', '-p', '[{"op":"remove","path":"/spec/template/spec/nodeSelector"}]'],
    ],
    ask: ['statefulset/db'],
    reason: 'RolloutStuck',
    cause: 'waits for the old pod db-0',
  },
];
