import { formatFieldError } from '@wherry/apimachinery';
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { validatePluginArgs } from './plugin-options.ts';
import type { PluginArgs } from './schema.ts';

const check = <K extends keyof PluginArgs>(name: K, yaml: string): string[] =>
  validatePluginArgs(name, 'args', parse(yaml) as PluginArgs[K]).map(formatFieldError);

test('checks the arguments of NodeResourcesFit', () => {
  const yaml = `
    ignoredResources: [a b]
    ignoredResourceGroups: [a/b]
    scoringStrategy: { type: Foo, resources: [{ name: cpu, weight: 101 }], requestedToCapacityRatio: {} }`;
  expect(check('NodeResourcesFit', yaml)).toEqual([
    expect.stringContaining('args.ignoredResources[0]: Invalid value: "a b": name part must consist of'),
    "args.ignoredResourceGroups[0]: Invalid value: \"a/b\": resource group name can't contain '/'",
    'args.scoringStrategy.type: Unsupported value: "Foo": supported values: "LeastAllocated", "MostAllocated", "RequestedToCapacityRatio"',
    'args.scoringStrategy.resources[0].weight: Invalid value: 101: resource weight of cpu not in valid range (0, 100]',
    'args.scoringStrategy.requestedToCapacityRatio: Forbidden: must be nil when type is not RequestedToCapacityRatio',
  ]);
  const points = '[{ utilization: 50, score: 11 }, { utilization: 40, score: 1 }]';
  expect(
    check(
      'NodeResourcesFit',
      `scoringStrategy: { type: RequestedToCapacityRatio, requestedToCapacityRatio: { shape: ${points} } }`,
    ),
  ).toEqual([
    'args.scoringStrategy.requestedToCapacityRatio.shape[1].utilization: Invalid value: 40: values must be sorted in increasing order',
    'args.scoringStrategy.requestedToCapacityRatio.shape[0].score: Invalid value: 11: not in valid range [0, 10]',
  ]);
  expect(check('NodeResourcesFit', 'scoringStrategy: { type: RequestedToCapacityRatio }')).toEqual([
    'args.scoringStrategy.requestedToCapacityRatio: Required value: must be specified when type is RequestedToCapacityRatio',
  ]);
});

test('checks the arguments of PodTopologySpread', () => {
  const yaml = `
    defaultConstraints:
      - { maxSkew: 0, topologyKey: "", whenUnsatisfiable: x, labelSelector: {} }
      - { maxSkew: 1, topologyKey: zone, whenUnsatisfiable: ScheduleAnyway }
      - { maxSkew: 2, topologyKey: zone, whenUnsatisfiable: ScheduleAnyway }`;
  expect(check('PodTopologySpread', yaml)).toEqual([
    'args.defaultingType: Invalid value: "System": when .defaultConstraints are not empty',
    'args.defaultConstraints[0].maxSkew: Invalid value: 0: not in valid range (0, inf)',
    'args.defaultConstraints[0].topologyKey: Required value: can not be empty',
    'args.defaultConstraints[0].whenUnsatisfiable: Unsupported value: "x": supported values: "DoNotSchedule", "ScheduleAnyway"',
    'args.defaultConstraints[0].labelSelector: Forbidden: constraint must not define a selector, as they deduced for each pod',
    'args.defaultConstraints[2]: Duplicate value: "{zone, ScheduleAnyway}"',
  ]);
});

test('checks the ranges of the other plugins', () => {
  expect(check('InterPodAffinity', 'hardPodAffinityWeight: 101')).toEqual([
    'args.hardPodAffinityWeight: Invalid value: 101: not in valid range [0, 100]',
  ]);
  expect(check('DefaultPreemption', '{ minCandidateNodesPercentage: 0, minCandidateNodesAbsolute: 0 }')).toEqual([
    'args.minCandidateNodesPercentage: Invalid value: 0: cannot be zero at the same time as minCandidateNodesAbsolute',
    'args.minCandidateNodesAbsolute: Invalid value: 0: cannot be zero at the same time as minCandidateNodesPercentage',
  ]);
  expect(check('VolumeBinding', 'bindTimeoutSeconds: -1')).toEqual([
    'args.bindTimeoutSeconds: Invalid value: -1: invalid BindTimeoutSeconds, should not be a negative value',
  ]);
  expect(check('NodeResourcesBalancedAllocation', 'resources: [{ name: cpu, weight: 2 }, { name: cpu }]')).toEqual([
    'args.resources[0].weight: Invalid value: 2: must be 1',
    'args.resources[1].name: Duplicate value: "cpu"',
  ]);
});

test('checks the node affinity that is added to all pods', () => {
  const yaml = `
    addedAffinity:
      requiredDuringSchedulingIgnoredDuringExecution:
        nodeSelectorTerms: [{ matchExpressions: [{ key: a, operator: Foo }, { key: a, operator: In }] }]
      preferredDuringSchedulingIgnoredDuringExecution:
        - { weight: 0, preference: { matchExpressions: [{ key: a, operator: Gt, values: [x] }] } }`;
  const required =
    'args.addedAffinity.requiredDuringSchedulingIgnoredDuringExecution.nodeSelectorTerms[0].matchExpressions';
  const preferred = 'args.addedAffinity.preferredDuringSchedulingIgnoredDuringExecution[0]';
  expect(check('NodeAffinity', yaml)).toEqual([
    `${required}[0].operator: Unsupported value: "Foo": supported values: "In", "NotIn", "Exists", "DoesNotExist", "Gt", "Lt"`,
    `${required}[1].values: Invalid value: []: for 'in', 'notin' operators, values set can't be empty`,
    `${preferred}.weight: Invalid value: 0: must be in the range 1-100`,
    `${preferred}.preference.matchExpressions[0].values: Invalid value: ["x"]: for 'Gt', 'Lt' operators, the value must be an integer`,
  ]);
});
