import {
  claim,
  container,
  deployment,
  job,
  object,
  pod,
  serves,
  service,
  shell,
  template,
  withClaim,
  withVolume,
  type Manifest,
} from './objects.ts';

/** Something broken, in a namespace with the name of the set-up. */
export interface SetUp {
  readonly name: string;
  readonly objects: readonly Manifest[];
  /** Arguments of commands that break it after the objects are applied. */
  readonly commands?: readonly (readonly string[])[];
  /** Arguments of `wherry why`. Default: the Deployment web. */
  readonly ask?: readonly string[];
  readonly reason: string;
  /** A part of the cause. */
  readonly cause: string;
  readonly needsNode?: boolean;
  /** Whether the suggested commands are complete, so that the test runs them and expects no more findings. */
  readonly isRepaired?: boolean;
  /** Arguments of commands that undo what affects the whole cluster. Such a set-up runs alone, after the others. */
  readonly undo?: readonly (readonly string[])[];
}

const onNode = (setUps: SetUp[]): SetUp[] => setUps.map((one) => ({ ...one, needsNode: true }));
const web = (...args: Parameters<typeof deployment> extends [string, ...infer Rest] ? Rest : never) =>
  deployment('web', ...args);
const fastProbe = (port: number, more: object = {}) => ({
  httpGet: { port, path: '/healthz' },
  periodSeconds: 2,
  failureThreshold: 2,
  ...more,
});
const settings = object('v1', 'ConfigMap', 'settings', { data: { colour: 'red' } });
const variable = (valueFrom: object) => ({ container: { env: [{ name: 'A', valueFrom }] } });
const rolledOut = ['rollout', 'status', 'deployment/web', '--timeout=170s'];
const networking = 'networking.k8s.io/v1';
const rbac = 'rbac.authorization.k8s.io/v1';

const containers = onNode([
  {
    name: 'crash',
    objects: [
      web(
        {
          container: shell('[ -n "$DATABASE_URL" ] && exec sleep 9999; echo "FATAL: DATABASE_URL is not set"; exit 3'),
          behaviour: { withoutEnv: { DATABASE_URL: { exit: { code: 3 }, log: ['FATAL: DATABASE_URL is not set'] } } },
        },
        { replicas: 2 },
      ),
    ],
    reason: 'Crash',
    cause: 'exits with code 3. Its last log line is: FATAL: DATABASE_URL is not set',
    isRepaired: true,
  },
  {
    name: 'ends-at-once',
    objects: [web({ container: shell('echo done') })],
    reason: 'EndsAtOnce',
    cause: 'must keep running',
  },
  {
    name: 'out-of-memory',
    objects: [
      web({
        container: {
          command: ['node', '-e', 'for (const all = []; ; ) all.push(Buffer.alloc(1e7, 1))'],
          resources: { limits: { memory: '48Mi' } },
        },
        behaviour: { memory: '1Gi' },
      }),
    ],
    reason: 'OutOfMemory',
    cause: 'its limit of 48Mi',
  },
  {
    name: 'no-program',
    objects: [
      web({
        container: { command: ['/bin/nope'] },
        behaviour: {
          exit: { code: 128, reason: 'StartError', message: 'exec: "/bin/nope": no such file or directory' },
        },
      }),
    ],
    reason: 'StartError',
    cause: 'its image has no program /bin/nope',
  },
  {
    name: 'init-fails',
    objects: [web({ pod: { initContainers: [container('migrate', shell('echo no database; exit 1'))] } })],
    reason: 'Crash',
    cause: 'Init container migrate',
  },
  {
    name: 'job-fails',
    objects: [job('report', { container: shell('echo disk full; exit 4') })],
    ask: ['job/report'],
    reason: 'Crash',
    cause: 'code 4. Its last log line is: disk full',
  },
  {
    name: 'job-too-slow',
    objects: [job('report', {}, { activeDeadlineSeconds: 2 })],
    ask: ['job/report'],
    reason: 'JobFailed',
    cause: 'activeDeadlineSeconds of 2',
  },
  {
    name: 'image-not-on-node',
    objects: [web({ container: { image: 'wherry/absent:1' }, behaviour: { pull: { error: 'not found' } } })],
    reason: 'ImageNotOnNode',
    cause: 'wherry/absent:1 is not on the node',
  },
  {
    name: 'registry-down',
    objects: [
      web({
        container: { image: '127.0.0.1:1/web:1', imagePullPolicy: 'Always' },
        behaviour: { pull: { error: 'dial tcp 127.0.0.1:1: connect: connection refused' } },
      }),
    ],
    reason: 'RegistryUnreachable',
    cause: 'cannot reach its registry',
  },
  {
    name: 'invalid-image',
    objects: [web({ container: { image: 'Web:1:2' } })],
    reason: 'InvalidImageName',
    cause: 'Web:1:2 is not a valid name',
  },
  {
    name: 'readiness-port',
    objects: [
      web({ container: { ...serves, readinessProbe: fastProbe(8081) }, behaviour: { listen: [8080] } }),
      service('web', 'web'),
    ],
    ask: ['service/web'],
    reason: 'ProbePort',
    cause: 'readiness probe uses port 8081, where nothing listens. The container declares port 8080',
  },
  {
    name: 'liveness-port',
    objects: [web({ container: { livenessProbe: fastProbe(9000) } })],
    reason: 'ProbePort',
    cause: 'keeps being restarted, because its liveness probe uses port 9000',
  },
  {
    name: 'readiness-fails',
    objects: [
      web({
        container: { readinessProbe: { exec: { command: ['sh', '-c', 'echo not yet; exit 1'] }, periodSeconds: 2 } },
        behaviour: { ready: false },
      }),
    ],
    reason: 'ProbeFails',
    cause: 'is not ready, because its readiness probe fails',
  },
  {
    name: 'no-config-map',
    objects: [settings, web({ container: { envFrom: [{ configMapRef: { name: 'setings' } }] } })],
    reason: 'MissingConfigMap',
    cause: 'setings does not exist. Did you mean settings?',
    isRepaired: true,
  },
  {
    name: 'no-secret',
    objects: [web(variable({ secretKeyRef: { name: 'login', key: 'password' } }))],
    reason: 'MissingSecret',
    cause: 'the Secret login does not exist',
    isRepaired: true,
  },
  {
    name: 'no-key',
    objects: [settings, web(variable({ configMapKeyRef: { name: 'settings', key: 'color' } }))],
    reason: 'MissingKey',
    cause: 'no key color. Did you mean colour?',
    isRepaired: true,
  },
  {
    name: 'no-secret-volume',
    objects: [web(withVolume({ secret: { secretName: 'tls' } }))],
    reason: 'MissingSecret',
    cause: 'the Secret tls does not exist',
    isRepaired: true,
  },
  {
    name: 'no-key-in-volume',
    objects: [settings, web(withVolume({ configMap: { name: 'settings', items: [{ key: 'size', path: 'size' }] } }))],
    reason: 'MissingKey',
    cause: 'no key size. It has colour.',
    isRepaired: true,
  },
  {
    name: 'runs-as-root',
    objects: [web({ container: { securityContext: { runAsNonRoot: true, runAsUser: 0 } } })],
    reason: 'RunsAsRoot',
    cause: 'must not run as root',
  },
]);

/** A Node object without a kubelet. Its taint keeps all other pods away. */
const absentNode = (name: string) =>
  object(
    'v1',
    'Node',
    name,
    { spec: { taints: [{ key: 'only', value: name, effect: 'NoSchedule' }] } },
    { labels: { only: name } },
  );

const scheduling: SetUp[] = [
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

const creation: SetUp[] = [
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

const statefulSet = object('apps/v1', 'StatefulSet', 'db', {
  spec: {
    selector: { matchLabels: { app: 'db' } },
    template: template('db', { pod: { nodeSelector: { disk: 'none' } } }),
  },
});

const rollouts: SetUp[] = [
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
];
const stuckSet: SetUp = {
  name: 'stateful-set-waits',
  objects: [statefulSet],
  commands: [
    ['wait', '--for=create', 'pod/db-0', '--timeout=170s'],
    ['patch', 'statefulset/db', '--type=json', '-p', '[{"op":"remove","path":"/spec/template/spec/nodeSelector"}]'],
  ],
  ask: ['statefulset/db'],
  reason: 'RolloutStuck',
  cause: 'waits for the old pod db-0',
};

const ingress = (name: string, port: number, spec: object = {}) =>
  object(
    networking,
    'Ingress',
    'shop',
    { spec: { defaultBackend: { service: { name, port: { number: port } } }, ...spec } },
    { annotations: 'ingressClassName' in spec ? {} : { 'kubernetes.io/ingress.class': 'any' } },
  );
const external = object('v1', 'Service', 'web', { spec: { ports: [{ port: 80 }] } });
const declares = { container: { ports: serves.ports } };
const autoscaler = (name: string) =>
  object('autoscaling/v2', 'HorizontalPodAutoscaler', 'web', {
    spec: { scaleTargetRef: { apiVersion: 'apps/v1', kind: 'Deployment', name }, maxReplicas: 3 },
  });

const traffic: SetUp[] = [
  {
    name: 'selector',
    objects: [web({}, { replicas: 0 }), service('web', 'wbe')],
    ask: ['service/web'],
    reason: 'SelectorMatchesNothing',
    cause: 'app=wbe. The nearest is Deployment web with app=web',
  },
  {
    name: 'scaled-to-zero',
    objects: [web({}, { replicas: 0 }), service('web', 'web')],
    ask: ['service/web'],
    reason: 'ScaledToZero',
    cause: 'scaled to 0',
  },
  ...onNode([
    {
      name: 'target-port',
      objects: [web(declares), service('web', 'web', 80)],
      ask: ['service/web'],
      reason: 'TargetPort',
      cause: 'port 80 of its pods, but they declare only 8080 (http)',
      isRepaired: true,
    },
    {
      name: 'target-port-name',
      objects: [web(declares), service('web', 'web', 'www'), ingress('web', 80)],
      ask: ['ingress/shop'],
      reason: 'TargetPort',
      cause: 'port www',
      isRepaired: true,
    },
    {
      name: 'autoscaler-without-request',
      objects: [web(), autoscaler('web')],
      ask: ['hpa/web'],
      reason: 'MissingRequest',
      cause: 'has no cpu request',
    },
  ]),
  {
    name: 'ingress-service',
    objects: [external, ingress('wbe', 80)],
    ask: ['ingress/shop'],
    reason: 'MissingService',
    cause: 'Did you mean web?',
    isRepaired: true,
  },
  {
    name: 'ingress-port',
    objects: [external, ingress('web', 8080)],
    ask: ['ingress/shop'],
    reason: 'ServicePort',
    cause: 'port 8080 of Service web, which has only 80',
    isRepaired: true,
  },
  {
    name: 'ingress-class',
    objects: [external, ingress('web', 80, { ingressClassName: 'nginx' })],
    ask: ['ingress/shop'],
    reason: 'NoIngressController',
    cause: 'IngressClass nginx does not exist',
  },
  {
    name: 'ingress-tls',
    objects: [external, ingress('web', 80, { tls: [{ secretName: 'shop-tls' }] })],
    ask: ['ingress/shop'],
    reason: 'MissingSecret',
    cause: 'shop-tls does not exist',
  },
  {
    name: 'autoscaler-target',
    objects: [web({}, { replicas: 0 }), autoscaler('webb')],
    ask: ['hpa/web'],
    reason: 'MissingScaleTarget',
    cause: 'Did you mean web?',
    isRepaired: true,
  },
];

const policy = (app: string, spec: object) =>
  object(networking, 'NetworkPolicy', 'guard', { spec: { podSelector: { matchLabels: { app } }, ...spec } });
const connection = (more: Manifest[]) => [pod('client'), pod('web', declares), service('web', 'web'), ...more];
const toWeb = ['--from', 'client', '--to', 'web:80'];
const role = object(rbac, 'Role', 'reader', {
  rules: [{ apiGroups: [''], resources: ['pods', 'deployments'], verbs: ['get'] }],
});
const binding = (roleName: string, user: string) =>
  object(rbac, 'RoleBinding', 'readers', {
    roleRef: { apiGroup: 'rbac.authorization.k8s.io', kind: 'Role', name: roleName },
    subjects: [{ kind: 'User', name: user }],
  });

const questions: SetUp[] = [
  ...onNode([
    {
      name: 'ingress-policy',
      objects: connection([
        policy('web', { ingress: [{ from: [{ podSelector: { matchLabels: { role: 'frontend' } } }] }] }),
      ]),
      ask: toWeb,
      reason: 'IngressBlocked',
      cause: 'NetworkPolicy guard blocks the ingress to the pods of Service web on port 8080/TCP',
      isRepaired: true,
    },
    {
      name: 'dns-policy',
      objects: connection([policy('client', { policyTypes: ['Egress'], egress: [{ to: [{ podSelector: {} }] }] })]),
      ask: toWeb,
      reason: 'EgressBlocked',
      cause: 'egress to the DNS server',
      isRepaired: true,
    },
    {
      name: 'wrong-service-port',
      objects: connection([]),
      ask: ['--from', 'client', '--to', 'web:8080'],
      reason: 'ServicePort',
      cause: 'has no port 8080. It has 80.',
    },
    {
      name: 'wrong-name',
      objects: connection([]),
      ask: ['--from', 'client', '--to', 'wep:80'],
      reason: 'MissingService',
      cause: 'Did you mean web?',
    },
  ]),
  {
    name: 'rbac-verb',
    objects: [role, binding('reader', 'ann')],
    ask: ['--as', 'ann', 'list', 'pods'],
    reason: 'RuleTooNarrow',
    cause: 'allows only get for pods',
    isRepaired: true,
  },
  {
    name: 'rbac-group',
    objects: [role, binding('reader', 'bea')],
    ask: ['--as', 'bea', 'get', 'deploy'],
    reason: 'RuleTooNarrow',
    cause: 'names the API group "" for deployments instead of "apps"',
    isRepaired: true,
  },
  {
    name: 'rbac-role',
    objects: [role, binding('raeder', 'cem')],
    ask: ['--as', 'cem', 'get', 'pods'],
    reason: 'MissingRole',
    cause: 'Did you mean reader?',
  },
  {
    name: 'rbac-subject',
    objects: [role, binding('reader', 'robot')],
    ask: ['--as', 'system:serviceaccount:rbac-subject:robot', 'get', 'pods'],
    reason: 'WrongSubject',
    cause: 'its subject is the User robot',
  },
];

const held = object('v1', 'ConfigMap', 'held', {}, { finalizers: ['example.com/clean-up'] });
const budget = object('policy/v1', 'PodDisruptionBudget', 'web', {
  spec: { minAvailable: 1, selector: { matchLabels: { app: 'web' } } },
});
const realNodes = ['-l', 'kubernetes.io/os=linux'];

const deletions: SetUp[] = [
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

export const setUps: readonly SetUp[] = [
  ...containers,
  ...scheduling,
  ...creation,
  ...rollouts,
  stuckSet,
  ...traffic,
  ...questions,
  ...deletions,
];
