import {
  fieldDuplicate,
  fieldForbidden,
  fieldInvalid,
  fieldNotSupported,
  fieldRequired,
  isQualifiedName,
  type FieldError,
} from '@wherry/apimachinery';
import type { FitOptions, ScoringStrategy, ShapePoint } from '@wherry/scheduling';
import type { PluginOptions } from '../plugins/index.ts';
import type { PluginArgs } from './schema.ts';
import { validateNodeAffinity } from './validate-node-affinity.ts';

const preferFreeStorage: readonly ShapePoint[] = [
  { utilization: 0, score: 10 },
  { utilization: 100, score: 0 },
];

const cpuAndMemory = [{ name: 'cpu' }, { name: 'memory' }];
const scoringStrategies = ['LeastAllocated', 'MostAllocated', 'RequestedToCapacityRatio'] as const;

/**
 * Returns the options of the built-in plugins: the configured arguments, and upstream's defaults. The arguments must be
 * valid according to `validatePluginArgs`.
 */
export function createPluginOptions(args: Partial<PluginArgs>): PluginOptions {
  const { PodTopologySpread: spread = {}, InterPodAffinity: affinity = {}, DefaultPreemption: preemption = {} } = args;
  const balanced = args.NodeResourcesBalancedAllocation?.resources ?? cpuAndMemory;
  return {
    NodeAffinity: { addedAffinity: args.NodeAffinity?.addedAffinity },
    NodeResourcesFit: fitOptions(args.NodeResourcesFit ?? {}),
    VolumeBinding: {
      bindTimeoutMs: (args.VolumeBinding?.bindTimeoutSeconds ?? 600) * 1_000,
      shape: args.VolumeBinding?.shape?.length ? args.VolumeBinding.shape : preferFreeStorage,
    },
    PodTopologySpread: {
      defaultConstraints: spread.defaultingType === 'List' ? (spread.defaultConstraints ?? []) : 'System',
    },
    InterPodAffinity: {
      hardPodAffinityWeight: affinity.hardPodAffinityWeight ?? 1,
      ignorePreferredTermsOfExistingPods: affinity.ignorePreferredTermsOfExistingPods ?? false,
    },
    DefaultPreemption: {
      minCandidateNodesPercentage: preemption.minCandidateNodesPercentage ?? 10,
      minCandidateNodesAbsolute: preemption.minCandidateNodesAbsolute ?? 100,
    },
    NodeResourcesBalancedAllocation: { resources: balanced.map(({ name }) => name) },
  };
}

function fitOptions({
  ignoredResources,
  ignoredResourceGroups,
  scoringStrategy,
}: PluginArgs['NodeResourcesFit']): FitOptions {
  const resources = scoringStrategy?.resources ?? cpuAndMemory;
  return {
    ignoredResources: new Set(ignoredResources),
    ignoredResourceGroups: new Set(ignoredResourceGroups),
    scoringStrategy: {
      type: (scoringStrategy?.type || 'LeastAllocated') as ScoringStrategy['type'],
      resources: resources.map(({ name, weight }: { name: string; weight?: number | undefined }) => ({
        name,
        weight: weight || 1,
      })),
      shape: scoringStrategy?.requestedToCapacityRatio?.shape ?? [],
    },
  };
}

type Validators = { readonly [K in keyof PluginArgs]: (path: string, args: PluginArgs[K]) => FieldError[] };

/** Functions that check the arguments of a plugin, by plugin name. The messages are upstream's. */
const validators: Validators = {
  NodeResourcesFit(path, { ignoredResources = [], ignoredResourceGroups = [], scoringStrategy = {} }) {
    const names = (field: string, values: readonly string[]): FieldError[] =>
      values.flatMap((name, i) =>
        isQualifiedName(name).map((detail) => fieldInvalid(`${path}.${field}[${i}]`, name, detail)),
      );
    const groups = ignoredResourceGroups.flatMap((group, i) =>
      group.includes('/')
        ? [fieldInvalid(`${path}.ignoredResourceGroups[${i}]`, group, "resource group name can't contain '/'")]
        : [],
    );
    return [
      ...names('ignoredResources', ignoredResources),
      ...groups,
      ...names(
        'ignoredResourceGroups',
        ignoredResourceGroups.filter((group) => !group.includes('/')),
      ),
      ...validateScoringStrategy(`${path}.scoringStrategy`, scoringStrategy),
    ];
  },

  NodeResourcesBalancedAllocation(path, { resources = [] }) {
    const seen = new Set<string>();
    return resources.flatMap(({ name, weight }, i) => {
      const field = `${path}.resources[${i}]`;
      const errors = seen.has(name) ? [fieldDuplicate(`${field}.name`, name)] : [];
      seen.add(name);
      // Upstream's default for a missing weight is 1.
      if (weight !== undefined && weight !== 0 && weight !== 1)
        errors.push(fieldInvalid(`${field}.weight`, weight, 'must be 1'));
      return errors;
    });
  },

  NodeAffinity: (path, { addedAffinity }) => validateNodeAffinity(`${path}.addedAffinity`, addedAffinity ?? {}),

  PodTopologySpread(path, { defaultConstraints = [], defaultingType = 'System' }) {
    const errors: FieldError[] = [];
    if (defaultingType !== 'System' && defaultingType !== 'List')
      errors.push(fieldNotSupported(`${path}.defaultingType`, defaultingType, ['List', 'System']));
    if (defaultingType === 'System' && defaultConstraints.length > 0)
      errors.push(fieldInvalid(`${path}.defaultingType`, defaultingType, 'when .defaultConstraints are not empty'));
    const seen = new Set<string>();
    for (const [i, { maxSkew, topologyKey, whenUnsatisfiable, labelSelector }] of defaultConstraints.entries()) {
      const field = `${path}.defaultConstraints[${i}]`;
      if (maxSkew <= 0) errors.push(fieldInvalid(`${field}.maxSkew`, maxSkew, 'not in valid range (0, inf)'));
      if (topologyKey === '') errors.push(fieldRequired(`${field}.topologyKey`, 'can not be empty'));
      else
        errors.push(
          ...isQualifiedName(topologyKey).map((text) => fieldInvalid(`${field}.topologyKey`, topologyKey, text)),
        );
      if (whenUnsatisfiable === '') errors.push(fieldRequired(`${field}.whenUnsatisfiable`, 'can not be empty'));
      else if (whenUnsatisfiable !== 'DoNotSchedule' && whenUnsatisfiable !== 'ScheduleAnyway')
        errors.push(
          fieldNotSupported(`${field}.whenUnsatisfiable`, whenUnsatisfiable, ['DoNotSchedule', 'ScheduleAnyway']),
        );
      if (labelSelector !== undefined)
        errors.push(
          fieldForbidden(
            `${field}.labelSelector`,
            'constraint must not define a selector, as they deduced for each pod',
          ),
        );
      const identity = `{${topologyKey}, ${whenUnsatisfiable}}`;
      if (seen.has(identity)) errors.push(fieldDuplicate(field, identity));
      seen.add(identity);
    }
    return errors;
  },

  InterPodAffinity: (path, { hardPodAffinityWeight = 1 }) =>
    outOfRange(`${path}.hardPodAffinityWeight`, hardPodAffinityWeight, 0, 100),

  DefaultPreemption(path, { minCandidateNodesPercentage: percentage = 10, minCandidateNodesAbsolute: absolute = 100 }) {
    const errors = outOfRange(`${path}.minCandidateNodesPercentage`, percentage, 0, 100);
    if (absolute < 0)
      errors.push(fieldInvalid(`${path}.minCandidateNodesAbsolute`, absolute, 'not in valid range [0, inf)'));
    if (percentage !== 0 || absolute !== 0) return errors;
    const detail = 'cannot be zero at the same time as';
    return [
      fieldInvalid(`${path}.minCandidateNodesPercentage`, 0, `${detail} minCandidateNodesAbsolute`),
      fieldInvalid(`${path}.minCandidateNodesAbsolute`, 0, `${detail} minCandidateNodesPercentage`),
    ];
  },

  VolumeBinding(path, { bindTimeoutSeconds = 600, shape }) {
    const errors: FieldError[] = [];
    if (bindTimeoutSeconds < 0) {
      const detail = 'invalid BindTimeoutSeconds, should not be a negative value';
      errors.push(fieldInvalid(`${path}.bindTimeoutSeconds`, bindTimeoutSeconds, detail));
    }
    if (shape?.length) errors.push(...validateShape(`${path}.shape`, shape));
    return errors;
  },
};

export function validatePluginArgs<K extends keyof PluginArgs>(
  name: K,
  path: string,
  args: PluginArgs[K],
): FieldError[] {
  return validators[name](path, args);
}

function validateScoringStrategy(
  path: string,
  {
    type = 'LeastAllocated',
    resources = [],
    requestedToCapacityRatio,
  }: NonNullable<PluginArgs['NodeResourcesFit']['scoringStrategy']>,
): FieldError[] {
  const errors: FieldError[] = [];
  if (!scoringStrategies.some((name) => name === type))
    errors.push(fieldNotSupported(`${path}.type`, type, scoringStrategies));
  for (const [i, { name, weight = 1 }] of resources.entries()) {
    if (weight >= 0 && weight <= 100) continue;
    const detail = `resource weight of ${name} not in valid range (0, 100]`;
    errors.push(fieldInvalid(`${path}.resources[${i}].weight`, weight, detail));
  }
  const field = `${path}.requestedToCapacityRatio`;
  if (type === 'RequestedToCapacityRatio') {
    if (requestedToCapacityRatio === undefined)
      errors.push(fieldRequired(field, 'must be specified when type is RequestedToCapacityRatio'));
    else errors.push(...validateShape(`${field}.shape`, requestedToCapacityRatio.shape ?? []));
  } else if (requestedToCapacityRatio !== undefined)
    errors.push(fieldForbidden(field, 'must be nil when type is not RequestedToCapacityRatio'));
  return errors;
}

function validateShape(path: string, shape: readonly ShapePoint[]): FieldError[] {
  if (shape.length === 0) return [fieldRequired(path, 'at least one point must be specified')];
  const errors: FieldError[] = [];
  const unsorted = shape.findIndex(
    ({ utilization }, i) => i > 0 && (shape[i - 1] as ShapePoint).utilization >= utilization,
  );
  if (unsorted > 0) {
    const { utilization } = shape[unsorted] as ShapePoint;
    errors.push(
      fieldInvalid(`${path}[${unsorted}].utilization`, utilization, 'values must be sorted in increasing order'),
    );
  }
  for (const [i, { utilization, score }] of shape.entries()) {
    errors.push(...outOfRange(`${path}[${i}].utilization`, utilization, 0, 100));
    errors.push(...outOfRange(`${path}[${i}].score`, score, 0, 10));
  }
  return errors;
}

function outOfRange(path: string, value: number, min: number, max: number): FieldError[] {
  return value < min || value > max ? [fieldInvalid(path, value, `not in valid range [${min}, ${max}]`)] : [];
}
