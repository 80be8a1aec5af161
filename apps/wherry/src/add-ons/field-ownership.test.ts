import { deployments } from '@wherry/api';
import { type KubeObject, statusError } from '@wherry/apimachinery';
import { toFieldSet } from '@wherry/apimachinery/managed-fields';
import { expect, test } from 'vitest';
import {
  fieldConflictsOf,
  toKeptFields,
  objectCreatorOf,
  fieldsToRecord,
  fieldsRemovedByUsers,
} from './field-ownership.ts';

const dns = { name: 'dns', summary: '', isDefault: true, isReleased: true };
const unrecorded = { enabled: undefined, applied: undefined };
const recorded = { enabled: undefined, applied: { values: {}, objects: [] } };

function live(labels: Record<string, string>, manager?: string, operation = 'Update'): KubeObject {
  const managedFields = manager === undefined ? [] : [{ manager, operation, apiVersion: 'v1', fieldsV1: {} }];
  return { metadata: { name: 'one', labels, managedFields } };
}

test('an object belongs to its add-on, to an earlier version or to others', () => {
  expect(objectCreatorOf(live({ 'wherry.io/add-on': 'dns' }), dns, recorded)).toBe('add-on');
  expect(objectCreatorOf(live({}, 'wherry-addons', 'Apply'), dns, recorded)).toBe('add-on');
  expect(objectCreatorOf(live({ 'wherry.io/add-on': 'metrics' }), dns, recorded)).toBe('other');
  expect(objectCreatorOf(live({}, 'kubectl-client-side-apply'), dns, unrecorded)).toBe('released');
  // The same object, when the add-on was once removed.
  expect(objectCreatorOf(live({}, 'kubectl-client-side-apply'), dns, recorded)).toBe('other');
  expect(objectCreatorOf(live({}, 'kubectl-client-side-apply'), { ...dns, isReleased: false }, unrecorded)).toBe(
    'other',
  );
  expect(objectCreatorOf(live({}, 'helm'), dns, unrecorded)).toBe('other');
});

test('a conflict names the field and its owner', () => {
  const causes = [
    {
      reason: 'FieldManagerConflict',
      field: '.spec.replicas',
      message: 'conflict with "kubectl" with subresource "scale" using apps/v1',
    },
    { reason: 'FieldManagerConflict', field: '.metadata.labels.a', message: 'conflict with "my \\"tool\\""' },
  ];
  expect(fieldConflictsOf(statusError(409, 'Conflict', 'Apply failed', { causes }))).toEqual([
    { field: '.spec.replicas', owner: 'kubectl' },
    { field: '.metadata.labels.a', owner: 'my "tool"' },
  ]);
  expect(fieldConflictsOf(statusError(409, 'Conflict', 'the object has been modified'))).toEqual([]);
  expect(fieldConflictsOf(new Error('socket hang up'))).toEqual([]);
});

const container = (more: object) => ({ name: 'main', ...more });
const deployment = (containers: object[], labels?: object) =>
  ({ metadata: { name: 'one', labels }, spec: { template: { spec: { containers } } } }) as unknown as KubeObject;

test('a removed field is reported once, and stays removed until the manifest no longer has it', () => {
  const [http, metrics] = [
    { containerPort: 80, protocol: 'TCP' },
    { containerPort: 90, protocol: 'TCP' },
  ];
  const before = deployment([container({ image: 'a:1', ports: [http, metrics] })], { one: 'a', two: 'b' });
  const edited = deployment([container({ image: 'a:1', ports: [http] })], { two: 'b' });
  // A newer manifest has another image and one more field.
  const manifest = deployment([container({ image: 'a:2', ports: [http, metrics], tty: true })], { one: 'a', two: 'b' });
  const previous = toFieldSet(deployments.schema, before);
  const removed = fieldsRemovedByUsers(deployments, { manifest, live: edited, previous });
  expect(toKeptFields(removed)).toEqual([
    { field: '.metadata.labels.one', owner: undefined },
    { field: '.spec.template.spec.containers[name="main"].ports[containerPort=90,protocol="TCP"]', owner: undefined },
  ]);
  const after = deployment([container({ image: 'a:2', ports: [http], tty: true })], { two: 'b' });
  const next = fieldsToRecord(deployments, { manifest, live: after, removed });
  expect(fieldsRemovedByUsers(deployments, { manifest, live: after, previous: next })).toEqual(removed);
  const smaller = deployment([container({ image: 'a:2', ports: [http] })]);
  expect(fieldsRemovedByUsers(deployments, { manifest: smaller, live: after, previous: next })).toEqual({});
});

test('a field that the server does not store is not a removed one', () => {
  const manifest = deployment([container({ image: 'a:1', unknown: true })]);
  const stored = deployment([container({ image: 'a:1' })]);
  const previous = fieldsToRecord(deployments, { manifest, live: stored, removed: {} });
  expect(fieldsRemovedByUsers(deployments, { manifest, live: stored, previous })).toEqual({});
});
