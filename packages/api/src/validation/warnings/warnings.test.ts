import { expect, test } from 'vitest';
import type { KubeObject } from '@wherry/apimachinery';
import { warningsAbout } from './warnings.ts';

const about = (kind: string, object: object, old?: object): string[] => {
  const [group, name] = kind.includes('/') ? kind.split('/') : ['', kind];
  const named = (value: object) => ({ metadata: { name: 'a' }, ...value }) as KubeObject;
  return warningsAbout({ group: group ?? '', kind: name ?? '' }, named(object), old && named(old));
};
const pod = (spec: object, annotations: Record<string, string> = {}): string[] =>
  about('Pod', { metadata: { name: 'a', annotations }, spec: { containers: [], ...spec } });
const container = (fields: object) => ({ containers: [{ name: 'c', image: 'i', ...fields }] });

test.each<[string, string[], string[]]>([
  [
    'old node labels',
    pod({
      nodeSelector: { 'beta.kubernetes.io/os': 'linux', disk: 'ssd' },
      topologySpreadConstraints: [{ topologyKey: 'failure-domain.beta.kubernetes.io/zone', labelSelector: {} }],
    }),
    [
      'spec.nodeSelector[beta.kubernetes.io/os]: deprecated since v1.14; use "kubernetes.io/os" instead',
      'spec.topologySpreadConstraints[0].topologyKey: failure-domain.beta.kubernetes.io/zone is deprecated since v1.17; use "topology.kubernetes.io/zone" instead',
    ],
  ],
  [
    'a variable that hides another one, unless it uses its value',
    pod(
      container({
        env: [
          { name: 'A', value: '1' },
          { name: 'A', value: '$(A)2' },
          { name: 'A', value: '3' },
        ],
      }),
    ),
    ['spec.containers[0].env[2]: hides previous definition of "A", which may be dropped when using apply'],
  ],
  [
    'ports that are defined twice',
    pod(
      container({ ports: [{ containerPort: 80, name: 'a' }, { containerPort: 80 }, { containerPort: 81, name: 'a' }] }),
    ),
    [
      'spec.containers[0].ports[1]: duplicate port definition with spec.containers[0].ports[0]',
      'spec.containers[0].ports[2]: duplicate port name "a" with spec.containers[0].ports[0], services and probes that select ports by name will use spec.containers[0].ports[0]',
    ],
  ],
  [
    'parts of a byte',
    pod(container({ resources: { limits: { memory: '500m', cpu: '500m' } } })),
    ['spec.containers[0].resources.limits[memory]: fractional byte value "500m" is invalid, must be an integer'],
  ],
  [
    'removed volume types',
    pod({
      volumes: [
        { name: 'v', cephfs: { monitors: [] } },
        { name: 'w', emptyDir: {} },
      ],
    }),
    [
      'spec.volumes[*].cephfs: Wherry cannot mount this type of volume, so pods that use it do not start',
      'spec.volumes[0].cephfs: deprecated in v1.28, non-functional in v1.31+',
    ],
  ],
  [
    'annotations without effect',
    pod({}, { 'scheduler.alpha.kubernetes.io/critical-pod': '' }),
    [
      'metadata.annotations[scheduler.alpha.kubernetes.io/critical-pod]: non-functional in v1.16+; use the "priorityClassName" field instead',
    ],
  ],
  [
    'selectors that match nothing',
    pod({ affinity: { podAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [{ topologyKey: 'a' }] } } }),
    [
      'spec.affinity.podAffinity.requiredDuringSchedulingIgnoredDuringExecution[0].labelSelector: a null labelSelector results in matching no pod',
    ],
  ],
  [
    'names that are no host names',
    about('apps/Deployment', { metadata: { name: 'a'.repeat(64) }, spec: { template: { spec: { containers: [] } } } }),
    [
      'metadata.name: this is used in Pod names and hostnames, which can result in surprising behavior; a DNS label is recommended: [must be no more than 63 characters]',
    ],
  ],
  [
    'address blocks with bits beyond their prefix',
    about('networking.k8s.io/NetworkPolicy', {
      spec: { podSelector: {}, ingress: [{ from: [{ ipBlock: { cidr: '10.1.2.3/8', except: ['10.1.0.0/16'] } }] }] },
    }),
    [
      'spec.ingress[0].from[0].ipBlock.cidr: CIDR value "10.1.2.3/8" is ambiguous in this context (should be "10.0.0.0/8" or "10.1.2.3/32"?)',
    ],
  ],
  [
    'fields that a Service ignores',
    about('Service', { spec: { type: 'ClusterIP', clusterIP: 'None', externalIPs: ['2001:db8::0:1'] } }),
    [
      'spec.externalIPs is ignored for headless services',
      'spec.externalIPs[0]: IPv6 address "2001:db8::0:1" should be in RFC 5952 canonical format ("2001:db8::1")',
    ],
  ],
  [
    'the external IPs of a Service',
    about('Service', { spec: { type: 'ClusterIP', externalIPs: ['192.0.2.1', '192.0.2.2'] } }),
    ['spec.externalIPs is deprecated and may no longer be implemented in some clusters'],
  ],
  [
    'the old name of a traffic distribution',
    about('Service', { spec: { trafficDistribution: 'PreferClose' } }),
    ['spec.trafficDistribution: "PreferClose" is deprecated; use "PreferSameZone"'],
  ],
  [
    'endpoints with domain names',
    about('discovery.k8s.io/EndpointSlice', { addressType: 'FQDN' }),
    ['addressType: Wherry ignores FQDN endpoints', 'spec.addressType: FQDN endpoints are deprecated'],
  ],
  [
    'deprecated settings of a volume',
    about('PersistentVolume', {
      metadata: {
        annotations: {
          'volume.beta.kubernetes.io/storage-class': 'a',
          'volume.beta.kubernetes.io/mount-options': 'ro',
        },
      },
      spec: { persistentVolumeReclaimPolicy: 'Recycle' },
    }).slice(2),
    [
      'metadata.annotations[volume.beta.kubernetes.io/storage-class]: deprecated since v1.8; use "storageClassName" attribute instead',
      'metadata.annotations[volume.beta.kubernetes.io/mount-options]: deprecated since v1.31; use "mountOptions" attribute instead',
      'spec.persistentVolumeReclaimPolicy: The Recycle reclaim policy is deprecated. Instead, the recommended approach is to use dynamic provisioning.',
    ],
  ],
  [
    'very large Indexed Jobs, and time zones in a schedule',
    about('batch/CronJob', {
      spec: {
        schedule: 'TZ=UTC 0 0 * * *',
        jobTemplate: { spec: { completionMode: 'Indexed', completions: 100_001, parallelism: 10_001 } },
      },
    }),
    [
      expect.stringMatching(/^spec.jobTemplate.spec: In Indexed Jobs with a number of completions higher than 10\^5/),
      expect.stringMatching(/^cannot use TZ or CRON_TZ in spec.schedule, use timeZone instead/),
    ],
  ],
  [
    'files of a volume with overlapping paths',
    pod({
      volumes: [
        { name: 'c', configMap: { name: 'a', items: [{ path: 'x' }, { path: 'xy' }, { path: 'x/y' }] } },
        {
          name: 'p',
          projected: {
            sources: [{}, { secret: { name: 's', items: [{ path: 'x' }] } }, { serviceAccountToken: { path: 'x' } }],
          },
        },
      ],
    }),
    [
      'volume "c" (ConfigMap "a"): overlapping paths: "x/y" with "x"',
      'volume "p" (Projected) has no sources provided',
      'volume "p" (Projected): overlapping paths: "x" (ServiceAccountToken) with "x" (Secret "s")',
    ],
  ],
  [
    'the old label of control planes',
    about('node.k8s.io/RuntimeClass', { scheduling: { nodeSelector: { 'node-role.kubernetes.io/master': '' } } }),
    ['scheduling.nodeSelector: use "node-role.kubernetes.io/control-plane" instead'],
  ],
  [
    'service accounts that restrict their Secrets',
    about('ServiceAccount', { metadata: { annotations: { 'kubernetes.io/enforce-mountable-secrets': 'true' } } }),
    [expect.stringContaining('[kubernetes.io/enforce-mountable-secrets]: deprecated in v1.32+')],
  ],
  [
    'TLS Secrets without a certificate',
    about('Secret', { type: 'kubernetes.io/tls', data: { 'tls.crt': btoa('x'), 'tls.key': btoa('y') } }),
    ['tls: failed to find any PEM data in certificate input'],
  ],
  [
    'annotations that fields replace',
    about('networking.k8s.io/Ingress', {
      spec: {},
      metadata: { name: 'a', annotations: { 'kubernetes.io/ingress.class': 'b' } },
    }),
    [`annotation "kubernetes.io/ingress.class" is deprecated, please use 'spec.ingressClassName' instead`],
  ],
])('the server warns of %s', (_what, found, expected) => {
  expect(found).toEqual(expected);
});

test('updates of a workload that do not change its spec cause no warnings', () => {
  const spec = { template: { spec: container({ resources: { limits: { memory: '500m' } } }) } };
  const generation = (count: number) => ({ metadata: { name: 'a', generation: count }, spec });
  expect(about('apps/Deployment', generation(1), generation(1))).toEqual([]);
  expect(about('apps/Deployment', generation(2), generation(1))).toHaveLength(1);
  expect(about('Pod', { spec: spec.template.spec }, { spec: spec.template.spec })).toEqual([]);
});

const many = <T>(count: number, item: (i: number) => T): T[] => Array.from({ length: count }, (_, i) => item(i));

test('the number and the length of warnings have limits', () => {
  const env = many(1_000, () => ({ name: 'A'.repeat(5_000) }));
  const warnings = pod(container({ env }));
  expect(warnings).toHaveLength(100);
  expect(Math.max(...warnings.map((text) => text.length))).toBe(1_024);
  // Without the limit, each pair of these ports would be a warning.
  expect(pod(container({ ports: many(100_000, () => ({ containerPort: 80 })) }))).toHaveLength(100);
});

test('the work for ports that do not conflict grows with their number and no faster', () => {
  const readsFor = (count: number): number => {
    let reads = 0;
    const port = (i: number) => ({
      containerPort: 80,
      get hostPort() {
        reads++;
        return i + 1;
      },
    });
    expect(pod(container({ ports: many(count, port) }))).toEqual([]);
    return reads;
  };
  expect(readsFor(2_000)).toBeLessThan(12 * readsFor(200));
});

const ingressClass = { metadata: { annotations: { 'kubernetes.io/ingress.class': 'a' } } };
const appArmor = { 'container.apparmor.security.beta.kubernetes.io/c': 'localhost/a' };
const profile = (localhostProfile: string) => ({
  securityContext: { appArmorProfile: { type: 'Localhost', localhostProfile } },
});
const template = { spec: { containers: [] } };
const oldLabel = { 'beta.kubernetes.io/os': 'linux' };
const daemonSet = (generation: number, nodeSelector: object) => ({
  metadata: { name: 'a', generation },
  spec: { template: { spec: { containers: [], nodeSelector } } },
});
const oddTerm = { matchExpressions: [{ key: 'a', operator: 'Gt', values: ['-1'] }] };
const byName = { addressType: 'FQDN' };
const withTokens = { spec: { tokenRequests: [{ audience: 'a' }] } };
const quota = (hard: object) => about('ResourceQuota', { spec: { hard } });
const slice = (manager: string) =>
  about('discovery.k8s.io/EndpointSlice', {
    metadata: { labels: { 'endpointslice.kubernetes.io/managed-by': manager } },
    endpoints: [{ addresses: ['FD00::1'] }],
  });
const keyPair = (certificate: string, key: string) => {
  const pem = (type: string) => btoa(`-----BEGIN ${type}-----\nAA==\n-----END ${type}-----\n`);
  return about('Secret', { type: 'kubernetes.io/tls', data: { 'tls.crt': pem(certificate), 'tls.key': pem(key) } });
};
const twice = (kind: string, object: object) => about(kind, object, object);

test.each<{ text: string; warned: string[]; quiet: string[] }>([
  {
    text: 'spec.ingressClassName',
    warned: about('networking.k8s.io/Ingress', { ...ingressClass, spec: {} }),
    quiet: about('networking.k8s.io/Ingress', { ...ingressClass, spec: { ingressClassName: 'a' } }),
  },
  { text: 'appArmorProfile', warned: pod(container({}), appArmor), quiet: pod(container(profile('a')), appArmor) },
  {
    text: 'deprecated since v1.30',
    warned: pod({ ...container({}), ...profile('b') }, appArmor),
    quiet: pod({ ...container({}), ...profile('a') }, appArmor),
  },
  {
    text: '-1 is invalid',
    warned: pod({
      affinity: { nodeAffinity: { preferredDuringSchedulingIgnoredDuringExecution: [{ preference: oddTerm }] } },
    }),
    quiet: about('PersistentVolume', { spec: { nodeAffinity: { required: { nodeSelectorTerms: [oddTerm] } } } }),
  },
  {
    text: 'hostIP set without hostPort: {Name: HostPort:0 ContainerPort:80 Protocol:TCP HostIP:10.0.0.1}',
    warned: pod(container({ ports: [{ containerPort: 80, hostIP: '10.0.0.1' }] })),
    quiet: pod(container({ ports: [{ containerPort: 80, hostIP: '10.0.0.1', hostPort: 80 }] })),
  },
  {
    text: 'deprecated since v1.9',
    warned: pod({ nodeSelector: { 'app.kubernetes.io/created-by': 'a' } }),
    quiet: pod({ nodeSelector: { 'app.kubernetes.io/managed-by': 'a' } }),
  },
  {
    text: 'nodeSelector[beta.kubernetes.io/os]',
    warned: about('apps/DaemonSet', daemonSet(2, oldLabel), daemonSet(1, {})),
    quiet: about('apps/DaemonSet', daemonSet(2, oldLabel), daemonSet(1, oldLabel)),
  },
  ...['apps/ReplicaSet', 'ReplicationController'].map((kind) => ({
    text: 'a DNS label is recommended',
    warned: about(kind, { metadata: { name: 'a.b' }, spec: { template } }),
    quiet: twice(kind, { metadata: { name: 'a.b' }, spec: { template } }),
  })),
  {
    text: 'retains all historical revisions',
    warned: twice('apps/StatefulSet', { spec: { template, revisionHistoryLimit: -1 } }),
    quiet: twice('apps/StatefulSet', { spec: { template, revisionHistoryLimit: 0 } }),
  },
  {
    text: 'FQDN endpoints are deprecated',
    warned: about('discovery.k8s.io/EndpointSlice', byName),
    quiet: twice('discovery.k8s.io/EndpointSlice', byName),
  },
  { text: 'RFC 5952', warned: slice('me'), quiet: slice('endpointslice-controller.k8s.io') },
  {
    text: 'spec.loadBalancerIP: non-standard IP address "010.0.0.1" is invalid: use "10.0.0.1"',
    warned: about('Service', { spec: { loadBalancerIP: '010.0.0.1' } }),
    quiet: about('Service', { spec: { loadBalancerIP: '10.0.0.1' } }),
  },
  {
    text: 'ResourceQuota cpu (2) should be less than limits.cpu (1500m)',
    warned: quota({ cpu: '2', 'limits.cpu': '1500m' }),
    quiet: quota({ cpu: '2', 'requests.cpu': '1', 'limits.cpu': '1500m' }),
  },
  {
    text: 'spec.serviceAccountTokenInSecrets is unset',
    warned: about('storage.k8s.io/CSIDriver', withTokens),
    quiet: twice('storage.k8s.io/CSIDriver', withTokens),
  },
  {
    text: 'nodeTopology.matchLabels',
    warned: about('storage.k8s.io/CSIStorageCapacity', { nodeTopology: { matchLabels: oldLabel } }),
    quiet: about('storage.k8s.io/CSIStorageCapacity', { nodeTopology: { matchLabels: { a: 'b' } } }),
  },
  {
    text: 'driver names should be lowercase',
    warned: about('resource.k8s.io/ResourceSlice', { spec: { driver: 'GPU.example.com' } }),
    quiet: about('resource.k8s.io/ResourceSlice', { spec: { driver: 'gpu.example.com' } }),
  },
  {
    text: 'PEM inputs may have been switched',
    warned: keyPair('PRIVATE KEY', 'CERTIFICATE'),
    quiet: keyPair('CERTIFICATE', 'PRIVATE KEY'),
  },
  {
    text: 'found a certificate rather than a key',
    warned: keyPair('CERTIFICATE', 'CERTIFICATE'),
    quiet: keyPair('CERTIFICATE', 'EC PRIVATE KEY'),
  },
])('the warning $text has the condition of upstream', ({ text, warned, quiet }) => {
  expect(warned.join()).toContain(text);
  expect(quiet.join()).not.toContain(text);
});
