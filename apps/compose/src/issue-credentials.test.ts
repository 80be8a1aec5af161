import { X509Certificate } from 'node:crypto';
import { mkdtempSync, readFileSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { isStoreMissing } from '@wherry/store/first-start';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { issueCredentials } from './issue-credentials.ts';

let root = '';
const read = (path: string): string => readFileSync(join(root, path), 'utf8');
const files = (folder: string): string[] => readdirSync(join(root, folder), { recursive: true, encoding: 'utf8' });

beforeAll(async () => {
  root = mkdtempSync(join(tmpdir(), 'wherry-credentials-'));
  process.env['EXTRA_SANS'] = 'cluster.test,192.0.2.7';
  await issueCredentials(['apiserver-1', 'apiserver-2', '--', 'node-1', 'node-2'], root);
}, 60_000);

afterAll(() => {
  delete process.env['EXTRA_SANS'];
  rmSync(root, { recursive: true, force: true });
});

test('gives a node its own identity, but no keys of CAs or other nodes', () => {
  const keys = files('node-1').filter((name) => name.endsWith('.key') || name.endsWith('.kubeconfig'));
  expect(keys.sort()).toEqual([
    'kube-proxy.kubeconfig',
    'kubelet.kubeconfig',
    'pki/kube-proxy-client.key',
    'pki/kubelet-client.key',
  ]);
  const subject = new X509Certificate(read('node-2/pki/kubelet-client.crt')).subject;
  expect(subject).toContain('CN=system:node:node-2');
  expect(subject).toContain('O=system:nodes');
});

test('creates apiserver certificates for all containers, the load balancer and the requested names', () => {
  const names = new X509Certificate(read('control-plane/pki/apiserver.crt')).subjectAltName;
  for (const name of ['apiserver-1', 'apiserver-2', 'load-balancer', 'kubernetes.default.svc', 'cluster.test'])
    expect(names).toContain(`DNS:${name}`);
  for (const address of ['127.0.0.1', '10.96.0.1', '192.0.2.7']) expect(names).toContain(`IP Address:${address}`);
});

test('creates admin kubeconfigs for use inside and outside of the containers', () => {
  expect(read('admin/admin.kubeconfig')).toContain('server: https://load-balancer:6443');
  expect(read('admin/outside/admin.kubeconfig')).toContain('server: https://127.0.0.1:6443');
});

test('keeps all files when it runs again', async () => {
  const before = files('.')
    .sort()
    .map((name) => [name, name.includes('.') ? read(name) : '']);
  await issueCredentials(['apiserver-1', 'apiserver-2', '--', 'node-1', 'node-2'], root);
  expect(
    files('.')
      .sort()
      .map((name) => [name, name.includes('.') ? read(name) : '']),
  ).toEqual(before);
});

test('allows the apiservers to create their stores only in its first run', async () => {
  const folder = join(root, 'apiserver-2/apiserver');
  expect(isStoreMissing(folder)).toBe(false);
  rmSync(folder, { recursive: true });
  await issueCredentials(['apiserver-1', 'apiserver-2', '--', 'node-1', 'node-2'], root);
  expect(isStoreMissing(folder)).toBe(true);
});

test('requires the names of the apiservers', async () => {
  await expect(issueCredentials(['node-1'], root)).rejects.toThrow(
    'expected the names of the apiservers, --, and the names of the nodes',
  );
});
