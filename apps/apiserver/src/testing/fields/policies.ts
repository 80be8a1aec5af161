import { common, testsIn, warns, withStatus, type Table } from './table.ts';

const controllers = 'apps/controller-manager/src';
const scaling = testsIn(`${controllers}/horizontal-pod-autoscaler/reconcile.test.ts`);
const autoscaling = testsIn(`${controllers}/integration/autoscaling.integration.test.ts`);
const quotas = testsIn(`${controllers}/integration/quota.integration.test.ts`);
const scopes = testsIn('packages/api/src/logic/upstream/quota-scopes.test.ts');
const budgets = testsIn(`${controllers}/disruption/reconcile.test.ts`);
const evictions = testsIn('apps/apiserver/src/verbs/subresources/eviction.integration.test.ts');

const adapters = autoscaling('pod, object and external metrics are requested at the paths of their APIs');
const metricTypes = scaling('the plans for each type of metric match the golden file');
const metric = { 'name selector': adapters };
const target = {
  'averageUtilization averageValue value': metricTypes,
  type: { 'AverageValue Utilization Value': metricTypes },
};
const leastChange = scaling('the policy that changes least');
const bounds = {
  maxReplicas: scaling('limited by maxReplicas'),
  minReplicas: scaling('limited by minReplicas'),
  scaleTargetRef: {
    'apiVersion kind name': autoscaling(
      'a custom resource can be a target, and a rejected scale is reported in a condition and an event',
    ),
  },
};

const autoscaler: Table = {
  ...bounds,
  behavior: {
    'scaleDown scaleUp': {
      policies: {
        'periodSeconds value': scaling('a policy: pods added within its period count'),
        type: { Percent: leastChange, Pods: scaling('a policy: two pods a minute') },
      },
      selectPolicy: {
        Disabled: scaling('scaling down disabled'),
        Max: scaling('the policy that changes most'),
        Min: leastChange,
      },
      stabilizationWindowSeconds: scaling('a stabilization window for scaling up'),
      tolerance: scaling('a custom tolerance'),
    },
  },
  metrics: {
    containerResource: { 'container name': scaling('one container of each pod'), target },
    'external pods': { metric, target },
    object: { describedObject: { 'apiVersion kind name': adapters }, metric, target },
    resource: { name: scaling('average memory usage'), target },
    type: { 'ContainerResource External Object Pods Resource': metricTypes },
  },
};

const autoscalerV1: Table = {
  ...bounds,
  targetCPUUtilizationPercentage: testsIn('apps/apiserver/src/registry/strategies/workloads.integration.test.ts')(
    'can be created as v1 and read as v2',
  ),
};

const scopeNames = {
  'BestEffort CrossNamespacePodAffinity NotBestEffort NotTerminating PriorityClass Terminating': scopes(
    'the scope %s selects the pods',
  ),
  VolumeAttributesClass: quotas('a claim is charged for a new VolumeAttributesClass and for its allocated size'),
};
const operators = scopes('the operator %s with the priority classes');

const resourceQuota: Table = {
  hard: quotas('the usage of a quota rises when pods are created and falls when they are deleted')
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

const defaults = quotas(
  'a LimitRange sets defaults, records them in an annotation, and rejects values above its maximum',
);
const minimums = quotas('a LimitRange enforces minimums, ratios and the sizes of claims');

const limitRange: Table = {
  limits: {
    'default defaultRequest max': defaults,
    'maxLimitRequestRatio min': minimums,
    type: { 'Container Pod': defaults, PersistentVolumeClaim: minimums },
  },
};

const disruptionBudget: Table = {
  maxUnavailable: budgets('maxUnavailable as a percentage is rounded up'),
  minAvailable: budgets('minAvailable as a percentage is rounded up'),
  selector: evictions('matches a budget with an empty selector, but not one without a selector'),
  unhealthyPodEvictionPolicy: {
    'AlwaysAllow IfHealthyBudget': evictions(
      'of an unready pod uses no budget if enough pods are healthy, or with the policy AlwaysAllow',
    ),
  },
};

export const policyTables = {
  'autoscaling/v1 HorizontalPodAutoscaler': { ...withStatus, spec: autoscalerV1 },
  'autoscaling/v2 HorizontalPodAutoscaler': { ...withStatus, spec: autoscaler },
  'policy/v1 PodDisruptionBudget': { ...withStatus, spec: disruptionBudget },
  'v1 LimitRange': { ...common, spec: limitRange },
  'v1 ResourceQuota': { ...withStatus, spec: resourceQuota },
};
