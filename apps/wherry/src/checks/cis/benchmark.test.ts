import { readFileSync } from 'node:fs';
import type { ClusterRole, ClusterRoleBinding, Pod, PodSpec, PolicyRule } from '@wherry/api';
import { deployFilePath } from '@wherry/bundle/program-path';
import { describe, expect, test } from 'vitest';
import { readPage } from '@wherry/harness/pages/markdown';
import { parse, parseAllDocuments } from 'yaml';
import { defaultClusterConfiguration } from '../../config/cluster-configuration.ts';
import type { DaemonName } from '../../config/extra-args.ts';
import type { Component } from '../../config/host.ts';
import { hostDaemons } from '../../daemons/host-daemons.ts';
import { clusterPaths } from '../../host/paths.ts';
import { daemonCommandLine } from '../../host/processes/processes.ts';
import {
  cisControls,
  type ControlResult,
  controlResultRows,
  runCisBenchmark,
  formatBenchmarkSummary,
} from './benchmark.ts';
import type { CisFacts, DaemonFacts, FileFacts } from './facts.ts';
import { parseDaemonFlags } from './gather-cis.ts';

const paths = clusterPaths();
const cluster = defaultClusterConfiguration();
const host = { nodeName: 'n1', nodeIp: '192.0.2.1', runtimeEndpoint: 'unix:///x.sock', cluster, complete: true };
const ofUp = hostDaemons(paths, { ...host, role: 'control-plane', localControlPlanes: 1 });
const ofInit = hostDaemons(paths, { ...host, role: 'control-plane' });
const ofJoin = hostDaemons(paths, { ...host, role: 'worker' });

const daemonsOf = (components: readonly Component[]): DaemonFacts[] =>
  components.map((component) => ({
    name: (component.app ?? component.name) as DaemonName,
    flags: parseDaemonFlags(daemonCommandLine(component)),
  }));
const file = (path: string, mode: number): FileFacts => ({ path, mode, uid: 0, gid: 0 });

function podOf(spec: Partial<PodSpec>, container: object = {}, metadata: object = {}): Pod {
  return {
    metadata: { name: 'p', namespace: 'shop', ...metadata },
    spec: { containers: [{ name: 'c', image: 'x', ...container }], ...spec },
  };
}

const [deployment] = parseAllDocuments(readFileSync(deployFilePath('demo/demo.yaml'), 'utf8')).map(
  (document) => document.toJS() as { spec: { template: Pod } },
);
const { metadata, spec } = deployment!.spec.template;
const demo: Pod = { metadata: { ...metadata, name: 'demo-1', namespace: 'default' }, spec };

const objects: NonNullable<CisFacts['objects']> = {
  clusterRoles: [],
  roles: [],
  clusterRoleBindings: [],
  roleBindings: [],
  pods: [demo],
  networkPolicies: [],
  tokenSecrets: [],
};

function factsOf(components: readonly Component[]): CisFacts {
  const daemons = daemonsOf(components);
  const policy = daemons[0]?.flags.get('audit-policy-file');
  return {
    daemons,
    hostname: 'n1',
    files: {
      definitions: new Map([['kubelet', [file('/etc/wherry/host.json', 0o600)]]]),
      storeData: [file('/var/lib/wherry/apiserver', 0o700)],
      kubeconfigs: { admin: [file('/etc/wherry/admin.kubeconfig', 0o600)] },
      pki: [file('/etc/wherry/pki/ca.crt', 0o644), file('/etc/wherry/pki/ca.key', 0o600)],
      clientCa: [file('/etc/wherry/pki/ca.crt', 0o644)],
      kubeletConfig: [],
    },
    kubelet: undefined,
    storeHasOwnCa: true,
    auditPolicy: policy === undefined ? undefined : parse(readFileSync(policy, 'utf8')),
    encryption: undefined,
    objects: policy === undefined ? undefined : objects,
  };
}

const facts = factsOf(ofUp);
const failed = (changed: CisFacts): ControlResult[] =>
  runCisBenchmark(changed, undefined).filter(({ status }) => status === 'fail');
const failures = (changed: CisFacts): string[] => failed(changed).map(({ id }) => id);
const remedyOf = (changed: CisFacts, id: string): string | undefined => {
  const result = failed(changed).find((one) => one.id === id);
  return result?.status === 'fail' ? result.remedy : undefined;
};

/** Returns the facts with other flags of one daemon. */
function withFlags(name: DaemonName, flags: Record<string, string>): CisFacts {
  const daemons = facts.daemons.map((daemon) =>
    daemon.name === name ? { name, flags: new Map([...daemon.flags, ...Object.entries(flags)]) } : daemon,
  );
  return { ...facts, daemons };
}

/** Controls that a default cluster does not pass. */
const byDefault = ['1.2.3', '1.2.19', '1.2.27', '1.2.30', '1.3.7', '1.4.2', '4.2.14'];

describe('the CIS benchmark', () => {
  test('has each number once, in order', () => {
    const numbers = cisControls.map(({ id }) => id.split('.').map(Number));
    const sorted = numbers.toSorted((a, b) => a.map((part, at) => part - (b[at] ?? 0)).find((rest) => rest !== 0) ?? 0);
    expect(numbers).toEqual(sorted);
    expect(new Set(cisControls.map(({ id }) => id)).size).toBe(cisControls.length);
  });

  test('passes on clusters of up, init and except for the controls that docs/cis.md explains', () => {
    expect(failures(facts)).toEqual(byDefault);
    expect(failures(factsOf(ofInit))).toEqual(byDefault);
    expect(failures(factsOf(ofJoin))).toEqual(['4.2.14']);
    const explained = readPage('docs/cis.md').rows.flatMap(([ids = '']) => ids.split(/[, ]+/));
    expect(explained).toEqual(expect.arrayContaining(byDefault));
  });

  test('accepts a unit that all users can read, but not one that they can write', () => {
    const failsWith = (mode: number): boolean => {
      const own = [file('/etc/wherry/host.json', 0o600), file('/etc/systemd/system/wherry-kubelet.service', mode)];
      const files = { ...facts.files, definitions: new Map([['kubelet' as const, own]]) };
      return failures({ ...facts, files }).includes('4.1.1');
    };
    expect([failsWith(0o644), failsWith(0o664)]).toEqual([false, true]);
  });

  test('passes with the settings that it suggests', () => {
    const hardened = withFlags('apiserver', {
      'enable-admission-plugins': 'DenyServiceExternalIPs',
      'encryption-provider-config': '/etc/wherry/encryption.yaml',
      'service-account-extend-token-expiration': 'false',
      'audit-log-maxsize': '100',
    });
    const providers = [{ secretbox: {} }, { identity: {} }];
    const encryption = { resources: [{ resources: ['secrets'], providers }] };
    expect(failures({ ...hardened, encryption, kubelet: { seccompDefault: true } })).toEqual(['1.3.7', '1.4.2']);
    expect(
      failures({ ...hardened, encryption: { resources: [{ resources: ['secrets'], providers: [{ identity: {} }] }] } }),
    ).toContain('1.2.28');
  });

  test('the authorizers of a configuration file replace the default modes', () => {
    const authorization = { authorizers: [{ type: 'Node' }, { type: 'AlwaysAllow' }] };
    const failed = failures({ ...facts, authorization });
    expect(failed.filter((id) => ['1.2.6', '1.2.7', '1.2.8'].includes(id))).toEqual(['1.2.6', '1.2.8']);
  });

  test.each([
    ['apiserver', { 'token-auth-file': '/t' }, '1.2.2', 'unset apiserver.token-auth-file'],
    ['apiserver', { 'authorization-mode': 'AlwaysAllow' }, '1.2.6', 'unset apiserver.authorization-mode'],
    ['apiserver', { 'audit-log-maxsize': '5' }, '1.2.19', 'set apiserver.audit-log-maxsize=100'],
    [
      'apiserver',
      { 'enable-admission-plugins': 'A' },
      '1.2.3',
      'set apiserver.enable-admission-plugins=A,DenyServiceExternalIPs',
    ],
    [
      'apiserver',
      { 'disable-admission-plugins': 'PodSecurity,NodeRestriction' },
      '1.2.14',
      'set apiserver.disable-admission-plugins=PodSecurity',
    ],
    ['scheduler', { 'bind-address': '0.0.0.0' }, '1.4.2', 'set scheduler.bind-address=127.0.0.1'],
    ['kubelet', { 'pod-max-pids': '-1' }, '4.2.13', 'unset kubelet.pod-max-pids'],
    ['kube-proxy', { 'metrics-bind-address': '0.0.0.0:10249' }, '4.3.1', 'unset kube-proxy.metrics-bind-address'],
  ] as const)('%s with %j fails %s, with the command that fixes it', (daemon, flags, id, remedy) => {
    expect(remedyOf(withFlags(daemon, flags), id)).toBe(`wherry settings ${remedy}`);
  });

  test('suggests commands for files with the wrong mode or owner', () => {
    const kubeconfigs = { admin: [{ path: '/a', mode: 0o644, uid: 1000, gid: 0 }] };
    const changed = { ...facts, files: { ...facts.files, kubeconfigs } };
    expect([remedyOf(changed, '1.1.13'), remedyOf(changed, '1.1.14')]).toEqual(['chmod 600 /a', 'chown root:root /a']);
  });

  test('adds the folder of a cluster to the commands', () => {
    const result = runCisBenchmark(facts, '/srv/c').find(({ id }) => id === '4.2.14');
    expect(result).toMatchObject({ remedy: 'wherry settings set kubelet.seccomp-default=true --home=/srv/c' });
  });

  test('prints a row for each control, and the remedy below a failure', () => {
    const results = runCisBenchmark(facts, undefined);
    const rows = controlResultRows(results);
    expect(rows).toHaveLength(results.length + byDefault.length);
    const at = rows.findIndex(([id]) => id === '4.2.14');
    expect(rows[at + 1]).toEqual(['', '', '', '-> wherry settings set kubelet.seccomp-default=true']);
    expect(formatBenchmarkSummary(results)).toMatch(/^\d+ controls passed, 7 failed, \d+ are not applicable$/);
  });
});

describe('permissions', () => {
  const rbac = 'rbac.authorization.k8s.io';
  const grant = (
    subject: object,
    rule: PolicyRule,
    name = 'r',
  ): { clusterRoles: ClusterRole[]; clusterRoleBindings: ClusterRoleBinding[] } => ({
    clusterRoles: [{ metadata: { name }, rules: [rule] }],
    clusterRoleBindings: [
      {
        metadata: { name: 'b' },
        roleRef: { apiGroup: rbac, kind: 'ClusterRole', name },
        subjects: [{ kind: 'Group', name: 'system:authenticated', ...subject }],
      },
    ],
  });
  const rule = (verbs: string, group: string, resources: string): PolicyRule => ({
    verbs: verbs.split(' '),
    apiGroups: [group],
    resources: [resources],
  });

  test.each([
    ['secrets for everybody', grant({}, rule('list', '', 'secrets')), '5.1.2'],
    ['a role of anonymous users', grant({ name: 'system:anonymous' }, rule('get', '', 'pods')), '1.2.1'],
    ['a cluster-admin', grant({ kind: 'User', name: 'eve' }, rule('*', '*', '*'), 'cluster-admin'), '5.1.1'],
    ['a role with a wildcard', grant({ name: 'devs' }, rule('get', '', '*')), '5.1.3'],
    [
      'a default service account with a role',
      grant({ kind: 'ServiceAccount', name: 'default' }, rule('get', '', 'pods')),
      '5.1.5',
    ],
    ['a user who may impersonate', grant({ kind: 'User', name: 'eve' }, rule('impersonate', '', 'users')), '5.1.8'],
    ['access to kubelets for everybody', grant({}, rule('get', '', 'nodes/proxy')), '5.1.10'],
    ['a user without OpenID Connect', grant({ kind: 'User', name: 'eve' }, rule('get', '', 'pods')), '3.1.1'],
    ['a role of bootstrap tokens', grant({ name: 'system:bootstrappers' }, rule('get', '', 'pods')), '3.1.3'],
  ])('%s fails', (_, changes, id) => {
    expect(failures({ ...facts, objects: { ...objects, ...changes } })).toContain(id);
    expect(remedyOf({ ...facts, objects: { ...objects, ...changes } }, id)).toMatch(/^(kubectl|wherry) /);
  });
});

describe('pods', () => {
  const mount = { volumes: [{ name: 'kube-api-access-x', projected: {} }] };
  test.each([
    ['5.2.2', podOf({}, { securityContext: { privileged: true } })],
    ['5.2.3', podOf({ hostPID: true })],
    ['5.2.5', podOf({ hostNetwork: true })],
    ['5.2.7', podOf({})],
    ['5.2.8', podOf({})],
    ['5.2.9', podOf({}, { securityContext: { capabilities: { add: ['SYS_TIME'] } } })],
    ['5.2.11', podOf({ volumes: [{ name: 'v', hostPath: { path: '/' } }] })],
    ['5.2.12', podOf({}, { ports: [{ containerPort: 80, hostPort: 80 }] })],
    ['5.3.2', podOf({})],
    ['5.4.1', podOf({}, { envFrom: [{ secretRef: { name: 's' } }] })],
    ['5.6.2', podOf({})],
    ['5.6.3', podOf({})],
    ['5.6.4', podOf({}, {}, { namespace: 'default' })],
    ['5.1.6', podOf(mount)],
  ])('%s reports a pod that does not comply', (id, pod) => {
    const result = failed({ ...facts, objects: { ...objects, pods: [pod] } }).find((one) => one.id === id);
    expect(result).toMatchObject({ status: 'fail', problem: expect.stringMatching(/shop|default\/p/) });
  });
});

test('reads flags in all forms', () => {
  const flags = parseDaemonFlags(['node', 'main.ts', '--a=1=2', '--b', 'x', '--c', '--d=1', '--d=2']);
  expect(Object.fromEntries(flags)).toEqual({ a: '1=2', b: 'x', c: 'true', d: '1,2' });
});
