import type { Unstructured } from '@wherry/kubectl/resources';
import { expect, test } from 'vitest';
import { fieldChanges } from './field-changes.ts';
import { formatChange } from './format-change.ts';
import { objectChanges } from './object-changes.ts';

const pathsOf = (before: unknown, after: unknown) =>
  fieldChanges(before, after).map(({ path, before: old, after: now }) => [path, old, now]);

test('items of lists are compared by their names, and lists of values as a whole', () => {
  const container = (name: string, image: string, args: string[] = []) => ({ name, image, args });
  const before = { spec: { containers: [container('app', 'web:1', ['-v']), container('log', 'log:1')] } };
  const after = { spec: { containers: [container('log', 'log:1'), container('app', 'web:2', ['-v', '-x'])] } };
  expect(pathsOf(before, after)).toEqual([
    ['spec.containers[app].image', 'web:1', 'web:2'],
    ['spec.containers[app].args', ['-v'], ['-v', '-x']],
  ]);
});

test('a new or removed part is shown with all its values', () => {
  const volume = { name: 'tmp', emptyDir: {} };
  expect(pathsOf({ spec: {} }, { spec: { volumes: [volume], limits: { cpu: 1, memory: '1Gi' } } })).toEqual([
    ['spec.volumes[tmp].name', undefined, 'tmp'],
    ['spec.volumes[tmp].emptyDir', undefined, {}],
    ['spec.limits.cpu', undefined, 1],
    ['spec.limits.memory', undefined, '1Gi'],
  ]);
  expect(pathsOf({ a: { b: 1 } }, {})).toEqual([['a.b', 1, undefined]]);
  expect(pathsOf({ a: { b: 1 } }, { a: null })).toEqual([['a', { b: 1 }, null]]);
});

test('heartbeats and bookkeeping are not changes', () => {
  const at = (time: string, resourceVersion: string) => ({
    metadata: { resourceVersion, annotations: { 'kubectl.kubernetes.io/last-applied-configuration': time } },
    status: { conditions: [{ type: 'Ready', status: 'True', lastHeartbeatTime: time }] },
  });
  expect(pathsOf(at('1', '1'), at('2', '2'))).toEqual([]);
  // Data may have any names.
  expect(pathsOf({ data: { 'a.b': 'x' } }, { data: { 'a.b': 'y', constructor: 'z' } })).toEqual([
    ['data[a.b]', 'x', 'y'],
    ['data.constructor', undefined, 'z'],
  ]);
});

const map = (name: string, version: number, data: object, managers: [string, string][] = []): Unstructured => ({
  apiVersion: 'v1',
  kind: 'ConfigMap',
  metadata: {
    name,
    namespace: 'default',
    uid: name,
    resourceVersion: String(version),
    creationTimestamp: '2026-12-24T12:00:00Z',
    managedFields: managers.map(([manager, time]) => ({ manager, time, operation: 'Update' })),
  },
  data,
});
const [noon, later] = ['2026-12-24T12:00:00Z', '2026-12-24T12:05:00Z'];

test('objects are created, changed or deleted, by the managers that have written since', () => {
  const before = [map('same', 1, {}), map('gone', 2, {}), map('edited', 3, { a: '1' }, [['kubectl-create', noon]])];
  const edited = map('edited', 5, { a: '2' }, [
    ['kubectl-create', noon],
    ['kubectl-edit', later],
  ]);
  const changes = objectChanges(before, [map('same', 1, {}), edited, map('added', 6, {}, [['operator', noon]])]);
  const text = changes.map((change) => formatChange(change, { typeName: 'configmap', withNamespace: true })).join('');
  expect(text).toBe(`configmap/added in namespace default created by operator at 2026-12-24T12:00:00Z
configmap/edited in namespace default changed by kubectl-edit at 2026-12-24T12:05:00Z
  - data.a: 1
  + data.a: 2
configmap/gone in namespace default deleted
`);
});

test('a manager that only lost a field to another one has not changed the object', () => {
  const entry = (manager: string, time: string, data: string) => ({
    manager,
    time,
    operation: 'Update' as const,
    fieldsV1: { 'f:data': { [`f:${data}`]: {} } },
  });
  const withFields = (version: number, ...managedFields: object[]): Unstructured => {
    const object = map('a', version, { a: String(version) });
    return { ...object, metadata: { ...object.metadata, managedFields } };
  };
  const before = withFields(1, entry('creator', noon, 'a'));
  const [change] = objectChanges([before], [withFields(2, entry('creator', noon, 'b'), entry('editor', later, 'a'))]);
  expect(change).toMatchObject({ managers: ['editor'], time: later });
  const [sameSecond] = objectChanges([before], [withFields(2, entry('creator', noon, 'b'))]);
  expect(sameSecond).toMatchObject({ managers: ['creator'], time: noon });
});

test('an object that was replaced by one with the same name is deleted and created', () => {
  const again = map('a', 5, {});
  again.metadata.uid = 'other';
  expect(objectChanges([map('a', 1, {})], [again]).map(({ type }) => type)).toEqual(['deleted', 'created']);
});

const formatted = (before: Unstructured, after: Unstructured): string[] =>
  formatChange(objectChanges([before], [after])[0]!, { typeName: 'x', withNamespace: false })
    .split('\n')
    .slice(1, -1)
    .map((line) => line.slice(2));

test('of long texts, only the lines that differ are shown', () => {
  const file = (line: string) => ({ file: `first\n${line}\nlast\n` });
  expect(formatted(map('a', 1, file('old')), map('a', 2, file('new')))).toEqual(['~ data.file:', '-   old', '+   new']);
  const [line] = formatted(map('a', 1, {}), map('a', 2, { long: 'x'.repeat(10_000) }));
  expect(line).toMatch(/^\+ data\.long: x{500}\.\.\. \(10000 characters\)$/);
});

test('values of Secrets are hidden', () => {
  const secret = (version: number, data: object) => ({ ...map('s', version, data), kind: 'Secret' });
  expect(formatted(secret(1, { a: 'c2VjcmV0', b: 'eA==' }), secret(2, { a: 'b3RoZXI=', b: 'eA==' }))).toEqual([
    '~ data.a: ***',
  ]);
});
