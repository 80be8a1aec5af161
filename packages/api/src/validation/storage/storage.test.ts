import { describe, expect, test } from 'vitest';
import {
  csiDrivers,
  csiNodes,
  csiStorageCapacities,
  priorityClasses,
  runtimeClasses,
  storageClasses,
  volumeAttachments,
  volumeAttributesClasses,
} from '../../resources/index.ts';
import { createErrors, decodeWithDefaults, metadata, statusErrors, updateErrors } from '../../testing/validation.ts';

const namedObject = { name: 'x' };

describe('storage classes', () => {
  const classFixture = (more: object = {}): object => ({
    metadata: namedObject,
    provisioner: 'example.com/disk',
    ...more,
  });

  test('have defaults', () => {
    const defaults = { reclaimPolicy: 'Delete', volumeBindingMode: 'Immediate' };
    expect(decodeWithDefaults(storageClasses, classFixture())).toMatchObject(defaults);
    expect(createErrors(storageClasses, classFixture())).toEqual([]);
  });

  test('may have an empty reclaim policy', () => {
    expect(createErrors(storageClasses, classFixture({ reclaimPolicy: '' }))).toEqual([]);
  });

  test.each([
    [{ provisioner: '' }, 'provisioner: Required value'],
    [{ reclaimPolicy: 'Recycle' }, 'reclaimPolicy: Unsupported value: "Recycle": supported values: "Delete", "Retain"'],
    [
      { volumeBindingMode: 'Later' },
      'volumeBindingMode: Unsupported value: "Later": supported values: "Immediate", "WaitForFirstConsumer"',
    ],
    [{ parameters: { '': 'x' } }, 'parameters: Invalid value: "": field can not be empty.'],
    [{ parameters: { a: 'x'.repeat(256 * 1024) } }, 'parameters: Too long: may not be more than 262144 bytes'],
    [
      { allowedTopologies: [{ matchLabelExpressions: [{ key: 'zone', values: [] }] }] },
      'allowedTopologies[0].matchLabelExpressions[0].values: Required value',
    ],
  ])('%j', (more, error) => {
    expect(createErrors(storageClasses, classFixture(more))).toEqual([error]);
  });

  test('are immutable, except that volume expansion can be allowed', () => {
    const next = classFixture({
      provisioner: 'a/b',
      parameters: { a: 'b' },
      reclaimPolicy: 'Retain',
      allowVolumeExpansion: true,
    });
    expect(updateErrors(storageClasses, classFixture(), next)).toEqual([
      'parameters: Forbidden: updates to parameters are forbidden.',
      'provisioner: Forbidden: updates to provisioner are forbidden.',
      'reclaimPolicy: Forbidden: updates to reclaimPolicy are forbidden.',
    ]);
    expect(updateErrors(storageClasses, classFixture(), classFixture({ provisioner: '' }))).toEqual([
      'provisioner: Required value',
      'provisioner: Forbidden: updates to provisioner are forbidden.',
    ]);
  });
});

test('volume attachments are immutable and have one source', () => {
  const attachment = (more: object = {}): object => ({
    metadata: namedObject,
    spec: { attacher: 'csi.example.com', nodeName: 'n1', source: { persistentVolumeName: 'pv' }, ...more },
  });
  expect(createErrors(volumeAttachments, attachment())).toEqual([]);
  expect(createErrors(volumeAttachments, attachment({ source: {} }))).toEqual([
    'spec.source: Required value: must specify exactly one of inlineVolumeSpec and persistentVolumeName',
  ]);
  const inline = (more: object): string[] => {
    const inlineVolumeSpec = { accessModes: ['ReadWriteOnce'], csi: { driver: 'd', volumeHandle: 'h' }, ...more };
    return createErrors(volumeAttachments, attachment({ source: { inlineVolumeSpec } }));
  };
  expect(inline({})).toEqual([]);
  expect(inline({ storageClassName: 'a', csi: { driver: 'd', volumeHandle: '' } })).toEqual([
    'spec.source.inlineVolumeSpec.storageClassName: Forbidden: may not be specified in the context of inline volumes',
    'spec.source.inlineVolumeSpec.csi.volumeHandle: Required value',
  ]);
  expect(createErrors(volumeAttachments, attachment({ attacher: '' }))).toContain('spec.attacher: Required value');
  expect(updateErrors(volumeAttachments, attachment(), attachment({ nodeName: 'n2' }))[0]).toContain(
    'field is immutable',
  );
  const failed = decodeWithDefaults(volumeAttachments, {
    ...attachment(),
    status: { attached: false, attachError: { message: 'x'.repeat(1025), errorCode: -1 } },
  });
  expect(statusErrors(volumeAttachments, failed)).toEqual([
    'status.attachError.message: Too long: may not be more than 1024 bytes',
    'status.attachError.errorCode: Invalid value: -1: must be between 0 and 2147483647, inclusive',
  ]);
});

test('CSI drivers have defaults and immutable fields', () => {
  const driver = (spec: object = {}): object => ({ metadata: namedObject, spec });
  expect(createErrors(csiDrivers, driver())).toEqual([]);
  expect(decodeWithDefaults(csiDrivers, driver())).toMatchObject({
    spec: { attachRequired: true, podInfoOnMount: false, volumeLifecycleModes: ['Persistent'], seLinuxMount: false },
  });
  expect(createErrors(csiDrivers, driver({ fsGroupPolicy: 'All', volumeLifecycleModes: ['Short'] }))).toEqual([
    'spec.fsGroupPolicy: Unsupported value: "All": supported values: "File", "None", "ReadWriteOnceWithFSType"',
    'spec.volumeLifecycleModes: Unsupported value: "Short": supported values: "Persistent", "Ephemeral"',
  ]);
  const tokenRequests = [{ audience: 'a', expirationSeconds: 1 }, { audience: 'a' }];
  expect(createErrors(csiDrivers, driver({ tokenRequests }))).toEqual([
    'spec.tokenRequests[0].expirationSeconds: Invalid value: 1: may not specify a duration less than 10 minutes',
    'spec.tokenRequests[1].audience: Duplicate value: "a"',
  ]);
  expect(updateErrors(csiDrivers, driver(), driver({ attachRequired: false, podInfoOnMount: true }))).toEqual([
    'spec.attachedRequired: Invalid value: false: field is immutable',
  ]);
});

test('CSI nodes have unique drivers and topology keys', () => {
  const node = (...drivers: object[]): object => ({ metadata: namedObject, spec: { drivers } });
  const driver = { name: 'csi.example.com', nodeID: 'n1', topologyKeys: ['zone'] };
  expect(createErrors(csiNodes, node(driver))).toEqual([]);
  expect(createErrors(csiNodes, node(driver, { ...driver, nodeID: '' }))).toEqual([
    'spec.drivers[1].nodeID: Required value',
    'spec.drivers[1].name: Duplicate value: "csi.example.com"',
  ]);
  expect(createErrors(csiNodes, node({ ...driver, allocatable: { count: -1 } }))).toEqual([
    'spec.drivers[0].allocatable.count: Invalid value: -1: must be greater than or equal to 0',
  ]);
  expect(updateErrors(csiNodes, node(driver), node({ ...driver, allocatable: { count: 3 } }))).toEqual([]);
  expect(updateErrors(csiNodes, node(driver), node({ ...driver, nodeID: 'n2' }))[0]).toContain('field is immutable');
});

test('storage capacities and volume attributes classes are validated', () => {
  const capacity = (more: object = {}): object => ({ metadata, storageClassName: 'fast', ...more });
  expect(createErrors(csiStorageCapacities, capacity({ capacity: '-1' }))).toEqual([
    'capacity: Invalid value: "-1": must be greater than or equal to 0',
  ]);
  expect(updateErrors(csiStorageCapacities, capacity(), capacity({ storageClassName: 'slow' }))).toEqual([
    'storageClassName: Invalid value: "slow": field is immutable',
  ]);
  const attributes = (parameters?: object): object => ({
    metadata: namedObject,
    driverName: 'csi.example.com',
    parameters,
  });
  expect(createErrors(volumeAttributesClasses, attributes({ iops: '1' }))).toEqual([]);
  expect(createErrors(volumeAttributesClasses, attributes({}))).toEqual([
    'parameters: Required value: must contain at least one key/value pair',
  ]);
  expect(updateErrors(volumeAttributesClasses, attributes({ iops: '1' }), attributes({ iops: '2' }))).toEqual([
    'parameters: Forbidden: updates to parameters are forbidden.',
  ]);
});

test('priority classes have reserved names and immutable values', () => {
  const classFixture = (name: string, value: number, more: object = {}): object => ({
    metadata: { name },
    value,
    ...more,
  });
  expect(createErrors(priorityClasses, classFixture('high', 1_000_000_000))).toEqual([]);
  expect(createErrors(priorityClasses, classFixture('higher', 1_000_000_001))).toEqual([
    'value: Forbidden: maximum allowed value of a user defined priority is 1000000000',
  ]);
  expect(createErrors(priorityClasses, classFixture('system-node-critical', 2_000_001_000))).toEqual([]);
  const reserved = "priority class names with 'system-' prefix are reserved for system use only. error:";
  expect(createErrors(priorityClasses, classFixture('system-mine', 1))).toEqual([
    `metadata.name: Forbidden: ${reserved} system-mine is not a known system priority class`,
  ]);
  expect(createErrors(priorityClasses, classFixture('system-node-critical', 1))).toEqual([
    `metadata.name: Forbidden: ${reserved} value of system-node-critical PriorityClass must be 2000001000`,
  ]);
  expect(createErrors(priorityClasses, classFixture('x', 1, { preemptionPolicy: 'Maybe' }))).toEqual([
    'preemptionPolicy: Unsupported value: "Maybe": supported values: "PreemptLowerPriority", "Never"',
  ]);
  expect(
    updateErrors(priorityClasses, classFixture('x', 1), classFixture('x', 2, { preemptionPolicy: 'Never' })),
  ).toEqual([
    'value: Forbidden: may not be changed in an update.',
    'preemptionPolicy: Invalid value: "Never": field is immutable',
  ]);
});

test('runtime classes have an immutable handler', () => {
  const classFixture = (more: object = {}): object => ({ metadata: namedObject, handler: 'runsc', ...more });
  expect(createErrors(runtimeClasses, classFixture({ overhead: { podFixed: { cpu: '1' } } }))).toEqual([]);
  expect(createErrors(runtimeClasses, classFixture({ handler: 'a/b' }))[0]).toContain('handler: Invalid value: "a/b"');
  const toleration = { key: 'a', operator: 'Exists' };
  expect(createErrors(runtimeClasses, classFixture({ scheduling: { tolerations: [toleration, toleration] } }))).toEqual(
    [`scheduling.tolerations[1]: Duplicate value: ${JSON.stringify(toleration)}`],
  );
  expect(updateErrors(runtimeClasses, classFixture(), classFixture({ handler: 'kata' }))).toEqual([
    'handler: Invalid value: "kata": field is immutable',
  ]);
});

test('a CSI driver can receive tokens as secrets only if it requests tokens', () => {
  const errors = (tokenRequests: object[]): string[] =>
    createErrors(csiDrivers, { metadata: namedObject, spec: { serviceAccountTokenInSecrets: true, tokenRequests } });
  expect(errors([{ audience: 'a' }])).toEqual([]);
  expect(errors([])).toEqual([
    'spec.serviceAccountTokenInSecrets: Invalid value: true: serviceAccountTokenInSecrets is set but no tokenRequests are specified',
  ]);
});

test('an update cannot make a storage capacity negative', () => {
  const capacity = (amount: string): object => ({
    metadata: { name: 'a', namespace: 'default' },
    storageClassName: 'a',
    capacity: amount,
  });
  expect(updateErrors(csiStorageCapacities, capacity('1'), capacity('-1'))).toEqual([
    'capacity: Invalid value: "-1": must be greater than or equal to 0',
  ]);
});
