import { deployments, namespaces, pods, type Namespace, type Pod, type PodSpec } from '@wherry/api';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { startTestApiserver, type TestApiserver } from '@wherry/harness/control-plane/cluster-fixture';
import { AuditLog } from '../../testing/audit-log.ts';
import { deployment, pod, refusal } from '../../testing/objects.ts';
import { podSecurityViolations } from './policy.ts';

const find = (level: 'baseline' | 'restricted', spec: Partial<PodSpec>, minor = 36): string[] =>
  podSecurityViolations(level, minor, {}, { containers: [{ name: 'a' }], ...spec } as PodSpec).map(
    ({ reason, detail }) => `${reason} (${detail})`,
  );
const container = (securityContext: object, name = 'a') => ({ name, securityContext });

test('a plain pod passes the baseline level, and all its violations of the restricted level are listed', () => {
  expect(find('baseline', {})).toEqual([]);
  expect(find('restricted', {})).toEqual([
    'allowPrivilegeEscalation != false (container "a" must set securityContext.allowPrivilegeEscalation=false)',
    'unrestricted capabilities (container "a" must set securityContext.capabilities.drop=["ALL"])',
    'runAsNonRoot != true (pod or container "a" must set securityContext.runAsNonRoot=true)',
    'seccompProfile (pod or container "a" must set securityContext.seccompProfile.type to "RuntimeDefault" or "Localhost")',
  ]);
});

test('a pod that meets all requirements passes the restricted level', () => {
  const good = { allowPrivilegeEscalation: false, capabilities: { drop: ['ALL'], add: ['NET_BIND_SERVICE'] } };
  const securityContext = { runAsNonRoot: true, seccompProfile: { type: 'RuntimeDefault' } };
  expect(find('restricted', { securityContext, containers: [container(good)] as PodSpec['containers'] })).toEqual([]);
});

test.each<[string, Partial<PodSpec>, string]>([
  ['host namespaces', { hostNetwork: true, hostPID: true }, 'host namespaces (hostNetwork=true, hostPID=true)'],
  [
    'privileged containers',
    { containers: [container({ privileged: true }), container({ privileged: true }, 'b')] as PodSpec['containers'] },
    'privileged (containers "a", "b" must not set securityContext.privileged=true)',
  ],
  [
    'capabilities',
    { containers: [container({ capabilities: { add: ['NET_ADMIN', 'CHOWN'] } })] as PodSpec['containers'] },
    'non-default capabilities (container "a" must not include "NET_ADMIN" in securityContext.capabilities.add)',
  ],
  ['host paths', { volumes: [{ name: 'v', hostPath: { path: '/' } }] }, 'hostPath volumes (volume "v")'],
  [
    'host ports',
    {
      containers: [
        {
          name: 'a',
          ports: [
            { containerPort: 1, hostPort: 80 },
            { containerPort: 2, hostPort: 81 },
          ],
        },
      ],
    },
    'hostPort (container "a" uses hostPorts 80, 81)',
  ],
  [
    'the field host in probes',
    { containers: [{ name: 'a', livenessProbe: { httpGet: { port: 1, host: 'evil' } } }] },
    'probe or lifecycle host (container "a" uses probe or lifecycle host "evil")',
  ],
  [
    'unconfined seccomp profiles',
    { securityContext: { seccompProfile: { type: 'Unconfined' } } },
    'seccompProfile (pod must not set securityContext.seccompProfile.type to "Unconfined")',
  ],
  [
    'SELinux types',
    { securityContext: { seLinuxOptions: { type: 'spc_t', user: 'u' } } },
    'seLinuxOptions (pod set forbidden securityContext.seLinuxOptions: type "spc_t"; user may not be set)',
  ],
  [
    'sysctls',
    { securityContext: { sysctls: [{ name: 'kernel.msgmax', value: '1' }] } },
    'forbidden sysctls (kernel.msgmax)',
  ],
  [
    'unmasked /proc',
    { containers: [container({ procMount: 'Unmasked' })] as PodSpec['containers'] },
    'procMount (container "a" must not set securityContext.procMount to "Unmasked")',
  ],
  [
    'privileged ephemeral containers (CVE-2023-2727)',
    { ephemeralContainers: [container({ privileged: true }, 'debug')] as PodSpec['ephemeralContainers'] },
    'privileged (container "debug" must not set securityContext.privileged=true)',
  ],
])('the baseline level forbids %s', (_, spec, wanted) => {
  expect(find('baseline', spec)).toEqual([wanted]);
});

test('an older version of the standard does not apply newer checks', () => {
  expect(find('restricted', {}, 18)).toHaveLength(2);
  expect(
    find('baseline', { containers: [{ name: 'a', livenessProbe: { tcpSocket: { port: 1, host: 'h' } } }] }, 33),
  ).toEqual([]);
});

let log: AuditLog;
let cluster: TestApiserver;
beforeAll(async () => {
  log = await AuditLog.open({ rules: [{ level: 'Metadata', verbs: ['create'] }], omitStages: ['RequestReceived'] });
  cluster = await startTestApiserver({ auditor: log.auditor });
});
afterAll(async () => {
  await cluster.close();
  await log[Symbol.asyncDispose]();
});

const label = (name: string, labels: Record<string, string>) =>
  cluster.client.resource(namespaces).create({ metadata: { name, labels }, spec: {} } as Namespace);

test('the labels of a namespace reject a violating pod and cause a warning for a violating template', async () => {
  await label('strict', {
    'pod-security.kubernetes.io/enforce': 'baseline',
    'pod-security.kubernetes.io/warn': 'baseline',
  });
  const bad = { ...pod('bad', { hostIPC: true }), metadata: { name: 'bad', namespace: 'strict' } } as Pod;
  const error = await refusal(cluster.client.resource(pods).create(bad));
  expect(error.message).toBe(
    'pods "bad" is forbidden: violates PodSecurity "baseline:latest": host namespaces (hostIPC=true)',
  );
  const web = deployment('web');
  web.metadata.namespace = 'strict';
  web.spec.template.spec.hostIPC = true;
  const { headers } = await cluster.client.stream({
    method: 'POST',
    path: '/apis/apps/v1/namespaces/strict/deployments',
    body: web,
  });
  expect(headers['warning']).toContain(
    'would violate PodSecurity \\"baseline:latest\\": host namespaces (hostIPC=true)',
  );
  expect((await cluster.client.resource(deployments).get('web', { namespace: 'strict' })).metadata.name).toBe('web');
});

test('a label with an unknown level is rejected', async () => {
  const error = await refusal(label('odd', { 'pod-security.kubernetes.io/enforce': 'paranoid' }));
  expect(error.code).toBe(422);
  expect(error.message).toContain(
    'metadata.labels[pod-security.kubernetes.io/enforce]: Invalid value: "paranoid": must be one of privileged, baseline, restricted',
  );
});

/** Returns the audit annotations of the plugin for the creation of an object. */
async function podSecurityAnnotations(resource: string, namespace: string): Promise<Record<string, string>> {
  const found = (await log.events()).find(({ objectRef }) => {
    const ref = objectRef as { resource: string; namespace?: string } | undefined;
    return ref?.resource === resource && ref.namespace === namespace;
  });
  const annotations = Object.entries((found?.annotations ?? {}) as Record<string, string>);
  return Object.fromEntries(annotations.filter(([key]) => key.startsWith('pod-security.kubernetes.io/')));
}

test('violations of the audit level are annotations of the audit event', async () => {
  await label('audited', {
    'pod-security.kubernetes.io/enforce': 'baseline',
    'pod-security.kubernetes.io/enforce-version': 'v1.30',
    'pod-security.kubernetes.io/audit': 'baseline',
  });
  const metadata = { name: 'bad', namespace: 'audited' };
  const violations = 'would violate PodSecurity "baseline:latest": host namespaces (hostIPC=true)';
  await refusal(cluster.client.resource(pods).create({ ...pod('bad', { hostIPC: true }), metadata } as Pod));
  expect(await podSecurityAnnotations('pods', 'audited')).toEqual({
    'pod-security.kubernetes.io/enforce-policy': 'baseline:v1.30',
    'pod-security.kubernetes.io/audit-violations': violations,
  });
  const web = deployment('web');
  web.metadata.namespace = 'audited';
  web.spec.template.spec.hostIPC = true;
  await cluster.client.resource(deployments).create(web);
  expect(await podSecurityAnnotations('deployments', 'audited')).toEqual({
    'pod-security.kubernetes.io/audit-violations': violations,
  });
});

test('without labels, the audit event has the level privileged', async () => {
  await cluster.client.resource(pods).create(pod('free', { hostIPC: true }));
  expect(await podSecurityAnnotations('pods', 'default')).toEqual({
    'pod-security.kubernetes.io/enforce-policy': 'privileged:latest',
  });
});

test.each(['net.ipv4.tcp_slow_start_after_idle', 'net.ipv4.tcp_notsent_lowat'])('%s is safe from v1.37 on', (name) => {
  const spec = { containers: [], securityContext: { sysctls: [{ name, value: '1' }] } };
  expect(podSecurityViolations('baseline', 36, {}, spec)).toEqual([{ reason: 'forbidden sysctls', detail: name }]);
  expect(podSecurityViolations('baseline', 37, {}, spec)).toEqual([]);
});
