import { autoscalerFromV1 } from '../conversion.ts';
import type { Column } from '../resource.ts';
import type {
  AutoscalingV1HorizontalPodAutoscaler,
  HorizontalPodAutoscaler,
  MetricSpec,
  MetricStatus,
} from '../types/autoscaling.ts';
import { ageColumn, column, nameColumn } from './column.ts';

const maxShownMetrics = 2;

export const autoscalerColumns: readonly Column<HorizontalPodAutoscaler>[] = [
  nameColumn,
  column('Reference', 'Scaled object.', ({ spec }) => `${spec.scaleTargetRef.kind}/${spec.scaleTargetRef.name}`),
  column('Targets', 'Current and target values of the metrics.', formatMetricTargets),
  column('MinPods', 'Minimum number of pods.', ({ spec }) => spec.minReplicas?.toString() ?? '<unset>'),
  column('MaxPods', 'Maximum number of pods.', ({ spec }) => spec.maxReplicas),
  column('Replicas', 'Current number of pods.', ({ status }) => status?.currentReplicas ?? 0),
  ageColumn,
];

/** The table columns of autoscaling/v1, which are the same as in autoscaling/v2. */
export const autoscalerV1Columns: readonly Column<AutoscalingV1HorizontalPodAutoscaler>[] = autoscalerColumns.map(
  (shown) => ({ ...shown, cell: (object, now) => shown.cell(autoscalerFromV1(object), now) }),
);

function formatMetricTargets({ spec, status }: HorizontalPodAutoscaler): string {
  const metrics = spec.metrics ?? [];
  if (metrics.length === 0) return '<none>';
  const shown = metrics
    .slice(0, maxShownMetrics)
    .map((metric, index) => formatMetricTarget(metric, status?.currentMetrics?.[index]));
  const hidden = metrics.length - maxShownMetrics;
  return hidden > 0 ? `${shown.join(', ')} + ${hidden} more...` : shown.join(', ');
}

function formatMetricTarget(spec: MetricSpec, status: MetricStatus | undefined): string {
  switch (spec.type) {
    case 'External':
      return formatValueTarget(spec.external, status?.external);
    case 'Object':
      return formatValueTarget(spec.object, status?.object);
    case 'Pods':
      return `${status?.pods?.current.averageValue ?? unknownValue}/${spec.pods?.target.averageValue ?? '0'}`;
    case 'Resource':
      return formatResourceTarget(spec.resource, status?.resource);
    case 'ContainerResource':
      return formatResourceTarget(spec.containerResource, status?.containerResource);
    default:
      return '<unknown type>';
  }
}

const unknownValue = '<unknown>';
type MetricSourceTarget = { target: { value?: string | undefined; averageValue?: string | undefined } };
type CurrentMetric = { current: { value?: string | undefined; averageValue?: string | undefined } };

function formatValueTarget(source: MetricSourceTarget | undefined, status: CurrentMetric | undefined): string {
  const { value, averageValue } = source?.target ?? {};
  if (averageValue !== undefined) return `${status?.current.averageValue ?? unknownValue}/${averageValue} (avg)`;
  return `${status?.current.value ?? unknownValue}/${value ?? '0'}`;
}

type ResourceSource = MetricSpec['resource'] | MetricSpec['containerResource'];
type ResourceStatus = MetricStatus['resource'] | MetricStatus['containerResource'];

function formatResourceTarget(source: ResourceSource, status: ResourceStatus): string {
  const { averageValue, averageUtilization } = source?.target ?? {};
  const name = source?.name ?? '';
  if (averageValue !== undefined) return `${name}: ${status?.current.averageValue ?? unknownValue}/${averageValue}`;
  const current = status?.current.averageUtilization;
  const targetText = averageUtilization === undefined ? '<auto>' : `${averageUtilization}%`;
  return `${name}: ${current === undefined ? unknownValue : `${current}%`}/${targetText}`;
}
