import type { Deployment, HorizontalPodAutoscaler, HorizontalPodAutoscalerCondition } from '@wherry/api';
import { getCondition } from '@wherry/api/pod-logic';
import type { ClusterView } from '../cluster-view.ts';
import { faultOf, symptomOf, type Fault, type Observation } from '../finding.ts';
import { editCommands, kubectl, note, replaceCommand } from '../repairs/commands.ts';
import { addResourcesCommands } from '../repairs/resources.ts';
import { namesOf, sentence, similarName, suggestion, titleOf } from '../wording.ts';

/** The first metrics of a pod arrive after two scrapes. */
const firstMetricsMs = 180_000;
const resourceMetrics = 'v1beta1.metrics.k8s.io';

export function* checkAutoscalers(view: ClusterView): Iterable<Observation> {
  for (const autoscaler of view.list('HorizontalPodAutoscaler')) {
    const { kind, name } = autoscaler.spec.scaleTargetRef;
    const { namespace } = autoscaler.metadata;
    if (kind === 'Deployment' || kind === 'StatefulSet' || kind === 'ReplicaSet') {
      const target = view.get(kind, name, namespace);
      if (target !== undefined) yield* checkRequests(view, autoscaler, target as Deployment);
      else if (view.hasList(kind, namespace)) yield missingTarget(autoscaler, namesOf(view.list(kind, namespace)));
      if (target !== undefined && isInactive(autoscaler)) yield symptomOf(autoscaler, target);
    }
    yield* checkMetrics(view, autoscaler);
    yield* checkMaximum(autoscaler);
  }
}

function missingTarget(autoscaler: HorizontalPodAutoscaler, names: readonly string[]): Fault {
  const { kind, name } = autoscaler.spec.scaleTargetRef;
  return faultOf(autoscaler, {
    reason: 'MissingScaleTarget',
    cause: `${titleOf(autoscaler)} scales nothing, because the ${kind} ${name} does not exist.${suggestion(name, names)}`,
    evidence: ['Its spec.scaleTargetRef names the object.'],
    repair: replaceCommand(autoscaler, '/spec/scaleTargetRef/name', similarName(name, names) ?? 'NAME'),
  });
}

function* checkRequests(view: ClusterView, autoscaler: HorizontalPodAutoscaler, target: Deployment): Iterable<Fault> {
  const { containers, resources: ofPod } = target.spec.template.spec;
  for (const { resource } of autoscaler.spec.metrics ?? []) {
    if (resource?.target.type !== 'Utilization') continue;
    const { name } = resource;
    // A limit is also the default of the request.
    const lacking = containers.find(({ resources }) => !{ ...resources?.limits, ...resources?.requests }[name]);
    // A LimitRange can give the pods their requests.
    if (lacking === undefined || ofPod?.requests?.[name] || !isInactive(autoscaler)) continue;
    yield faultOf(autoscaler, {
      reason: 'MissingRequest',
      cause: `${titleOf(autoscaler)} cannot compute a utilization, because container ${lacking.name} of ${titleOf(target)} has no ${name} request.`,
      evidence: [`The target is ${resource.target.averageUtilization}% of the request.`],
      repair: addResourcesCommands(view, target, { key: `requests.${name}` }),
    });
  }
}

function* checkMetrics(view: ClusterView, autoscaler: HorizontalPodAutoscaler): Iterable<Observation> {
  const failed = autoscaler.status?.conditions?.find(({ type, status, reason }) => {
    return (type === 'ScalingActive' || type === 'AbleToScale') && status === 'False' && reason !== 'ScalingDisabled';
  });
  if (failed === undefined) return;
  const evidence = [`Its condition ${failed.type} is False: ${sentence(failed.message)}`];
  const needsResources = failed.reason?.endsWith('ResourceMetric') === true;
  const api = view.get('APIService', resourceMetrics);
  if (needsResources && api !== undefined) yield symptomOf(autoscaler, api);
  if (needsResources && view.isMissing('APIService', resourceMetrics)) {
    const cause = `${titleOf(autoscaler)} gets no metrics, because the cluster has no metrics server.`;
    const repair = `# Install metrics-server. In a cluster of Wherry:\nwherry addon enable metrics`;
    yield faultOf(autoscaler, { reason: 'NoMetricsServer', cause, evidence, repair });
  } else if (view.ageMs(failed.lastTransitionTime) > firstMetricsMs) {
    const cause = `${titleOf(autoscaler)} does not scale: ${sentence(failed.message)}`;
    const repair = failureCommands(autoscaler, failed);
    yield faultOf(autoscaler, { reason: 'AutoscalerFails', isLastResort: true, cause, evidence, repair });
  }
}

function failureCommands(
  autoscaler: HorizontalPodAutoscaler,
  { reason, message = '' }: HorizontalPodAutoscalerCondition,
): string {
  if (reason === 'FailedGetScale') return editCommands(autoscaler, 'correct scaleTargetRef');
  const pod = /missing request .* of Pod ([\w.-]+)/.exec(message)?.[1];
  if (pod === undefined)
    return `${note('Install a server for the metric, or correct spec.metrics. The current APIs:')}\n${kubectl(undefined, 'get', 'apiservices')}`;
  const advice = note(
    'If this pod is not part of the target, change its labels in the editor. Otherwise it needs a request.',
  );
  return `${advice}\n${kubectl(autoscaler.metadata.namespace, 'edit', `pod/${pod}`)}`;
}

function* checkMaximum(autoscaler: HorizontalPodAutoscaler): Iterable<Fault> {
  const { maxReplicas, minReplicas } = autoscaler.spec;
  const limited = getCondition(autoscaler.status?.conditions, 'ScalingLimited');
  if (limited?.status !== 'True' || limited.reason !== 'TooManyReplicas' || minReplicas === maxReplicas) return;
  if (autoscaler.status?.currentReplicas !== maxReplicas) return;
  yield faultOf(autoscaler, {
    reason: 'AtMaxReplicas',
    cause: `${titleOf(autoscaler)} needs more replicas for the load than its maximum of ${maxReplicas}.`,
    evidence: [`Its condition ScalingLimited is True: ${sentence(limited.message)}`],
    repair: replaceCommand(autoscaler, '/spec/maxReplicas', 2 * maxReplicas),
  });
}

function isInactive({ status }: HorizontalPodAutoscaler): boolean {
  const active = getCondition(status?.conditions, 'ScalingActive');
  return active?.status === 'False' && active.reason !== 'ScalingDisabled';
}
