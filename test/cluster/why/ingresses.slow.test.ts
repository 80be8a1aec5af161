// No pods run here. The test plays the ingress controller, the resolver, and the program that orders certificates.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type CertificateStatus, describeFailedOrder } from '@wherry/api/ingress-certificates';
import type { Report } from '@wherry/diagnosis';
import { createCa } from '@wherry/pki';
import { type Cluster, startCluster } from '@wherry/standalone';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { checkOrders } from '../../../apps/wherry/src/checks/cluster/check-acme.ts';
import { runCommand } from '../../../apps/wherry/src/testing/run-command.ts';
import type { CommandHost } from '../../harness/run-in-process.ts';
import { ingress } from './collected/parts.ts';
import { object } from './objects.ts';
import { runRepair } from './repairs/run-repair.ts';
import { Commands } from './test-set-ups.ts';

const host = 'shop.example.com';
const ip = '192.0.2.1';
const past = '2020-01-01T00:00:00Z';
const future = '2100-01-01T00:00:00Z';
const dayMs = 86_400_000;
const inDays = (days: number): Date => new Date(Date.now() + days * dayMs);
const orderer = 'deployment/ingress-certificates';
const acmeFlags = '--acme-server=https://127.0.0.1:1/directory --timeout=0';

let cluster: Cluster;
let commands: Commands;
let kubeconfig: string;
let lookUpHost: CommandHost['lookUpHost'];
beforeEach(async () => {
  cluster = await startCluster({ nodes: 0, scheduler: false, controllers: false });
  kubeconfig = await cluster.writeKubeconfig();
  commands = new Commands({ kubeconfig, now: () => new Date(), pause: () => Promise.resolve() });
  resolvesTo(ip);
  await serve('shop');
});
afterEach(async () => {
  commands.close();
  await cluster.stop();
});

const run = (line: string) => commands.ok('shop', line.replace(/^wherry /, '').split(' '));
const lastLine = (text: string): string => text.split('\n').at(-1)!;
const setStatus = (namespace: string, target: string, status: object) =>
  commands.ok(namespace, ['patch', target, '--subresource=status', '--type=merge', '-p', JSON.stringify({ status })]);
const setRecord = (data: object) =>
  commands.ok('kube-system', ['patch', 'configmap/ingress-certificates', '-p', JSON.stringify({ data })]);
const setOrder = (order: Partial<CertificateStatus>) =>
  setRecord({ status: JSON.stringify({ certificates: [{ name: host, ...order }] }) });
const startOrderer = () => setStatus('kube-system', orderer, { replicas: 1, readyReplicas: 1 });
const startTraefik = () => setStatus('kube-system', 'deployment/traefik', { replicas: 1, readyReplicas: 1 });
const doctor = () => checkOrders(cluster.client);

function resolvesTo(...addresses: string[]): void {
  lookUpHost = () => Promise.resolve(addresses.map((address) => ({ address })));
}

function lookupFails(code: string): void {
  lookUpHost = () => Promise.reject(Object.assign(new Error(code), { code }));
}

async function serve(namespace: string, spec: object = {}): Promise<void> {
  const service = object('v1', 'Service', 'web', { spec: { type: 'ExternalName', externalName: 'web.example.com' } });
  await commands.apply(namespace, [service, ingress('web', 80, '/', { ingressClassName: 'traefik', ...spec })]);
  await setStatus(namespace, 'ingress/web', { loadBalancer: { ingress: [{ ip }] } });
}

async function enableAcme(): Promise<void> {
  await run(`addon enable ingress --acme-email=me@example.com ${acmeFlags}`);
  await startTraefik();
  await startOrderer();
}

async function why(): Promise<Report & { notExamined: string[] }> {
  const options = { folder: commands.folderOf('shop'), env: { KUBECONFIG: kubeconfig }, lookUpHost };
  const { out, err } = await runCommand(['why', 'ingress/web', '-n', 'shop', '-o', 'json'], options);
  if (out === '') throw new Error(err);
  return JSON.parse(out) as Report & { notExamined: string[] };
}

const healthy = { findings: [], notes: [], notReady: [] };
const expectHealthy = async () => expect(await why()).toMatchObject(healthy);

/** Expects one entry in the whole report, and returns its repair. */
async function expectOnly(list: keyof Report, reason: string, text: string | RegExp): Promise<string> {
  const report = await why();
  expect(report).toMatchObject({ ...healthy, [list]: [{ reason }] });
  const { cause, evidence, repair } = report[list][0]!;
  expect([cause, ...evidence].join(' ')).toMatch(text);
  return repair;
}

test.for([
  { name: host, now: new Date(past), cause: 'expired at 2020-01' },
  { name: host, now: new Date(future), cause: 'not valid before' },
  { name: '*.shop.example.com', now: new Date(), cause: 'has one for *.shop.example.com' },
  { name: undefined, now: new Date(), cause: 'has no certificate in tls.crt' },
])('a Secret is repaired: $cause', async ({ name, now, cause }) => {
  const stringData = { 'tls.crt': name ? (await createCa(name, { now, days: 5 })).cert : 'text', 'tls.key': '' };
  await commands.apply('shop', [object('v1', 'Secret', 'tls', { type: 'kubernetes.io/tls', stringData })]);
  await serve('shop', { tls: [{ secretName: 'tls', hosts: [host] }] });
  const { cert, key } = await createCa('*.example.com');
  writeFileSync(join(commands.folderOf('shop'), 'FILE'), `${cert}\n${key}`);
  await runRepair(commands, await expectOnly('findings', 'InvalidCertificate', cause), {});
  await expectHealthy();
});

test('a Secret near its end is a finding, until it is replaced', async () => {
  const { cert, key } = await createCa(host, { now: inDays(-85), days: 90 });
  const stringData = { 'tls.crt': cert, 'tls.key': key };
  await commands.apply('shop', [object('v1', 'Secret', 'tls', { type: 'kubernetes.io/tls', stringData })]);
  await serve('shop', { tls: [{ secretName: 'tls', hosts: [host] }] });
  const next = await createCa(host, { days: 6 });
  writeFileSync(join(commands.folderOf('shop'), 'FILE'), `${next.cert}\n${next.key}`);
  const repair = await expectOnly('findings', 'CertificateExpiresSoon', `${host} in the Secret shop/tls expires at`);
  await runRepair(commands, repair, {});
  await expectHealthy();
});

test('the whole cluster is checked for the certificates of 100 Ingresses', async () => {
  const { cert, key } = await createCa('*.example.com', { now: inDays(-85), days: 90 });
  const stringData = { 'tls.crt': cert, 'tls.key': key };
  const sites = Array.from({ length: 100 }, (_, index) => `site-${index}`).flatMap((name) => [
    object('v1', 'Secret', name, { type: 'kubernetes.io/tls', stringData }),
    object('networking.k8s.io/v1', 'Ingress', name, {
      spec: { rules: [{ host: `${name}.example.com` }], tls: [{ secretName: name }] },
    }),
  ]);
  await commands.apply('shop', sites);
  const { findings } = await commands.report('shop', ['-A']);
  expect(findings.filter(({ reason }) => reason === 'CertificateExpiresSoon')).toHaveLength(100);
});

test('a name that resolves elsewhere or not at all is only a note', async () => {
  lookupFails('ENOTFOUND');
  expect(await expectOnly('notes', 'HostNotResolved', host)).toContain(ip);
  resolvesTo('198.51.100.1');
  await expectOnly('notes', 'HostResolvesElsewhere', /resolves to 198.51.100.1.*router/);
  resolvesTo(ip, '2001:db8::1');
  await expectOnly('notes', 'HostResolvesElsewhere', 'also resolves to 2001:db8::1');
  resolvesTo(ip);
  await expectHealthy();
  await setStatus('shop', 'ingress/web', { loadBalancer: { ingress: [{ hostname: 'balancer.example.com' }] } });
  await expectHealthy();
});

test('a resolver that fails or never answers leaves the name unexamined', async () => {
  const unexamined = { ...healthy, notExamined: expect.arrayContaining([expect.stringContaining(host)]) };
  lookupFails('EAI_AGAIN');
  expect(await why()).toMatchObject(unexamined);
  lookUpHost = () => Promise.withResolvers<never>().promise;
  expect(await why()).toMatchObject(unexamined);
});

test('Ingresses of two namespaces conflict only with the same address, host and path', async () => {
  await serve('blog');
  await setStatus('blog', 'ingress/web', { loadBalancer: { ingress: [{ ip: '192.0.2.2' }] } });
  await expectHealthy();
  await serve('blog');
  const repair = await expectOnly('findings', 'HostConflict', `namespace blog both claim ${host}/`);
  await runRepair(commands, repair, { edit: 's|path: /|path: /shop|' });
  await expectHealthy();
});

test('HTTPS that is not set up is a note, and its repair starts an order', async () => {
  await run('addon enable ingress --timeout=0');
  await startTraefik();
  await expectHealthy();
  expect(await doctor()).toEqual([]);
  await serve('shop', { tls: [{ hosts: [host] }] });
  const repair = await expectOnly('notes', 'HttpsNotSetUp', 'self-signed');
  await run(`${repair.replace('ADDRESS', 'me@example.com')} ${acmeFlags}`);
  await expectOnly('notReady', 'NotReadyYet', `waits for the certificate for ${host}`);
  await startOrderer();
  await setOrder({ notAfter: future });
  await expectHealthy();
  expect(await doctor()).toMatchObject([{ ok: true, found: '1 of 1 issued' }]);
});

test('the repair of an overdue renewal asks for a new order', async () => {
  await enableAcme();
  await setOrder({ notBefore: inDays(-85).toISOString(), notAfter: inDays(5).toISOString() });
  const repair = await expectOnly('findings', 'CertificatesNotOrdered', 'The renewal is overdue');
  const settings = () => run('get configmap/ingress-certificates -n kube-system -o jsonpath={.data.settings}');
  const before = await settings();
  await run(`${lastLine(repair)} --timeout=0`);
  expect(await settings()).not.toBe(before);
  await setOrder({ notBefore: inDays(0).toISOString(), notAfter: inDays(90).toISOString() });
  await expectHealthy();
});

test('a failed order is a finding, except while the old certificate is far from its end', async () => {
  await enableAcme();
  await setOrder({ error: 'refused', notAfter: future });
  await expectOnly('notes', 'CertificateFailed', 'is not renewed');
  expect(await doctor()).toMatchObject([{ ok: false, fatal: false, problem: expect.stringMatching('not renewed') }]);
  await setOrder({ error: 'refused', notAfter: past });
  await expectOnly('findings', 'CertificateFailed', `expired at ${past}`);
  await setOrder({ error: 'refused', retryAt: future });
  expect(await doctor()).toMatchObject([{ problem: `no certificate for ${host}: refused` }]);
  resolvesTo('198.51.100.1');
  const repair = await expectOnly('findings', 'CertificateFailed', /refused.*2100.*port 80.*resolves to 198.51.100.1/);
  const settings = () => run('get configmap/ingress-certificates -n kube-system -o jsonpath={.data.settings}');
  const before = await settings();
  await run(`${lastLine(repair)} --timeout=0`);
  expect(await settings()).not.toBe(before);
  resolvesTo(ip);
  await run('annotate ingress/web wherry.io/acme=false');
  await expectHealthy();
});

test('the reason is named if no certificates are ordered at all', async () => {
  const expectObstacle = (text: string) => expectOnly('findings', 'CertificatesNotOrdered', text);
  await enableAcme();
  await run(`scale ${orderer} -n kube-system --replicas=0`);
  await runRepair(commands, await expectObstacle('scaled to zero'), {});
  const conditions = [{ type: 'Available', status: 'False', lastTransitionTime: past }];
  await setStatus('kube-system', orderer, { readyReplicas: 0, conditions });
  const question = await expectObstacle('has no ready pod');
  expect(await doctor()).toMatchObject([{ remedy: `run "${question}"` }]);
  expect(await run(question)).toContain('Deployment ingress-certificates');
  await run(`delete ${orderer} -n kube-system`);
  await run(`${await expectObstacle('does not exist')} --timeout=0`);
  await expectOnly('notReady', 'NotReadyYet', 'waits for the certificate');
  await setRecord({ problem: 'the Secret is damaged' });
  await expectObstacle('the Secret is damaged');
  await setRecord({ status: '{' });
  await expectObstacle('invalid JSON in status');
});

test('the objects through which the add-on serves certificates and challenges have no problems', async () => {
  const namespace = 'wherry-certificates';
  await enableAcme();
  await setOrder({ error: 'refused' });
  for (const spec of [{ rules: [{}] }, {}]) {
    const own = ingress('ingress-certificates', 8000, '/.well-known/acme-challenge/', {
      ingressClassName: 'traefik',
      ...spec,
    });
    await commands.apply(namespace, [own]);
    await setStatus(namespace, 'ingress/ingress-certificates', { loadBalancer: { ingress: [{ ip }] } });
    const report = await commands.report('shop', ['-A']);
    expect(report.findings).toContainEqual(expect.objectContaining({ reason: 'CertificateFailed' }));
    expect(JSON.stringify(report)).not.toContain(namespace);
  }
});

test('the user of a namespace learns of a failure from events, until the certificate is issued', async () => {
  const involvedObject = { kind: 'Ingress', namespace: 'shop', name: 'web' };
  const report = (type: string, reason: string, message: string | undefined) =>
    commands.apply('shop', [object('v1', 'Event', type.toLowerCase(), { type, reason, message, involvedObject })]);
  await run('create rolebinding ann --clusterrole=cluster-admin --user=ann');
  kubeconfig = await cluster.writeKubeconfig({ user: 'ann' });
  await expectHealthy();
  const order = { name: '*.example.com', error: 'refused' };
  await report('Warning', 'CertificateFailed', describeFailedOrder(order));
  await expectOnly('findings', 'CertificateFailed', 'refused');
  await report('Warning', 'CertificateFailed', describeFailedOrder({ ...order, notAfter: future }));
  await expectOnly('notes', 'CertificateFailed', `expires at ${future}`);
  await report('Warning', 'CertificateFailed', describeFailedOrder({ ...order, notAfter: inDays(5).toISOString() }));
  await expectOnly('findings', 'CertificateFailed', 'certificate for *.example.com expires at');
  await report('Normal', 'CertificateIssued', `The certificate for ${order.name} is valid until ${future}`);
  await expectHealthy();
});
