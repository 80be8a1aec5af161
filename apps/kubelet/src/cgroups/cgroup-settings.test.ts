import type { Container, Pod, PodSpec } from '@wherry/api';
import { expect, test } from 'vitest';
import { podCgroupSettings } from './cgroup-settings.ts';

const mebibyte = 2 ** 20;
const podOf = (spec: PodSpec): Pod => ({ metadata: { name: 'p' }, spec });
const limited = (name: string, limits: Record<string, string>): Container => ({
  name,
  resources: { requests: limits, limits },
});
const containers = [limited('a', { cpu: '500m', memory: '64Mi' }), limited('b', { cpu: '250m', memory: '32Mi' })];

test('a pod has the sum of the requests and limits of its containers, and its overhead', () => {
  const pod = podOf({ containers, overhead: { cpu: '250m', memory: '4Mi' } });
  expect(podCgroupSettings(pod, [])).toEqual({ cpuShares: 1024, cpuQuotaUs: 100_000, memoryBytes: 100 * mebibyte });
});

test('a pod has no limit that one of its containers lacks', () => {
  const pod = podOf({ containers, initContainers: [limited('init', { memory: '128Mi' })] });
  expect(podCgroupSettings(pod, [])).toEqual({ cpuShares: 768, memoryBytes: 128 * mebibyte });
  expect(podCgroupSettings(podOf({ containers: [{ name: 'a' }], overhead: { cpu: '1' } }), [])).toEqual({
    cpuShares: 1024,
  });
});

test('a pod with a tiny container has memory for its sandbox', () => {
  expect(podCgroupSettings(podOf({ containers: [limited('a', { memory: '6Mi' })] }), []).memoryBytes).toBe(
    16 * mebibyte,
  );
});

test('the limits of a pod fall only after those of its running containers', () => {
  const resources = { cpuShares: 2, cpuQuotaUs: 100_000, memoryBytes: 128 * mebibyte };
  const running = ['a', 'b', 'ephemeral'].map((name) => ({ name, resources }));
  expect(podCgroupSettings(podOf({ containers }), running)).toMatchObject({
    cpuQuotaUs: 200_000,
    memoryBytes: 256 * mebibyte,
  });
  const whole = podOf({ containers: [{ name: 'a' }, { name: 'b' }], resources: { limits: { cpu: '333m' } } });
  expect(podCgroupSettings(whole, running).cpuQuotaUs).toBe(100_000);
  expect(podCgroupSettings(whole, []).cpuQuotaUs).toBe(33_300);
});
