import { common, testsIn, warns, withStatus, type Table } from './table.ts';

const controllers = 'apps/controller-manager/src';
const scaling = testsIn(`${controllers}/horizontal-pod-autoscaler/reconcile.test.ts`);
const autoscaling = testsIn(`${controllers}/autoscaling.integration.test.ts`);
const quotas = testsIn(`${controllers}/quota.integration.test.ts`);
const scopes = testsIn('packages/api/src/logic/quota-scopes.test.ts');
const budgets = testsIn(`${controllers}/disruption/reconcile.test.ts`);
const evictions = testsIn('apps/apiserver/src/verbs/subresources/eviction.integration.test.ts');

const adapters = autoscaling('metrics of pods, of objects and from outside are asked for where their adapters serve');
const metricTypes = scaling('what each kind of metric asks for');
const metric = { 'name selector': adapters };
const target = {
  'averageUtilization averageValue value': metricTypes,
  type: { 'AverageValue Utilization Value': metricTypes },
};
const leastChange = scaling('the policy that changes least');
const bounds = {
  maxReplicas: scaling('not more than the most'),
  minReplicas: scaling('not fewer than the fewest'),
  scaleTargetRef: { 'apiVersion kind name': autoscaling('any kind with a size can be a target') },
};

const autoscaler: Table = {
  ...bounds,
  behavior: {
    'scaleDown scaleUp': {
      policies: {
        'periodSeconds value': scaling('a policy: what was added within its period counts'),
        type: { Percent: leastChange, Pods: scaling('a policy: two pods a minute') },
      },
      selectPolicy: {
        Disabled: scaling('scaling down disabled'),
        Max: scaling('the policy that changes most'),
        Min: leastChange,
      },
      stabilizationWindowSeconds: scaling('a window also for growing'),
      tolerance: scaling('a behavior with a tolerance of its own'),
    },
  },
  metrics: {
    containerResource: { 'container name': scaling('one container of each pod'), target },
    'external pods': { metric, target },
    object: { describedObject: { 'apiVersion kind name': adapters }, metric, target },
    resource: { name: scaling('memory on average'), target },
    type: { 'ContainerResource External Object Pods Resource': metricTypes },
  },
};

const autoscalerV1: Table = {
  ...bounds,
  targetCPUUtilizationPercentage: testsIn('apps/apiserver/src/registry/strategies/workloads.integration.test.ts')(
    'made as v1, read as v2',
  ),
};

const scopeNames = {
  'BestEffort CrossNamespacePodAffinity NotBestEffort NotTerminating PriorityClass Terminating': scopes(
    'the scope %s selects the pods',
  ),
  VolumeAttributesClass: quotas('a claim is charged when it changes its VolumeAttributesClass'),
};
const operators = scopes('the operator %s with the priority classes');

const resourceQuota: Table = {
  hard: quotas('a quota is charged with what is created')
    .and(quotas('node ports and storage are counted'))
    .and(warns({ 'gpu.deviceclass.resource.k8s.io/devices': '1' })),
  scopeSelector: {
    matchExpressions: {
      operator: { 'DoesNotExist Exists In NotIn': operators },
      scopeName: scopeNames,
      values: operators,
    },
  },
  scopes: scopeNames,
};

const defaults = quotas('a LimitRange fills in what containers leave out');
const minimums = quotas('a LimitRange enforces minimums, ratios and the sizes of claims');

const limitRange: Table = {
  limits: {
    'default defaultRequest max': defaults,
    'maxLimitRequestRatio min': minimums,
    type: { 'Container Pod': defaults, PersistentVolumeClaim: minimums },
  },
};

const disruptionBudget: Table = {
  maxUnavailable: budgets('a percentage that may be missing is rounded up'),
  minAvailable: budgets('a percentage that must be there is rounded up'),
  selector: evictions('asks a budget with an empty selector, and none that has no selector'),
  unhealthyPodEvictionPolicy: { 'AlwaysAllow IfHealthyBudget': evictions('of an unready pod needs no budget') },
};

export const policyTables = {
  'autoscaling/v1 HorizontalPodAutoscaler': { ...withStatus, spec: autoscalerV1 },
  'autoscaling/v2 HorizontalPodAutoscaler': { ...withStatus, spec: autoscaler },
  'policy/v1 PodDisruptionBudget': { ...withStatus, spec: disruptionBudget },
  'v1 LimitRange': { ...common, spec: limitRange },
  'v1 ResourceQuota': { ...withStatus, spec: resourceQuota },
};
