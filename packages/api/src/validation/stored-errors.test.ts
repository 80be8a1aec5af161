import { clone, fieldRequired, formatFieldError, maxFieldErrors, type KubeObject } from '@wherry/apimachinery';
import { describe, expect, test } from 'vitest';
import { controllerRevisions, deployments, pods, replicaSets, statefulSets, type Resource } from '../index.ts';
import {
  container,
  createErrors,
  decodeWithDefaults,
  metadata,
  podFixture,
  updateErrors,
} from '../testing/validation.ts';
import {
  validateCreate,
  validatePodEphemeralContainersUpdate,
  validatePodResize,
  validateStatusUpdate,
  validateUpdate,
} from './index.ts';
import type { Pod } from '../types/core/pod.ts';

const labels = { app: 'a' };
const workload = (spec: object) => ({
  metadata,
  spec: { selector: { matchLabels: labels }, template: { metadata: { labels }, spec } },
});
const unmasked = (name: string) => ({ ...container, name, securityContext: { procMount: 'Unmasked' } });
const valid = (name: string) => ({ ...container, name });
const withContainers = (...containers: object[]) => workload({ containers });
const procMountError = (path: string) =>
  `${path}.securityContext.procMount: Invalid value: "Unmasked": \`hostUsers\` must be false to use \`Unmasked\``;
const flocker = { name: 'v', flocker: {} };

describe('an update of an object with errors', () => {
  const old = withContainers(unmasked('a'), valid('b'));

  test('may change valid fields, move list items and correct errors', () => {
    expect(updateErrors(deployments, old, withContainers({ ...unmasked('a'), image: 'new' }, valid('b')))).toEqual([]);
    expect(updateErrors(deployments, old, withContainers(valid('c'), valid('b'), unmasked('a')))).toEqual([]);
    expect(updateErrors(deployments, old, withContainers(valid('a')))).toEqual([]);
  });

  test('may not repeat an error in another item, or move it there', () => {
    const added = [procMountError('spec.template.spec.containers[1]')];
    expect(updateErrors(deployments, old, withContainers(unmasked('a'), unmasked('b')))).toEqual(added);
    expect(updateErrors(deployments, old, withContainers(valid('a'), unmasked('b')))).toEqual(added);
  });

  test('may move items without a name, but not add or change invalid ones', () => {
    const withServers = (...nameservers: string[]) => workload({ containers: [container], dnsConfig: { nameservers } });
    const before = withServers('bad', '10.0.0.1');
    expect(updateErrors(deployments, before, withServers('10.0.0.2', 'bad'))).toEqual([]);
    expect(updateErrors(deployments, before, withServers('bad', 'bad'))).toHaveLength(1);
    expect(updateErrors(deployments, before, withServers('worse'))).toHaveLength(1);
  });

  test('may reorder the items whose conflict is the error', () => {
    const sources = ['a', 'b'].map((name) => ({ secret: { name, items: [{ key: 'k', path: 'same' }] } }));
    const spread = {
      maxSkew: 1,
      topologyKey: 'zone',
      whenUnsatisfiable: 'DoNotSchedule',
      labelSelector: { matchLabels: labels },
    };
    const inOrder = (order: <T>(list: T[]) => T[]) =>
      workload({
        containers: [container],
        volumes: [{ name: 'v', projected: { sources: order(sources) } }],
        topologySpreadConstraints: [{ ...spread, matchLabelKeys: order(['app', 'other']) }],
      });
    const [before, after] = [inOrder((list) => list), inOrder((list) => list.toReversed())];
    expect(createErrors(deployments, before)).toHaveLength(2);
    expect(updateErrors(deployments, before, after)).toEqual([]);
  });

  test('may mount an invalid volume, but not add a volume with its name', () => {
    const before = workload({ containers: [container], volumes: [flocker] });
    const containers = [{ ...container, volumeMounts: [{ name: 'v', mountPath: '/v' }] }];
    expect(updateErrors(deployments, before, workload({ containers, volumes: [flocker] }))).toEqual([]);
    expect(updateErrors(deployments, before, workload({ containers, volumes: [flocker, { name: 'v' }] }))).toEqual([
      'spec.template.spec.volumes[1].name: Duplicate value: "v"',
    ]);
  });

  test('is refused for a new error after more old errors than a response can contain', () => {
    const many = Array.from({ length: 3 * maxFieldErrors }, (_, index) => unmasked(`c${index}`));
    expect(updateErrors(deployments, withContainers(...many), withContainers(...many.toReversed()))).toEqual([]);
    expect(updateErrors(deployments, withContainers(...many), withContainers(...many, unmasked('new')))).toEqual([
      procMountError(`spec.template.spec.containers[${many.length}]`),
    ]);
  });

  test('is refused if the rules of its resource stop before they reach a new error', () => {
    const errorsWith = (count: number) => {
      const validate = () => Array.from({ length: count }, (_, index) => fieldRequired(`spec.field${index}`));
      const rules = {
        applyDefaults() {},
        validateCreate: validate,
        validateUpdate: validate,
        validateStatusUpdate: validate,
      };
      return validateUpdate({ ...deployments, rules }, { metadata }, { metadata });
    };
    expect(errorsWith(maxFieldErrors)).toEqual([]);
    expect(errorsWith(maxFieldErrors + 1)).toHaveLength(maxFieldErrors + 1);
  });

  test('may not change immutable fields', () => {
    const pod = podFixture({ containers: [unmasked('a')], activeDeadlineSeconds: 2 ** 32 });
    const changed = podFixture({ containers: [unmasked('a')], activeDeadlineSeconds: 2 ** 32, hostPID: true });
    expect(updateErrors(pods, pod, pod)).toEqual([]);
    expect(updateErrors(pods, pod, changed)).toEqual([expect.stringContaining('pod updates may not change fields')]);
  });

  test('works through the subresources of a pod', () => {
    const resources = { requests: { cpu: '1' } };
    const json = {
      ...podFixture({ containers: [{ ...unmasked('a'), resources }] }),
      status: { hostIPs: [{ ip: 'x' }] },
    };
    const pod = decodeWithDefaults(pods, json) as Pod;
    const next = clone(pod);
    next.status!.phase = 'Running';
    expect(validateStatusUpdate(pods, next, pod)).toEqual([]);
    next.spec.containers[0]!.resources = { requests: { cpu: '2' } };
    expect(validatePodResize(next, pod)).toEqual([]);
    const debugged = decodeWithDefaults(pods, podFixture({ ...pod.spec, ephemeralContainers: [valid('debug')] }));
    expect(validatePodEphemeralContainersUpdate(debugged as Pod, pod)).toEqual([]);
  });
});

describe('an object that is made from a stored template', () => {
  const errorsOf = (resource: Resource, json: object, sourceResource: Resource, source: object) => {
    const object: KubeObject = decodeWithDefaults(sourceResource, source);
    return validateCreate(resource, decodeWithDefaults(resource, json), () => [
      { resource: sourceResource, object },
    ]).map(formatFieldError);
  };

  test('inherits the errors of the template, also where defaults copy them', () => {
    const resources = { limits: { 'hugepages-2Mi': '3Mi', memory: '1Gi' } };
    const spec = { containers: [{ ...unmasked('a'), resources }] };
    expect(errorsOf(pods, podFixture(spec), replicaSets, workload(spec))).toEqual([]);
  });

  test('is refused for errors that the template does not have', () => {
    const pod = podFixture({ containers: [unmasked('a')], volumes: [flocker] });
    expect(errorsOf(pods, pod, replicaSets, withContainers(unmasked('a')))).toEqual([
      'spec.volumes[0].flocker: Required value: one of datasetName and datasetUUID is required',
    ]);
  });

  test('does not inherit from a StatefulSet what pods were always refused for', () => {
    const spec = { containers: [unmasked('a')], volumes: [{ name: 'v', hostPath: { path: '/a/../b' } }] };
    expect(errorsOf(pods, podFixture(spec), statefulSets, workload(spec))).toEqual([
      `spec.volumes[0].hostPath.path: Invalid value: "/a/../b": must not contain '..'`,
    ]);
  });

  test('cannot inherit errors from a new ControllerRevision, because that is refused', () => {
    const template = { $patch: 'replace', spec: { containers: [unmasked('a')] } };
    const revision = { metadata, revision: 1, data: { spec: { template } } };
    expect(errorsOf(controllerRevisions, revision, statefulSets, withContainers(unmasked('a')))).toEqual([]);
    expect(errorsOf(controllerRevisions, revision, statefulSets, withContainers(valid('a')))).toEqual([
      procMountError('data.spec.template.spec.containers[0]'),
    ]);
  });
});
