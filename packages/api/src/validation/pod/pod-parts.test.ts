import { describe, expect, test } from 'vitest';
import { pods } from '../../resources/index.ts';
import { container, createErrors, podFixture, podWithContainer } from '../../testing/validation.ts';
import { validatePodResize } from './subresources.ts';

describe('resource claims of pods', () => {
  const claim = { name: 'gpu', resourceClaimName: 'mine' };
  const using = (name: string): object => ({ ...container, resources: { claims: [{ name }] } });

  test('have unique names, and containers refer to them by name', () => {
    expect(createErrors(pods, podFixture({ resourceClaims: [claim], containers: [using('gpu')] }))).toEqual([]);
    expect(createErrors(pods, podFixture({ resourceClaims: [claim, claim] }))).toEqual([
      'spec.resourceClaims[1].name: Duplicate value: "gpu"',
    ]);
    expect(createErrors(pods, podFixture({ resourceClaims: [claim], containers: [using('tpu')] }))).toEqual([
      'spec.containers[0].resources.claims[0]: Not found: "tpu": must be one of the names in pod.spec.resourceClaims: gpu',
    ]);
  });

  test('have exactly one source', () => {
    const withTemplate = { ...claim, resourceClaimTemplateName: 't' };
    expect(createErrors(pods, podFixture({ resourceClaims: [withTemplate] }))).toEqual([
      expect.stringContaining('at most one of `resourceClaimName` or `resourceClaimTemplateName` may be specified'),
    ]);
    expect(createErrors(pods, podFixture({ resourceClaims: [{ name: 'gpu' }] }))).toEqual([
      expect.stringContaining('must specify one of: `resourceClaimName`, `resourceClaimTemplateName`'),
    ]);
  });
});

test('restart policy rules require a restart policy', () => {
  const rule = { action: 'Restart', exitCodes: { operator: 'In', values: [42] } };
  expect(createErrors(pods, podWithContainer({ restartPolicy: 'Never', restartPolicyRules: [rule] }))).toEqual([]);
  expect(createErrors(pods, podWithContainer({ restartPolicyRules: [rule] }))).toEqual([
    'spec.containers[0].restartPolicy: Required value: must specify restartPolicy when restart rules are used',
  ]);
  expect(
    createErrors(pods, podWithContainer({ restartPolicy: 'Never', restartPolicyRules: [{ action: 'Restart' }] })),
  ).toEqual(['spec.containers[0].restartPolicyRules[0].exitCodes: Required value: must be specified']);
});

test('a restart rule restarts its container or all containers', () => {
  const errors = (action: string): string[] => {
    const restartPolicyRules = [{ action, exitCodes: { operator: 'In', values: [42] } }];
    const sidecar = { ...container, name: 'sidecar', restartPolicy: 'Always', restartPolicyRules };
    return createErrors(pods, podFixture({ initContainers: [sidecar] }));
  };
  expect(errors('RestartAllContainers')).toEqual([]);
  expect(errors('Stop')).toEqual([
    'spec.initContainers[0].restartPolicyRules[0].action: Unsupported value: "Stop": supported values: "Restart", "RestartAllContainers"',
  ]);
});

test('only a sidecar among the init containers can be restarted for a resize', () => {
  const init = { ...container, name: 'i', resizePolicy: [{ resourceName: 'cpu', restartPolicy: 'RestartContainer' }] };
  expect(createErrors(pods, podFixture({ initContainers: [{ ...init, restartPolicy: 'Always' }] }))).toEqual([]);
  expect(createErrors(pods, podFixture({ initContainers: [init] }))).toEqual([
    `spec.initContainers[0].resizePolicy[0].restartPolicy: Invalid value: "RestartContainer": must not be set to 'RestartContainer' for non-sidecar initContainers`,
  ]);
});

test('a resize can add spec.resources with cpu and memory, and nothing else', () => {
  const containers = [{ ...container, resources: { requests: { cpu: '1' } } }];
  const old = { metadata: { name: 'p' }, spec: { containers } };
  const adding = (limits: Record<string, string>) =>
    validatePodResize({ ...old, spec: { containers, resources: { limits } } }, old);
  expect(adding({ cpu: '2' })).toEqual([]);
  expect(JSON.stringify(adding({ cpu: '2', 'hugepages-2Mi': '2Mi' }))).toContain(
    'only cpu and memory resources are mutable',
  );
});

test('only huge pages and extended resources need a limit', () => {
  const errors = (name: string) =>
    createErrors(pods, podWithContainer({ resources: { requests: { cpu: '1', [name]: '2Mi' } } }));
  const missing =
    'spec.containers[0].resources.limits: Required value: Limit must be set for non overcommitable resources';
  expect(errors('memory')).toEqual([]);
  expect(errors('example.com/gpu')).toEqual([missing]);
  expect(errors('hugepages-2Mi')).toEqual([missing]);
  expect(errors('Memory')).toEqual([
    'spec.containers[0].resources.requests[Memory]: Invalid value: "Memory": must be a standard resource type or fully qualified',
    'spec.containers[0].resources.requests[Memory]: Invalid value: "Memory": must be a standard resource for containers',
  ]);
});

describe('resources of a pod as a whole', () => {
  const sized = (requests: object, limits: object = {}): object => ({ ...container, resources: { requests, limits } });
  const errors = (resources: object, containers: object[], more: object = {}): string[] =>
    createErrors(pods, podFixture({ resources, containers, ...more }));

  test('cover those that its containers and sidecars request', () => {
    const sidecar = { ...sized({ cpu: '400m' }), name: 'sidecar', restartPolicy: 'Always' };
    const init = { initContainers: [sidecar] };
    const containers = [sized({ cpu: '400m', 'ephemeral-storage': '1Gi' })];
    expect(errors({ requests: { cpu: '800m' } }, containers, init)).toEqual([]);
    expect(errors({ requests: { cpu: '500m' } }, containers, init)).toEqual([
      'spec.resources.requests[cpu]: Invalid value: "500m": must be greater than or equal to aggregate container requests of 800m',
    ]);
    expect(errors({ requests: { memory: '1Gi' } }, [sized({ memory: '1536Mi' })])).toEqual([
      'spec.resources.requests[memory]: Invalid value: "1Gi": must be greater than or equal to aggregate container requests of 1536Mi',
    ]);
  });

  test('limit each container', () => {
    expect(errors({ limits: { cpu: '2' } }, [sized({ cpu: '1' }, { cpu: '2' })])).toEqual([]);
    expect(errors({ limits: { cpu: '2' } }, [sized({ cpu: '1' }, { cpu: '3' })])).toEqual([
      'spec.resources.containers[0][cpu].limits: Invalid value: "3": must be less than or equal to pod limits of 2',
    ]);
  });

  test('are cpu, memory and huge pages, with requests up to their limits', () => {
    expect(
      errors({ limits: { 'ephemeral-storage': '1Gi' }, requests: { 'ephemeral-storage': '1Gi' } }, [container]),
    ).toEqual([
      'spec.resources.limits[ephemeral-storage]: Unsupported value: "ephemeral-storage": supported values: "cpu", "hugepages-", "memory"',
      'spec.resources.requests[ephemeral-storage]: Unsupported value: "ephemeral-storage": supported values: "cpu", "hugepages-", "memory"',
    ]);
    expect(errors({ limits: { cpu: '1' }, requests: { cpu: '2' } }, [container])).toEqual([
      'spec.resources.requests: Invalid value: "2": must be less than or equal to cpu limit of 1',
    ]);
    const pages = { 'hugepages-2Mi': '4Mi' };
    const large = sized({ 'hugepages-2Mi': '8Mi', cpu: '1' }, { 'hugepages-2Mi': '8Mi' });
    expect(errors({ limits: pages, requests: { ...pages, cpu: '1' } }, [large])).toEqual([
      'spec.resources.requests[hugepages-2Mi]: Invalid value: "4Mi": must be greater than or equal to aggregate container requests of 8Mi',
      'spec.resources.limits[hugepages-2Mi]: Invalid value: "4Mi": must be greater than or equal to aggregate container limits of 8Mi',
      'spec.resources.containers[0][hugepages-2Mi].limits: Invalid value: "8Mi": must be less than or equal to pod limits of 4Mi',
    ]);
  });

  test('have no claims, and no meaning on Windows', () => {
    expect(errors({ claims: [{ name: 'gpu' }] }, [container])).toEqual([
      'spec.resources.claims: Forbidden: claims may not be set for Resources at pod-level',
    ]);
    expect(errors({ requests: { cpu: '1' } }, [container], { os: { name: 'windows' } })).toEqual([
      'spec.resources: Forbidden: may not be set for a windows pod',
    ]);
  });
});

describe('volumes', () => {
  const volumeErrors = (source: object): string[] =>
    createErrors(pods, podFixture({ volumes: [{ name: 'v', ...source }] }));

  test('with a claim template need a valid template', () => {
    const spec = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } };
    expect(volumeErrors({ ephemeral: { volumeClaimTemplate: { spec } } })).toEqual([]);
    const path = 'spec.volumes[0].ephemeral.volumeClaimTemplate';
    expect(volumeErrors({ ephemeral: { volumeClaimTemplate: { spec: { ...spec, resources: {} } } } })).toEqual([
      `${path}.spec.resources[storage]: Required value`,
    ]);
    expect(volumeErrors({ ephemeral: {} })).toEqual([`${path}: Required value`]);
  });

  test('on the network need the address of their server', () => {
    expect(volumeErrors({ rbd: { monitors: [], image: '' } })).toEqual([
      'spec.volumes[0].rbd.monitors: Required value',
      'spec.volumes[0].rbd.image: Required value',
    ]);
    expect(volumeErrors({ csi: { driver: 'csi.example.com', nodePublishSecretRef: {} } })).toEqual([
      'spec.volumes[0].csi.nodePublishSecretRef.name: Required value',
    ]);
  });
});
