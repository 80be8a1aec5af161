// The faults of Manoj-engineer/k8squest and vellankikoti/troubleshoot-kubernetes-like-a-pro.
import {
  budget,
  claim,
  container,
  ofApp,
  pod,
  policy,
  service,
  shell,
  sleeps,
  volume,
  withClaim,
  withNodeAffinity,
  workload,
} from '../objects.ts';
import { web } from '../set-ups/set-up.ts';
import {
  app,
  crashes,
  env,
  forbidden,
  ingress,
  ingressClass,
  initWaits,
  noProgram,
  ports,
  pullFails,
  server,
  type Collected,
} from './parts.ts';

export const batch1: readonly Collected[] = [
  { name: 'a misspelled program', cause: /no program srever/, steps: [noProgram('srever')] },
  { name: 'no replicas', cause: /0 replicas/, steps: [web({}, { replicas: 0 })] },
  { name: 'an unknown tag', cause: /web:9 does not exist/, steps: [pullFails('manifest unknown')] },
  {
    name: 'a huge request',
    cause: /requests 900Gi memory/,
    steps: [app({ resources: { requests: { memory: '900Gi' } } })],
  },
  { name: 'the selector of another app', cause: /app=shop.*app=web/, steps: [web(), service('web', 'shop')] },
  { name: 'a wrong target port', cause: /8080.*only 80/, steps: [app(ports(80)), service('web', 'web')] },
  {
    name: 'a sidecar without its file',
    cause: /side.*no such file/,
    steps: [
      web({
        pod: { containers: [container('app', sleeps), container('side', shell('echo out.log: no such file; exit 1'))] },
      }),
    ],
  },
  {
    name: 'a password that only the log asks for',
    cause: /DB_PASSWORD/,
    steps: [crashes(1, 'Error: no password was given.', 'Set DB_PASSWORD to a value.', 'See the manual.')],
  },
  {
    name: 'an init container that waits for no Service',
    cause: /Service.*orders|orders.*Service/,
    steps: [initWaits('until nslookup orders; do sleep 2; done', 'waiting')],
  },
  {
    name: 'objects in another namespace',
    cause: /api\.default/,
    steps: ['create service clusterip api --tcp=80 -n default', app(env('API_URL', 'http://api'))],
  },
  {
    name: 'an update to an unknown image',
    cause: /web:2/,
    steps: [app({}, { images: { 'web:2': { pull: { error: 'not found' } } } }), 'set image deployment/web app=web:2'],
  },
  {
    name: 'a liveness probe that fails',
    cause: /liveness probe/,
    steps: [app({ livenessProbe: { exec: { command: ['false'] } } })],
  },
  {
    name: 'traffic before the start has ended',
    cause: /readiness/,
    steps: [
      app({ ...ports(8080), livenessProbe: { tcpSocket: { port: 8080 }, initialDelaySeconds: 30 } }),
      service('web', 'web'),
    ],
  },
  {
    name: 'an update that stops all replicas',
    cause: /maxUnavailable/,
    steps: [web({}, { replicas: 3, strategy: { rollingUpdate: { maxUnavailable: '100%', maxSurge: 0 } } })],
  },
  {
    name: 'a budget for all replicas',
    cause: /Budget web.*evict/,
    steps: [web({}, { replicas: 3 }), budget('web', { minAvailable: 3 })],
  },
  {
    name: 'a Service that still selects the old version',
    cause: /green/,
    steps: [...server('blue'), workload('Deployment', 'green')],
  },
  {
    name: 'a wrong name of a Service',
    cause: /Service.*store|store.*Service/,
    steps: [
      ...server('store-main'),
      app(shell('while true; do pg_isready -h store; sleep 5; done'), { log: ['store:5432 - no response'] }),
    ],
  },
  {
    name: 'an Ingress with an unintended path',
    cause: /\/v2/,
    steps: [...server('web'), ingressClass, ingress('web', 80, '/v2')],
  },
  {
    name: 'a policy for the wrong client',
    cause: /NetworkPolicy guard/,
    steps: [
      ...server('api'),
      app(shell('while true; do wget http://api; done')),
      policy('guard', { podSelector: ofApp('api'), ingress: [{ from: [{ podSelector: ofApp('tool') }] }] }),
    ],
  },
  {
    name: 'sessions without affinity',
    cause: /sessionAffinity/,
    steps: [app(ports(8080), {}, { replicas: 3 }), service('web', 'web')],
  },
  {
    name: 'a short name across namespaces',
    cause: /api\.default/,
    steps: [
      'create service clusterip api --tcp=80 -n default',
      app(shell('while true; do wget http://api; done'), { log: ["wget: bad address 'api'"] }),
    ],
  },
  {
    name: 'no controller for load balancers',
    cause: /no external address/,
    steps: [web(), service('web', 'web', 80, { type: 'LoadBalancer', loadBalancerClass: 'example.com/none' })],
  },
  {
    name: 'a StatefulSet whose Service has an address',
    cause: /headless/,
    steps: [workload('StatefulSet', 'db', {}, { serviceName: 'db', replicas: 2 }), service('db', 'db')],
  },
  {
    name: 'a small volume of another class',
    cause: /disk.*1Gi/,
    steps: [
      volume('disk', { storageClassName: 'slow' }),
      claim('data', { storageClassName: 'quick', resources: { requests: { storage: '4Gi' } } }),
    ],
  },
  { name: 'a volume at the wrong path', cause: /etc\/shop/, steps: [crashes(1, '/etc/shop/main.conf not found')] },
  {
    name: 'replicas with a claim for one node',
    cause: /ReadWriteOnce/,
    steps: [claim('data'), web(withClaim('data'), { replicas: 3 })],
  },
  {
    name: 'a StatefulSet with one claim for all',
    cause: /share.*data/,
    steps: [claim('data'), workload('StatefulSet', 'db', withClaim('data'), { replicas: 3 })],
  },
  { name: 'an unknown class', cause: /gold does not exist/, steps: [claim('data', { storageClassName: 'gold' })] },
  {
    name: 'a missing key',
    cause: /no key host/,
    steps: [
      'create configmap settings --from-literal=a=b',
      app({ env: [{ name: 'A', valueFrom: { configMapKeyRef: { name: 'settings', key: 'host' } } }] }),
    ],
  },
  {
    name: 'a volume that belongs to root',
    cause: /Permission denied/,
    steps: [crashes(1, "can't create /data/x: Permission denied")],
  },
  { name: 'an account without a role', cause: /RBAC.*list pods/, steps: [crashes(1, forbidden('pods'))] },
  {
    name: 'root although it is forbidden',
    cause: /not run as root/,
    steps: [app({ securityContext: { runAsNonRoot: true, runAsUser: 0 } })],
  },
  {
    name: 'a request above the quota',
    cause: /ResourceQuota team/,
    steps: ['create quota team --hard=requests.cpu=1', app({ resources: { requests: { cpu: '3' } } })],
  },
  {
    name: 'a policy that denies everything',
    cause: /NetworkPolicy closed/,
    steps: [...server('db'), web(), policy('closed', { policyTypes: ['Ingress', 'Egress'] })],
  },
  { name: 'affinity to an unknown label', cause: /card/, steps: [web(withNodeAffinity('card', 'In', 'large'))] },
  { name: 'taints on all nodes', cause: /taint team=ml/, steps: ['taint nodes --all team=ml:NoSchedule', web()] },
  {
    name: 'a budget above the replicas',
    cause: /Budget web.*3/,
    steps: [web({}, { replicas: 2 }), budget('web', { minAvailable: 3 })],
  },
  {
    name: 'a restricted namespace',
    cause: /Pod Security/,
    steps: ['label namespace shop pod-security.kubernetes.io/enforce=restricted', web()],
  },
  {
    name: 'nodes that other pods fill',
    cause: /20 cpu.*free/,
    steps: [app({ resources: { requests: { cpu: '20' } } }, {}, { replicas: 3 })],
  },
  { name: 'an exit without a log', cause: /code 1/, steps: [crashes(1)] },
  { name: 'a private image', cause: /login/, steps: [pullFails('pull access denied')] },
  {
    name: 'an Ingress without its Service',
    cause: /web, which does not exist/,
    steps: [ingressClass, ingress('web', 80)],
  },
  {
    name: 'a liveness probe without a server',
    cause: /liveness.*8080/,
    steps: [pod('p', { container: { livenessProbe: { httpGet: { port: 8080 } } } })],
  },
  {
    name: 'a readiness probe without a server',
    cause: /readiness.*8080/,
    steps: [pod('p', { container: { readinessProbe: { httpGet: { port: 8080 } } } })],
  },
  {
    name: 'affinity to an unknown node',
    cause: /hostname.*elsewhere/,
    steps: [pod('p', withNodeAffinity('kubernetes.io/hostname', 'In', 'elsewhere'))],
  },
  {
    name: 'too little memory',
    cause: /limit of 64Mi/,
    steps: [app({ resources: { limits: { memory: '64Mi' } } }, { memory: '90Mi' })],
  },
  { name: 'a budget above a single pod', cause: /Budget p.*2/, steps: [pod('p'), budget('p', { minAvailable: 2 })] },
  { name: 'an image without a lasting command', cause: /keep running/, steps: [crashes(0)] },
  { name: 'a tool that the image lacks', cause: /curl: not found/, steps: [crashes(127, 'sh: curl: not found')] },
];
