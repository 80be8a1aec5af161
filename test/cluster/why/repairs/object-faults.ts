import {
  autoscaler,
  busybox,
  client,
  forbidden,
  ingress,
  ingressClass,
  nginx,
  ports,
  webhook,
} from '../collected/parts.ts';
import {
  budget,
  claim,
  container,
  deployment,
  job,
  object,
  ofApp,
  pod,
  policy,
  service,
  shell,
  sleeps,
  volume,
  withClaim,
  withVolume,
  workload,
  type Manifest,
} from '../objects.ts';
import { web } from '../set-ups/set-up.ts';
import { api, key, settings } from './pod-faults.ts';
import {
  condition,
  creates,
  hasCertificate,
  inShell,
  passes,
  privateRegistry,
  reports,
  type Action,
  type Case,
  type FaultTable,
} from './steps.ts';

const options = { programs: true };
const cpu = { container: { resources: { requests: { cpu: '100m' } } } };
const hungry = { container: { resources: { limits: { memory: '16Mi' } } }, behaviour: { memory: '20Mi' } };
const withMetadata = (one: Manifest, more: object): Manifest => ({ ...one, metadata: { ...one.metadata, ...more } });
const held = (one: Manifest) => withMetadata(one, { finalizers: ['example.com/clean-up'] });
const named = (name: string, containerPort: number) =>
  container(name, { ...sleeps, ports: [{ name: 'rpc', containerPort }] });
const site = [...api, ingressClass];
const toApi = '--from=web --to=api:80';
/** The program logs a refusal until the ConfigMap granted exists. Simulated pods cannot call the apiserver. */
const refusedUntil = (question: string, message: string, end: string): Case => ({
  options,
  steps: [
    web(
      busybox(
        `while sleep 5; do [ -e /files/ok ] && echo works || { echo '${message}'; ${end}; }; done`,
        withVolume({}).container,
        withVolume({ configMap: { name: 'granted', optional: true } }).pod,
      ),
    ),
  ],
  after: [
    `auth can-i ${question} --as=system:serviceaccount:shop:default`,
    'create configmap granted --from-literal=ok=1',
  ],
});
const absentApi = object('apiregistration.k8s.io/v1', 'APIService', 'v1.gone.example.com', {
  spec: {
    group: 'gone.example.com',
    version: 'v1',
    groupPriorityMinimum: 10,
    versionPriority: 10,
    service: { name: 'gone', namespace: 'default' },
  },
});
const manual = [
  object('v1', 'Service', 'db', { spec: { ports: [{ name: 'sql', port: 5432 }] } }),
  object('v1', 'Endpoints', 'db', {
    subsets: [{ addresses: [{ ip: '192.0.2.7' }], ports: [{ name: 'pg', port: 5432 }] }],
  }),
];
const brokenWebhook = {
  ...webhook,
  webhooks: (webhook['webhooks'] as object[]).map((one) => ({ ...one, clientConfig: { url: 'https://127.0.0.1:1/' } })),
};
const ofOperator = {
  ownerReferences: [{ apiVersion: 'example.com/v1', kind: 'Shop', name: 'shop', uid: '1', controller: true }],
};
const fewRetries = [
  object('admissionregistration.k8s.io/v1', 'ValidatingAdmissionPolicy', 'few-retries', {
    spec: {
      matchConstraints: {
        resourceRules: [{ apiGroups: ['batch'], apiVersions: ['v1'], resources: ['jobs'], operations: ['CREATE'] }],
      },
      validations: [{ expression: 'object.spec.backoffLimit < 10' }],
    },
  }),
  object('admissionregistration.k8s.io/v1', 'ValidatingAdmissionPolicyBinding', 'few-retries', {
    spec: { policyName: 'few-retries', validationActions: ['Deny'] },
  }),
];
/** Creates the pod that a kubelet creates for the manifest of a static pod. */
const mirrors =
  (script: string): Action =>
  async ({ commands, prepare }) => {
    const uid = await commands.ok('shop', ['get', 'node/node-0', '-o', 'jsonpath={.metadata.uid}']);
    const ownerReferences = [{ apiVersion: 'v1', kind: 'Node', name: 'node-0', uid, controller: true }];
    await prepare([
      withMetadata(pod('web', { container: shell(script), pod: { nodeName: 'node-0' } }), { ownerReferences }),
    ]);
  };
const twice = web({ container: { env: ['old', 'new'].map((value) => ({ name: 'STAGE', value })) } });

/** Faults of workloads, Services, policies and permissions. */
export const objectFaults = {
  'QuotaExceeded by two workloads': {
    steps: ['create quota team --hard=pods=0', web(), workload('StatefulSet', 'db')],
  },
  'MissingSecret of two workloads': {
    steps: ['a', 'b'].map((name) =>
      pod(name, withVolume({ secret: { secretName: 'login', items: [{ key: name, path: name }] } })),
    ),
  },
  'Taint of two pods': { steps: ['taint nodes --all a:NoSchedule', pod('a'), pod('b')] },
  'InvalidImageName with the strategy OnDelete': {
    steps: [workload('DaemonSet', 'web', { container: { image: 'A:1:2' } }, { updateStrategy: { type: 'OnDelete' } })],
  },
  'InvalidImageName in three replicas': {
    steps: [workload('ReplicationController', 'web', { container: { image: 'A:1:2' } }, { replicas: 3 })],
  },
  RolloutStuck: {
    steps: [workload('StatefulSet', 'db', { container: { image: 'A:1:2' } }), 'set image statefulset/db app=a'],
  },
  JobFailed: {
    steps: [job('web', {}, { activeDeadlineSeconds: 2 })],
    edit: 's/DeadlineSeconds: 2/DeadlineSeconds: 99999/',
  },
  ContainerKeepsRunning: {
    steps: [job('web', { pod: { containers: [container('helper', sleeps), container('app', { args: ['true'] })] } })],
    edit: [
      's/^      containers:/      initContainers:/',
      String.raw`s/^        name: helper/&\n        restartPolicy: Always/`,
      String.raw`s/^      - args:/      containers:\n&/`,
    ].join('; '),
  },
  ScaledToZero: { steps: [web({}, { replicas: 0 })] },
  'ScaledToZero behind a Service': { steps: [web({}, { replicas: 0 }), service('web', 'web')] },
  'ScaledToZero by an autoscaler': {
    steps: [
      web(cpu, { replicas: 0 }),
      autoscaler({
        minReplicas: 0,
        metrics: [{ type: 'External', external: { metric: { name: 'queue' }, target: { type: 'Value', value: 1 } } }],
      }),
      reports('hpa/web', condition('ScaledToZero', 'True')),
    ],
    // The cluster has no server for the metric. It can only be removed if the repair has raised minReplicas.
    after: ['patch hpa web --type=merge -p {"spec":{"metrics":null}}'],
  },
  Suspended: { steps: [job('web', {}, { suspend: true })] },
  UpdateStopsAll: { steps: [web({}, { replicas: 2, strategy: { rollingUpdate: { maxUnavailable: 2 } } })] },
  SharedClaim: {
    steps: [claim('data'), web(withClaim('data'), { replicas: 2 })],
    edit: 's/^  replicas: 2/  replicas: 1/',
  },
  StaleConfiguration: {
    steps: [
      settings,
      web({ container: key('colour') }),
      'get pods',
      'patch configmap settings -p {"data":{"colour":"blue"}}',
    ],
  },
  NoHeadlessService: { steps: [workload('StatefulSet', 'db', {}, { replicas: 2, serviceName: 'db' })] },
  'NoHeadlessService but one with an address': {
    steps: [workload('StatefulSet', 'db', {}, { replicas: 2, serviceName: 'db' }), service('db', 'db')],
  },
  BudgetBlocksDrain: { steps: [pod('web'), budget('web', { minAvailable: 4 })] },
  'BudgetBlocksDrain by a percentage': { steps: [web({}, { replicas: 2 }), budget('web', { maxUnavailable: '0%' })] },
  SelectorMatchesNothing: { steps: [web(), service('web', 'wbe')] },
  'SelectorMatchesNothing in a policy': {
    steps: [web(), policy('guard', { podSelector: ofApp('wbe') })],
    edit: 's/wbe/web/',
  },
  PortProtocol: {
    steps: [web({ container: ports(80) }), service('web', 'web', 80, { ports: [{ port: 80, protocol: 'UDP' }] })],
  },
  LocalTraffic: { steps: [web(), service('web', 'web', 80, { internalTrafficPolicy: 'Local' })] },
  NoEndpoints: { steps: [web(), service('web', 'web', 80, { selector: undefined })] },
  NoLoadBalancer: {
    steps: [web(), service('web', 'web', 80, { type: 'LoadBalancer', loadBalancerClass: 'example.com/none' })],
  },
  NoIngressController: { steps: [...api, ingressClass, ingress('api', 80, '/', { ingressClassName: 'egde' })] },
  MissingRequest: { steps: [web(), autoscaler()] },
  WebhookFails: { steps: [webhook, web()] },
  NoVolume: { steps: [claim('data', { storageClassName: '' })] },

  // Containers
  'RegistryLogin with a wrong password': {
    options: privateRegistry('registry-2'),
    steps: ['create secret generic login', web(nginx({}, { imagePullSecrets: [{ name: 'login' }] }))],
    after: ['get secret login registry-2'],
  },
  'RegistryLogin with an invalid name': {
    options: privateRegistry('login'),
    steps: [web(nginx({}, { imagePullSecrets: [{ name: 'My_Login' }] }))],
    edit: 's/My_Login/login/',
  },
  'RegistryLogin without the named Secret': {
    steps: [
      pod('web', {
        ...nginx({}, { imagePullSecrets: [{ name: 'login' }] }),
        behaviour: { pull: { error: 'unauthorized' } },
      }),
    ],
    after: ['get secret login', 'annotate pod web simulated.wherry.io/behaviour-'],
  },
  Forbidden: refusedUntil('list pods', forbidden('pods'), 'exit 1'),
  'Forbidden outside the namespace': refusedUntil(
    'list nodes -A',
    forbidden('nodes').replace(/in the namespace.*/, 'at the cluster scope'),
    'exit 1',
  ),
  'ErrorInLog about a permission': refusedUntil('list pods', forbidden('pods'), 'true'),
  'ErrorInLog about a variable': {
    options,
    steps: [web(busybox('[ -n "$STAGE" ] || echo STAGE is not set; sleep 9999'))],
  },
  'ErrorInLog of another sort': {
    options,
    steps: [web(busybox('[ -n "$A" ] || echo fatal; sleep 9999'))],
    after: ['set env deployment/web A=1'],
  },
  Restarted: {
    options,
    steps: [
      web(
        busybox(
          'mkdir /files/ran 2>/dev/null && exit 1; sleep 99999',
          withVolume({}).container,
          withVolume({ emptyDir: {} }).pod,
        ),
      ),
    ],
    after: [passes('1h')],
  },
  DuplicateVariable: {
    steps: [creates(twice)],
    after: [inShell('kubectl set env deployment/web --list -n shop | grep STAGE=new')],
  },
  NoIndexPage: {
    options,
    steps: [
      settings,
      web(
        nginx(
          { volumeMounts: [{ name: 'files', mountPath: '/usr/share/nginx/html' }] },
          withVolume({ configMap: { name: 'settings' } }).pod,
        ),
      ),
      service('web', 'web', 80),
      client('web'),
    ],
    ask: 'deployment/web',
    edit: 's,nginx/html,&/settings,',
  },
  'OutOfMemory at the maximum of a LimitRange': {
    steps: [
      object('v1', 'LimitRange', 'small', { spec: { limits: [{ type: 'Container', max: { memory: '16Mi' } }] } }),
      web(hungry),
    ],
    edit: 's/16Mi/32Mi/',
  },
  'OutOfMemory without a limit': {
    options: {
      nodes: {
        count: 2,
        pods: ({ spec }) =>
          spec.containers[0]?.resources?.requests ? {} : { exit: { code: 137, reason: 'OOMKilled' } },
      },
    },
    steps: [web()],
    placeholders: { AMOUNT: '1Gi' },
  },
  'ProbePort without a declared port': {
    options,
    steps: [web(nginx({ readinessProbe: { httpGet: { port: 81 } } }))],
    edit: 's/port: 81/port: 80/',
  },
  'MissingConfigMap without a similar one': { steps: [web({ container: key('colour') })] },
  'MissingSecret with an invalid name': {
    steps: ['create secret generic login', web(withVolume({ secret: { secretName: 'My_Login' } }))],
    edit: 's/My_Login/login/',
  },
  'MissingKey of a Secret': {
    steps: [
      'create secret generic login',
      web(withVolume({ secret: { secretName: 'login', items: [{ key: 'a', path: 'a' }] } })),
    ],
  },
  'Crash of the pod of an operator': {
    steps: [withMetadata(pod('web', { container: shell('exit 3') }), ofOperator)],
    after: ['delete pod web --force', withMetadata(pod('web'), ofOperator)],
  },
  'Crash of the Deployment of an operator': {
    steps: [withMetadata(web({ container: shell('exit 3') }), ofOperator)],
    edit: 's/exit 3/sleep 9999/',
  },
  PodFailed: { steps: [pod('web', { pod: { activeDeadlineSeconds: 5 } })], edit: '/activeDeadlineSeconds/d' },

  // Workloads and autoscalers
  'InsufficientResources of a device': {
    steps: [web({ container: { resources: { limits: { 'example.com/gpu': 1 } } } })],
    edit: 's/gpu: "1"/gpu: "0"/',
  },
  'NodeSelector for a role': {
    steps: [web({ pod: { nodeSelector: { 'node-role.kubernetes.io/db': '' } } })],
    edit: '/nodeSelector:/,+1d',
  },
  RolloutPaused: { steps: [web({}, { paused: true })] },
  'RolloutStuck of a Deployment': {
    steps: [
      web({ behaviour: { images: { slow: { startMs: 1e9 } } } }, { progressDeadlineSeconds: 20 }),
      'set image deployment/web app=slow',
    ],
  },
  'RolloutStuck in the first revision': {
    steps: [web({ behaviour: { startMs: 1e9 } }, { progressDeadlineSeconds: 20 })],
    after: [web()],
  },
  'InsufficientResources for more pods': {
    options: { nodes: { count: 1, capacity: { pods: '1' } } },
    steps: [web({}, { replicas: 2 })],
    edit: '0,/replicas: 2/s//replicas: 1/',
  },
  'WebhookFails at its URL': { steps: [brokenWebhook, web()] },
  'WebhookFails for a StatefulSet': {
    steps: [brokenWebhook, workload('StatefulSet', 'db')],
    after: ['delete validatingwebhookconfiguration guard'],
  },
  JobRefused: {
    steps: ['create quota team --hard=count/jobs.batch=0', workload('CronJob', 'web', { container: shell('true') })],
    edit: '0,/batch: "0"/s//batch: "9"/',
  },
  'JobFailed without its pods': {
    steps: [job('web', { container: shell('exit 3') }), passes('10s'), 'delete pods --all'],
    edit: 's/exit 3/exit 0/',
  },
  JobsOverlap: { steps: [workload('CronJob', 'web', {}, { concurrencyPolicy: 'Allow' })] },
  ManualUpdate: {
    steps: [workload('StatefulSet', 'db', {}, { updateStrategy: { type: 'OnDelete' } }), 'set env statefulset/db A=1'],
  },
  'ManualUpdate of a DaemonSet': {
    steps: [workload('DaemonSet', 'db', {}, { updateStrategy: { type: 'OnDelete' } }), 'set env daemonset/db A=1'],
  },
  MissingScaleTarget: { steps: [deployment('frontend', cpu), autoscaler()], placeholders: { NAME: 'frontend' } },
  AtMaxReplicas: {
    steps: [web({ ...cpu, behaviour: { cpu: '100m' } }), autoscaler()],
    after: ['annotate pods --all --overwrite simulated.wherry.io/behaviour={"cpu":"50m"}'],
  },
  AutoscalerFails: {
    steps: [
      web(cpu),
      autoscaler({ scaleTargetRef: { apiVersion: 'extensions/v1beta1', kind: 'Deployment', name: 'web' } }),
    ],
    edit: 's,extensions/v1beta1,apps/v1,',
  },
  'AutoscalerFails because of another pod': {
    steps: [web(cpu), pod('web'), autoscaler()],
    edit: 's/app: web/app: other/',
  },
  'AutoscalerFails without a server for its metric': {
    steps: [
      web(cpu),
      autoscaler({
        metrics: [
          { type: 'Pods', pods: { metric: { name: 'hits' }, target: { type: 'AverageValue', averageValue: 1 } } },
        ],
      }),
    ],
    after: [autoscaler()],
  },

  // Network
  TargetPort: { steps: [web(), service('web', 'web', 'www')], placeholders: { NUMBER: '8080' } },
  'TargetPort of nginx': { options, steps: [web(nginx()), service('web', 'web')] },
  SelectorTooWide: {
    steps: [
      withMetadata(pod('server', { container: ports(8080) }), { labels: { app: 'web', tier: 'front' } }),
      web(),
      service('web', 'web'),
    ],
    edit: String.raw`s/^    app: web/&\n    tier: front/`,
  },
  'SelectorMatchesNothing but a pod without labels': {
    steps: [withMetadata(pod('web'), { labels: undefined }), service('web', 'web')],
  },
  'SelectorMatchesNothing that is similar': {
    steps: [web(), service('web', 'web', 80, { selector: { tier: 'front' } })],
    placeholders: { KEY: 'app', VALUE: 'web' },
  },
  'SelectorMatchesNothing in a budget': {
    steps: [web(), budget('wbe', { maxUnavailable: 1 })],
    edit: 's/app: wbe/app: web/',
  },
  DuplicatePortName: {
    steps: [web({ pod: { containers: [named('a', 80), named('b', 81)] } }), service('web', 'web', 'rpc')],
    edit: '/containerPort: 81/,+1s/rpc/other/',
  },
  EndpointPortName: { steps: manual, edit: 's/name: sql/name: pg/' },
  UnreadyPeers: {
    options,
    steps: [
      service('db', 'db', 80, { clusterIP: 'None' }),
      workload(
        'StatefulSet',
        'db',
        busybox('until nslookup db-0.db.shop.svc.cluster.local; do sleep 5; done; touch /up; seq 5; sleep 9999', {
          startupProbe: { exec: shell('cat /up'), failureThreshold: 99 },
        }),
        { serviceName: 'db' },
      ),
    ],
  },
  'IngressBlocked for all clients': {
    steps: [...api, web(), policy('closed', { ingress: [{ from: [{ podSelector: ofApp('wbe') }] }] })],
    edit: 's/wbe/web/',
  },
  'MissingService of an Ingress': { steps: [...site, ingress('frontend', 80)], placeholders: { NAME: 'api' } },
  'ServicePort of an Ingress, without any port': {
    steps: [...site, service('bare', 'api', 80, { clusterIP: 'None', ports: undefined }), ingress('bare', 80)],
    edit: String.raw`s/^spec:/&\n  ports: [{port: 80}]/`,
  },
  'MissingSecret of an Ingress': {
    steps: [...site, hasCertificate, ingress('api', 80, '/', { tls: [{ secretName: 'tls' }] })],
  },
  'MissingSecret with passwords': {
    steps: [
      ...site,
      inShell('echo ann:x > HTPASSWD_FILE'),
      ingress('api', 80),
      'annotate ingress api nginx.ingress.kubernetes.io/auth-secret=users',
    ],
  },
  'NoIngressController at all': {
    steps: [...api, ingress('api', 80, '/', { ingressClassName: 'nginx' })],
    placeholders: { CLASS: 'edge' },
    after: [ingressClass],
  },
  ApiUnavailable: { steps: [absentApi], ask: '-A' },

  // Questions
  EgressBlocked: {
    steps: [
      ...api,
      pod('web'),
      policy('out', { policyTypes: ['Egress'], egress: [{ ports: [{ port: 53, protocol: 'UDP' }] }] }),
    ],
    ask: toApi,
  },
  'ServicePort of a connection': {
    steps: [...api, pod('web')],
    ask: '--from=web --to=api:81',
    edit: 's/port: 80$/port: 81/',
  },
  'MissingService of a connection': { steps: [pod('web')], ask: toApi, after: api },
  'NoEndpoints of a connection': {
    steps: [pod('web'), service('api', 'api', 80, { selector: undefined })],
    ask: toApi,
  },
  'NoEndpoints on the node of the client': {
    steps: [
      pod('web', { pod: { nodeName: 'node-0' } }),
      pod('api', { pod: { nodeName: 'node-1' } }),
      service('api', 'api', 80, { internalTrafficPolicy: 'Local' }),
    ],
    ask: toApi,
  },
  'NoEndpoints that are ready': {
    steps: [pod('web'), pod('api', { behaviour: { readyAfterMs: 60_000 } }), service('api', 'api')],
    ask: toApi,
  },
  NoBinding: { steps: [], ask: '--as=ann get pods/log' },
  RuleTooNarrow: {
    steps: ['create rolebinding ann --clusterrole=view --user=ann'],
    ask: '--as=ann delete deployments/web',
  },
  OtherNamespace: { steps: ['create rolebinding ann --clusterrole=view --user=ann'], ask: '--as=ann list pods -A' },
  MissingRole: {
    steps: ['create rolebinding ann --clusterrole=veiw --user=ann'],
    ask: '--as=ann get pods',
    edit: 's/veiw/view/',
  },
  WrongSubject: {
    steps: ['create rolebinding readers --clusterrole=view --user=anne'],
    ask: '--as=ann get pods',
    edit: 's/anne/ann/',
  },

  // Claims and deletion
  'Restarted for lack of memory': {
    steps: [
      web({ ...hungry, behaviour: { exit: { code: 137, reason: 'OOMKilled', afterMs: 3_600_000 } } }),
      passes('65m'),
    ],
  },
  'JobRefused by a policy': {
    steps: [
      ...fewRetries,
      passes('5s'),
      workload('CronJob', 'web', { container: shell('true') }),
      'patch cronjob web -p {"spec":{"jobTemplate":{"spec":{"backoffLimit":77}}}}',
    ],
    edit: 's/backoffLimit: 77/backoffLimit: 0/',
  },
  'MissingStorageClass without any class': {
    steps: ['delete storageclass local-path', claim('data', { storageClassName: 'absent' })],
    edit: 's/Name: absent/Name: manual/',
    after: [volume('disk', { storageClassName: 'manual' })],
  },
  'Crash of a static pod': { steps: [mirrors('exit 3')], after: ['delete pod web --force', mirrors('sleep 9999')] },
  'NoVolume with this name': {
    steps: [volume('disk', { storageClassName: 'manual' }), claim('data', { volumeName: 'dsik' })],
    edit: 's/dsik/disk/; s/local-path/manual/',
  },
  'MissingStorageClass in a claim template': {
    steps: [
      workload(
        'StatefulSet',
        'db',
        {},
        { replicas: 3, volumeClaimTemplates: [claim('data', { storageClassName: 'absent' })] },
      ),
    ],
  },
  'NoVolume without a default class': {
    steps: [
      'annotate storageclass local-path storageclass.kubernetes.io/is-default-class-',
      claim('data'),
      web(withClaim('data')),
    ],
  },
  'MissingClaim with an invalid name': { steps: [claim('data'), web(withClaim('My_Data'))], edit: 's/My_Data/data/' },
  'ClaimInUse by a pod': {
    steps: [claim('data'), pod('web', withClaim('data')), passes('10s'), 'delete pvc data --wait=false'],
    edit: '/- name: data/,+2d',
  },
  'ClaimInUse by a StatefulSet': {
    steps: [
      workload('StatefulSet', 'db', {}, { volumeClaimTemplates: [claim('data')] }),
      passes('10s'),
      'delete pvc data-db-0 --wait=false',
    ],
  },
  Finalizer: { steps: [held(pod('web')), 'delete pod web --wait=false'] },
  'Finalizer of a claim': { steps: [held(claim('data')), 'delete pvc data --wait=false'] },
  NamespaceStuck: {
    steps: [
      creates(object('v1', 'Namespace', 'old', { spec: { finalizers: ['example.com/clean-up'] } })),
      'delete namespace old --wait=false',
    ],
    ask: '-A',
    after: [
      inShell(
        'kubectl get namespace old -o json | grep -v clean-up | ' +
          'kubectl replace --raw /api/v1/namespaces/old/finalize -f -',
      ),
    ],
  },
  OverlappingBudgets: {
    steps: [
      web({}, { replicas: 2 }),
      ...['a', 'b'].map((name) => budget(name, { selector: ofApp('web'), minAvailable: 1 })),
      'cordon node-0 node-1',
    ],
  },
} satisfies FaultTable<Case>;
