import { describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import {
  ClusterState,
  createNodeScorer,
  createPodInfo,
  CycleState,
  type ScoringStrategy,
  type VolumeStorage,
} from '@wherry/scheduling';
import { readConfiguration } from '../configuration/read-configuration.ts';
import { createProfile } from '../create-profile.ts';
import { fitErrorMessage } from '../framework/diagnosis.ts';
import type { Profile } from '../framework/profile.ts';
import { schedulePod } from '../framework/schedule-pod.ts';
import { nodeFixture, podFixture, type NodeFixtureOptions, type PodFixtureOptions } from '../testing/pod-fixture.ts';
import { emptyVolumeStorage } from './index.ts';

/** The profile with the given arguments, and optionally only some plugins for Score. */
function profileWith(pluginConfig: string, ...score: string[]): Profile {
  return profileOn(emptyVolumeStorage.storage, pluginConfig, score);
}

function profileOn(storage: VolumeStorage, pluginConfig: string, score: readonly string[] = []): Profile {
  const enabled = score.map((name) => ({ name }));
  const { configuration } = readConfiguration(
    {
      apiVersion: 'kubescheduler.config.k8s.io/v1',
      kind: 'KubeSchedulerConfiguration',
      profiles: [
        {
          pluginConfig: parse(pluginConfig) as unknown,
          ...(score.length > 0 && { plugins: { score: { enabled, disabled: [{ name: '*' }] } } }),
        },
      ],
    },
    '.',
  );
  return createProfile(configuration.profiles[0]!, { bind: async () => undefined, ...emptyVolumeStorage, storage });
}

interface Cluster {
  readonly nodes: readonly NodeFixtureOptions[];
  readonly pods?: readonly PodFixtureOptions[];
  /** Selector of a Service. */
  readonly service?: Record<string, string>;
}

/** Schedules a pod. Returns the node or the reason why there is none. */
function schedule(profile: Profile, { nodes, pods = [], service }: Cluster, pod: PodFixtureOptions): string {
  const state = new ClusterState();
  for (const node of nodes) state.setNode(nodeFixture(node));
  for (const other of pods) state.setPod(createPodInfo(podFixture(other)), other.on ?? '');
  if (service !== undefined)
    state.workloads.setService({ metadata: { name: 's', namespace: 'default' }, spec: { selector: service } });
  const decision = schedulePod(profile, state, createPodInfo(podFixture(pod)), { startIndex: 0, random: 0 });
  return 'diagnosis' in decision ? fitErrorMessage(decision.diagnosis) : decision.node;
}

describe('NodeResourcesFit', () => {
  const full: Cluster = {
    nodes: [{ name: 'empty' }, { name: 'used' }],
    pods: [{ name: 'a', on: 'used', cpu: 2, memory: '4Gi' }],
  };

  test('prefers empty nodes by default, and used ones with MostAllocated', () => {
    const pod = { name: 'p', cpu: 1, memory: '1Gi' };
    expect(schedule(profileWith('[]', 'NodeResourcesFit'), full, pod)).toBe('empty');
    const packed = profileWith(
      '[{ name: NodeResourcesFit, args: { scoringStrategy: { type: MostAllocated } } }]',
      'NodeResourcesFit',
    );
    expect(schedule(packed, full, pod)).toBe('used');
  });

  /**
   * Upstream's documented example of bin packing: 2 example.com/foo, 256 MB and 2 CPUs are requested, with the weights
   * 5, 1 and 3. The first node has the score 5 and the second one 7 of 10.
   */
  test('scores the documented example of RequestedToCapacityRatio', () => {
    const strategy: ScoringStrategy = {
      type: 'RequestedToCapacityRatio',
      resources: [
        { name: 'example.com/foo', weight: 5 },
        { name: 'memory', weight: 1 },
        { name: 'cpu', weight: 3 },
      ],
      shape: [
        { utilization: 0, score: 0 },
        { utilization: 100, score: 10 },
      ],
    };
    const foo = (count: number) => ({ 'example.com/foo': String(count) });
    const pod = createPodInfo(podFixture({ name: 'p', cpu: 2, memory: '256Mi', other: foo(2) }));
    const scoreOf = (total: number, used: PodFixtureOptions): number => {
      const state = new ClusterState();
      const node = state.setNode(nodeFixture({ name: 'n', cpu: 8, memory: '1Gi', other: foo(total) }));
      state.setPod(createPodInfo(podFixture(used)), 'n');
      return createNodeScorer(strategy)(new CycleState(), pod, node);
    };
    expect(scoreOf(4, { name: 'a', cpu: 1, memory: '256Mi', other: foo(1) })).toBe(60);
    expect(scoreOf(8, { name: 'a', cpu: 6, memory: '512Mi', other: foo(2) })).toBe(69);
  });

  test('does not check ignored resources and groups', () => {
    const pod = { name: 'p', other: { 'example.com/gpu': '1', 'other.com/x': '1' } };
    const cluster = { nodes: [{ name: 'n' }] };
    expect(schedule(profileWith('[]'), cluster, pod)).toContain('1 Insufficient example.com/gpu');
    const args = '{ ignoredResources: [other.com/x], ignoredResourceGroups: [example.com] }';
    expect(schedule(profileWith(`[{ name: NodeResourcesFit, args: ${args} }]`), cluster, pod)).toBe('n');
  });
});

test('NodeResourcesBalancedAllocation compares the configured resources', () => {
  const gpu = { 'example.com/gpu': '4' };
  const cluster: Cluster = {
    nodes: [
      { name: 'a', other: gpu },
      { name: 'b', other: gpu },
    ],
    pods: [
      { name: 'x', on: 'a', cpu: 2 },
      { name: 'y', on: 'b', other: { 'example.com/gpu': '2' } },
    ],
  };
  const args = '{ resources: [{ name: cpu }, { name: example.com/gpu }] }';
  const profile = profileWith(
    `[{ name: NodeResourcesBalancedAllocation, args: ${args} }]`,
    'NodeResourcesBalancedAllocation',
  );
  expect(schedule(profile, cluster, { name: 'p', cpu: 1, other: { 'example.com/gpu': '2' } })).toBe('a');
  expect(schedule(profile, cluster, { name: 'p', cpu: 2, other: { 'example.com/gpu': '1' } })).toBe('b');
});

test('NodeAffinity adds terms to all pods', () => {
  const cluster: Cluster = {
    nodes: [
      { name: 'a', labels: { pool: 'general' } },
      { name: 'b', labels: { pool: 'batch' } },
      { name: 'c', labels: { pool: 'batch', disk: 'ssd' } },
    ],
  };
  const term = (key: string, value: string): string =>
    `{ matchExpressions: [{ key: ${key}, operator: In, values: [${value}] }] }`;
  const added = (pool: string): Profile =>
    profileWith(
      `[{ name: NodeAffinity, args: { addedAffinity: {
        requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms: [${term('pool', pool)}] },
        preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 1, preference: ${term('disk', 'ssd')} }] } } }]`,
      'NodeAffinity',
    );
  expect(schedule(added('batch'), cluster, { name: 'p' })).toBe('c');
  expect(schedule(added('none'), cluster, { name: 'p' })).toBe(
    "0/3 nodes are available: 3 node(s) didn't match scheduler-enforced node affinity.",
  );
  const pod = { name: 'p', spec: { nodeSelector: { pool: 'general' } } };
  expect(schedule(added('batch'), cluster, pod)).toContain("1 node(s) didn't match scheduler-enforced node affinity");
});

describe('PodTopologySpread', () => {
  const cluster: Cluster = {
    nodes: [
      { name: 'a', labels: { rack: '1' } },
      { name: 'b', labels: { rack: '2' }, cpu: 1 },
    ],
    pods: [{ name: 'x', on: 'a', labels: { app: 'web' } }],
    service: { app: 'web' },
  };
  const profile = (when: string): Profile =>
    profileWith(
      `[{ name: PodTopologySpread, args: { defaultingType: List,
        defaultConstraints: [{ maxSkew: 1, topologyKey: rack, whenUnsatisfiable: ${when} }] } }]`,
      'PodTopologySpread',
    );

  test('applies the default constraints to pods of a Service without their own', () => {
    const replica = { name: 'p', labels: { app: 'web' } };
    expect(schedule(profile('DoNotSchedule'), cluster, replica)).toBe('b');
    expect(schedule(profile('ScheduleAnyway'), cluster, replica)).toBe('b');
    expect(schedule(profile('DoNotSchedule'), cluster, { ...replica, cpu: 2 })).toContain(
      "1 node(s) didn't match pod topology spread constraints",
    );
  });

  test('does not apply them to other pods', () => {
    expect(schedule(profile('DoNotSchedule'), cluster, { name: 'p', cpu: 2 })).toBe('a');
  });
});

describe('InterPodAffinity', () => {
  const near = (rule: 'required' | 'preferred') => {
    const term = { topologyKey: 'kubernetes.io/hostname', labelSelector: { matchLabels: { app: 'db' } } };
    return {
      affinity: {
        podAffinity:
          rule === 'required'
            ? { requiredDuringSchedulingIgnoredDuringExecution: [term] }
            : { preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 9, podAffinityTerm: term }] },
      },
    };
  };
  const db = { name: 'p', labels: { app: 'db' } };
  const clusterWith = (rule: 'required' | 'preferred'): Cluster => ({
    nodes: [{ name: 'a' }, { name: 'b' }],
    pods: [{ name: 'x', on: 'b', spec: near(rule) }],
  });
  const profile = (args: string): Profile =>
    profileWith(`[{ name: InterPodAffinity, args: { ${args} } }]`, 'InterPodAffinity');

  test('ignores the required affinity of existing pods with hardPodAffinityWeight 0', () => {
    expect(schedule(profile('hardPodAffinityWeight: 1'), clusterWith('required'), db)).toBe('b');
    expect(schedule(profile('hardPodAffinityWeight: 0'), clusterWith('required'), db)).toBe('a');
  });

  test('ignores the preferences of existing pods with ignorePreferredTermsOfExistingPods', () => {
    expect(schedule(profile(''), clusterWith('preferred'), db)).toBe('b');
    expect(schedule(profile('ignorePreferredTermsOfExistingPods: true'), clusterWith('preferred'), db)).toBe('a');
  });
});

test('DefaultPreemption ends its search after the configured number of candidates', () => {
  const state = new ClusterState();
  for (let i = 0; i < 20; i++) {
    state.setNode(nodeFixture({ name: `n${i}`, cpu: 1 }));
    state.setPod(createPodInfo(podFixture({ name: `low${i}`, cpu: 1 })), `n${i}`);
  }
  const high = createPodInfo(podFixture({ name: 'high', cpu: 1, spec: { priority: 10 } }));
  const candidates = (args: string): number => {
    const profile = profileWith(`[{ name: DefaultPreemption, args: { ${args} } }]`);
    const decision = schedulePod(profile, state, high, { startIndex: 0, random: 0 });
    const answer = 'diagnosis' in decision ? decision.postFilter : undefined;
    return answer !== undefined && 'best' in answer ? answer.candidates.length : 0;
  };
  expect(candidates('')).toBe(20);
  expect(candidates('minCandidateNodesPercentage: 10, minCandidateNodesAbsolute: 3')).toBe(3);
  expect(candidates('minCandidateNodesPercentage: 50, minCandidateNodesAbsolute: 3')).toBe(10);
});

describe('VolumeBinding', () => {
  const sizes: Record<string, string> = { medium: '4Gi', small: '2Gi', large: '9Gi' };
  const nodes = Object.keys(sizes).map((name) => ({ name }));
  const pod = { name: 'p', spec: { volumes: [{ name: 'v', persistentVolumeClaim: { claimName: 'data' } }] } };
  const metadata = { name: 'disks' };
  const storageClassName = metadata.name;
  const accessModes = ['ReadWriteOnce'];
  const withClaim: VolumeStorage = {
    ...emptyVolumeStorage.storage,
    claim: () => ({
      metadata: { name: 'data', namespace: 'default' },
      spec: { storageClassName, accessModes, resources: { requests: { storage: '1Gi' } } },
    }),
    storageClass: () => ({ metadata, provisioner: 'disks', volumeBindingMode: 'WaitForFirstConsumer' }),
  };
  const volumes = Object.entries(sizes).map(([name, storage]) => {
    const matchExpressions = [{ key: 'kubernetes.io/hostname', operator: 'In', values: [name] }];
    const nodeAffinity = { required: { nodeSelectorTerms: [{ matchExpressions }] } };
    const spec = { storageClassName, accessModes, capacity: { storage }, nodeAffinity };
    return { metadata: { name }, spec };
  });
  const storages: Record<string, VolumeStorage> = {
    volume: { ...withClaim, volumesOf: () => volumes },
    'published capacity': {
      ...withClaim,
      csiDriver: () => ({ metadata, spec: { storageCapacity: true } }),
      capacitiesOf: (_class, node) => [{ metadata, storageClassName, capacity: sizes[node.metadata.name] }],
    },
  };

  test.for(Object.entries(storages))('prefers the largest %s, or the smallest with a rising shape', ([, storage]) => {
    const shape = '[{ utilization: 0, score: 0 }, { utilization: 100, score: 10 }]';
    const rising = `[{ name: VolumeBinding, args: { shape: ${shape} } }]`;
    expect(schedule(profileOn(storage, '[]'), { nodes }, pod)).toBe('large');
    expect(schedule(profileOn(storage, rising), { nodes }, pod)).toBe('small');
  });
});

test('ImageLocality counts the images of volumes', () => {
  const nodes = [{ name: 'a' }, { name: 'b', images: { 'model:1': 900_000_000 } }, { name: 'c' }];
  const volumes = [{ name: 'v', image: { reference: 'model:1' } }];
  expect(schedule(profileWith('[]'), { nodes }, { name: 'p', spec: { volumes } })).toBe('b');
});
