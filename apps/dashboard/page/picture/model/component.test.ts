import { expect, test } from 'vitest';
import { componentOf } from './component.ts';
import { event, request } from './testing.ts';

const addresses = new Map([
  ['10.0.0.1', 'node-1'],
  ['10.0.0.2', 'node-2'],
]);
const senderOf = (user: string, userAgent: string, more = {}): string | undefined =>
  componentOf(request(0, { user, userAgent, ...more }), addresses)?.id;

test('daemons are recognized by their users and programs', () => {
  expect(senderOf('system:kube-scheduler', 'scheduler')).toBe('scheduler');
  expect(senderOf('admin', 'kube-controller-manager/v1.36 (linux/amd64)')).toBe('controllers');
  expect(senderOf('system:serviceaccount:kube-system:deployment-controller', 'x')).toBe('controllers');
  expect(senderOf('system:serviceaccount:kube-system:cluster-dns', 'cluster-dns/v1')).toBe('dns');
  expect(senderOf('system:node:node-1', 'kubelet')).toBe('kubelet node-1');
});

test('the kube-proxies of several nodes differ only by their addresses', () => {
  expect(senderOf('system:kube-proxy', 'kube-proxy/v1', { from: '10.0.0.2' })).toBe('proxy node-2');
  expect(senderOf('system:kube-proxy', 'kube-proxy/v1', { from: '10.0.0.9' })).toBeUndefined();
  const single = componentOf(request(0, { userAgent: 'kube-proxy/v1', from: '127.0.0.1' }), new Map([['::1', 'one']]));
  expect(single?.id).toBe('proxy one');
});

test('simulated nodes share a client, so the object of a message names the node', () => {
  const simulated = 'wherry:simulated-nodes';
  expect(senderOf(simulated, 'nodes', { kind: 'Pod', node: 'node-3' })).toBe('kubelet node-3');
  expect(senderOf(simulated, 'nodes', { kind: 'Lease', namespace: 'kube-node-lease', name: 'node-4' })).toBe(
    'kubelet node-4',
  );
  expect(componentOf(event(0, { user: simulated, node: 'node-5' }), addresses)?.id).toBe('kubelet node-5');
  expect(senderOf(simulated, 'nodes', { kind: 'Pod', verb: 'list' })).toBeUndefined();
});

test('other programs have the name that they give themselves', () => {
  expect(senderOf('admin', 'kubectl/v1.36.0 (linux/amd64) kubernetes/abc')).toBe('client kubectl');
  expect(senderOf('admin', 'kubectl-1.36/v1.36.0 (linux/amd64)')).toBe('client kubectl');
  expect(senderOf('admin', 'Mozilla/5.0 (X11; Linux)')).toBe('client Browser');
  expect(senderOf('system:serviceaccount:default:robot', '')).toBe('client system:serviceaccount:default:robot');
});

test('the health checks of Wherry are not those of an anonymous client', () => {
  expect(senderOf('system:anonymous', 'wherry', { path: '/livez' })).toBe('host');
  expect(senderOf('system:anonymous', 'curl/8.0', { path: '/livez' })).toBe('client curl');
  expect(senderOf('admin', 'wherry/v1.36')).toBe('client wherry');
});
