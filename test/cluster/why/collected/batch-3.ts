// The faults of robusta-dev/holmesgpt (cases 1 to 99) and Mfariyaj/k8s-troubleshooting-labs (labs 1 to 17).
import {
  budget,
  claim,
  container,
  job,
  ofApp,
  pod,
  policy,
  service,
  shell,
  withClaim,
  withNodeAffinity,
  withPodAffinity,
  withVolume,
  workload,
} from '../objects.ts';
import { web } from '../set-ups/set-up.ts';
import {
  app,
  autoscaler,
  crashes,
  forbidden,
  ingress,
  initWaits,
  ports,
  pullFails,
  server,
  webhook,
  type Collected,
} from './parts.ts';

export const batch3: readonly Collected[] = [
  {
    name: 'a pod that outgrows its limit',
    cause: /more memory/,
    steps: [pod('p', { container: { resources: { limits: { memory: '30Mi' } } }, behaviour: { memory: '1Gi' } })],
  },
  { name: 'an undefined variable', cause: /REGION/, steps: [crashes(0, 'the variable REGION is undefined')] },
  {
    name: 'a repository that is not public',
    cause: /web:9.*login/,
    steps: [pullFails('insufficient_scope: access denied')],
  },
  {
    name: 'a misspelled command in an init container',
    cause: /crul/,
    steps: [web({ pod: { initContainers: [container('get', shell('echo sh: crul: not found; exit 127'))] } })],
  },
  {
    name: 'a Job without its database',
    cause: /ledger:4000/,
    steps: [
      job(
        'check',
        { behaviour: { exit: { code: 1 }, log: ['no connection to ledger:4000', 'giving up'] } },
        { backoffLimit: 1 },
      ),
    ],
  },
  {
    name: 'a label that no node has',
    cause: /pool=import/,
    steps: [pod('p', { pod: { nodeSelector: { pool: 'import' } } })],
  },
  {
    name: 'a device that no node has',
    cause: /example.com\/gpu/,
    steps: [app({ resources: { limits: { 'example.com/gpu': '1' } } })],
  },
  {
    name: 'a readiness command that fails',
    cause: /readiness probe/,
    steps: [pod('p', { container: { readinessProbe: { exec: { command: ['false'] } } } })],
  },
  {
    name: 'a Job with an unknown host',
    cause: /nowhere.example/,
    steps: [job('get', { behaviour: { exit: { code: 6 }, log: ['Could not resolve host: nowhere.example'] } })],
  },
  {
    name: 'a misspelled host in a running server',
    cause: /picturs/,
    steps: [...server('pictures'), app({}, { log: ["Failed to resolve 'picturs'", 'GET / 500'] })],
  },
  {
    name: 'a class with a wrong version',
    cause: /local-path-2 does not/,
    steps: [claim('data', { storageClassName: 'local-path-2' }), web(withClaim('data'))],
  },
  {
    name: 'an unknown class of an Ingress',
    cause: /edge does not exist/,
    steps: [...server('web'), ingress('web', 80)],
  },
  {
    name: 'no egress at all',
    cause: /closed blocks DNS/,
    steps: [web(), policy('closed', { policyTypes: ['Egress'] })],
  },
  {
    name: 'a selector with the next version',
    cause: /version=2.*version=1/,
    steps: [pod('p'), 'label pod p version=1', service('p', 'p', 80, { selector: { app: 'p', version: '2' } })],
  },
  {
    name: 'a liveness probe beside the server',
    cause: /8080.*80/,
    steps: [app({ ...ports(80), livenessProbe: { httpGet: { port: 8080 } } }, { listen: [80] })],
  },
  {
    name: 'a quota that requires a CPU limit',
    cause: /requires limits.cpu/,
    steps: ['create quota team --hard=limits.cpu=2', web()],
  },
  {
    name: 'a quota for two of three replicas',
    cause: /allows 200m/,
    steps: [
      'create quota team --hard=cpu=200m',
      app({ resources: { requests: { cpu: '100m' } } }, {}, { replicas: 3 }),
    ],
  },
  {
    name: 'a volume without its ConfigMap',
    cause: /files does not exist/,
    steps: [web(withVolume({ configMap: { name: 'files' } }))],
  },
  {
    name: 'a database with an unknown class',
    cause: /flash does not exist/,
    steps: [
      workload('StatefulSet', 'db', {}, { volumeClaimTemplates: [claim('data', { storageClassName: 'flash' })] }),
    ],
  },
  {
    name: 'a role without the verb list',
    cause: /list.*pods/,
    steps: [
      'create role reader --verb=get --resource=pods',
      'create rolebinding reader --role=reader --serviceaccount=shop:default',
      app({}, { log: [forbidden('pods')] }),
    ],
  },
  {
    name: 'five replicas that avoid each other',
    cause: /anti-affinity/,
    steps: [web(withPodAffinity('podAntiAffinity', 'web'), { replicas: 5 })],
  },
  {
    name: 'a password without its Secret',
    cause: /Secret db does not exist/,
    steps: [app({ env: [{ name: 'A', valueFrom: { secretKeyRef: { name: 'db', key: 'a' } } }] })],
  },
  {
    name: 'a policy that admits only the servers',
    cause: /NetworkPolicy inner/,
    steps: [
      ...server('api'),
      app(shell('while true; do wget -T 5 http://api:80; done'), { log: ['download timed out'] }),
      policy('inner', { podSelector: ofApp('api'), ingress: [{ from: [{ podSelector: ofApp('api') }] }] }),
    ],
  },
  {
    name: 'an autoscaler for pods with only a memory request',
    cause: /no cpu request/,
    steps: [app({ resources: { requests: { memory: '8Mi' } } }), autoscaler()],
  },
  {
    name: 'a Secret that exists but is not mounted',
    cause: /Secret.*web-keys/,
    steps: ['create secret generic web-keys --from-literal=a=b', crashes(1, 'the settings are incomplete')],
  },
  { name: 'a capital letter in a command', cause: /Server: not found/, steps: [crashes(127, 'sh: Server: not found')] },
  { name: 'a tag that was never built', cause: /does not exist/, steps: [pullFails('not found')] },
  {
    name: 'too much of both resources',
    cause: /requests 64 cpu/,
    steps: [app({ resources: { requests: { cpu: '64', memory: '512Gi' } } })],
  },
  {
    name: 'a selector with another key',
    cause: /name=web.*app=web/,
    steps: [web(), service('web', 'web', 80, { selector: { name: 'web' } })],
  },
  {
    name: 'two volumes with wrong names',
    cause: /^(?=[^]*web-settings)[^]*extras/,
    steps: [
      'create configmap web',
      web({
        pod: { volumes: ['web-settings', 'extras'].map((name) => ({ name, configMap: { name } })) },
        container: { volumeMounts: ['web-settings', 'extras'].map((name) => ({ name, mountPath: `/${name}` })) },
      }),
    ],
  },
  {
    name: 'three variables without their Secret',
    cause: /Secret db does not/,
    steps: [
      app({ env: ['a', 'b', 'c'].map((key) => ({ name: key, valueFrom: { secretKeyRef: { name: 'db', key } } })) }),
    ],
  },
  {
    name: 'two probes on a wrong port',
    cause: /probe uses port 8080/,
    steps: [
      app(
        { ...ports(80), livenessProbe: { httpGet: { port: 8080 } }, readinessProbe: { httpGet: { port: 8080 } } },
        { listen: [80] },
      ),
    ],
  },
  {
    name: 'a class of another cloud',
    cause: /premium does not/,
    steps: [claim('data', { storageClassName: 'premium' }), pod('p', withClaim('data'))],
  },
  {
    name: 'an exception for monitoring only',
    cause: /only from pods with app=monitor/,
    steps: [
      ...server('api'),
      web(),
      policy('closed', { policyTypes: ['Ingress', 'Egress'] }),
      policy('open', { podSelector: ofApp('api'), ingress: [{ from: [{ podSelector: ofApp('monitor') }] }] }),
    ],
  },
  {
    name: 'a binding for another account',
    cause: /RoleBinding reader/,
    steps: [
      'create role reader --verb=get --resource=configmaps',
      'create rolebinding reader --role=reader --serviceaccount=shop:other',
      app({}, { log: [forbidden('pods')] }),
    ],
  },
  {
    name: 'an init container without its database',
    cause: /no Service store/,
    steps: [initWaits('until nslookup store.shop.svc.cluster.local; do echo waiting; done', 'waiting')],
  },
  {
    name: 'affinity to one of two devices',
    cause: /card=a or b/,
    steps: [web(withNodeAffinity('example.com/card', 'In', 'a', 'b'))],
  },
  {
    name: 'a metric that nobody serves',
    cause: /orders/,
    steps: [
      web(),
      autoscaler({
        metrics: [
          { type: 'Pods', pods: { metric: { name: 'orders' }, target: { type: 'AverageValue', averageValue: '5' } } },
        ],
      }),
    ],
  },
  {
    name: 'an outside DNS server with the right domain',
    cause: /dnsPolicy/,
    steps: [
      ...server('users'),
      web({
        container: shell('while true; do curl http://users; done'),
        pod: { dnsPolicy: 'None', dnsConfig: { nameservers: ['192.0.2.1'], searches: ['shop.svc.cluster.local'] } },
        behaviour: { log: ['Could not resolve host: users'] },
      }),
    ],
  },
  {
    name: 'an update with a wrong probe',
    cause: /port 9090/,
    steps: [
      app(ports(80), { listen: [80] }),
      'patch deployment/web -p ' +
        '{"spec":{"template":{"spec":{"containers":[{"name":"app","readinessProbe":{"httpGet":{"port":9090}}}]}}}}',
    ],
  },
  {
    name: 'a webhook whose Service is missing',
    cause: /default\/guard does not/,
    steps: [webhook, workload('StatefulSet', 'db')],
  },
  {
    name: 'a budget without unavailable pods',
    cause: /allows no eviction/,
    steps: [web({}, { replicas: 2 }), budget('web', { maxUnavailable: 0 })],
  },
];
