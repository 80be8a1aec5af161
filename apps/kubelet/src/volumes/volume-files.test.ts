import type { Volume } from '@wherry/api';
import { expect, test } from 'vitest';
import { volumeFiles } from '../testing/volumes.ts';
import { volumeFilesBudget } from './volume-files.ts';

const large = 'x'.repeat(1_000_000);
const pod = { metadata: { name: 'p', annotations: { large } }, spec: { containers: [] } };
const objects = {
  configMap: (name: string) => ({ metadata: { name }, data: { large, small: 'x' } }),
  secret: () => undefined,
  token: () => '',
};
const paths = Array.from({ length: 100 }, (_, index) => `file-${index}`);
const projected = (key: string): Volume => ({
  name: 'v',
  projected: { sources: paths.map((path) => ({ configMap: { name: 'c', items: [{ key, path }] } })) },
});
const tooLarge = 'the files in the volumes of the pod exceed 64 MiB';

test('a volume cannot repeat a large value without a limit', () => {
  const items = paths.map((path) => ({ path, fieldRef: { fieldPath: 'metadata.annotations' } }));
  expect(() => volumeFiles(pod, { name: 'v', downwardAPI: { items } }, objects)).toThrow(tooLarge);
  expect(() => volumeFiles(pod, projected('large'), objects)).toThrow(tooLarge);
});

test('the labels of a pod are sorted once for all files that contain them', () => {
  let reads = 0;
  const labels = new Proxy({ a: '1' }, { ownKeys: (target) => ((reads += 1), Reflect.ownKeys(target)) });
  const items = paths.map((path) => ({ path, fieldRef: { fieldPath: 'metadata.labels' } }));
  const labelled = { ...pod, metadata: { name: 'p', labels } };
  const files = volumeFiles(labelled, { name: 'v', downwardAPI: { items } }, objects);
  expect([files.get('file-99')?.data.toString(), reads]).toEqual(['a="1"', 1]);
});

test('keys that a volume does not use do not count', () => {
  expect(volumeFiles(pod, projected('small'), objects).size).toBe(100);
});

test('the volumes of a pod share the limit', () => {
  const budget = volumeFilesBudget();
  const create = (name: string) => volumeFiles(pod, { name, configMap: { name: 'c' } }, objects, budget);
  expect(() => paths.map(create)).toThrow(tooLarge);
});
