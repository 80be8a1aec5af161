import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type DaemonSpec, FlagError, type FlagTable, parseFlags } from '@wherry/daemon';
import { afterAll, beforeAll, describe, expect, onTestFinished, test, vi } from 'vitest';
import { checkStart as checkApiserver } from '../../apps/apiserver/src/check-start.ts';
import { apiserverFlags } from '../../apps/apiserver/src/flags.ts';
import { checkStart as checkControllers } from '../../apps/controller-manager/src/check-start.ts';
import { flags as controllerFlags } from '../../apps/controller-manager/src/options.ts';
import { proxyFlags } from '../../apps/kube-proxy/src/flags.ts';
import { checkStart as checkProxy } from '../../apps/kube-proxy/src/shell/check-start.ts';
import { kubeletFlags } from '../../apps/kubelet/src/options.ts';
import { checkStart as checkKubelet } from '../../apps/kubelet/src/start/check-start.ts';
import { checkStart as checkScheduler } from '../../apps/scheduler/src/check-start.ts';
import { readConfiguration } from '../../apps/scheduler/src/configuration/read-configuration.ts';
import { flags as schedulerFlags } from '../../apps/scheduler/src/options.ts';
import { ensureControlPlaneCertificates } from '../../apps/wherry/src/certs/certificates.ts';
import { defaultClusterConfiguration } from '../../apps/wherry/src/config/cluster-configuration.ts';
import { type DaemonName, daemonNames } from '../../apps/wherry/src/config/extra-args.ts';
import { hostDaemon } from '../../apps/wherry/src/daemons/host-daemons.ts';
import { singleHost } from '../../apps/wherry/src/host/host.ts';
import { writeKubeconfig, writeKubeconfigs } from '../../apps/wherry/src/host/kubeconfigs/kubeconfigs.ts';
import { clusterPaths } from '../../apps/wherry/src/host/paths.ts';

// The checks run in this process, because a process for each case would take minutes.
const specs = {
  apiserver: { flags: apiserverFlags, checkStart: checkApiserver },
  'controller-manager': { flags: controllerFlags, checkStart: checkControllers },
  scheduler: { flags: schedulerFlags, checkStart: checkScheduler, readConfiguration },
  kubelet: { flags: kubeletFlags, checkStart: checkKubelet },
  'kube-proxy': { flags: proxyFlags, checkStart: checkProxy },
};

const paths = clusterPaths(mkdtempSync(join(tmpdir(), 'wherry-check-flags-')));
const host = singleHost(1, { cluster: defaultClusterConfiguration() }, '127.0.0.1');

beforeAll(async () => {
  const now = new Date();
  const { ca } = await ensureControlPlaneCertificates(paths, host, now);
  await writeKubeconfigs(paths, { ca, nodeName: host.nodeName, servers: ['https://127.0.0.1:1'], now });
  writeFileSync(join(paths.home, 'bad'), 'kind: Other\n');
  const tlsConfig = { caFile: '/missing-ca' };
  const extenders = [{ urlPrefix: 'https://127.0.0.1:1', filterVerb: 'filter', enableHTTPS: true, tlsConfig }];
  const type = { apiVersion: 'kubescheduler.config.k8s.io/v1', kind: 'KubeSchedulerConfiguration' };
  writeFileSync(join(paths.home, 'extender'), JSON.stringify({ ...type, extenders }));
});
afterAll(() => rmSync(paths.home, { recursive: true }));

/** Returns the error of a daemon with --check-flags, or "accepted". */
async function check(daemon: DaemonName, args: readonly string[]): Promise<string> {
  const spec = specs[daemon] as unknown as DaemonSpec<FlagTable>;
  using exit = vi.spyOn(process, 'exit').mockReturnValue(undefined as never);
  try {
    await parseFlags({ ...spec, name: daemon, description: '', version: '' }, spec.flags, [...args, '--check-flags']);
  } catch (error) {
    if (error instanceof FlagError) return error.message;
    throw error;
  }
  expect(exit.mock.calls).toEqual([[0]]);
  return 'accepted';
}

const serving: [string, string][] = [
  ['bind-address=192.0.2.77', 'not an address of this host'],
  ['bind-address=300.1.1.1', 'not an address of this host'],
  ['bind-address=127.0.0.2', 'accepted'],
  ['bind-address=localhost', 'accepted'],
  ['tls-private-key-file=~/pki/ca.key', 'does not belong to'],
  ['log-file=~', 'is a directory'],
];
const election: [string, string][] = [
  ['leader-elect-lease-duration=5s', 'leaseDuration must be greater'],
  ['leader-elect-lease-duration=5s leader-elect=false', 'accepted'],
];

/** Flags in addition to those of a host, in which ~ is its folder, and a part of the result. */
const cases: Record<DaemonName, [string, string][]> = {
  apiserver: [
    ...serving,
    ['encryption-provider-config=~/bad', 'EncryptionConfiguration'],
    ['admission-control-config-file=~/bad', 'failed to read plugin config'],
    ['audit-policy-file=~/bad', 'loading audit policy file'],
    ['audit-webhook-config-file=~/bad', 'initializing audit webhook'],
    ['audit-log-path=~/bad/audit.log', 'not a directory'],
    ['audit-log-path=~/bad/audit.log audit-policy-file=', 'accepted'],
    ['authentication-config=~/bad', 'apiVersion'],
    ['authorization-config=~/bad', 'apiVersion'],
    ['authorization-config=~/bad authorization-mode=RBAC', 'can not be specified'],
    ['authentication-token-webhook-config-file=~/bad', 'error loading config file'],
    ['authentication-token-webhook-config-file=~/admin.kubeconfig', 'accepted'],
    ['authorization-mode=Webhook authorization-webhook-config-file=~/bad', 'error loading config file'],
    ['authorization-mode=Webhook', 'config file not passed'],
    ['authorization-mode=ABAC', 'ABAC'],
    ['token-auth-file=~/bad', 'token file'],
    ['oidc-issuer-url=https://127.0.0.1:1', 'oidc-client-id'],
    ['enable-admission-plugins=Other', 'is unknown'],
    ['enable-admission-plugins=LimitRanger disable-admission-plugins=LimitRanger', 'overlapped'],
    ['service-node-port-range=9-1', 'not a port range'],
    ['etcd-listen-peer-urls=http://127.0.0.1:1', 'must be https'],
    ['etcd-listen-peer-urls=https://192.0.2.77:1', 'not an address of this host'],
    ['tls-cert-file=', 'is required'],
  ],
  'controller-manager': [
    ...serving,
    ...election,
    ['controllers=*,-other', 'known controllers'],
    ['node-eviction-rate=fast', 'must be a number'],
    ['node-cidr-mask-size=8', 'mask size'],
  ],
  scheduler: [...serving, ...election, ['config=~/extender', '/missing-ca']],
  kubelet: [
    ['network-mtu=100', '--network-mtu'],
    ['node-ip=other', 'bad --node-ip'],
    ['address=192.0.2.77', 'not an address of this host'],
    ['register-with-taints=a', 'invalid taint'],
    ['register-with-taints=a!=b:NoSchedule', '--register-with-taints'],
    ['node-labels=a=b!', '--node-labels'],
    ['node-labels=node-role.kubernetes.io/worker=', 'may not set'],
    ['node-labels=topology.kubernetes.io/zone=a', 'accepted'],
    ['allowed-unsafe-sysctls=vm.swappiness', 'vm.swappiness'],
    ['resolv-conf=~/missing', '--resolv-conf'],
    ['kubeconfig=~/missing bootstrap-kubeconfig=~/admin.kubeconfig', 'accepted'],
  ],
  'kube-proxy': [
    ['proxy-mode=other', 'unknown mode'],
    ['proxy-mode=ipvs ipvs-scheduler=other', 'unsupported scheduler'],
    ['iptables-min-sync-period=1h', 'must not be greater'],
    ['nodeport-addresses=other', 'invalid CIDR'],
    ['metrics-bind-address=:70000', 'expected ADDRESS:PORT'],
    ['metrics-bind-address=192.0.2.77', 'not an address of this host'],
  ],
};

describe.each(daemonNames)('%s --check-flags', (daemon) => {
  const { args } = hostDaemon(paths, host, daemon);

  test('accepts the flags of a host, and creates no file', async () => {
    const before = readdirSync(paths.home, { recursive: true });
    expect(await check(daemon, [...args, `--log-file=${paths.log}/new.log`])).toBe('accepted');
    expect(readdirSync(paths.home, { recursive: true })).toEqual(before);
  });

  test('needs no credentials', async () => {
    expect(await check(daemon, [])).toBe('accepted');
  });

  test.each(cases[daemon])('with %s reports "%s"', async (flags, result) => {
    const more = flags.split(' ').map((flag) => `--${flag.replace('~', paths.home)}`);
    expect(await check(daemon, [...args, ...more])).toContain(result);
  });

  const files = args.flatMap((arg) => /=.*\/(pki\/.*)$|^--kubeconfig=.*\/(.*)$/.exec(arg)?.slice(1).join('') ?? []);
  test.each([...new Set(files)])('names %s if it is cut in half, empty or missing', async (name) => {
    const path = join(paths.home, name);
    const text = readFileSync(path, 'utf8');
    onTestFinished(() => writeFileSync(path, text));
    for (const damaged of [text.slice(0, text.length / 2), '', undefined]) {
      if (damaged === undefined) rmSync(path);
      else writeFileSync(path, damaged);
      expect(await check(daemon, args)).toContain(path);
    }
  });
});

test('the kubelet accepts a lost link to its certificate only if its start would restore the link', async () => {
  const file = join(paths.home, 'kubelet-client-current.pem');
  const pki = (name: string): string => readFileSync(join(paths.pki, name), 'utf8');
  writeKubeconfig(paths, 'linked', pki('ca.crt'), ['https://127.0.0.1:1'], {
    'client-certificate': file,
    'client-key': file,
  });
  const args = [`--kubeconfig=${paths.config}/linked.kubeconfig`, `--cert-dir=${paths.home}`];
  expect(await check('kubelet', args)).toContain(file);
  writeFileSync(join(paths.home, 'kubelet-client-1.pem'), `${pki('kubelet-client.crt')}\n${pki('kubelet-client.key')}`);
  expect(await check('kubelet', args)).toBe('accepted');
  expect(existsSync(file)).toBe(false);
});
