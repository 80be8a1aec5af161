/** Valid objects for rules that depend on several fields, which the objects with all fields do not reach. */
import type { Json } from '../maximal.ts';

const container = { name: 'c', image: 'image' };
const containers = [container];
const selector = { matchLabels: { app: 'a' } };
const metadata = { labels: { app: 'a', tier: 'b' } };
const resources = { requests: { cpu: '1', memory: '1Gi' }, limits: { cpu: '2', memory: '2Gi' } };
const term = { topologyKey: 'zone', labelSelector: selector, matchLabelKeys: ['tier'], mismatchLabelKeys: ['other'] };
const inZone = { nodeSelectorTerms: [{ matchExpressions: [{ key: 'zone', operator: 'In', values: ['a'] }] }] };
const affinity = { nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: inZone } };
const windowsOptions = { gmsaCredentialSpecName: 'a', gmsaCredentialSpec: 'a', runAsUserName: 'domain\\user' };
const claimVolume = { name: 'v', persistentVolumeClaim: { claimName: 'a' } };
const withContainer = (fields: Json): Json => ({ containers: [{ ...container, ...fields }] });
const item = (path: string) => ({ name: 'a', items: [{ key: 'k', path }] });

export const otherPodSpecs: readonly Json[] = [
  { os: { name: 'windows' }, securityContext: {}, ...withContainer({ securityContext: { windowsOptions } }) },
  { os: { name: 'linux' }, securityContext: {}, ...withContainer({ securityContext: {} }) },
  {
    hostNetwork: true,
    securityContext: { windowsOptions: { hostProcess: true } },
    ...withContainer({ securityContext: { windowsOptions: { hostProcess: true } }, ports: [{ containerPort: 80 }] }),
  },
  { hostUsers: false, volumes: [claimVolume], ...withContainer({ securityContext: { procMount: 'Unmasked' } }) },
  { hostNetwork: true, hostIPC: true, containers, securityContext: { sysctls: [{ name: 'other', value: '1' }] } },
  { restartPolicy: 'Never', containers, initContainers: [{ name: 'init', image: 'image', restartPolicy: 'Always' }] },
  { containers, initContainers: [{ name: 'init', image: 'image' }], hostnameOverride: 'a.example.com' },
  { containers, schedulingGates: [{ name: 'example.com/gate' }], nodeSelector: { zone: 'a' }, affinity },
  { containers, schedulingGates: [{ name: 'example.com/gate' }] },
  withContainer({ resources: { limits: { 'hugepages-2Mi': '4Mi', memory: '1Gi' } } }),
  withContainer({ resources: { limits: { 'example.com/gpu': '1' } } }),
  {
    volumes: [claimVolume],
    ...withContainer({ volumeMounts: [{ name: 'v', mountPath: '/v', readOnly: true, recursiveReadOnly: 'Enabled' }] }),
  },
  {
    containers,
    volumes: [
      { name: 'p', projected: { sources: [{ secret: item('other') }, { configMap: item('file') }] } },
      {
        name: 'e',
        ephemeral: {
          volumeClaimTemplate: {
            spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } },
          },
        },
      },
      { name: 'v', persistentVolumeClaim: { claimName: 'compared-other' } },
    ],
  },
];

export const resizablePodSpecs: readonly Json[] = [
  withContainer({ resources, resizePolicy: [{ resourceName: 'cpu', restartPolicy: 'NotRequired' }] }),
  { containers, initContainers: [{ name: 'init', image: 'image', restartPolicy: 'Always', resources }] },
];

export const debuggedPodSpec: Json = {
  containers,
  volumes: [claimVolume],
  ephemeralContainers: [{ name: 'debug', image: 'image', volumeMounts: [{ name: 'v', mountPath: '/v' }] }],
};

const podAnnotations = {
  'controller.kubernetes.io/pod-deletion-cost': '1',
  'kubernetes.io/config.mirror': 'hash',
  'scheduler.alpha.kubernetes.io/tolerations': '[]',
  'seccomp.security.alpha.kubernetes.io/pod': 'runtime/default',
  'container.seccomp.security.alpha.kubernetes.io/c': 'localhost/profile',
  'container.apparmor.security.beta.kubernetes.io/c': 'runtime/default',
};
const annotatedPods = Object.entries(podAnnotations).map(([key, value]) => ({
  metadata: { annotations: { [key]: value } },
  spec: { nodeName: 'n1', securityContext: {}, ...withContainer({ securityContext: {} }) },
}));
const terminated = {
  name: 'c',
  image: 'i',
  imageID: 'i',
  ready: false,
  restartCount: 0,
  state: { terminated: { exitCode: 0 } },
};
const ports = [{ port: 80 }];
const job = (spec: Json, podSpec: Json = {}): Json => ({
  spec: { ...spec, template: { spec: { restartPolicy: 'Never', containers, ...podSpec } } },
});
const secret = (type: string, data: Json, annotations?: Json): Json => ({ metadata: { annotations }, type, data });
const claim = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '2Gi' } } };
const scaleTargetRef = { apiVersion: 'apps/v1', kind: 'Deployment', name: 'a' };
const time = '2024-01-01T00:00:00Z';

/** The keys are the apiVersion and the kind. */
export const otherObjects: Readonly<Record<string, readonly Json[]>> = {
  'v1 Pod': [
    ...annotatedPods,
    {
      metadata,
      spec: { containers, affinity: { podAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [term] } } },
    },
    {
      metadata: { labels: { other: 'a' } },
      spec: {
        containers,
        topologySpreadConstraints: [
          {
            maxSkew: 1,
            topologyKey: 'zone',
            whenUnsatisfiable: 'DoNotSchedule',
            labelSelector: { matchLabels: { other: 'a' } },
            matchLabelKeys: ['tier'],
          },
        ],
      },
    },
    { spec: { restartPolicy: 'Never', nodeName: 'n1', containers }, status: { containerStatuses: [terminated] } },
  ],
  'v1 PodTemplate': annotatedPods.map((template) => ({ template })),
  'v1 Service': [
    { spec: { ports }, status: { loadBalancer: {} } },
    { spec: { type: 'ExternalName', externalName: 'a.example.com' } },
    { spec: { clusterIP: 'None', selector: { app: 'a' } } },
    { spec: { clusterIP: 'None' } },
    {
      spec: {
        type: 'NodePort',
        ports: [
          { name: 'a', port: 80, nodePort: 31_000 },
          { name: 'b', port: 81 },
        ],
      },
    },
    {
      metadata: { annotations: { 'service.beta.kubernetes.io/load-balancer-source-ranges': '10.0.0.0/8' } },
      spec: { type: 'LoadBalancer', allocateLoadBalancerNodePorts: false, ports },
    },
    {
      metadata: {
        annotations: {
          'service.kubernetes.io/topology-mode': 'Auto',
          'service.kubernetes.io/topology-aware-hints': 'Auto',
        },
      },
      spec: { ports },
    },
  ],
  'v1 Secret': [
    secret('kubernetes.io/dockerconfigjson', { '.dockerconfigjson': 'e30=' }),
    secret('kubernetes.io/dockercfg', { '.dockercfg': 'e30=' }),
    secret('kubernetes.io/basic-auth', { username: 'e30=' }),
    secret('kubernetes.io/ssh-auth', { 'ssh-privatekey': 'e30=' }),
    secret('kubernetes.io/tls', { 'tls.crt': 'e30=', 'tls.key': 'e30=' }),
    secret('kubernetes.io/service-account-token', {}, { 'kubernetes.io/service-account.name': 'a' }),
  ],
  'v1 Event': [{ involvedObject: { namespace: 'default' } }, { involvedObject: {}, reason: 'a' }],
  'events.k8s.io/v1 Event': [
    {
      eventTime: '2024-01-01T00:00:00.000000Z',
      reportingController: 'a',
      reportingInstance: 'a',
      action: 'a',
      reason: 'a',
      type: 'Normal',
    },
  ],
  'v1 Node': [
    { metadata: { annotations: { 'scheduler.alpha.kubernetes.io/taints': '[]' } }, spec: {}, status: {} },
    { metadata: { annotations: { 'scheduler.alpha.kubernetes.io/preferAvoidPods': '{}' } } },
  ],
  'v1 PersistentVolumeClaim': [
    {
      spec: { ...claim, volumeName: 'v', volumeAttributesClassName: 'a' },
      status: { phase: 'Bound', capacity: { storage: '1Gi' } },
    },
    { spec: { ...claim, dataSource: { kind: 'PersistentVolumeClaim', name: 'a' } } },
    { spec: { ...claim, dataSourceRef: { apiGroup: 'example.com', kind: 'Source', name: 'a' } } },
  ],
  'v1 LimitRange': [
    {
      spec: {
        limits: [
          { type: 'Pod', max: { cpu: '2' } },
          { type: 'PersistentVolumeClaim', min: { storage: '1Gi' } },
        ],
      },
    },
  ],
  'batch/v1 Job': [
    job({}),
    job({ suspend: true }, { nodeSelector: { zone: 'a' }, affinity }),
    {
      ...job({}),
      status: {
        startTime: time,
        completionTime: time,
        succeeded: 1,
        conditions: ['SuccessCriteriaMet', 'Complete'].map((type) => ({ type, status: 'True' })),
      },
    },
  ],
  'autoscaling/v2 HorizontalPodAutoscaler': [
    {
      spec: {
        scaleTargetRef,
        maxReplicas: 2,
        metrics: [
          { type: 'Resource', resource: { name: 'cpu', target: { type: 'Utilization', averageUtilization: 50 } } },
        ],
      },
    },
  ],
  'discovery.k8s.io/v1 EndpointSlice': [
    { addressType: 'IPv6', endpoints: [{ addresses: ['fd00::2'] }] },
    { addressType: 'FQDN', endpoints: [{ addresses: ['a.example.com'] }] },
  ],
  'networking.k8s.io/v1 IngressClass': [
    { spec: { controller: 'example.com/a', parameters: { kind: 'A', name: 'a', scope: 'Namespace', namespace: 'a' } } },
  ],
  'rbac.authorization.k8s.io/v1 RoleBinding': [
    {
      roleRef: { kind: 'Role', name: 'a' },
      subjects: [
        { kind: 'ServiceAccount', name: 'a' },
        { kind: 'User', name: 'a' },
      ],
    },
  ],
  'authorization.k8s.io/v1 SubjectAccessReview': [
    { spec: { user: 'a', nonResourceAttributes: { path: '/a', verb: 'get' } } },
  ],
};
