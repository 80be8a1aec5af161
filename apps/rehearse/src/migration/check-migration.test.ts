import { describe, expect, test } from 'vitest';
import { compare, deployment, findingsOf, k3sServer, object } from '../testing/old-objects.ts';

const role = 'node-role.kubernetes.io/control-plane';
const master = 'node-role.kubernetes.io/master';
const worker = object('Node', 'worker', { spec: {} });
const helm = { apiVersion: 'helm.cattle.io/v1' };
const mirror = { annotations: { 'kubernetes.io/config.mirror': 'a' } };
const service = (key: string, clusterIPs: string[], metadata = {}) =>
  object('Service', key, { spec: { clusterIPs } }, metadata);
const mounting = (path: string) => ({
  containers: [{ volumeMounts: [{ name: 'data' }] }],
  volumes: [{ name: 'data', hostPath: { path } }],
});
const anyOf = (...expressions: object[]) => ({
  nodeSelectorTerms: expressions.map((one) => ({ matchExpressions: [one] })),
});

describe('the network', () => {
  const valuesOf = (...objects: Parameters<typeof compare>[0]) =>
    Object.values(compare(objects).network).map(({ value, isGuess }) => (isGuess ? `${value}?` : value));

  test('comes from the flags or the defaults of k3s', () => {
    expect(valuesOf(k3sServer())).toEqual(['10.42.0.0/16', '10.43.0.0/16', 'cluster.local']);
    const flags =
      '--cluster-cidr 10.1.0.0/16 --cluster-cidr fd01::/56 --service-cidr 10.2.0.0/16,fd02::/112 --cluster-domain Lab.';
    expect(valuesOf(k3sServer(flags.split(' ')))).toEqual(['10.1.0.0/16,fd01::/56', '10.2.0.0/16,fd02::/112', 'lab']);
  });

  test('comes from the configuration of kubeadm', () => {
    const data = { a: 'networking:\n  dnsDomain: a.test\n  podSubnet: "10.1.0.0/16"\n  serviceSubnet: 10.96.0.0/12\n' };
    expect(valuesOf(object('ConfigMap', 'kube-system/kubeadm-config', { data }))).toEqual([
      '10.1.0.0/16',
      '10.96.0.0/12',
      'a.test',
    ]);
  });

  test('is a guess if the addresses contradict a default, or a flag is malformed', () => {
    const server = k3sServer(['--cluster-domain', '$(id)'], { podCIDR: '10.7.3.0/24' });
    const values = valuesOf(server, service('lab/a', ['10.96.0.1']), service('lab/b', ['10.110.4.4']));
    expect(values).toEqual(['10.7.0.0/16?', '10.96.0.0/12?', 'cluster.local?']);
  });

  test.for([
    ['10.43.0.10', ['note FixedAddress web']],
    ['10.43.0.50', ['note FixedAddress web']],
    ['10.43.7.7', ['problem FixedAddress web']],
    ['110.43.7.7', []],
  ] as const)('with a variable that names %s gives %j', ([address, expected]) => {
    const managedFields = [{ manager: 'kubectl', fieldsV1: { 'f:spec': { 'f:clusterIP': {} } } }];
    const objects = [
      service('kube-system/kube-dns', ['10.43.0.10']),
      service('lab/fixed', ['10.43.0.50'], { managedFields }),
      service('lab/allocated', ['10.43.7.7']),
      deployment({ containers: [{ env: [{ value: `tcp://${address}:53` }] }] }),
    ];
    expect(findingsOf(objects)).toEqual(['note FixedAddress fixed', ...expected]);
  });
});

describe('placement', () => {
  const requiring = (...expressions: object[]) => ({
    affinity: { nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: anyOf(...expressions) } },
  });

  test.for([
    [{ nodeSelector: { [role]: 'true' } }, true],
    [{ nodeSelector: { [master]: 'true' } }, true],
    [{ nodeSelector: { 'node.kubernetes.io/instance-type': 'k3s' } }, true],
    [{ nodeSelector: { disk: 'ssd' } }, true],
    [requiring({ key: role, operator: 'NotIn', values: ['true'] }), true],
    [requiring({ key: master, operator: 'DoesNotExist' }), true],
    [requiring({ key: role, operator: 'In', values: ['true', ''] }), false],
    [requiring({ key: master, operator: 'Exists' }, { key: role, operator: 'Exists' }), false],
  ] as const)('by %j is a problem: %s', ([spec, isProblem]) => {
    const web = deployment({ ...spec, tolerations: [{ operator: 'Exists' }] });
    expect(findingsOf([k3sServer(), worker, web])).toEqual(isProblem ? ['problem NodeLabel web'] : []);
  });

  test('on a control plane is a problem only if the taint is new, and no worker can take the pod', () => {
    const problem = ['problem ControlPlaneTaint web'];
    const web = deployment({ volumes: [{ persistentVolumeClaim: { claimName: 'data' } }] });
    const nodeAffinity = { required: anyOf({ key: 'kubernetes.io/hostname', operator: 'In', values: ['server'] }) };
    const data = [
      object('PersistentVolumeClaim', 'lab/data', { spec: { volumeName: 'data' } }),
      object('PersistentVolume', 'data', { spec: { nodeAffinity } }),
    ];
    const withFolder = object('Pod', 'lab/web', { spec: { ...mounting('/srv/a'), nodeName: 'server' } });
    expect(findingsOf([k3sServer(), worker, withFolder])).toEqual(problem);
    expect(findingsOf([k3sServer(), web])).toEqual(problem);
    expect(findingsOf([k3sServer(), worker, web])).toEqual([]);
    expect(findingsOf([k3sServer(), worker, web, ...data])).toEqual(problem);
    expect(findingsOf([k3sServer([], { taints: [{ key: role, effect: 'NoSchedule' }] }), web])).toEqual([]);
  });
});

describe('the distribution', () => {
  test('gets no findings for its own parts', () => {
    const spec = mounting('/etc/kubernetes/pki');
    const annotations = { 'meta.helm.sh/release-name': 'traefik' };
    const objects = [
      k3sServer(),
      deployment(spec, 'kube-system/coredns'),
      deployment(spec, 'kube-system/traefik', { annotations }),
      { ...deployment(spec, 'lab/svclb-web'), kind: 'DaemonSet' },
      object('Pod', 'kube-system/etcd-server', { spec }, mirror),
      object('RuntimeClass', 'nvidia'),
    ];
    const { findings, replaced, volumes } = compare(objects, [
      object('HelmChart', 'kube-system/traefik', { ...helm, isBundled: true }),
    ]);
    expect([findings, volumes]).toEqual([[], []]);
    expect(replaced.map(({ by }) => by).join()).toMatch(/daemons.*dns.*load-balancer.*ingress/);
  });

  test('can be Wherry, whose add-ons are listed once', () => {
    const objects = [
      service('default/kubernetes', ['10.96.0.1']),
      object('ConfigMap', 'kube-system/wherry-addons', { data: { 'dns.applied': '10.96.0.10' } }),
      deployment({}, 'kube-system/metrics-server', { labels: { 'wherry.io/add-on': 'metrics' } }),
    ];
    const { findings, replaced } = compare(objects);
    expect(findings).toEqual([]);
    expect(replaced.map(({ name }) => name)).toEqual(['the add-on metrics']);
  });

  test('is told apart from the additions of its user', () => {
    const objects = [
      object('ConfigMap', 'kube-system/coredns', { data: { Corefile: '.:53 {\n  forward . 192.0.2.1\n}' } }),
      object('Pod', 'kube-system/haproxy-server', { spec: mounting('/var/run//k3s') }, mirror),
      deployment({ containers: [{ image: 'quay.io/cilium/cilium:v1' }] }, 'kube-system/cilium'),
    ];
    const custom = ['HelmChart', 'HelmChartConfig'].map((kind) => object(kind, 'kube-system/traefik', helm));
    expect(findingsOf(objects, custom)).toEqual([
      'problem HelmChart traefik',
      'problem HelmChartConfig traefik',
      'problem CustomDns coredns',
      'problem StaticPod haproxy-server',
      'problem HostPath haproxy-server',
      'problem Software cilium',
    ]);
  });

  test('may serve kinds and versions that Wherry lacks', () => {
    const writtenAs = (apiVersion: string) => ({ managedFields: [{ manager: 'helm', apiVersion }] });
    const objects = [
      object('PodSecurityPolicy', 'strict', { apiVersion: 'policy/v1beta1' }),
      object('CronJob', 'lab/old', {}, writtenAs('batch/v1beta1')),
      object('CronJob', 'lab/upgraded', {}, writtenAs('batch/v2alpha1')),
    ];
    expect(findingsOf(objects)).toEqual(['problem UnservedApi strict', 'problem UnservedApi old']);
  });

  test('has flags whose values stay out of the report', () => {
    const check = compare([k3sServer(['--kube-apiserver-arg', 'token=sesame'])]);
    expect(check.findings).toMatchObject([{ reason: 'Setting' }]);
    expect(JSON.stringify(check)).not.toContain('sesame');
  });
});

describe('the list of volumes', () => {
  const local = { path: '/srv/db' };
  const listed = (source: object, phase = 'Bound') => {
    const spec = { claimRef: { name: 'db', namespace: 'lab' }, ...source };
    return compare([k3sServer(), object('PersistentVolume', 'a', { spec, status: { phase } })]).volumes;
  };

  test('quotes the folder in a command', () => {
    const importCommand = `sudo wherry volume import '/srv/it'\\''s $(id)' db -n lab`;
    expect(listed({ hostPath: { path: "/srv/it's $(id)" } })).toMatchObject([{ node: 'server', importCommand }]);
  });

  test.for([
    { nfs: { server: 'nas', path: '/a' } },
    { csi: { driver: 'a.test', volumeHandle: '1' } },
    { local: { path: '/dev/sdb' } },
    { local: { path: '--cancel' } },
    { local, volumeMode: 'Block' },
    { local, claimRef: { name: '--cancel', namespace: 'lab' } },
  ])('has %j without a command', (source) => {
    expect(listed(source).map(({ type, importCommand }) => [type, importCommand])).toEqual([
      [Object.keys(source)[0], undefined],
    ]);
  });

  test('does not offer a released volume to the claim of the same name', () => {
    expect(JSON.stringify(listed({ local }, 'Released'))).not.toContain('"db"');
  });

  test('has the folders with data, but not those of the system', () => {
    const data = ['/srv/a', '/etc/pihole', '/var/lib/rancher/k3s/storage/a', '/var/lib/docker/volumes/db/_data'];
    const paths = [
      ...data,
      '/',
      '/etc/localtime',
      '/etc/resolv.conf',
      '/usr/share/zoneinfo/UTC',
      '/var/log',
      '/var/lib/rancher/k3s/agent',
    ];
    const { volumes } = compare(paths.map((path) => deployment(mounting(path))));
    expect(volumes.map(({ path }) => path)).toEqual(data);
  });
});
