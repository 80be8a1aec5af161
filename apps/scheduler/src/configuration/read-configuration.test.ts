import { describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { defaultConfiguration, readConfiguration } from './read-configuration.ts';

const read = (yaml: string) =>
  readConfiguration(
    { apiVersion: 'kubescheduler.config.k8s.io/v1', kind: 'KubeSchedulerConfiguration', ...(parse(yaml) as object) },
    '/etc/wherry',
  );
/** The messages for an invalid configuration, without the brackets around several of them. */
const problems = (yaml: string): string => {
  try {
    read(yaml);
  } catch (error) {
    return (error as Error).message.replace(/^\[(.*)\]$/s, '$1');
  }
  return 'none';
};

test('has the defaults of upstream without any field', () => {
  const { profiles, ...others } = defaultConfiguration;
  expect(others).toEqual({
    parallelism: 16,
    queueTiming: { initialBackoffMs: 1_000, maxBackoffMs: 10_000, maxUnschedulableMs: 300_000 },
    delayCacheUntilActive: false,
    requestLimit: undefined,
    extenders: [],
  });
  expect(profiles).toHaveLength(1);
  expect(profiles[0]).toMatchObject({ schedulerName: 'default-scheduler', percentageOfNodesToScore: 0 });
  expect(profiles[0]?.options).toMatchObject({
    InterPodAffinity: { hardPodAffinityWeight: 1, ignorePreferredTermsOfExistingPods: false },
    DefaultPreemption: { minCandidateNodesPercentage: 10, minCandidateNodesAbsolute: 100 },
    VolumeBinding: {
      bindTimeoutMs: 600_000,
      shape: [
        { utilization: 0, score: 10 },
        { utilization: 100, score: 0 },
      ],
    },
    PodTopologySpread: { defaultConstraints: 'System' },
  });
});

test('reads the global settings, and the flags that the file contains', () => {
  const { configuration, flags } = read(`
    podInitialBackoffSeconds: 2
    podMaxBackoffSeconds: 60
    percentageOfNodesToScore: 40
    delayCacheUntilActive: true
    clientConnection: { kubeconfig: /etc/scheduler.conf, qps: 20, burst: 40 }
    leaderElection: { leaderElect: true, leaseDuration: 20s, resourceName: second }
    profiles: [{ schedulerName: a }, { schedulerName: b, percentageOfNodesToScore: 70 }]`);
  expect(configuration).toMatchObject({
    queueTiming: { initialBackoffMs: 2_000, maxBackoffMs: 60_000 },
    delayCacheUntilActive: true,
    requestLimit: { perSecond: 20, burst: 40 },
    profiles: [
      { schedulerName: 'a', percentageOfNodesToScore: 40 },
      { schedulerName: 'b', percentageOfNodesToScore: 70 },
    ],
  });
  expect(flags).toEqual({
    kubeconfig: '/etc/scheduler.conf',
    leaderElect: true,
    leaderElectLeaseDuration: 20_000,
    leaderElectResourceName: 'second',
  });
});

test('finds plugin files relative to the configuration, with their own arguments', () => {
  const { configuration } = read(`
    profiles:
      - plugins: { multiPoint: { enabled: [{ name: Racks }] } }
        pluginConfig: [{ name: Racks, args: { file: racks.ts, timeout: 2s, limit: 3 } }]`);
  expect(configuration.profiles[0]?.pluginFiles).toEqual([
    { name: 'Racks', path: '/etc/wherry/racks.ts', timeoutMs: 2_000, args: { limit: 3 } },
  ]);
});

test('does not check resources that only extenders manage', () => {
  const { configuration } = read(`
    extenders:
      - urlPrefix: http://localhost:1
        managedResources: [{ name: example.com/gpu, ignoredByScheduler: true }, { name: example.com/fpga }]`);
  expect(configuration.profiles[0]?.options.NodeResourcesFit.ignoredResources).toEqual(new Set(['example.com/gpu']));
});

describe('invalid files', () => {
  test('reports all unknown fields and wrong types at once', () => {
    const message = problems(`
      podInitialBackof: 3
      podMaxBackoffSeconds: ten
      leaderElection: { leaderelect: true }
      profiles:
        - plugins: { score: { enabled: [{ name: ImageLocality, wieght: 2 }] } }
          pluginConfig: [{ name: NodeResourcesFit, args: { scoringStrateg: {} } }]`);
    for (const part of [
      'json: cannot unmarshal string into Go struct field KubeSchedulerConfiguration.podMaxBackoffSeconds of type int64',
      'strict decoding error: unknown field "podInitialBackof"',
      'unknown field "leaderElection.leaderelect"',
      'unknown field "profiles[0].plugins.score.enabled[0].wieght"',
      'decoding .profiles[0].pluginConfig[0]: decoding args for plugin NodeResourcesFit: unknown field "scoringStrateg"',
    ])
      expect(message).toContain(part);
  });

  test('reports all invalid values at once, with their paths', () => {
    const message = problems(`
      parallelism: 0
      percentageOfNodesToScore: 101
      podInitialBackoffSeconds: 20
      podMaxBackoffSeconds: 5
      leaderElection: { leaseDuration: 5s, resourceLock: endpoints }
      profiles: [{ schedulerName: a }, { schedulerName: a }, {}]`);
    expect(message.split(/, (?=[a-z]+[\w[\].]*: [A-Z])/)).toEqual([
      'leaderElection.leaseDuration: Invalid value: "5s": must be greater than `RenewDeadline`',
      'leaderElection.resourceLock: Invalid value: "endpoints": resourceLock value must be "leases"',
      'podMaxBackoffSeconds: Invalid value: 5: must be greater than or equal to PodInitialBackoffSeconds',
      'profiles[1].schedulerName: Duplicate value: "a"',
      'profiles[2].schedulerName: Required value',
      'parallelism: Invalid value: 0: should be an integer value greater than zero',
      'percentageOfNodesToScore: Invalid value: 101: not in valid range [0-100]',
    ]);
  });

  test.each([
    ['enableProfiling: true', 'enableProfiling: Forbidden: this scheduler has no endpoints for profiling'],
    [
      'clientConnection: { contentType: application/vnd.kubernetes.protobuf }',
      'clientConnection.contentType: Invalid value: "application/vnd.kubernetes.protobuf": this scheduler only uses application/json',
    ],
    [
      'profiles: [{ plugins: { preFilter: { disabled: [{ name: InterPodAffinity }] } } }]',
      'profiles[0].plugins.preFilter: Forbidden: plugin "InterPodAffinity" is enabled for filter and needs preFilter: enable or disable both',
    ],
    [
      'profiles: [{ pluginConfig: [{ name: VolumeBinding, args: { shape: [{ utilization: 0, score: 11 }] } }] }]',
      'profiles[0].pluginConfig[0].args.shape[0].score: Invalid value: 11: not in valid range [0, 10]',
    ],
    [
      'profiles: [{ pluginConfig: [{ name: DynamicResources, args: {} }] }]',
      'profiles[0].pluginConfig[0].name: Invalid value: "DynamicResources": this scheduler does not have upstream\'s plugin "DynamicResources"',
    ],
  ])('refuses what this scheduler cannot do: %s', (yaml, message) => {
    expect(problems(yaml)).toBe(message);
  });

  test.each([
    [
      'pluginConfig: [{ name: Mine }]',
      'profiles[0].pluginConfig[0].args.file: Invalid value: null: plugin "Mine" is not built in, so this must be the path of its TypeScript or JavaScript file',
    ],
    [
      'pluginConfig: [{ name: Mine, args: { file: a.ts } }]',
      'profiles[0].pluginConfig: Invalid value: "Mine": the plugin is not enabled in plugins',
    ],
  ])('explains how to configure a plugin file: %s', (profile, message) => {
    expect(problems(`profiles: [{ ${profile} }]`)).toBe(message);
  });

  test('accepts only this kind and version', () => {
    expect(() => readConfiguration({ parallelism: 3 }, '.')).toThrow("Object 'Kind' is missing");
    expect(() => readConfiguration({ kind: 'KubeSchedulerConfiguration', apiVersion: 'x/v1beta3' }, '.')).toThrow(
      'no kind "KubeSchedulerConfiguration" is registered for version "x/v1beta3"',
    );
  });

  test('checks extenders', () => {
    const message = problems(`
      extenders:
        - { urlPrefix: "http://a", prioritizeVerb: p, bindVerb: b, managedResources: [{ name: cpu }], httpTimeout: soon }
        - { urlPrefix: "http://b", bindVerb: b, enableHTTPS: true }
        - { urlPrefix: "b:80" }`);
    for (const part of [
      'extenders[0].weight: Invalid value: 0: must have a positive weight applied to it',
      'extenders[0].managedResources[0].name: Invalid value: "cpu": is an invalid extended resource name',
      'extenders[0].httpTimeout: Invalid value: "soon"',
      'extenders[1].urlPrefix: Invalid value: "http://b": must start with https:// if enableHTTPS is set',
      'extenders[2].urlPrefix: Invalid value: "b:80": must be a URL that starts with http:// or https://',
      'extenders: Invalid value: "found 2 extenders implementing bind": only one extender can implement bind',
    ])
      expect(message).toContain(part);
  });
});
