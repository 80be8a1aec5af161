import {
  conditionFields,
  int32,
  int64,
  LabelSelector,
  list,
  object,
  objectFields,
  optional,
  pointer,
  quantity,
  required,
  stored,
  string,
  time,
  type Static,
} from '@wherry/apimachinery';

export const HPAScalingPolicy = object('io.k8s.api.autoscaling.v2.HPAScalingPolicy', {
  periodSeconds: required(3, int32, 'Time in seconds in which the change is allowed, at most 1800.'),
  type: required(1, string, 'Unit of the value: Pods or Percent.'),
  value: required(2, int32, 'Maximum change of the number of pods in the period.'),
});
export type HPAScalingPolicy = Static<typeof HPAScalingPolicy>;

export const HPAScalingRules = object('io.k8s.api.autoscaling.v2.HPAScalingRules', {
  policies: optional(2, list(HPAScalingPolicy, { listType: 'atomic' }), 'Limits for the speed of scaling.'),
  selectPolicy: pointer(
    1,
    string,
    'Which policy to apply: Max (the default) for the largest change, Min for the smallest one, or Disabled to not scale in this direction.',
  ),
  stabilizationWindowSeconds: pointer(
    3,
    int32,
    'Time in seconds for which earlier recommendations are taken into account, at most 3600.',
  ),
  tolerance: pointer(4, quantity, 'Relative difference from the target within which the autoscaler does not scale.'),
});
export type HPAScalingRules = Static<typeof HPAScalingRules>;

export const HorizontalPodAutoscalerBehavior = object('io.k8s.api.autoscaling.v2.HorizontalPodAutoscalerBehavior', {
  scaleDown: optional(2, HPAScalingRules, 'Rules for scaling down.'),
  scaleUp: optional(1, HPAScalingRules, 'Rules for scaling up.'),
});
export type HorizontalPodAutoscalerBehavior = Static<typeof HorizontalPodAutoscalerBehavior>;

export const MetricTarget = object('io.k8s.api.autoscaling.v2.MetricTarget', {
  averageUtilization: pointer(4, int32, 'Target for the average over all pods, as a percentage of their requests.'),
  averageValue: pointer(3, quantity, 'Target for the average over all pods, as a quantity.'),
  type: required(1, string, 'Type of the target: Utilization, Value or AverageValue.'),
  value: pointer(2, quantity, 'Target for the metric, as a quantity.'),
});
export type MetricTarget = Static<typeof MetricTarget>;

export const ContainerResourceMetricSource = object('io.k8s.api.autoscaling.v2.ContainerResourceMetricSource', {
  container: required(3, string, 'Name of the container.'),
  name: required(1, string, 'Name of the resource, such as cpu.'),
  target: required(2, MetricTarget, 'Target value of the metric.'),
});
export type ContainerResourceMetricSource = Static<typeof ContainerResourceMetricSource>;

export const MetricIdentifier = object('io.k8s.api.autoscaling.v2.MetricIdentifier', {
  name: required(1, string, 'Name of the metric.'),
  selector: optional(2, LabelSelector, 'Selects the time series of the metric by their labels.'),
});
export type MetricIdentifier = Static<typeof MetricIdentifier>;

export const ExternalMetricSource = object('io.k8s.api.autoscaling.v2.ExternalMetricSource', {
  metric: required(1, MetricIdentifier, 'Name and selector of the metric.'),
  target: required(2, MetricTarget, 'Target value of the metric.'),
});
export type ExternalMetricSource = Static<typeof ExternalMetricSource>;

export const CrossVersionObjectReference = object('io.k8s.api.autoscaling.v2.CrossVersionObjectReference', {
  apiVersion: optional(3, string, 'API group and version of the object.'),
  kind: required(1, string, 'Kind of the object.'),
  name: required(2, string, 'Name of the object.'),
});
export type CrossVersionObjectReference = Static<typeof CrossVersionObjectReference>;

export const ObjectMetricSource = object('io.k8s.api.autoscaling.v2.ObjectMetricSource', {
  describedObject: required(1, CrossVersionObjectReference, 'The object that the metric describes.'),
  metric: required(3, MetricIdentifier, 'Name and selector of the metric.'),
  target: required(2, MetricTarget, 'Target value of the metric.'),
});
export type ObjectMetricSource = Static<typeof ObjectMetricSource>;

export const PodsMetricSource = object('io.k8s.api.autoscaling.v2.PodsMetricSource', {
  metric: required(1, MetricIdentifier, 'Name and selector of the metric.'),
  target: required(2, MetricTarget, 'Target value of the metric, as an average of all pods.'),
});
export type PodsMetricSource = Static<typeof PodsMetricSource>;

export const ResourceMetricSource = object('io.k8s.api.autoscaling.v2.ResourceMetricSource', {
  name: required(1, string, 'Name of the resource, such as cpu.'),
  target: required(2, MetricTarget, 'Target value of the metric.'),
});
export type ResourceMetricSource = Static<typeof ResourceMetricSource>;

export const MetricSpec = object('io.k8s.api.autoscaling.v2.MetricSpec', {
  containerResource: optional(7, ContainerResourceMetricSource, 'Resource usage of one container in each pod.'),
  external: optional(5, ExternalMetricSource, 'Metric from outside the cluster.'),
  object: optional(2, ObjectMetricSource, 'Metric of a single object.'),
  pods: optional(3, PodsMetricSource, 'Metric of each pod.'),
  resource: optional(4, ResourceMetricSource, 'Resource usage of each pod: cpu or memory.'),
  type: required(
    1,
    string,
    'Type of the metric, which is the name of the field that is set: ContainerResource, External, Object, Pods or Resource.',
  ),
});
export type MetricSpec = Static<typeof MetricSpec>;

export const HorizontalPodAutoscalerSpec = object('io.k8s.api.autoscaling.v2.HorizontalPodAutoscalerSpec', {
  behavior: optional(5, HorizontalPodAutoscalerBehavior, 'How fast to scale up and down.'),
  maxReplicas: required(3, int32, 'Maximum number of pods.'),
  metrics: optional(
    4,
    list(MetricSpec, { listType: 'atomic' }),
    'Metrics that determine the number of pods. Defaults to an average CPU utilization of 80%.',
  ),
  minReplicas: pointer(
    2,
    int32,
    'Minimum number of pods. Defaults to 1. The value 0 needs a metric of type Object or External.',
  ),
  scaleTargetRef: required(1, CrossVersionObjectReference, 'Workload to scale.'),
});
export type HorizontalPodAutoscalerSpec = Static<typeof HorizontalPodAutoscalerSpec>;

export const HorizontalPodAutoscalerCondition = object('io.k8s.api.autoscaling.v2.HorizontalPodAutoscalerCondition', {
  ...conditionFields,
  observedGeneration: pointer(6, int64, 'Generation of the autoscaler for which the condition was set.'),
});
export type HorizontalPodAutoscalerCondition = Static<typeof HorizontalPodAutoscalerCondition>;

export const MetricValueStatus = object('io.k8s.api.autoscaling.v2.MetricValueStatus', {
  averageUtilization: pointer(3, int32, 'Current average of all pods, as a percentage of the requested resource.'),
  averageValue: pointer(2, quantity, 'Current average of all pods.'),
  value: pointer(1, quantity, 'Current value.'),
});
export type MetricValueStatus = Static<typeof MetricValueStatus>;

export const ContainerResourceMetricStatus = object('io.k8s.api.autoscaling.v2.ContainerResourceMetricStatus', {
  container: required(3, string, 'Name of the container.'),
  current: required(2, MetricValueStatus, 'Current value of the metric.'),
  name: required(1, string, 'Name of the resource, such as cpu.'),
});
export type ContainerResourceMetricStatus = Static<typeof ContainerResourceMetricStatus>;

export const ExternalMetricStatus = object('io.k8s.api.autoscaling.v2.ExternalMetricStatus', {
  current: required(2, MetricValueStatus, 'Current value of the metric.'),
  metric: required(1, MetricIdentifier, 'Name and selector of the metric.'),
});
export type ExternalMetricStatus = Static<typeof ExternalMetricStatus>;

export const ObjectMetricStatus = object('io.k8s.api.autoscaling.v2.ObjectMetricStatus', {
  current: required(2, MetricValueStatus, 'Current value of the metric.'),
  describedObject: required(3, CrossVersionObjectReference, 'The object that the metric describes.'),
  metric: required(1, MetricIdentifier, 'Name and selector of the metric.'),
});
export type ObjectMetricStatus = Static<typeof ObjectMetricStatus>;

export const PodsMetricStatus = object('io.k8s.api.autoscaling.v2.PodsMetricStatus', {
  current: required(2, MetricValueStatus, 'Current value of the metric.'),
  metric: required(1, MetricIdentifier, 'Name and selector of the metric.'),
});
export type PodsMetricStatus = Static<typeof PodsMetricStatus>;

export const ResourceMetricStatus = object('io.k8s.api.autoscaling.v2.ResourceMetricStatus', {
  current: required(2, MetricValueStatus, 'Current value of the metric.'),
  name: required(1, string, 'Name of the resource, such as cpu.'),
});
export type ResourceMetricStatus = Static<typeof ResourceMetricStatus>;

export const MetricStatus = object('io.k8s.api.autoscaling.v2.MetricStatus', {
  containerResource: optional(7, ContainerResourceMetricStatus, 'Resource usage of one container in each pod.'),
  external: optional(5, ExternalMetricStatus, 'Metric that does not belong to an object of the cluster.'),
  object: optional(2, ObjectMetricStatus, 'Metric of one object of the cluster.'),
  pods: optional(3, PodsMetricStatus, 'Metric of each pod.'),
  resource: optional(4, ResourceMetricStatus, 'Resource usage of the pods.'),
  type: required(1, string, 'Source of the metric: ContainerResource, External, Object, Pods or Resource.'),
});
export type MetricStatus = Static<typeof MetricStatus>;

export const HorizontalPodAutoscalerStatus = object('io.k8s.api.autoscaling.v2.HorizontalPodAutoscalerStatus', {
  conditions: optional(
    6,
    list(HorizontalPodAutoscalerCondition, {
      listType: 'map',
      mapKeys: ['type'],
      patchStrategy: 'merge',
      patchMergeKey: 'type',
    }),
    'Current conditions of the autoscaler, such as AbleToScale and ScalingLimited.',
  ),
  currentMetrics: optional(5, list(MetricStatus, { listType: 'atomic' }), 'Most recent values of the metrics.'),
  currentReplicas: optional(3, int32, 'Current number of pods.'),
  desiredReplicas: required(4, int32, 'Number of pods that the autoscaler last calculated.'),
  lastScaleTime: pointer(2, time, 'Time at which the autoscaler last changed the number of pods.'),
  observedGeneration: pointer(1, int64, 'Generation of the spec that this status is based on.'),
});
export type HorizontalPodAutoscalerStatus = Static<typeof HorizontalPodAutoscalerStatus>;

export const HorizontalPodAutoscaler = object(
  'io.k8s.api.autoscaling.v2.HorizontalPodAutoscaler',
  {
    ...objectFields,
    spec: required(2, HorizontalPodAutoscalerSpec, 'Desired state of the object.'),
    status: optional(3, HorizontalPodAutoscalerStatus, 'Most recently observed state of the object.'),
  },
  { doc: 'Scales a workload automatically, depending on metrics such as CPU usage.' },
);
export type HorizontalPodAutoscaler = Static<typeof HorizontalPodAutoscaler>;

export const AutoscalingV1CrossVersionObjectReference = object(
  'io.k8s.api.autoscaling.v1.CrossVersionObjectReference',
  {
    apiVersion: optional(3, string, 'API group and version of the object.'),
    kind: required(1, string, 'Kind of the object.'),
    name: required(2, string, 'Name of the object.'),
  },
  { mapType: 'atomic' },
);
export type AutoscalingV1CrossVersionObjectReference = Static<typeof AutoscalingV1CrossVersionObjectReference>;

export const AutoscalingV1HorizontalPodAutoscalerSpec = object(
  'io.k8s.api.autoscaling.v1.HorizontalPodAutoscalerSpec',
  {
    maxReplicas: required(3, int32, 'Maximum number of pods.'),
    minReplicas: pointer(
      2,
      int32,
      'Minimum number of pods. Defaults to 1. The value 0 needs a metric of type Object or External.',
    ),
    scaleTargetRef: required(1, AutoscalingV1CrossVersionObjectReference, 'Workload to scale.'),
    targetCPUUtilizationPercentage: pointer(
      4,
      int32,
      'Target for the average CPU usage of the pods, as a percentage of their requests.',
    ),
  },
);
export type AutoscalingV1HorizontalPodAutoscalerSpec = Static<typeof AutoscalingV1HorizontalPodAutoscalerSpec>;

export const AutoscalingV1HorizontalPodAutoscalerStatus = object(
  'io.k8s.api.autoscaling.v1.HorizontalPodAutoscalerStatus',
  {
    currentCPUUtilizationPercentage: pointer(
      5,
      int32,
      'Current average CPU usage of the pods, as a percentage of their requests.',
    ),
    currentReplicas: required(3, int32, 'Current number of pods.'),
    desiredReplicas: required(4, int32, 'Number of pods that the autoscaler last calculated.'),
    lastScaleTime: pointer(2, time, 'Time at which the autoscaler last changed the number of pods.'),
    observedGeneration: pointer(1, int64, 'Generation of the spec that this status is based on.'),
  },
);
export type AutoscalingV1HorizontalPodAutoscalerStatus = Static<typeof AutoscalingV1HorizontalPodAutoscalerStatus>;

export const AutoscalingV1HorizontalPodAutoscaler = object(
  'io.k8s.api.autoscaling.v1.HorizontalPodAutoscaler',
  {
    ...objectFields,
    spec: required(2, AutoscalingV1HorizontalPodAutoscalerSpec, 'Desired state of the object.'),
    status: optional(3, AutoscalingV1HorizontalPodAutoscalerStatus, 'Most recently observed state of the object.'),
  },
  { doc: 'Scales a workload automatically, depending on metrics such as CPU usage.' },
);
export type AutoscalingV1HorizontalPodAutoscaler = Static<typeof AutoscalingV1HorizontalPodAutoscaler>;

export const ScaleSpec = object('io.k8s.api.autoscaling.v1.ScaleSpec', {
  replicas: optional(1, int32, 'Desired number of pods.'),
});
export type ScaleSpec = Static<typeof ScaleSpec>;

export const ScaleStatus = object('io.k8s.api.autoscaling.v1.ScaleStatus', {
  replicas: required(1, int32, 'Current number of pods.'),
  selector: optional(2, string, 'Label selector of the pods, as text.'),
});
export type ScaleStatus = Static<typeof ScaleStatus>;

export const Scale = object(
  'io.k8s.api.autoscaling.v1.Scale',
  {
    ...objectFields,
    spec: stored(2, ScaleSpec, 'Desired size of the workload.'),
    status: optional(3, ScaleStatus, 'Current size of the workload.'),
  },
  { doc: 'The number of pods of a workload.' },
);
export type Scale = Static<typeof Scale>;
