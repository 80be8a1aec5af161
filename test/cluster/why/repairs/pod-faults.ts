// Faults of a pod template. The soak repairs each in every kind of workload.
import {
  claim,
  container,
  object,
  pod,
  policy,
  serves,
  service,
  shell,
  withClaim,
  withNodeAffinity,
  withPodAffinity,
  withVolume,
  workload,
  type Manifest,
  type PodParts,
} from '../objects.ts';
import { busybox } from '../collected/parts.ts';
import type { ClusterOptions } from '@wherry/standalone';
import { privateRegistry, type FaultTable } from './steps.ts';

export interface PodFault extends PodParts {
  /** Objects and command lines that come before the workload. */
  readonly before?: readonly (Manifest | string)[];
  /** The script for sed that stands in for the user, if the repair asks for an edit. */
  readonly edit?: string;
  /** Kinds that cannot have the fault. */
  readonly except?: RegExp;
  readonly options?: ClusterOptions;
}

export const settings = 'create configmap settings --from-literal=colour=red';
export const key = (name: string) => ({
  env: [{ name: 'A', valueFrom: { configMapKeyRef: { name: 'settings', key: name } } }],
});
const pulls = (error: string, imagePullPolicy = 'Always') => ({
  container: { image: 'bad:1', imagePullPolicy },
  behaviour: { images: { 'bad:1': { pull: { error } } } },
});
const calls = (value: string) => ({ env: [{ name: 'API', value }] });
export const api = [pod('api'), service('api', 'api')];
const hostPort = { ports: [{ containerPort: 80, hostPort: 7001 }] };
/** The apiserver refuses such a pod, so no object is left to examine. */
const refused = { except: /^Pod$/ };

export const podFaults = {
  Crash: { container: shell('exit 3'), edit: 's/exit 3/sleep 9999/' },
  'Crash without a variable': {
    behaviour: { withoutEnv: { STAGE: { exit: { code: 1 }, log: ['STAGE is not set'] } } },
  },
  EndsAtOnce: { container: shell('exit 0'), edit: 's/exit 0/sleep 9999/', except: /Job/ },
  StartError: {
    container: { image: 'bad:1' },
    behaviour: { images: { 'bad:1': { exit: { code: 128, reason: 'StartError' } } } },
    edit: 's/image: bad/image: good/',
  },
  OutOfMemory: { container: { resources: { limits: { memory: '16Mi' } } }, behaviour: { memory: '20Mi' } },
  InvalidImageName: { container: { image: 'A:1:2' } },
  ImageNotFound: pulls('not found'),
  ImageNotOnNode: pulls('not found', 'Never'),
  RegistryUnreachable: pulls('no such host'),
  ImagePull: pulls('no match for platform in manifest'),
  RegistryLogin: { container: { image: 'private:1', imagePullPolicy: 'Always' }, options: privateRegistry('registry') },
  'Crash of a postStart hook': {
    ...busybox('sleep 9999', { lifecycle: { postStart: { exec: { command: ['false'] } } } }),
    options: { programs: true },
    edit: 's/"false"/"true"/',
  },
  RunsAsRoot: {
    container: { securityContext: { runAsNonRoot: true, runAsUser: 0 } },
  },
  ProbePort: {
    container: { ...serves, readinessProbe: { httpGet: { port: 81 } } },
    behaviour: { listen: [8080], exit: { code: 0, afterMs: 1e9 } },
  },
  'ProbePort with an unknown name': {
    container: { ...serves, livenessProbe: { httpGet: { port: 'www' } } },
    behaviour: { exit: { code: 0, afterMs: 1e9 } },
  },
  'ProbeFails without its program': {
    ...busybox('sleep 9999', { startupProbe: { exec: { command: ['chek'] } } }),
    options: { programs: true },
    edit: 's/chek/date/',
  },
  ProbeFails: { container: { readinessProbe: { exec: { command: ['false'] } } }, edit: 's/"false"/"true"/' },
  NotReady: {
    pod: { initContainers: [container('first', shell('echo cannot connect; sleep 7777'))] },
    edit: 's/7777/0/',
  },
  MissingSecret: withVolume({ secret: { secretName: 'login' } }),
  'MissingConfigMap by a typing error': { ...withVolume({ configMap: { name: 'setings' } }), before: [settings] },
  MissingKey: { container: key('size'), before: [settings] },
  'MissingKey by a typing error': { container: key('color'), before: [settings] },
  MissingClaim: { ...withClaim('data'), before: ['delete node node-1'] },
  'MissingClaim by a typing error': { ...withClaim('dtaa'), before: ['delete node node-1', claim('data')] },
  MissingStorageClass: {
    ...withClaim('data'),
    before: ['delete node node-1', claim('data', { storageClassName: 'absent' })],
  },
  NodeSelector: { pod: { nodeSelector: { disk: 'ssd' } } },
  'NodeSelector by a typing error': { pod: { nodeSelector: { 'kubernetes.io/os': 'linus' } } },
  NodeAffinity: { ...withNodeAffinity('kubernetes.io/os', 'In', 'plan9') },
  PodAffinity: { ...withPodAffinity('podAffinity', 'absent', 'kubernetes.io/os'), before: api, edit: 's/absent/api/' },
  PodAntiAffinity: {
    ...withPodAffinity('podAntiAffinity', 'api', 'kubernetes.io/os'),
    before: api,
  },
  TopologySpread: {
    pod: { topologySpreadConstraints: [{ maxSkew: 1, topologyKey: 'rack', whenUnsatisfiable: 'DoNotSchedule' }] },
  },
  HostPort: {
    container: hostPort,
    before: [workload('DaemonSet', 'other', { container: hostPort })],
    edit: 's/Port: 7001/Port: 7002/',
  },
  Taint: { before: ['taint nodes --all team=ml:NoSchedule'] },
  Cordoned: { before: ['cordon node-0 node-1'], except: /DaemonSet/ },
  InsufficientResources: { container: { resources: { requests: { cpu: '640' } } } },
  SchedulingGate: { pod: { schedulingGates: [{ name: 'example.com/wait' }] } },
  NoScheduler: { pod: { schedulerName: 'mine' } },
  MissingNode: { pod: { nodeName: 'absent' }, except: /DaemonSet/ },
  QuotaExceeded: { ...refused, before: ['create quota team --hard=pods=0'] },
  QuotaNeedsResources: { ...refused, before: ['create quota team --hard=limits.cpu=90m'] },
  MissingServiceAccount: { ...refused, pod: { serviceAccountName: 'robot' } },
  PodSecurity: {
    ...refused,
    pod: { hostPID: true },
    before: ['label namespace shop pod-security.kubernetes.io/enforce=baseline'],
  },
  PodRefused: { ...refused, pod: { priorityClassName: 'absent' } },
  LimitRange: {
    ...refused,
    container: { resources: { limits: { memory: '1Gi' } } },
    before: [
      object('v1', 'LimitRange', 'small', { spec: { limits: [{ type: 'Container', max: { memory: '64Mi' } }] } }),
    ],
  },
  MissingService: { container: calls('http://apj'), before: api },
  ServicePort: { container: calls('http://api:8080'), before: api },
  DnsPolicy: { container: calls('http://api'), pod: { dnsPolicy: 'Default' }, before: api },
  IngressBlocked: {
    container: calls('http://api'),
    before: [...api, policy('closed', { ingress: [{ from: [{ ipBlock: { cidr: '192.0.2.0/24' } }] }] })],
  },
  DnsBlocked: { before: [policy('closed', { policyTypes: ['Egress'] })] },
} satisfies FaultTable<PodFault>;
