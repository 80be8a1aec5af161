import { fieldForbidden, fieldInvalid, fieldNotSupported, fieldRequired, parseQuantity } from '@wherry/apimachinery';
import type {
  ContainerResourceMetricSource,
  CrossVersionObjectReference,
  ExternalMetricSource,
  MetricIdentifier,
  MetricSpec,
  MetricTarget,
  ObjectMetricSource,
  PodsMetricSource,
  ResourceMetricSource,
} from '../../types/autoscaling.ts';
import { validateContainerResourceName } from '../resource-requirements.ts';
import {
  validateDns1123Label,
  validatePathSegmentName,
  validateRequiredPathSegmentName,
  type FieldErrors,
} from '../rules.ts';

/**
 * The sources of a metric, in the order in which upstream checks them. The first one that is set is validated; further
 * ones are forbidden.
 */
const metricSourceFields = ['object', 'external', 'pods', 'resource', 'containerResource'] as const;
const sourceFieldByType: Readonly<Record<string, (typeof metricSourceFields)[number]>> = {
  ContainerResource: 'containerResource',
  External: 'external',
  Object: 'object',
  Pods: 'pods',
  Resource: 'resource',
};
const metricTypes = Object.keys(sourceFieldByType);

export function* validateMetricSpec(spec: MetricSpec, field: string): FieldErrors {
  if (spec.type === '') yield fieldRequired(`${field}.type`, 'must specify a metric source type');
  const expected = metricTypes.includes(spec.type) ? sourceFieldByType[spec.type] : undefined;
  if (expected === undefined) yield fieldNotSupported(`${field}.type`, spec.type, metricTypes);
  const present = metricSourceFields.filter((name) => spec[name] !== undefined);
  const [first] = present;
  if (first !== undefined) yield* validateMetricSource(spec, first, `${field}.${first}`);
  if (expected !== undefined && spec[expected] === undefined) {
    yield fieldRequired(`${field}.${expected}`, 'must populate information for the given metric source');
  }
  if (present.length === 1) return;
  for (const name of present) {
    if (name !== expected) yield fieldForbidden(`${field}.${name}`, 'must populate the given metric source only');
  }
}

export function* validateCrossVersionObjectReference(
  reference: CrossVersionObjectReference,
  field: string,
): FieldErrors {
  yield* validateRequiredPathSegmentName(reference.kind, `${field}.kind`);
  yield* validateRequiredPathSegmentName(reference.name, `${field}.name`);
}

function* validateMetricSource(
  spec: MetricSpec,
  name: (typeof metricSourceFields)[number],
  field: string,
): FieldErrors {
  if (name === 'object' && spec.object) yield* validateObjectMetricSource(spec.object, field);
  if (name === 'external' && spec.external) yield* validateExternalMetricSource(spec.external, field);
  if (name === 'pods' && spec.pods) yield* validatePodsMetricSource(spec.pods, field);
  if (name === 'resource' && spec.resource) yield* validateResourceMetricSource(spec.resource, field);
  if (name === 'containerResource' && spec.containerResource) {
    yield* validateContainerResourceMetricSource(spec.containerResource, field);
  }
}

function* validateObjectMetricSource(source: ObjectMetricSource, field: string): FieldErrors {
  yield* validateCrossVersionObjectReference(source.describedObject, `${field}.describedObject`);
  yield* validateMetricIdentifier(source.metric, `${field}.metric`);
  yield* validateMetricTarget(source.target, `${field}.target`);
  if (source.target.value === undefined && source.target.averageValue === undefined) {
    yield fieldRequired(`${field}.target.averageValue`, 'must set either a target value or averageValue');
  }
}

function* validateExternalMetricSource(source: ExternalMetricSource, field: string): FieldErrors {
  yield* validateMetricIdentifier(source.metric, `${field}.metric`);
  yield* validateMetricTarget(source.target, `${field}.target`);
  const { value, averageValue } = source.target;
  if (value === undefined && averageValue === undefined) {
    const detail = 'must set either a target value for metric or a per-pod target';
    yield fieldRequired(`${field}.target.averageValue`, detail);
  }
  if (value !== undefined && averageValue !== undefined) {
    const detail = 'may not set both a target value for metric and a per-pod target';
    yield fieldForbidden(`${field}.target.value`, detail);
  }
}

function* validatePodsMetricSource(source: PodsMetricSource, field: string): FieldErrors {
  yield* validateMetricIdentifier(source.metric, `${field}.metric`);
  yield* validateMetricTarget(source.target, `${field}.target`);
  if (source.target.averageValue === undefined) {
    yield fieldRequired(`${field}.target.averageValue`, 'must specify a positive target averageValue');
  }
}

function* validateResourceMetricSource(source: ResourceMetricSource, field: string): FieldErrors {
  if (source.name === '') yield fieldRequired(`${field}.name`, 'must specify a resource name');
  yield* validateMetricTarget(source.target, `${field}.target`);
  yield* validateValueOrUtilization(source.target, `${field}.target`);
}

function* validateContainerResourceMetricSource(source: ContainerResourceMetricSource, field: string): FieldErrors {
  if (source.name === '') yield fieldRequired(`${field}.name`, 'must specify a resource name');
  else yield* validateContainerResourceName(source.name, `${field}.name`);
  if (source.container === '') yield fieldRequired(`${field}.container`, 'must specify a container');
  else yield* validateDns1123Label(source.container, `${field}.container`);
  yield* validateMetricTarget(source.target, `${field}.target`);
  yield* validateValueOrUtilization(source.target, `${field}.target`);
}

function* validateValueOrUtilization({ averageUtilization, averageValue }: MetricTarget, field: string): FieldErrors {
  if (averageUtilization === undefined && averageValue === undefined) {
    const detail = 'must set either a target raw value or a target utilization';
    yield fieldRequired(`${field}.averageUtilization`, detail);
  }
  if (averageUtilization !== undefined && averageValue !== undefined) {
    yield fieldForbidden(`${field}.averageValue`, 'may not set both a target raw value and a target utilization');
  }
}

function* validateMetricTarget(
  { type, value, averageValue, averageUtilization }: MetricTarget,
  field: string,
): FieldErrors {
  if (type === '') yield fieldRequired(`${field}.type`, 'must specify a metric target type');
  if (!['Utilization', 'Value', 'AverageValue'].includes(type)) {
    yield fieldInvalid(`${field}.type`, type, 'must be either Utilization, Value, or AverageValue');
  }
  if (value !== undefined && parseQuantity(value).nano <= 0n) {
    yield fieldInvalid(`${field}.value`, value, 'must be positive');
  }
  if (averageValue !== undefined && parseQuantity(averageValue).nano <= 0n) {
    yield fieldInvalid(`${field}.averageValue`, averageValue, 'must be positive');
  }
  if (averageUtilization !== undefined && averageUtilization < 1) {
    yield fieldInvalid(`${field}.averageUtilization`, averageUtilization, 'must be greater than 0');
  }
}

function* validateMetricIdentifier({ name }: MetricIdentifier, field: string): FieldErrors {
  if (name === '') yield fieldRequired(`${field}.name`, 'must specify a metric name');
  else yield* validatePathSegmentName(name, `${field}.name`);
}
