import type { HorizontalPodAutoscaler } from '@wherry/api';
import type { Unstructured } from '../../resources/unstructured.ts';
import { formatLocalTime, writeMetadata, type DescriptionWriter } from './description-writer.ts';

type Spec = HorizontalPodAutoscaler['spec'];
type Target = NonNullable<NonNullable<Spec>['metrics']>[number];
type ScalingRules = NonNullable<NonNullable<Spec>['behavior']>['scaleUp'];
type Current = NonNullable<NonNullable<HorizontalPodAutoscaler['status']>['currentMetrics']>[number];

export function describeHorizontalPodAutoscaler(writer: DescriptionWriter, object: Unstructured): void {
  const { metadata, spec, status } = object as unknown as HorizontalPodAutoscaler;
  writeMetadata(writer, object);
  writer.line(0, `CreationTimestamp:\t${formatLocalTime(metadata.creationTimestamp)}`);
  const { kind, name } = spec.scaleTargetRef;
  writer.line(0, `Reference:\t${kind}/${name}`);
  writer.line(0, 'Metrics:\t( current / target )');
  spec.metrics?.forEach((metric, i) => writer.line(1, metricLine(metric, status?.currentMetrics?.[i])));
  writer.line(0, `Min replicas:\t${spec.minReplicas ?? '<unset>'}`);
  writer.line(0, `Max replicas:\t${spec.maxReplicas ?? 0}`);
  if (spec.behavior) {
    writer.line(0, 'Behavior:');
    writeScalingRules(writer, 'Scale Up', spec.behavior.scaleUp);
    writeScalingRules(writer, 'Scale Down', spec.behavior.scaleDown);
  }
  writer.line(0, `${kind} pods:\t${status?.currentReplicas ?? 0} current / ${status?.desiredReplicas ?? 0} desired`);
  if (!status?.conditions?.length) return;
  writer.line(0, 'Conditions:');
  writer.line(1, 'Type\tStatus\tReason\tMessage');
  writer.line(1, '----\t------\t------\t-------');
  for (const { type, status: value, reason = '', message = '' } of status.conditions) {
    writer.line(1, `${type}\t${value}\t${reason}\t${message}`);
  }
}

function writeScalingRules(writer: DescriptionWriter, title: string, rules: ScalingRules): void {
  if (!rules) return;
  const { stabilizationWindowSeconds: seconds, selectPolicy = 'Max', policies = [] } = rules;
  writer.line(1, `${title}:`);
  if (seconds !== undefined) writer.line(2, `Stabilization Window: ${seconds} seconds`);
  if (policies.length > 0) writer.line(2, `Select Policy: ${selectPolicy}`).line(2, 'Policies:');
  for (const { type, value, periodSeconds } of policies)
    writer.line(3, `- Type: ${type}\tValue: ${value}\tPeriod: ${periodSeconds} seconds`);
}

function metricLine(metric: Target, current: Current | undefined): string {
  const { pods, external, object, containerResource } = metric;
  const resource = metric.resource ?? containerResource;
  if (resource) {
    const now = (current?.resource ?? current?.containerResource)?.current;
    const container = containerResource ? ` of container "${containerResource.container}"` : '';
    const { averageUtilization, averageValue } = resource.target;
    if (averageUtilization === undefined) {
      return `resource ${resource.name}${container} on pods:\t${now?.averageValue ?? '<unknown>'} / ${averageValue ?? ''}`;
    }
    const used =
      now?.averageUtilization === undefined ? '<unknown>' : `${now.averageUtilization}% (${now.averageValue})`;
    return `resource ${resource.name}${container} on pods  (as a percentage of request):\t${used} / ${averageUtilization}%`;
  }
  if (pods) {
    const now = current?.pods?.current.averageValue ?? '<unknown>';
    return `${JSON.stringify(pods.metric.name)} on pods:\t${now} / ${pods.target.averageValue ?? ''}`;
  }
  const source = external ?? object;
  if (!source) return `<unknown metric type ${JSON.stringify(metric.type)}>`;
  const { averageValue, value } = source.target;
  const now = (current?.external ?? current?.object)?.current;
  const place = object ? ` on ${object.describedObject.kind}/${object.describedObject.name}` : '';
  const name = JSON.stringify(source.metric.name) + place;
  if (averageValue !== undefined)
    return `${name} (target average value):\t${now?.averageValue ?? '<unknown>'} / ${averageValue}`;
  return `${name} (target value):\t${now?.value ?? '<unknown>'} / ${value ?? ''}`;
}
