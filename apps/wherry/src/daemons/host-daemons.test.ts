import { readFileSync } from 'node:fs';
import { deployFilePath } from '@wherry/bundle/program-path';
import { expect, test } from 'vitest';
import { initInstructions } from '../certs/bootstrap/join-instructions.ts';
import { apiserverNames } from '../certs/certificates.ts';
import { defaultClusterConfiguration } from '../config/cluster-configuration.ts';
import { type Host, requiredPorts, knownStoreEndpoints } from '../config/host.ts';
import { readHost, writeHost, singleHost } from '../host/host.ts';
import { clusterPaths } from '../host/paths.ts';
import { apiserverUrlsForHost, joinEndpoint } from '../life-cycle/steps/start-control-plane.ts';
import { temporaryFolder } from '../testing/temporary-folder.ts';
import { hostDaemons } from './host-daemons.ts';
import { renderUnit } from './managers/systemd-unit.ts';

const paths = clusterPaths('/nowhere');
const cluster = defaultClusterConfiguration();
const worker: Host = {
  role: 'worker',
  nodeName: 'b',
  nodeIp: '192.0.2.2',
  runtimeEndpoint: 'unix:///x.sock',
  cluster,
  complete: true,
};
const initialCluster = ['a=https://192.0.2.1:2380', 'b=https://192.0.2.2:2380'];
const plane: Host = { ...worker, role: 'control-plane', store: { initialCluster, state: 'existing' } };
const flagsOf = (host: Host, name: string) =>
  hostDaemons(paths, host).find((daemon) => daemon.name === name)?.args ?? [];

test('runs a kubelet and a kube-proxy on every host, and the other daemons only on control planes', () => {
  expect(hostDaemons(paths, worker).map(({ name }) => name)).toEqual(['kubelet', 'kube-proxy']);
  expect(hostDaemons(paths, plane).map(({ name }) => name)).toEqual([
    'apiserver',
    'controller-manager',
    'scheduler',
    'kubelet',
    'kube-proxy',
  ]);
});

test('connects the members of the store through the addresses of the hosts', () => {
  const flags = flagsOf(plane, 'apiserver');
  expect(flags).toContain('--advertise-address=192.0.2.2');
  expect(flags).toContain('--etcd-name=b');
  expect(flags).toContain(`--etcd-initial-cluster=${initialCluster.join(',')}`);
  expect(flags).toContain('--etcd-initial-cluster-state=existing');
  expect(flags).toContain('--etcd-listen-client-urls=https://192.0.2.2:2379');
  expect(flags.join()).not.toContain('127.0.0.1');
});

test('gives the apiserver an audit policy, and a small log below the log folder', async () => {
  const flags = flagsOf(plane, 'apiserver');
  expect(flags).toEqual(
    expect.arrayContaining(['--audit-log-path=/nowhere/log/audit/apiserver.log', '--audit-log-maxsize=10']),
  );
  const policy = flags.find((flag) => flag.startsWith('--audit-policy-file='))?.replace(/^.*?=/, '') ?? '';
  const { kind, rules } = JSON.parse(readFileSync(policy, 'utf8')) as { kind: string; rules: { level: string }[] };
  expect([kind, rules.at(-1)]).toEqual(['Policy', { level: 'Metadata' }]);
  // Without a file of its own, each apiserver of a host would rotate the log of the others.
  const logs = hostDaemons(paths, singleHost(2, { cluster }, '192.0.2.1')).flatMap(({ args }) =>
    args.filter((arg) => arg.startsWith('--audit-log-path=')),
  );
  expect(new Set(logs).size).toBe(2);
});

test('lets kubelets request certificates, and taints control planes from the start', () => {
  for (const host of [worker, plane]) {
    const flags = flagsOf(host, 'kubelet');
    expect(flags).toEqual(
      expect.arrayContaining([
        '--bootstrap-kubeconfig=/nowhere/bootstrap-kubelet.kubeconfig',
        '--rotate-certificates=true',
        '--rotate-server-certificates=true',
        '--pod-network-backend=vxlan',
        '--default=pod-manifest-path=/nowhere/manifests',
        '--default=shutdown-grace-period=90s',
        '--container-runtime-endpoint=unix:///x.sock',
        '--cluster-dns=10.96.0.10',
      ]),
    );
  }
  const taint = '--register-with-taints=node-role.kubernetes.io/control-plane=:NoSchedule';
  expect(flagsOf(plane, 'kubelet')).toContain(taint);
  expect(flagsOf(worker, 'kubelet')).not.toContain(taint);
});

test('needs more ports on a control plane', () => {
  expect(requiredPorts('worker')).toContain(10_250);
  expect(requiredPorts('worker')).not.toContain(6443);
  expect(requiredPorts('control-plane')).toEqual(expect.arrayContaining([6443, 2379, 2380, 10_250, 10_257, 10_259]));
});

test('lists its own store member first, then the initial ones', () => {
  expect(knownStoreEndpoints(plane)).toEqual(['https://192.0.2.2:2379', 'https://192.0.2.1:2379']);
});

test('stores the record of a host', () => {
  const home = temporaryFolder();
  const paths = clusterPaths(home);
  expect(readHost(paths)).toBeUndefined();
  writeHost(paths, plane);
  expect(readHost(paths)).toEqual(plane);
});

test('includes all names and addresses of the apiserver in its certificate', () => {
  const endpoint = {
    ...cluster,
    controlPlaneEndpoint: 'lb.example.com:8443',
    apiServer: { certSANs: ['x', '192.0.2.9'] },
  };
  const { dnsNames, ipAddresses } = apiserverNames({ ...plane, cluster: endpoint });
  expect(dnsNames).toEqual(
    expect.arrayContaining(['b', 'kubernetes', 'kubernetes.default.svc.cluster.local', 'lb.example.com', 'x']),
  );
  expect(ipAddresses).toEqual(['127.0.0.1', '10.96.0.1', '192.0.2.2', '192.0.2.9']);
});

test('connects local daemons to the local apiserver, and new hosts to the control plane endpoint', () => {
  expect(apiserverUrlsForHost(plane, ['192.0.2.1:6443', '192.0.2.2:6443'])).toEqual([
    'https://192.0.2.2:6443',
    'https://192.0.2.1:6443',
  ]);
  const balanced = { ...plane, cluster: { ...cluster, controlPlaneEndpoint: 'lb' } };
  expect(apiserverUrlsForHost(balanced, ['192.0.2.1:6443'])).toEqual(['https://192.0.2.2:6443', 'https://lb:6443']);
  expect([joinEndpoint(cluster, '192.0.2.2'), joinEndpoint(balanced.cluster, '192.0.2.2')]).toEqual([
    '192.0.2.2:6443',
    'lb:6443',
  ]);
});

test('prints the join commands, with the certificate key only if certificates were uploaded', () => {
  const facts = { endpoint: 'a:6443', token: 't', hash: 'sha256:h', adminKubeconfig: '/x/admin.kubeconfig' };
  const text = initInstructions({ ...facts, certificateKey: 'k' });
  expect(text).toContain(
    'wherry join a:6443 --token t \\\n\t--discovery-token-ca-cert-hash sha256:h \\\n\t--control-plane --certificate-key k',
  );
  expect(text).toMatch(/wherry join a:6443 --token t \\\n\t--discovery-token-ca-cert-hash sha256:h\n$/);
  const without = initInstructions({ ...facts, certificateKey: undefined });
  expect(without).toContain('wherry certs upload');
  expect(without.match(/wherry join/g)).toHaveLength(1);
});

test('adds flags of the configuration, which replace those with the same name', () => {
  const extra = (name: string, ...values: string[]) => values.map((value) => ({ name, value }));
  const host: Host = {
    ...plane,
    cluster: {
      ...cluster,
      apiServer: { extraArgs: [...extra('service-account-issuer', 'https://a', 'https://b'), ...extra('v', '4')] },
      etcd: { local: { extraArgs: extra('quota-backend-bytes', '9') } },
      proxy: { extraArgs: extra('v', '5') },
      backup: { interval: '12h' },
    },
    kubeletExtraArgs: extra('node-labels', 'disk=ssd'),
  };
  const apiserver = flagsOf(host, 'apiserver');
  expect(apiserver.filter((flag) => flag.startsWith('--service-account-issuer'))).toEqual([
    '--service-account-issuer=https://a',
    '--service-account-issuer=https://b',
  ]);
  expect(apiserver).toEqual(expect.arrayContaining(['--v=4', '--etcd-quota-backend-bytes=9']));
  expect(apiserver.join()).not.toContain('--backup');
  expect(flagsOf(host, 'kube-proxy')).toContain('--v=5');
  expect(flagsOf(host, 'kubelet')).toContain('--node-labels=disk=ssd');
  expect(flagsOf(host, 'scheduler')).toEqual(flagsOf(plane, 'scheduler'));
});

test('passes both ranges and addresses with dual stack, and puts IPv6 addresses into brackets', () => {
  const ranges = { podSubnet: 'FD00:1:0::/56, 10.244.0.0/16', serviceSubnet: 'fd00:2::/112,10.96.0.0/16' };
  const host: Host = {
    ...plane,
    nodeIp: '2001:db8::2',
    secondaryNodeIp: '192.0.2.2',
    cluster: { ...cluster, networking: { ...cluster.networking, ...ranges } },
    store: { initialCluster: ['a=https://[2001:db8::1]:2380'], state: 'existing' },
  };
  const pods = '--cluster-cidr=fd00:1::/56,10.244.0.0/16';
  const wanted = {
    apiserver: [
      '--bind-address=::',
      '--advertise-address=2001:db8::2',
      '--etcd-listen-client-urls=https://[2001:db8::2]:2379',
    ],
    'controller-manager': [pods],
    kubelet: [pods, '--address=::', '--node-ip=2001:db8::2,192.0.2.2', '--cluster-dns=fd00:2::a'],
    'kube-proxy': [pods, '--healthz-bind-address=[::]:10256'],
  };
  for (const [name, flags] of Object.entries(wanted))
    expect(flagsOf(host, name)).toEqual(expect.arrayContaining(flags));
  expect(knownStoreEndpoints(host)).toEqual(['https://[2001:db8::2]:2379', 'https://[2001:db8::1]:2379']);
  expect(joinEndpoint(host.cluster, host.nodeIp)).toBe('[2001:db8::2]:6443');
  expect(apiserverNames(host).ipAddresses).toEqual(['127.0.0.1', 'fd00:2::1', '2001:db8::2', '192.0.2.2']);
});

test('passes a custom DNS domain to the kubelet, the tokens and the certificate', () => {
  const host = { ...plane, cluster: { ...cluster, networking: { ...cluster.networking, dnsDomain: 'lab.test' } } };
  expect(flagsOf(host, 'kubelet')).toContain('--cluster-domain=lab.test');
  expect(flagsOf(host, 'apiserver')).toContain('--service-account-issuer=https://kubernetes.default.svc.lab.test');
  expect(apiserverNames(host).dnsNames).toContain('kubernetes.default.svc.lab.test');
});

test('passes no flag for IPv6 or a proxy mode in a default cluster', () => {
  expect(
    hostDaemons(paths, plane)
      .flatMap(({ args }) => args)
      .join(' '),
  ).not.toMatch(/::|proxy-mode|pod-network-rules/);
});

test.each([
  ['nftables', true, false],
  ['ipvs', false, true],
  ['iptables', false, false],
])(
  "the kubelet's rules and the modules of kube-proxy's unit follow the proxy mode %s",
  (value, hasNftables, loadsIpvs) => {
    const host = { ...worker, cluster: { ...cluster, proxy: { extraArgs: [{ name: 'proxy-mode', value }] } } };
    const command = flagsOf(host, 'kube-proxy');
    expect(command).toContain(`--proxy-mode=${value}`);
    expect(flagsOf(host, 'kubelet').includes('--pod-network-rules=nftables')).toBe(hasNftables);
    const template = readFileSync(deployFilePath('systemd/kube-proxy.service'), 'utf8');
    const unit = renderUnit(template, { home: '/a', command, environment: {} });
    expect(/^ExecStartPre=.*modprobe ip_vs$/m.test(unit)).toBe(loadsIpvs);
  },
);
