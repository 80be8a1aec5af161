import { createCa } from '@wherry/pki';
import { expect, onTestFinished, test } from 'vitest';
import { evaluatedRules, installPrometheus, query } from '../../harness/hosts/prometheus.ts';
import { kubectl } from '../../harness/programs.ts';
import { ok } from '../../harness/run.ts';
import { eventually } from '../../harness/wait.ts';

const alert = 'IngressCertificateExpires';
/** The lifetime and the age of each certificate, in days. */
const certificates = {
  'short-late': [6, 5.5],
  'short-renewable': [6, 4.5],
  'usual-late': [90, 80],
  'usual-renewable': [90, 65],
  'year-late': [365, 340],
  'year-renewable': [365, 330],
  expired: [90, 100],
} as const;

test('the alert is about the certificates of Ingresses that are near their end, until they are unused', async () => {
  const stored = await Promise.all(
    Object.entries(certificates).map(([name, [days, ageDays]]) => secretOf(name, days, ageDays)),
  );
  const spec = { rules: [{}], tls: Object.keys(certificates).map((secretName) => ({ secretName })) };
  const ingress = { apiVersion: 'networking.k8s.io/v1', kind: 'Ingress', metadata: { name: 'expiring' }, spec };
  const input = JSON.stringify({ apiVersion: 'v1', kind: 'List', items: [...stored, ingress] });
  await ok(kubectl, ['create', '-f', '-'], { input });
  onTestFinished(async () => void (await ok(kubectl, ['delete', '--ignore-not-found', '-f', '-'], { input })));
  await installPrometheus();
  await eventually(async () => {
    const found = await query(`ALERTS{alertname="${alert}", secret_namespace="default"}`);
    const names = found.map(({ labels }) => labels['secret_name'] ?? '');
    expect(names.toSorted()).toEqual(['expired', 'short-late', 'usual-late', 'year-late']);
  }, 180_000);
  expect(await query('wherry_ingress_certificate_expiration_timestamp_seconds')).toHaveLength(stored.length);
  await ok(kubectl, ['delete', 'ingress/expiring']);
  await eventually(async () => {
    expect((await evaluatedRules()).find(({ name }) => name === alert)?.state).toBe('inactive');
  }, 180_000);
});

async function secretOf(name: string, days: number, ageDays: number): Promise<object> {
  const { cert, key } = await createCa(`${name}.test`, { now: new Date(Date.now() - ageDays * 86_400_000), days });
  const stringData = { 'tls.crt': cert, 'tls.key': key };
  return { apiVersion: 'v1', kind: 'Secret', metadata: { name }, type: 'kubernetes.io/tls', stringData };
}
