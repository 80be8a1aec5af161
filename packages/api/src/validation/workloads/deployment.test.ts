import { describe, expect, test } from 'vitest';
import { deployments, replicaSets, statefulSets } from '../../resources/index.ts';
import {
  container,
  createErrors,
  decodeWithDefaults,
  metadata,
  statusErrors,
  updateErrors,
} from '../../testing/validation.ts';

describe('deployments and replica sets', () => {
  const template = { metadata: { labels: { app: 'a' } }, spec: { containers: [container] } };
  const deployment = (more: object): object => ({
    metadata,
    spec: { selector: { matchLabels: { app: 'a' } }, template, ...more },
  });

  test('a deployment is valid', () => {
    expect(createErrors(deployments, deployment({}))).toEqual([]);
    expect(createErrors(replicaSets, deployment({}))).toEqual([]);
  });

  test.each([
    [
      'the selector matches the template',
      { selector: { matchLabels: { app: 'b' } } },
      'spec.template.metadata.labels: Invalid value: {"app":"a"}: `selector` does not match template `labels`',
    ],
    ['a selector is required', { selector: undefined }, 'spec.selector: Required value'],
    [
      'an empty selector is invalid',
      { selector: {} },
      'spec.selector: Invalid value: {}: empty selector is invalid for deployment',
    ],
    [
      'a selector’s operator is known',
      { selector: { matchExpressions: [{ key: 'a', operator: 'Is' }] } },
      'spec.selector.matchExpressions[0].operator: Invalid value: "Is": not a valid selector operator',
    ],
    [
      'replicas are not negative',
      { replicas: -1 },
      'spec.replicas: Invalid value: -1: must be greater than or equal to 0',
    ],
    [
      'pods of a workload always restart',
      { template: { ...template, spec: { ...template.spec, restartPolicy: 'Never' } } },
      'spec.template.spec.restartPolicy: Unsupported value: "Never": supported values: "Always"',
    ],
    [
      'the template is checked',
      { template: { ...template, spec: { containers: [{ name: 'a' }] } } },
      'spec.template.spec.containers[0].image: Required value',
    ],
    [
      'a strategy is known',
      { strategy: { type: 'Blue' } },
      'spec.strategy.type: Unsupported value: "Blue": supported values: "Recreate", "RollingUpdate"',
    ],
    [
      'Recreate has no bounds',
      { strategy: { type: 'Recreate', rollingUpdate: {} } },
      "spec.strategy.rollingUpdate: Forbidden: may not be specified when strategy `type` is 'Recreate'",
    ],
    [
      'an update must be able to move',
      { strategy: { rollingUpdate: { maxSurge: 0, maxUnavailable: '0%' } } },
      'spec.strategy.rollingUpdate.maxUnavailable: Invalid value: "0%": may not be 0 when `maxSurge` is 0',
    ],
    [
      'no more than all may be missing',
      { strategy: { rollingUpdate: { maxUnavailable: '101%' } } },
      'must not be greater than 100%',
    ],
    [
      'a percentage has a syntax',
      { strategy: { rollingUpdate: { maxSurge: 'x' } } },
      'spec.strategy.rollingUpdate.maxSurge: Invalid value: "x": a valid percent string must be',
    ],
    [
      'the deadline is past minReadySeconds',
      { minReadySeconds: 600 },
      'spec.progressDeadlineSeconds: Invalid value: 600: must be greater than minReadySeconds',
    ],
  ])('%s', (_, more, message) => {
    const errors = createErrors(deployments, deployment(more));
    expect(
      errors.some((error) => error.includes(message)),
      errors.join('\n'),
    ).toBe(true);
  });

  test('the template is only checked if the selector is valid', () => {
    const invalid = { selector: { matchExpressions: [{ key: 'a', operator: 'Is' }] }, template: { spec: {} } };
    const operator = 'spec.selector.matchExpressions[0].operator: Invalid value: "Is": not a valid selector operator';
    const selector = 'spec.selector: Invalid value: {"matchExpressions":[{"key":"a","operator":"Is"}]}';
    expect(createErrors(deployments, deployment(invalid))).toEqual([operator, `${selector}: invalid label selector`]);
    expect(createErrors(statefulSets, deployment(invalid))).toEqual([operator, expect.stringContaining(selector)]);
  });

  test('a replica set without a template has no containers', () => {
    expect(createErrors(replicaSets, deployment({ template: undefined }))).toEqual([
      'spec.template.metadata.labels: Invalid value: null: `selector` does not match template `labels`',
      'spec.template.spec.containers: Required value',
    ]);
  });

  test('the selector is immutable', () => {
    const labels = { app: 'a', b: 'c' };
    const to = deployment({ selector: { matchLabels: labels }, template: { ...template, metadata: { labels } } });
    const message = 'spec.selector: Invalid value: {"matchLabels":{"app":"a","b":"c"}}: field is immutable';
    expect(updateErrors(deployments, deployment({}), to)).toEqual([message]);
    expect(updateErrors(replicaSets, deployment({}), to)).toEqual([message]);
  });

  test('the counts of the status cannot exceed the number of replicas', () => {
    const object = decodeWithDefaults(replicaSets, { ...deployment({}), status: { replicas: 1, readyReplicas: 2 } });
    expect(statusErrors(replicaSets, object)).toEqual([
      'status.readyReplicas: Invalid value: 2: cannot be greater than status.replicas',
    ]);
  });
});
