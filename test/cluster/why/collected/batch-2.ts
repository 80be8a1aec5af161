// The faults of SREGym/SREGym whose cause is in the objects of Kubernetes.
import {
  claim,
  container,
  object,
  ofApp,
  pod,
  policy,
  service,
  shell,
  sleeps,
  volume,
  withClaim,
  withPodAffinity,
  withVolume,
  workload,
} from '../objects.ts';
import { web } from '../set-ups/set-up.ts';
import {
  app,
  autoscaler,
  crashes,
  env,
  forbidden,
  ingress,
  ingressClass,
  initWaits,
  onNode,
  ports,
  pullFails,
  server,
  webhook,
  type Collected,
} from './parts.ts';

export const batch2: readonly Collected[] = [
  { name: 'a webhook without a server', cause: /guard.example.com/, steps: [webhook, web()] },
  { name: 'a selector for an unknown node', cause: /hostname=spare/, steps: [web({ pod: onNode('spare') })] },
  {
    name: 'a file that lacks a setting',
    cause: /storeAddress/,
    steps: [app({}, { log: ['error: storeAddress is empty'] })],
  },
  {
    name: 'a CPU limit that throttles',
    cause: /CPU limit/,
    steps: [app({ resources: { limits: { cpu: '20m' } } }, { cpu: '1' })],
  },
  {
    name: 'a helper that keeps a Job running',
    cause: /helper/,
    steps: [
      workload('CronJob', 'pack', {
        pod: { containers: [container('app', shell('true')), container('helper', sleeps)] },
      }),
    ],
  },
  {
    name: 'too little shared memory',
    cause: /dev\/shm/,
    steps: [crashes(1, '/dev/shm/block: No space left on device')],
  },
  {
    name: 'one claim for replicas that avoid each other',
    cause: /ReadWriteOnce/,
    steps: [
      claim('data'),
      web({ pod: { ...withClaim('data').pod, ...withPodAffinity('podAntiAffinity', 'web').pod } }, { replicas: 2 }),
    ],
  },
  {
    name: 'a variable that is set twice',
    cause: /MODE/,
    steps: [
      app(env('MODE', 'a')),
      'patch deployment/web --type=json -p ' +
        '[{"op":"add","path":"/spec/template/spec/containers/0/env/-","value":{"name":"MODE","value":"b"}}]',
    ],
  },
  {
    name: 'too few local ports',
    cause: /ip_local_port_range/,
    steps: [
      web({
        pod: { securityContext: { sysctls: [{ name: 'net.ipv4.ip_local_port_range', value: '40000 40002' }] } },
        behaviour: { log: ['connect: cannot assign requested address'] },
      }),
    ],
  },
  {
    name: 'a server that reports that it is not ready',
    cause: /readiness probe fails/,
    steps: [app({ readinessProbe: { grpc: { port: 8080 } } }, { ready: false })],
  },
  {
    name: 'an image that panics',
    cause: /panic: bad index/,
    steps: [crashes(2, 'panic: bad index', ...Array.from({ length: 12 }, (_, line) => `  main.go line ${line}`))],
  },
  {
    name: 'a ConfigMap that a finalizer holds',
    cause: /finalizer example.com/,
    steps: [
      object('v1', 'ConfigMap', 'held', {}, { finalizers: ['example.com/keep'] }),
      'delete configmap held --wait=false',
    ],
  },
  { name: 'an autoscaler without a request', cause: /no cpu request/, steps: [web(), autoscaler()] },
  {
    name: 'an image that was never pushed',
    cause: /does not exist/,
    steps: [pullFails('repository does not exist or may require a login')],
  },
  {
    name: 'a wrong port in a variable',
    cause: /8082.*only port 80/,
    steps: [...server('catalog'), app(env('CATALOG_ADDR', 'catalog:8082'))],
  },
  {
    name: 'an Ingress to an unintended Service',
    cause: /Ingress.*search/,
    steps: [...server('web'), ...server('search'), ingressClass, ingress('search', 80)],
  },
  {
    name: 'an init container that waits for a retired Service',
    cause: /no Service retired/,
    steps: [initWaits('until nslookup retired.shop.svc.cluster.local; do sleep 3; done')],
  },
  {
    name: 'a Service for local clients only',
    cause: /internalTrafficPolicy/,
    steps: [
      pod('api', { pod: onNode('node-0') }),
      service('api', 'api', 80, { internalTrafficPolicy: 'Local' }),
      web({ pod: onNode('node-1') }),
    ],
  },
  {
    name: 'a liveness probe on another port',
    cause: /liveness.*8080/,
    steps: [app({ ...ports(90), livenessProbe: { httpGet: { port: 8080 } } }, { listen: [90] })],
  },
  {
    name: 'a liveness probe without patience',
    cause: /liveness probe/,
    steps: [
      app(
        { ...ports(90), livenessProbe: { tcpSocket: { port: 90 }, periodSeconds: 1, failureThreshold: 1 } },
        { listen: [] },
      ),
    ],
  },
  {
    name: 'a deleted ConfigMap',
    cause: /settings does not exist/,
    steps: [web(withVolume({ configMap: { name: 'settings' } }))],
  },
  {
    name: 'a removed variable that no log names',
    cause: /CART_ADDR/,
    steps: [
      app(env('CART_ADDR', '10.0.0.9:80'), {
        withoutEnv: { CART_ADDR: { log: ['Error: the target must be a string'] } },
      }),
      'set env deployment/web CART_ADDR-',
    ],
  },
  {
    name: 'a deleted Service',
    cause: /no Service users/,
    steps: [workload('Deployment', 'users'), app({}, { log: ['Could not resolve host: users'] })],
  },
  {
    name: 'a quota that requires memory',
    cause: /requires.*memory/,
    steps: ['create quota team --hard=memory=1Gi', web()],
  },
  {
    name: 'an isolated server',
    cause: /NetworkPolicy alone/,
    steps: [...server('pay'), policy('alone', { podSelector: ofApp('pay'), policyTypes: ['Ingress', 'Egress'] })],
  },
  {
    name: 'a lowered memory limit',
    cause: /limit of 8Mi/,
    steps: [app({}, { memory: '50Mi' }), 'set resources deployment/web --limits=memory=8Mi'],
  },
  {
    name: 'a claim template with an unknown class',
    cause: /absent does not exist/,
    steps: [
      workload('StatefulSet', 'db', {}, { volumeClaimTemplates: [claim('data', { storageClassName: 'absent' })] }),
    ],
  },
  {
    name: 'a volume on another node',
    cause: /disk.*node-0/,
    steps: [
      volume('disk', {
        nodeAffinity: {
          required: {
            nodeSelectorTerms: [
              { matchExpressions: [{ key: 'kubernetes.io/hostname', operator: 'In', values: ['node-0'] }] },
            ],
          },
        },
      }),
      claim('data', { storageClassName: '' }),
      web({ pod: { ...withClaim('data').pod, ...onNode('node-1') } }),
    ],
  },
  {
    name: 'more replicas than nodes',
    cause: /anti-affinity.*app=web/,
    steps: [web(withPodAffinity('podAntiAffinity', 'web'), { replicas: 3 })],
  },
  {
    name: 'preemption by a default priority',
    cause: /priority/i,
    steps: [
      'delete node node-1',
      app({ resources: { requests: { cpu: '20' } } }),
      'create priorityclass usual --value=10 --global-default',
      'create priorityclass batch --value=99',
      pod('batch', { pod: { priorityClassName: 'batch' }, container: { resources: { requests: { cpu: '20' } } } }),
    ],
  },
  {
    name: 'a namespace that became restricted',
    cause: /Pod Security/,
    steps: [
      web(),
      'label namespace shop pod-security.kubernetes.io/enforce=restricted',
      'delete pods --all --wait=false',
    ],
  },
  { name: 'a renamed claim', cause: /data-old does not exist/, steps: [claim('data'), web(withClaim('data-old'))] },
  {
    name: 'an init container without a permission',
    cause: /RBAC.*configmaps/,
    steps: [
      web({
        pod: { initContainers: [container('load')] },
        behaviour: { containers: { load: { exit: { code: 1 }, log: [forbidden('configmaps')] } } },
      }),
    ],
  },
  {
    name: 'a readiness probe on another port',
    cause: /readiness.*8080/,
    steps: [app({ ...ports(90), readinessProbe: { httpGet: { port: 8080 } } }, { listen: [90] })],
  },
  {
    name: 'an update with a huge request',
    cause: /500Gi memory/,
    steps: [web(), 'set resources deployment/web --requests=memory=500Gi'],
  },
  {
    name: 'an update that stops all and then hangs',
    cause: /maxUnavailable/,
    steps: [
      web(
        { pod: { initContainers: [container('hang', sleeps)] } },
        { replicas: 3, strategy: { rollingUpdate: { maxUnavailable: '100%', maxSurge: 0 } } },
      ),
    ],
  },
  {
    name: 'a server that was scaled down',
    cause: /0 replicas/,
    steps: [...server('users'), 'scale deployment/users --replicas=0'],
  },
  {
    name: 'a Secret that changed after the start',
    cause: /Secret login/,
    steps: [
      'create secret generic login --from-literal=A=1',
      app({ envFrom: [{ secretRef: { name: 'login' } }] }, { log: ['authentication failed'] }),
      'get pods',
      'patch secret login -p {"stringData":{"A":"2"}}',
    ],
  },
  {
    name: 'a host port of a DaemonSet',
    cause: /host port.*9200/,
    steps: [
      workload('DaemonSet', 'agent', { container: { ports: [{ containerPort: 1, hostPort: 9200 }] } }),
      app({ ports: [{ containerPort: 1, hostPort: 9200 }] }),
    ],
  },
  {
    name: 'a selector that matches another app too',
    cause: /also.*search/,
    steps: [...server('web'), pod('search'), 'label pod search app=web --overwrite'],
  },
  {
    name: 'two containers on one port',
    cause: /side.*in use/,
    steps: [
      web({
        pod: { containers: [container('app', sleeps), container('side', shell('echo bind: address in use; exit 1'))] },
      }),
    ],
  },
  {
    name: 'a toleration for another taint',
    cause: /taint closed/,
    steps: [
      'taint nodes --all closed=yes:NoSchedule',
      web({ pod: { tolerations: [{ key: 'other', operator: 'Exists' }] } }),
    ],
  },
  { name: 'a changed target port', cause: /9999/, steps: [app(ports(90)), service('web', 'web', 9999)] },
  {
    name: 'a database that is too new for its files',
    cause: /older format/,
    steps: [crashes(62, 'the files have an older format', 'shutting down')],
  },
  {
    name: 'the program of another server',
    cause: /maps/,
    steps: [
      app({ command: ['profiles'] }),
      'patch deployment/web -p {"spec":{"template":{"spec":{"containers":[{"name":"app","command":["maps"]}]}}}}',
    ],
  },
  {
    name: 'a DNS server outside the cluster',
    cause: /dnsPolicy/,
    steps: [
      ...server('api'),
      web({
        pod: { dnsPolicy: 'None', dnsConfig: { nameservers: ['192.0.2.1'] } },
        behaviour: { log: ['dial tcp: lookup api: no such host'] },
      }),
    ],
  },
  {
    name: 'a selector with one label too many',
    cause: /tier=x/,
    steps: [web(), service('web', 'web', 80, { selector: { app: 'web', tier: 'x' } })],
  },
];
