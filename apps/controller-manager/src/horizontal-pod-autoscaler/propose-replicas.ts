import type { LabelSelector } from '@wherry/apimachinery';
import type {
  ContainerResourceMetricSource,
  ExternalMetricSource,
  MetricSpec,
  MetricStatus,
  ObjectMetricSource,
  PodsMetricSource,
  ResourceMetricSource,
} from '@wherry/api';
import { formatGoSelector } from './go-selector.ts';
import { addOperationToErrors, MetricError, type MetricResult } from './metric-result.ts';
import type { ScaleTargetState } from './replicas.ts';
import { replicasByValue, replicasByAverageValue, replicasByResourceUsage, podMetricsOf } from './usage.ts';

/** The number of replicas according to one metric. */
export interface ReplicasProposal {
  readonly replicas: number;
  /** The name of the metric in conditions and Events. */
  readonly metric: string;
  readonly status: MetricStatus;
}

export interface MetricFailure {
  readonly reason: string;
  readonly message: string;
  /** The message for the Event about all metrics. It starts with the failed operation, followed by `message`. */
  readonly summary: string;
}

/** Computes the number of replicas for one entry of spec.metrics. All messages are upstream's. */
export function proposeReplicas(
  spec: MetricSpec,
  measured: MetricResult,
  situation: ScaleTargetState,
): ReplicasProposal | MetricFailure {
  const { type, resource, containerResource, pods, object, external } = spec;
  const attempt = (
    reason: string,
    context: string,
    action: () => ReplicasProposal,
  ): ReplicasProposal | MetricFailure => {
    try {
      return action();
    } catch (error) {
      if (!(error instanceof MetricError)) throw error;
      return { reason, message: error.message, summary: `${context}: ${error.message}` };
    }
  };
  if (resource !== undefined) {
    const context = `failed to get ${resource.name} resource metric value`;
    return attempt('FailedGetResourceMetric', context, () => byResource(resource, measured, situation));
  }
  if (containerResource !== undefined) {
    const context = `failed to get ${containerResource.container} container metric value`;
    const action = () => byContainer(containerResource, measured, situation);
    return attempt('FailedGetContainerResourceMetric', context, action);
  }
  if (pods !== undefined) {
    const context = 'failed to get pods metric value';
    return attempt('FailedGetPodsMetric', context, () => byPodsMetric(pods, measured, situation));
  }
  if (object !== undefined) {
    const { name } = object.metric;
    const more = object.target.type === 'AverageValue' ? `: failed to get ${name} object metric` : '';
    const context = `failed to get object metric value${more}`;
    return attempt('FailedGetObjectMetric', context, () => byObject(object, measured, situation));
  }
  if (external !== undefined) {
    const { name } = external.metric;
    const more = external.target.averageValue === undefined ? `external metric ${name}` : `${name} external metric`;
    const context = `failed to get ${name} external metric value: failed to get ${more}`;
    return attempt('FailedGetExternalMetric', context, () => byExternal(external, measured, situation));
  }
  const message = `unknown metric source type ${JSON.stringify(type)}`;
  return { reason: 'InvalidMetricSourceType', message, summary: message };
}

function byResource(
  { name, target }: ResourceMetricSource,
  measured: MetricResult,
  situation: ScaleTargetState,
): ReplicasProposal {
  const { replicas, current } = replicasByResourceUsage(name, undefined, target, measured, situation);
  const metric =
    target.averageValue === undefined ? `${name} resource utilization (percentage of request)` : `${name} resource`;
  return { replicas, metric, status: { type: 'Resource', resource: { name, current } } };
}

function byContainer(
  source: ContainerResourceMetricSource,
  measured: MetricResult,
  situation: ScaleTargetState,
): ReplicasProposal {
  const { name, container, target } = source;
  const { replicas, current } = replicasByResourceUsage(name, container, target, measured, situation);
  const metric =
    target.averageValue === undefined
      ? `${name} container resource utilization (percentage of request)`
      : `${name} resource`;
  const containerResource = { name, container, current };
  return { replicas, metric, status: { type: 'ContainerResource', containerResource } };
}

function byPodsMetric(
  { metric, target }: PodsMetricSource,
  measured: MetricResult,
  situation: ScaleTargetState,
): ReplicasProposal {
  const metrics = addOperationToErrors(`unable to get metric ${metric.name}`, () => podMetricsOf(measured));
  const { replicas, current } = replicasByAverageValue(
    metrics,
    undefined,
    target.averageValue ?? '0',
    'DecimalSI',
    situation,
  );
  return { replicas, metric: `pods metric ${metric.name}`, status: { type: 'Pods', pods: { metric, current } } };
}

function byObject(source: ObjectMetricSource, measured: MetricResult, situation: ScaleTargetState): ReplicasProposal {
  const { describedObject, metric, target } = source;
  const { kind, name } = describedObject;
  if ('error' in measured) {
    const where = `${kind} ${situation.namespace}/${name}`;
    throw new MetricError(`unable to get metric ${metric.name} on ${where}: ${measured.error}`);
  }
  const isAverage = target.type === 'AverageValue';
  const { replicas, current } = replicasByValue(
    measured,
    isAverage ? target : { ...target, averageValue: undefined },
    'object',
    situation,
  );
  return {
    replicas,
    metric: isAverage ? seriesName(metric) : `${kind} metric ${metric.name}`,
    status: { type: 'Object', object: { describedObject, metric, current } },
  };
}

function byExternal(
  { metric, target }: ExternalMetricSource,
  measured: MetricResult,
  situation: ScaleTargetState,
): ReplicasProposal {
  if ('error' in measured) {
    const series = `${situation.namespace}/${metric.name}/${formatGoSelector(metric.selector)}`;
    throw new MetricError(`unable to get external metric ${series}: ${measured.error}`);
  }
  const { replicas, current } = replicasByValue(measured, target, 'external', situation);
  return { replicas, metric: seriesName(metric), status: { type: 'External', external: { metric, current } } };
}

function seriesName({
  name,
  selector,
}: {
  readonly name: string;
  readonly selector?: LabelSelector | undefined;
}): string {
  return `external metric ${name}(${formatGoSelector(selector)})`;
}
