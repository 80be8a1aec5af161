import type { Container, Pod, PodSpec } from '@wherry/api';
import { expect, test } from 'vitest';
import { oomScore, createResourceSettings } from './resource-settings.ts';

const uid = '0f-1e';

function podOf(spec: Partial<PodSpec>): Pod {
  return { metadata: { name: 'p', uid }, spec: { containers: [{ name: 'c', image: 'i' }], ...spec } };
}

function withMemory(name: string, memory: string | undefined, more: Partial<Container> = {}): Container {
  return { name, image: 'i', resources: memory === undefined ? {} : { requests: { memory } }, ...more };
}

const score = (container: Container, spec: Partial<PodSpec> = {}): number =>
  oomScore(podOf({ containers: [container], ...spec }), container, 2 ** 30);

test('a container that requested less memory is killed first', () => {
  expect(score(withMemory('c', undefined))).toBe(1000);
  expect(score(withMemory('c', '1Ki'))).toBe(999);
  expect(score(withMemory('c', '512Mi'))).toBe(500);
  expect(score(withMemory('c', '1Gi'))).toBe(3);
});

test('containers that are critical for the node are killed last', () => {
  expect(score(withMemory('c', undefined), { priorityClassName: 'system-node-critical' })).toBe(-997);
});

test('a sidecar is not killed before the containers that depend on it', () => {
  const sidecar = withMemory('side', '1Mi', { restartPolicy: 'Always' });
  const spec = { containers: [withMemory('c', '512Mi')], initContainers: [sidecar] };
  expect(score(sidecar, spec)).toBe(500);
  // An app container with this policy is not a sidecar.
  const app = withMemory('app', '1Mi', { restartPolicy: 'Always' });
  expect(score(app, { containers: [app, withMemory('c', '512Mi')] })).toBe(999);
});

test('memory that only the pod requests is divided among its containers', () => {
  const containers = [withMemory('a', '128Mi'), withMemory('b', undefined)];
  const spec = { containers, resources: { requests: { memory: '640Mi' } } };
  expect(containers.map((container) => score(container, spec))).toEqual([625, 750]);
});

test('a container without limits has those of its pod', () => {
  const pod = podOf({ resources: { limits: { cpu: '500m', memory: '64Mi' } } });
  const mebibyte = 2 ** 20;
  expect(createResourceSettings(pod, { name: 'c' })).toEqual({
    cpuShares: 512,
    cpuQuotaUs: 50_000,
    memoryBytes: 64 * mebibyte,
  });
  const resources = { requests: { cpu: '100m' }, limits: { memory: '32Mi' } };
  expect(createResourceSettings(pod, { name: 'c', resources })).toMatchObject({
    cpuShares: 102,
    memoryBytes: 32 * mebibyte,
  });
});

test('the share of the memory is rounded down, not the score', () => {
  expect(score(withMemory('c', '301Mi'))).toBe(707);
});
