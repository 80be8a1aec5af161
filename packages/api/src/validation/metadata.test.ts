import { formatFieldError } from '@wherry/apimachinery';
import { describe, expect, test } from 'vitest';
import { configMaps, namespaces } from '../resources/index.ts';
import { createErrors, dns1123LabelMessage, metadata, updateErrors } from '../testing/validation.ts';
import { validateConditions } from './metadata.ts';

describe('metadata', () => {
  const config = (meta: object): object => ({ metadata: { ...metadata, ...meta } });
  test.each([
    ['a name is required', { name: undefined }, 'metadata.name: Required value: name or generateName is required'],
    [
      'a name must be a subdomain',
      { name: 'A' },
      'metadata.name: Invalid value: "A": a lowercase RFC 1123 subdomain must consist of',
    ],
    ['a name has a bound', { name: 'x'.repeat(254) }, 'must be no more than 253'],
    ['a name cannot climb paths', { name: '../etc' }, 'metadata.name: Invalid value: "../etc"'],
    [
      'a namespace must be a label',
      { namespace: 'a/b' },
      `metadata.namespace: Invalid value: "a/b": ${dns1123LabelMessage}`,
    ],
    ['a namespace is required', { namespace: undefined }, 'metadata.namespace: Required value'],
    ['a prefix is checked as a name', { generateName: '-a-' }, 'metadata.generateName: Invalid value: "-a-"'],
    [
      'a label key has a syntax',
      { labels: { '-a': 'b' } },
      'metadata.labels: Invalid value: "-a": name part must consist of',
    ],
    [
      'a label value has a syntax',
      { labels: { a: 'b c' } },
      'metadata.labels: Invalid value: "b c": a valid label must be',
    ],
    [
      'annotations are bounded together',
      { annotations: { a: 'x'.repeat(262_144) } },
      'metadata.annotations: Too long: may not be more than 262144 bytes',
    ],
    [
      'an owner has a uid',
      { ownerReferences: [{ apiVersion: 'v1', kind: 'Pod', name: 'p', uid: '' }] },
      'metadata.ownerReferences[0].uid: Required value: must not be empty',
    ],
    [
      'an owner has a version',
      { ownerReferences: [{ apiVersion: 'apps/', kind: 'Pod', name: 'p', uid: 'u' }] },
      'apiVersion: Invalid value: "apps/": must be <group>/<version> or <version>',
    ],
    [
      'dependents are either orphaned or deleted',
      { finalizers: ['orphan', 'foregroundDeletion'] },
      'finalizer orphan and foregroundDeletion cannot be both set',
    ],
    [
      'a finalizer is qualified',
      { finalizers: ['mine'] },
      'name is neither a standard finalizer name nor is it fully qualified',
    ],
  ])('%s', (_, meta, message) => {
    expect(createErrors(configMaps, config(meta)).join('\n')).toContain(message);
  });

  test('only one owner can be the controller', () => {
    const owner = (name: string): object => ({ apiVersion: 'v1', kind: 'Pod', name, uid: name, controller: true });
    expect(createErrors(configMaps, config({ ownerReferences: [owner('a'), owner('b')] })).join()).toContain(
      'Only one reference can have Controller set to true. Found "true" in references for Pod/a and Pod/b',
    );
  });

  test('cluster-scoped objects have no namespace', () => {
    expect(createErrors(namespaces, { metadata })).toEqual(['metadata.namespace: Forbidden: not allowed on this type']);
  });

  test('name, namespace and UID are immutable', () => {
    expect(updateErrors(configMaps, config({ uid: 'a' }), config({ uid: 'b' }))).toEqual([
      'metadata.uid: Invalid value: "b": field is immutable',
    ]);
  });

  test('an object that is being deleted accepts no new finalizers', () => {
    const deletionTimestamp = '2024-01-01T00:00:00Z';
    const from = config({ deletionTimestamp, finalizers: ['a/b'] });
    expect(updateErrors(configMaps, from, config({ deletionTimestamp, finalizers: ['a/b', 'c/d'] }))).toEqual([
      'metadata.finalizers: Forbidden: no new finalizers can be added if the object is being deleted, found new finalizers []string{"c/d"}',
    ]);
  });
});

test("an invalid reason of a condition has upstream's message", () => {
  const condition = {
    type: 'Ready',
    status: 'True',
    reason: '1',
    message: '',
    lastTransitionTime: '2024-01-01T00:00:00Z',
  };
  const [error] = validateConditions([condition], 'status.conditions');
  expect(error?.detail).toContain(
    "must end with an alphanumeric character or '_' (e.g. 'my_name',  or 'MY_NAME',  or 'MyName',  or 'ReasonA,ReasonB',  or",
  );
});

test('a condition needs a type of its own and a time', () => {
  const valid = {
    type: 'A',
    status: 'True',
    reason: 'B',
    message: '',
    lastTransitionTime: '2024-01-01T00:00:00Z',
  } as const;
  const errors = validateConditions([valid, valid, { ...valid, type: '', lastTransitionTime: '' }], 'conditions');
  expect([...errors].map(formatFieldError)).toEqual([
    'conditions[1]: Duplicate value: "A"',
    'conditions[2].type: Required value: is required',
    'conditions[2].lastTransitionTime: Required value',
  ]);
});
