import { formatFieldError } from '@wherry/apimachinery';
import { describe, expect, test } from 'vitest';
import {
  controllerRevisions,
  daemonSets,
  podTemplates,
  replicationControllers,
  statefulSets,
} from '../../resources/index.ts';
import type { Resource } from '../../resource.ts';
import { container, createErrors, decodeWithDefaults, metadata, updateErrors } from '../../testing/validation.ts';
import { validateStatusUpdate } from '../index.ts';

const labels = { app: 'a' };
const template = { metadata: { labels }, spec: { containers: [container] } };
const selector = { matchLabels: labels };
const withSpec = (more: object): object => ({ metadata, spec: { selector, template, ...more } });
const withStatus = (resource: Resource, from: object, to: object): string[] =>
  validateStatusUpdate(resource, decodeWithDefaults(resource, to), decodeWithDefaults(resource, from)).map(
    formatFieldError,
  );

describe('daemon sets', () => {
  test('a minimal daemon set is valid', () => expect(createErrors(daemonSets, withSpec({}))).toEqual([]));

  test.each([
    [{ selector: {} }, 'spec.selector: Invalid value: {}: empty selector is invalid for daemonset'],
    [
      { selector: { matchLabels: { app: 'b' } } },
      'spec.template.metadata.labels: Invalid value: {"app":"a"}: `selector` does not match template `labels`',
    ],
    [
      { template: { ...template, spec: { containers: [container], restartPolicy: 'Never' } } },
      'spec.template.spec.restartPolicy: Unsupported value: "Never": supported values: "Always"',
    ],
    [
      { template: { ...template, spec: { containers: [container], activeDeadlineSeconds: 1 } } },
      'spec.template.spec.activeDeadlineSeconds: Forbidden: activeDeadlineSeconds in DaemonSet is not Supported',
    ],
    [
      { updateStrategy: { rollingUpdate: { maxUnavailable: 1, maxSurge: 1 } } },
      'spec.updateStrategy.rollingUpdate.maxSurge: Invalid value: 1: may not be set when maxUnavailable is non-zero',
    ],
    [
      { updateStrategy: { rollingUpdate: { maxUnavailable: 0, maxSurge: '0%' } } },
      'spec.updateStrategy.rollingUpdate.maxUnavailable: Required value: cannot be 0 when maxSurge is 0',
    ],
    [
      { updateStrategy: { rollingUpdate: { maxUnavailable: '101%' } } },
      'spec.updateStrategy.rollingUpdate.maxUnavailable: Invalid value: "101%": must not be greater than 100%',
    ],
    [
      { updateStrategy: { type: 'Sometimes' } },
      'spec.updateStrategy: Unsupported value: {"type":"Sometimes"}: supported values: "RollingUpdate", "OnDelete"',
    ],
    [{ minReadySeconds: -1 }, 'spec.minReadySeconds: Invalid value: -1: must be greater than or equal to 0'],
  ])('%j is rejected', (more, message) => expect(createErrors(daemonSets, withSpec(more))).toEqual([message]));

  test('the selector is immutable', () => {
    const labelsOfBoth = { app: 'a', tier: 'x' };
    const widerTemplate = { ...template, metadata: { labels: labelsOfBoth } };
    const to = withSpec({ template: widerTemplate, selector: { matchLabels: labelsOfBoth } });
    expect(updateErrors(daemonSets, withSpec({ template: widerTemplate }), to)).toEqual([
      'spec.selector: Invalid value: {"matchLabels":{"app":"a","tier":"x"}}: field is immutable',
    ]);
  });

  test('the counts of the status are not negative, and the collision count never decreases', () => {
    const zero = { currentNumberScheduled: 0, desiredNumberScheduled: 0, numberMisscheduled: 0, numberReady: 0 };
    const from = { ...withSpec({}), status: { ...zero, collisionCount: 2 } };
    const to = { ...withSpec({}), status: { ...zero, numberReady: -1, collisionCount: 1 } };
    expect(withStatus(daemonSets, from, to)).toEqual([
      'status.numberReady: Invalid value: -1: must be greater than or equal to 0',
      'status.collisionCount: Invalid value: 1: cannot be decremented',
    ]);
  });
});

describe('stateful sets', () => {
  test('are rejected if their pods would have an invalid hostname or volume', () => {
    expect(createErrors(statefulSets, { ...withSpec({}), metadata: { name: 'a.b', namespace: 'default' } })).toEqual([
      'metadata.name: Invalid value: "a.b": must not contain dots',
    ]);
    const claim = { spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } } };
    const unnamed = withSpec({ volumeClaimTemplates: [claim] });
    expect(createErrors(statefulSets, unnamed)).toEqual(['spec.volumeClaimTemplates[0].metadata.name: Required value']);
    expect(updateErrors(statefulSets, unnamed, unnamed)).toEqual([]);
  });

  test('pods may mount the claims of the stateful set, but no unknown volumes', () => {
    const mounts = [{ ...container, volumeMounts: [{ name: 'data', mountPath: '/data' }] }];
    const resources = { requests: { storage: '1Gi' } };
    const claims = [{ metadata: { name: 'data' }, spec: { accessModes: ['ReadWriteOnce'], resources } }];
    const spec = { template: { ...template, spec: { containers: mounts } }, volumeClaimTemplates: claims };
    expect(createErrors(statefulSets, withSpec(spec))).toEqual([]);
    expect(createErrors(statefulSets, withSpec({ ...spec, volumeClaimTemplates: [] }))).toEqual([
      'spec.template.spec.containers[0].volumeMounts[0].name: Not found: "data"',
    ]);
  });

  test.each([
    [
      { podManagementPolicy: 'Wild' },
      "spec.podManagementPolicy: Invalid value: \"Wild\": must be 'OrderedReady' or 'Parallel'",
    ],
    [
      { updateStrategy: { type: 'OnDelete', rollingUpdate: { partition: 1 } } },
      'spec.updateStrategy.rollingUpdate: Invalid value: {"partition":1}: only allowed for updateStrategy \'RollingUpdate\'',
    ],
    [
      { updateStrategy: { type: 'X' } },
      'spec.updateStrategy: Invalid value: {"type":"X"}: must be \'RollingUpdate\' or \'OnDelete\'',
    ],
    [
      { updateStrategy: { type: 'RollingUpdate', rollingUpdate: { maxUnavailable: 0 } } },
      'spec.updateStrategy.rollingUpdate.maxUnavailable: Invalid value: 0: cannot be 0',
    ],
    [{ selector: {} }, 'spec.selector: Invalid value: {}: empty selector is invalid for statefulset'],
    [{ ordinals: { start: -1 } }, 'spec.ordinals.start: Invalid value: -1: must be greater than or equal to 0'],
    [
      { persistentVolumeClaimRetentionPolicy: { whenScaled: 'Drop' } },
      'spec.persistentVolumeClaimRetentionPolicy.whenScaled: Unsupported value: "Drop": supported values: "Retain", "Delete"',
    ],
  ])('%j is rejected', (more, message) => expect(createErrors(statefulSets, withSpec(more))).toEqual([message]));

  test('most fields of the spec are immutable', () => {
    const to = {
      replicas: 3,
      template: { ...template, spec: { containers: [{ ...container, image: 'i:2' }] } },
      updateStrategy: { type: 'OnDelete' },
      revisionHistoryLimit: 3,
      minReadySeconds: 5,
      ordinals: { start: 1 },
      persistentVolumeClaimRetentionPolicy: { whenDeleted: 'Delete' },
    };
    expect(updateErrors(statefulSets, withSpec({}), withSpec(to))).toEqual([]);
    expect(updateErrors(statefulSets, withSpec({}), withSpec({ serviceName: 'other' }))).toEqual([
      "spec: Forbidden: updates to statefulset spec for fields other than 'replicas', 'ordinals', 'template', 'updateStrategy', 'revisionHistoryLimit', 'persistentVolumeClaimRetentionPolicy' and 'minReadySeconds' are forbidden",
    ]);
  });

  test('the counts of the status must be consistent', () => {
    const to = { ...withSpec({}), status: { replicas: 1, readyReplicas: 2, availableReplicas: 3 } };
    expect(withStatus(statefulSets, withSpec({}), to)).toEqual([
      'status.readyReplicas: Invalid value: 2: cannot be greater than status.replicas',
      'status.availableReplicas: Invalid value: 3: cannot be greater than status.replicas',
      'status.availableReplicas: Invalid value: 3: cannot be greater than readyReplicas',
    ]);
  });
});

describe('replication controllers', () => {
  test('get selector and labels from their pod template', () => {
    const object = decodeWithDefaults(replicationControllers, { metadata, spec: { template } });
    expect(object).toMatchObject({ metadata: { labels }, spec: { selector: labels, replicas: 1 } });
    expect(createErrors(replicationControllers, { metadata, spec: { template } })).toEqual([]);
  });

  test('need a selector that matches their pods', () => {
    expect(createErrors(replicationControllers, { metadata, spec: {} })).toEqual([
      'spec.selector: Required value',
      'spec.template: Required value',
    ]);
    expect(createErrors(replicationControllers, { metadata, spec: { selector: { app: 'b' }, template } })).toEqual([
      'spec.template.metadata.labels: Invalid value: {"app":"a"}: `selector` does not match template `labels`',
    ]);
  });
});

test('pod templates need a valid pod', () => {
  expect(createErrors(podTemplates, { metadata, template })).toEqual([]);
  expect(createErrors(podTemplates, { metadata, template: { spec: { containers: [] } } })).toEqual([
    'template.spec.containers: Required value',
  ]);
});

test('controller revisions need data, which is immutable', () => {
  expect(createErrors(controllerRevisions, { metadata, revision: -1 })).toEqual([
    'data: Required value: data is mandatory',
    'revision: Invalid value: -1: must be greater than or equal to 0',
  ]);
  const from = { metadata, revision: 1, data: { a: 1 } };
  expect(updateErrors(controllerRevisions, from, { ...from, revision: 2 })).toEqual([]);
  expect(updateErrors(controllerRevisions, from, { ...from, data: { a: 2 } })).toEqual([
    'data: Invalid value: {"a":2}: field is immutable',
  ]);
});
