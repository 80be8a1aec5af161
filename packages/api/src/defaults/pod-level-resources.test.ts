import { expect, test } from 'vitest';
import type { ResourceRequirements } from '../types/core/container.ts';
import { withDefaultPodLevelResources } from './pod-level-resources.ts';

const cpu = (request: string, limit: string) => ({ requests: { cpu: request }, limits: { cpu: limit } });
const requested = (amount: string) => ({ requests: { cpu: amount } });
const completed = (resources: ResourceRequirements, ...ofContainers: ResourceRequirements[]) =>
  withDefaultPodLevelResources({ resources, containers: ofContainers.map((one) => ({ name: 'a', resources: one })) })
    .resources;

test('a missing request is the total of the containers, or else the limit of the pod', () => {
  expect(completed({ limits: { cpu: '4' } }, cpu('1', '2'), requested('500m'))).toEqual(cpu('1500m', '4'));
  expect(completed({ limits: { cpu: '4' } }, {})).toEqual(cpu('4', '4'));
});

test('a missing limit is the total of the containers if all have one, and at least the request', () => {
  expect(completed(requested('3'), cpu('1', '2'), cpu('1', '2'))).toEqual(cpu('3', '4'));
  expect(completed(requested('3'), cpu('1', '2'))).toEqual(cpu('3', '3'));
  expect(completed(requested('3'), cpu('1', '2'), {})).toEqual(requested('3'));
});

test('a pod gets the huge pages of its containers, but not their extended resources', () => {
  const pages = { 'hugepages-2Mi': '4Mi' };
  const limits = { ...pages, 'example.com/gpu': '1' };
  expect(completed(requested('1'), { limits, requests: limits }, {})).toEqual({
    requests: { cpu: '1', ...pages },
    limits: pages,
  });
});
