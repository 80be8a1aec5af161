import { clone, decode, exceedsDepth, type ObjectMeta } from '@wherry/apimachinery';
import {
  HorizontalPodAutoscaler,
  type AutoscalingV1HorizontalPodAutoscaler,
  type HorizontalPodAutoscalerBehavior,
  type HorizontalPodAutoscalerCondition,
  type HPAScalingRules,
  type MetricSpec,
  type MetricStatus,
  type MetricTarget,
} from './types/autoscaling.ts';
import type { Event } from './types/core/event.ts';
import type { EventsV1Event } from './types/events.ts';

/** A metric in the JSON format of autoscaling/v1. That version stores such metrics only in annotations. */
type MetricV1 = Record<string, unknown>;
const asString = (value: unknown): string => (typeof value === 'string' ? value : '');
const asOptional = <T>(value: unknown): T | undefined =>
  value === undefined || value === null ? undefined : (value as T);

function metricSpecToV1(metric: MetricSpec): MetricV1 {
  const { type, resource, containerResource, pods, object, external } = metric;
  return {
    type,
    object: object && {
      target: object.describedObject,
      metricName: object.metric.name,
      targetValue: object.target.value ?? '0',
      selector: object.metric.selector,
      averageValue: object.target.averageValue,
    },
    pods: pods && {
      metricName: pods.metric.name,
      targetAverageValue: pods.target.averageValue ?? '0',
      selector: pods.metric.selector,
    },
    resource: resource && { name: resource.name, ...metricTargetToV1(resource.target) },
    containerResource: containerResource && {
      name: containerResource.name,
      ...metricTargetToV1(containerResource.target),
      container: containerResource.container,
    },
    external: external && {
      metricName: external.metric.name,
      metricSelector: external.metric.selector,
      targetValue: external.target.value,
      targetAverageValue: external.target.averageValue,
    },
  };
}

function metricTargetToV1(target: MetricTarget): MetricV1 {
  return { targetAverageUtilization: target.averageUtilization, targetAverageValue: target.averageValue };
}

function metricSpecFromV1(metric: MetricV1): MetricSpec {
  const object = getObject(metric, 'object');
  const pods = getObject(metric, 'pods');
  const external = getObject(metric, 'external');
  const resource = getObject(metric, 'resource');
  const container = getObject(metric, 'containerResource');
  return {
    type: asString(metric['type']),
    object: object && {
      describedObject: describedObjectFromV1(object),
      metric: { name: asString(object['metricName']), selector: asOptional(object['selector']) },
      target:
        asOptional(object['averageValue']) === undefined
          ? { type: 'Value', value: asOptional(object['targetValue']) }
          : { type: 'AverageValue', averageValue: asOptional(object['averageValue']) },
    },
    pods: pods && {
      metric: { name: asString(pods['metricName']), selector: asOptional(pods['selector']) },
      target: { type: 'AverageValue', averageValue: asOptional(pods['targetAverageValue']) },
    },
    resource: resource && { name: asString(resource['name']), target: metricTargetFromV1(resource) },
    containerResource: container && {
      name: asString(container['name']),
      container: asString(container['container']),
      target: metricTargetFromV1(container),
    },
    external: external && {
      metric: { name: asString(external['metricName']), selector: asOptional(external['metricSelector']) },
      target:
        asOptional(external['targetValue']) === undefined
          ? { type: 'AverageValue', averageValue: asOptional(external['targetAverageValue']) }
          : { type: 'Value', value: asOptional(external['targetValue']) },
    },
  };
}

function metricTargetFromV1(metric: MetricV1): MetricTarget {
  const averageUtilization = asOptional<number>(metric['targetAverageUtilization']);
  const averageValue = asOptional<string>(metric['targetAverageValue']);
  return averageUtilization === undefined
    ? { type: 'AverageValue', averageValue }
    : { type: 'Utilization', averageUtilization, averageValue };
}

function metricStatusToV1(metric: MetricStatus): MetricV1 {
  const { type, resource, containerResource, pods, object, external } = metric;
  return {
    type,
    object: object && {
      target: object.describedObject,
      metricName: object.metric.name,
      currentValue: object.current.value ?? '0',
      selector: object.metric.selector,
      averageValue: object.current.averageValue,
    },
    pods: pods && {
      metricName: pods.metric.name,
      currentAverageValue: pods.current.averageValue ?? '0',
      selector: pods.metric.selector,
    },
    resource: resource && {
      name: resource.name,
      currentAverageUtilization: resource.current.averageUtilization,
      currentAverageValue: resource.current.averageValue ?? '0',
    },
    containerResource: containerResource && {
      name: containerResource.name,
      currentAverageUtilization: containerResource.current.averageUtilization,
      currentAverageValue: containerResource.current.averageValue ?? '0',
      container: containerResource.container,
    },
    external: external && {
      metricName: external.metric.name,
      metricSelector: external.metric.selector,
      currentValue: external.current.value ?? '0',
      currentAverageValue: external.current.averageValue,
    },
  };
}

function metricStatusFromV1(metric: MetricV1): MetricStatus {
  const object = getObject(metric, 'object');
  const pods = getObject(metric, 'pods');
  const external = getObject(metric, 'external');
  const resource = getObject(metric, 'resource');
  const container = getObject(metric, 'containerResource');
  const current = (metricStatus: MetricV1, averageField: string) => ({
    averageUtilization: asOptional<number>(metricStatus['currentAverageUtilization']),
    averageValue: asOptional<string>(metricStatus[averageField]),
    value: asOptional<string>(metricStatus['currentValue']),
  });
  return {
    type: asString(metric['type']),
    object: object && {
      describedObject: describedObjectFromV1(object),
      metric: { name: asString(object['metricName']), selector: asOptional(object['selector']) },
      current: current(object, 'averageValue'),
    },
    pods: pods && {
      metric: { name: asString(pods['metricName']), selector: asOptional(pods['selector']) },
      current: current(pods, 'currentAverageValue'),
    },
    resource: resource && { name: asString(resource['name']), current: current(resource, 'currentAverageValue') },
    containerResource: container && {
      name: asString(container['name']),
      container: asString(container['container']),
      current: current(container, 'currentAverageValue'),
    },
    external: external && {
      metric: { name: asString(external['metricName']), selector: asOptional(external['metricSelector']) },
      current: current(external, 'currentAverageValue'),
    },
  };
}

function getObject(metric: MetricV1, name: string): MetricV1 | undefined {
  const value = metric[name];
  return typeof value === 'object' && value !== null && !Array.isArray(value) ? (value as MetricV1) : undefined;
}

function describedObjectFromV1(object: MetricV1): { apiVersion?: string | undefined; kind: string; name: string } {
  const target = getObject(object, 'target') ?? {};
  return {
    apiVersion: asOptional(target['apiVersion']),
    kind: asString(target['kind']),
    name: asString(target['name']),
  };
}

type AutoscalerV1 = AutoscalingV1HorizontalPodAutoscaler;
type AutoscalerV2 = HorizontalPodAutoscaler;

/**
 * Prefix of the annotations that hold, as JSON, the fields that autoscaling/v1 lacks. Upstream uses the same
 * annotations.
 */
const annotationPrefix = 'autoscaling.alpha.kubernetes.io/';
const conversionAnnotations = {
  metrics: `${annotationPrefix}metrics`,
  currentMetrics: `${annotationPrefix}current-metrics`,
  conditions: `${annotationPrefix}conditions`,
  behavior: `${annotationPrefix}behavior`,
};

/**
 * Converts an autoscaler from the stored version autoscaling/v2 to autoscaling/v1. Changing the result does not change
 * the original object.
 */
export function autoscalerToV1(object: AutoscalerV2): AutoscalerV1 {
  const { spec, status } = object;
  const otherMetrics = (spec.metrics ?? []).filter((metric) => !isCpuUtilizationMetric(metric));
  const cpu = (spec.metrics ?? []).find(isCpuUtilizationMetric);
  const current = status?.currentMetrics ?? [];
  const currentCpu = current.find(
    ({ type, resource }) =>
      type === 'Resource' && resource?.name === 'cpu' && resource.current.averageUtilization !== undefined,
  );
  const conditions = status?.conditions ?? [];
  return {
    kind: 'HorizontalPodAutoscaler',
    apiVersion: 'autoscaling/v1',
    metadata: withConversionAnnotations(object.metadata, {
      [conversionAnnotations.metrics]: otherMetrics.length > 0 ? otherMetrics.map(metricSpecToV1) : undefined,
      [conversionAnnotations.currentMetrics]: current.length > 0 ? current.map(metricStatusToV1) : undefined,
      [conversionAnnotations.conditions]: conditions.length > 0 ? conditions : undefined,
      [conversionAnnotations.behavior]: spec.behavior && behaviorToV1(spec.behavior),
    }),
    spec: {
      maxReplicas: spec.maxReplicas,
      minReplicas: spec.minReplicas,
      scaleTargetRef: spec.scaleTargetRef,
      targetCPUUtilizationPercentage: cpu?.resource?.target.averageUtilization,
    },
    status: status && {
      currentCPUUtilizationPercentage: currentCpu?.resource?.current.averageUtilization,
      currentReplicas: status.currentReplicas ?? 0,
      desiredReplicas: status.desiredReplicas,
      lastScaleTime: status.lastScaleTime,
      observedGeneration: status.observedGeneration,
    },
  };
}

/**
 * Converts an autoscaler from autoscaling/v1 to autoscaling/v2. Conversion annotations with invalid JSON are dropped,
 * like upstream.
 */
export function autoscalerFromV1(object: AutoscalerV1): AutoscalerV2 {
  const { spec, status } = object;
  const annotations = object.metadata.annotations ?? {};
  const metrics: MetricSpec[] = readList(annotations[conversionAnnotations.metrics]).map(metricSpecFromV1);
  const percentage = spec.targetCPUUtilizationPercentage;
  if (percentage !== undefined) {
    const target = { type: 'Utilization', averageUtilization: percentage };
    metrics.push({ type: 'Resource', resource: { name: 'cpu', target } });
  }
  const currentMetrics: MetricStatus[] = readList(annotations[conversionAnnotations.currentMetrics]).map(
    metricStatusFromV1,
  );
  if (currentMetrics.length === 0 && status?.currentCPUUtilizationPercentage !== undefined) {
    const current = { averageUtilization: status.currentCPUUtilizationPercentage };
    currentMetrics.push({ type: 'Resource', resource: { name: 'cpu', current } });
  }
  const conditions = readList(
    annotations[conversionAnnotations.conditions],
  ) as unknown as HorizontalPodAutoscalerCondition[];
  const hasStatusAnnotations = currentMetrics.length + conditions.length > 0;
  return decode(HorizontalPodAutoscaler, {
    kind: 'HorizontalPodAutoscaler',
    apiVersion: 'autoscaling/v2',
    metadata: withConversionAnnotations(object.metadata, {}),
    spec: {
      behavior: behaviorFromV1(readJson(annotations[conversionAnnotations.behavior])),
      maxReplicas: spec.maxReplicas,
      metrics: metrics.length > 0 ? metrics : undefined,
      minReplicas: spec.minReplicas,
      scaleTargetRef: spec.scaleTargetRef,
    },
    status: (status ?? (hasStatusAnnotations ? {} : undefined)) && {
      conditions: conditions.length > 0 ? conditions : undefined,
      currentMetrics: currentMetrics.length > 0 ? currentMetrics : undefined,
      currentReplicas: status?.currentReplicas,
      desiredReplicas: status?.desiredReplicas ?? 0,
      lastScaleTime: status?.lastScaleTime,
      observedGeneration: status?.observedGeneration,
    },
  }).object;
}

/**
 * Restores the old values of the conversion annotations that an update must not change. An update of the status keeps
 * the annotations with fields of the spec, and an update of the spec keeps those with fields of the status. `keptPart`
 * selects the annotations to restore.
 */
export function keepAutoscalerAnnotations(object: AutoscalerV1, old: AutoscalerV1, keptPart: 'spec' | 'status'): void {
  const values = { ...object.metadata.annotations };
  const { metrics, behavior, currentMetrics, conditions } = conversionAnnotations;
  for (const name of keptPart === 'spec' ? [metrics, behavior] : [currentMetrics, conditions]) {
    const oldValue = old.metadata.annotations?.[name];
    if (oldValue === undefined) delete values[name];
    else values[name] = oldValue;
  }
  object.metadata.annotations = Object.keys(values).length > 0 ? values : undefined;
}

function isCpuUtilizationMetric({ type, resource }: MetricSpec): boolean {
  return type === 'Resource' && resource?.name === 'cpu' && resource.target.averageUtilization !== undefined;
}

function withConversionAnnotations(meta: ObjectMeta, values: Record<string, unknown>): ObjectMeta {
  const result = { ...meta.annotations };
  for (const name of Object.values(conversionAnnotations)) delete result[name];
  for (const [name, value] of Object.entries(values)) if (value !== undefined) result[name] = JSON.stringify(value);
  return { ...meta, annotations: Object.keys(result).length > 0 ? result : undefined };
}

function readJson(json: string | undefined): unknown {
  if (json === undefined) return undefined;
  try {
    const value: unknown = JSON.parse(json);
    return exceedsDepth(value) ? undefined : value;
  } catch {
    // Invalid JSON is ignored, like upstream.
    return undefined;
  }
}

function readList(json: string | undefined): Record<string, unknown>[] {
  const value = readJson(json);
  if (!Array.isArray(value)) return [];
  return value.filter((item): item is Record<string, unknown> => typeof item === 'object' && item !== null);
}

/**
 * Converts the scaling behavior to the value of its annotation. Upstream writes its internal Go type into the
 * annotation, so the field names start with a capital letter.
 */
function behaviorToV1({ scaleUp, scaleDown }: HorizontalPodAutoscalerBehavior): object {
  return { ScaleUp: scalingRulesToV1(scaleUp), ScaleDown: scalingRulesToV1(scaleDown) };
}

function scalingRulesToV1(rules: HPAScalingRules | undefined): object | null {
  if (rules === undefined) return null;
  return {
    StabilizationWindowSeconds: rules.stabilizationWindowSeconds ?? null,
    SelectPolicy: rules.selectPolicy ?? null,
    Policies: (rules.policies ?? []).map(({ type, value, periodSeconds }) => ({
      Type: type,
      Value: value,
      PeriodSeconds: periodSeconds,
    })),
    Tolerance: rules.tolerance ?? null,
  };
}

/**
 * Converts the value of the annotation to the scaling behavior. Its field names may start with a capital letter,
 * because Go ignores the case of JSON field names.
 */
function behaviorFromV1(value: unknown): unknown {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return undefined;
  return lowerCamelCaseKeys(clone(value));
}

function lowerCamelCaseKeys(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(lowerCamelCaseKeys);
  if (typeof value !== 'object' || value === null) return value;
  return Object.fromEntries(
    Object.entries(value).map(([name, inner]) => [
      name.charAt(0).toLowerCase() + name.slice(1),
      lowerCamelCaseKeys(inner),
    ]),
  );
}

/** Converts an event of events.k8s.io/v1 to the core group, in which some fields have other names. */
export function eventToCore(event: EventsV1Event): Event {
  const {
    regarding,
    note,
    deprecatedCount,
    deprecatedFirstTimestamp,
    deprecatedLastTimestamp,
    deprecatedSource,
    reportingController,
    ...rest
  } = event;
  return {
    ...rest,
    // An event from the core group may have null as its time.
    eventTime: rest.eventTime || undefined,
    series: rest.series && {
      count: rest.series.count || undefined,
      lastObservedTime: rest.series.lastObservedTime || undefined,
    },
    kind: 'Event',
    apiVersion: 'v1',
    involvedObject: regarding ?? {},
    message: note,
    count: deprecatedCount,
    firstTimestamp: deprecatedFirstTimestamp,
    lastTimestamp: deprecatedLastTimestamp,
    // The core group writes these fields even if they are empty.
    source: deprecatedSource ?? {},
    reportingComponent: reportingController ?? '',
    reportingInstance: rest.reportingInstance ?? '',
  };
}
