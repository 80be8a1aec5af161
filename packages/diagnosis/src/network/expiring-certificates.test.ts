import type { KubeObject } from '@wherry/apimachinery';
import { expect, test } from 'vitest';
import { created, examineShop, failing, make } from '../testing/listed-cluster.ts';

const dayMs = 86_400_000;
const host = 'shop.example.com';
const silent = { findings: [], notes: [], notReady: [] };
const dayOf = (days: number): string => new Date(Date.parse(created) + days * dayMs).toISOString().replace('.000', '');
/** The tests write the facts themselves into tls.crt. */
const parseCertificate = (text: string) => JSON.parse(text);
const examineOnDay = (day: number, objects: readonly KubeObject[]) =>
  examineShop(objects, { ageMs: day * dayMs, parseCertificate });

function secret(name: string, days: number, names = [host]): KubeObject {
  const facts = { names, notBefore: created, notAfter: dayOf(days) };
  return make('Secret', name, { data: { 'tls.crt': JSON.stringify(facts) } });
}

function ingress(name: string, spec: object = {}): KubeObject {
  const status = { loadBalancer: { ingress: [{ ip: '192.0.2.1' }] } };
  return make('Ingress', name, { spec: { rules: [{ host }], tls: [{ secretName: 'tls' }], ...spec }, status });
}

test.for([6, 45, 90, 365])('a Secret for %i days is a finding only well after the time of renewal', async (days) => {
  const objects = [ingress('web'), secret('tls', days)];
  expect(await examineOnDay(days * 0.8, objects)).toMatchObject(silent);
  const report = await examineOnDay(days * 0.95, objects);
  const cause = `The certificate for ${host} in the Secret shop/tls expires at ${dayOf(days)}.`;
  expect(report).toMatchObject({ ...silent, findings: [{ reason: 'CertificateExpiresSoon', cause }] });
  expect((await examineOnDay(days * 0.99, objects)).findings).toEqual(report.findings);
  expect((await examineOnDay(days * 1.01, objects)).findings).toMatchObject([{ reason: 'InvalidCertificate' }]);
});

test('Ingresses that share a Secret share the finding', async () => {
  const blog = ingress('blog', { rules: [{ host: 'blog.example.com' }] });
  const { findings } = await examineOnDay(85, [ingress('web'), blog, secret('tls', 90, ['*.example.com'])]);
  expect(findings).toMatchObject([{ affected: [{ name: 'web' }, { name: 'blog' }] }]);
  expect(findings[0]?.cause).toContain(`blog.example.com and ${host}`);
});

test('an Ingress without hosts has a finding before and after the end', async () => {
  const objects = [ingress('web', { rules: [{}] }), secret('tls', 90)];
  expect((await examineOnDay(85, objects)).findings).toMatchObject([{ reason: 'CertificateExpiresSoon' }]);
  expect((await examineOnDay(91, objects)).findings).toMatchObject([{ reason: 'InvalidCertificate' }]);
});

test('a host that also has a lasting certificate has no finding', async () => {
  const both = ingress('web', { tls: [{ secretName: 'tls' }, { secretName: 'new' }] });
  expect(await examineOnDay(85, [both, secret('tls', 90), secret('new', 365)])).toMatchObject(silent);
});

test('the finding hides nothing else about the Ingress, and does not mark it as broken', async () => {
  const web = ingress('web', { ingressClassName: 'traefik' });
  const annotations = { 'nginx.ingress.kubernetes.io/auth-secret': 'passwords' };
  const waiting = { ...web, metadata: { ...web.metadata, annotations }, status: {} };
  const traefik = make('IngressClass', '/traefik');
  expect(await examineOnDay(85, [waiting, traefik, secret('tls', 90)])).toMatchObject({
    findings: [{ reason: 'CertificateExpiresSoon', affected: [{ name: 'web', isIndirect: true }] }],
    notes: [{ reason: 'MissingSecret' }],
    notReady: [{ reason: 'NotReadyYet' }],
  });
  const broken = ingress('web', { tls: [{ secretName: 'tls' }, { secretName: 'gone' }] });
  const { findings } = await examineOnDay(85, [broken, secret('tls', 90)]);
  expect(findings.map(({ reason }) => reason)).toEqual(['MissingSecret', 'CertificateExpiresSoon']);
});

test("cert-manager's Secret is left to its Certificate, whose failure is the only finding", async () => {
  const fields = { apiVersion: 'cert-manager.io/v1', spec: { secretName: 'tls' } };
  const ready = { status: { conditions: [{ type: 'Ready', status: 'True' }] } };
  const findingsWith = async (status: object) => {
    const certificate = make('Certificate', 'web', { ...fields, ...status });
    return (await examineOnDay(85, [ingress('web'), secret('tls', 90), certificate])).findings;
  };
  expect(await findingsWith(ready)).toMatchObject([
    { reason: 'CertificateExpiresSoon', repair: expect.stringMatching(/kubectl describe certificate\S+web -n shop$/) },
  ]);
  const findings = await findingsWith(failing('the order failed'));
  expect(findings).toMatchObject([{ reason: 'ConditionFalse' }]);
  expect(findings[0]?.evidence).toContainEqual(expect.stringContaining(`Secret shop/tls expires at ${dayOf(90)}`));
  expect(findings[0]?.affected).toContainEqual(expect.objectContaining({ kind: 'Ingress', isIndirect: true }));
});

test('500 Secrets are checked, and the rest is reported as skipped', async () => {
  const objects = Array.from({ length: 501 }, (_, index) => [
    ingress(`web-${index}`, { tls: [{ secretName: `tls-${index}` }] }),
    secret(`tls-${index}`, 90),
  ]);
  const { findings, snapshot } = await examineOnDay(85, objects.flat());
  expect(findings).toHaveLength(500);
  expect(snapshot.skipped).toContain('the certificates in shop/tls-500');
});

function addOn(order: object, replicas = 1): KubeObject[] {
  const settings = JSON.stringify({ dns: { domains: ['*.example.com'] } });
  const certificates = [{ name: '*.example.com', notBefore: created, ...order }];
  const place = 'kube-system/ingress-certificates';
  return [
    make('ConfigMap', place, { data: { settings, status: JSON.stringify({ certificates }) } }),
    make('Deployment', place, { spec: { replicas, template: { spec: {} } }, status: { readyReplicas: replicas } }),
    ingress('web', { tls: [] }),
  ];
}

test.for([6, 45, 90, 365])("the add-on's failed renewal for %i days becomes one finding", async (days) => {
  const objects = addOn({ notAfter: dayOf(days), error: 'refused' });
  const entry = { reason: 'CertificateFailed', cause: expect.stringContaining(`expires at ${dayOf(days)}`) };
  expect(await examineOnDay(days * 0.8, objects)).toMatchObject({ ...silent, notes: [entry] });
  expect(await examineOnDay(days * 0.95, objects)).toMatchObject({ ...silent, findings: [entry] });
});

test('an overdue renewal is a finding without an error too, and stays one after the end', async () => {
  const objects = addOn({ notAfter: dayOf(90) });
  expect(await examineOnDay(70, objects)).toMatchObject(silent);
  const overdue = { ...silent, findings: [{ reason: 'CertificatesNotOrdered' }] };
  expect(await examineOnDay(85, objects)).toMatchObject(overdue);
  expect(await examineOnDay(91, objects)).toMatchObject(overdue);
});

test('a wildcard that is not renewed is one finding for all its Ingresses', async () => {
  const blog = ingress('blog', { rules: [{ host: 'blog.example.com' }], tls: [] });
  for (const objects of [addOn({ notAfter: dayOf(90), error: 'refused' }), addOn({ notAfter: dayOf(90) }, 0)]) {
    const { findings } = await examineOnDay(85, [...objects, blog]);
    expect(findings).toMatchObject([{ affected: [{ name: 'web' }, { name: 'blog' }] }]);
    expect(findings[0]?.cause).toContain('*.example.com');
  }
});

test('an Ingress that already lacks a certificate for the same reason has no second finding', async () => {
  const twoHosts = ingress('web', { rules: [{ host }, { host: 'new.test' }], tls: [] });
  const { findings } = await examineOnDay(85, addOn({ notAfter: dayOf(90) }, 0).with(-1, twoHosts));
  expect(findings).toMatchObject([{ cause: expect.stringContaining('has no certificate for new.test') }]);
});

test('a certificate near its end does not hide the note about another failed renewal', async () => {
  const [, ...rest] = addOn({});
  const order = { notBefore: created, error: 'refused' };
  const certificates = [
    { ...order, name: host, notAfter: dayOf(90) },
    { ...order, name: 'blog.test', notAfter: dayOf(110) },
  ];
  const data = { settings: '{}', status: JSON.stringify({ certificates }) };
  const record = make('ConfigMap', 'kube-system/ingress-certificates', { data });
  const blog = ingress('blog', { rules: [{ host: 'blog.test' }], tls: [] });
  const failed = [{ reason: 'CertificateFailed' }];
  expect(await examineOnDay(85, [record, ...rest, blog])).toMatchObject({ findings: failed, notes: failed });
});

test('the record of an older add-on has no start, so only a known failure is a finding', async () => {
  const order = { notBefore: undefined, notAfter: dayOf(90) };
  expect(await examineOnDay(85, addOn(order))).toMatchObject(silent);
  expect((await examineOnDay(70, addOn({ ...order, error: 'refused' }))).findings).toEqual([]);
  expect((await examineOnDay(85, addOn({ ...order, error: 'refused' }))).findings).toHaveLength(1);
});
