import type { Deployment, HorizontalPodAutoscaler, HorizontalPodAutoscalerCondition } from '@wherry/api';
import { getCondition } from '@wherry/api/pod-logic';
import type { KubeObject } from '@wherry/apimachinery';
import type { ClusterView } from '../../cluster-view.ts';
import {
  faultOf,
  keyOf,
  noteOn,
  refOf,
  symptomOf,
  type Explanation,
  type Fault,
  type Observation,
} from '../../finding.ts';
import {
  adviceCommands,
  asciiJson,
  commandOn,
  editCommands,
  kubectl,
  note,
  replaceCommand,
} from '../../repairs/commands.ts';
import { afterSaving, recreateCommands } from '../../repairs/recreate.ts';
import { addResourcesCommands } from '../../repairs/resources.ts';
import type { Kind } from '../../snapshot.ts';
import { listNames, namesOf, sentence, similarName, suggestion, titleOf } from '../../wording.ts';

/** The first metrics of a pod arrive after two scrapes. */
const firstMetricsMs = 180_000;
/** The controller tries an autoscaler again every 15 seconds. */
const retryMs = 45_000;
const resourceMetrics = 'v1beta1.metrics.k8s.io';

export function* checkAutoscalers(view: ClusterView): Iterable<Observation> {
  for (const autoscaler of view.list('HorizontalPodAutoscaler')) {
    const { kind, name } = autoscaler.spec.scaleTargetRef;
    const { namespace } = autoscaler.metadata;
    const [first = autoscaler, ...rivals] = autoscalersOfTarget(view, autoscaler);
    if (rivals.length > 0) {
      yield first === autoscaler ? explainRivals(view, first, rivals) : symptomOf(autoscaler, first);
      continue;
    }
    if (kind === 'Deployment' || kind === 'StatefulSet' || kind === 'ReplicaSet') {
      const target = view.get(kind, name, namespace);
      if (target !== undefined) yield* checkRequests(view, autoscaler, target as Deployment);
      else if (view.hasList(kind, namespace))
        yield missingTarget(view, autoscaler, namesOf(view.list(kind, namespace)));
      if (target !== undefined) yield* checkAppliedReplicas(autoscaler, target as Deployment);
      if (target !== undefined && isInactive(autoscaler)) yield symptomOf(autoscaler, target);
    }
    yield* checkMetrics(view, autoscaler);
    yield* checkMaximum(autoscaler);
  }
}

/** Returns all autoscalers that have the target of one, the oldest first. */
function autoscalersOfTarget(view: ClusterView, autoscaler: HorizontalPodAutoscaler): HorizontalPodAutoscaler[] {
  const targetOf = ({ metadata, spec }: HorizontalPodAutoscaler): string =>
    keyOf({ ...spec.scaleTargetRef, namespace: metadata.namespace });
  const groups = view.once('autoscalers by target', () =>
    Map.groupBy(view.oldestFirst(view.list('HorizontalPodAutoscaler')), targetOf),
  );
  return groups.get(targetOf(autoscaler)) ?? [];
}

function explainRivals(
  view: ClusterView,
  kept: HorizontalPodAutoscaler,
  rivals: readonly HorizontalPodAutoscaler[],
): Fault {
  const all = [kept, ...rivals];
  const { kind, name } = kept.spec.scaleTargetRef;
  const target = view.get(kind as Kind, name, kept.metadata.namespace);
  const metrics = new Map(
    all.flatMap(({ spec }) => spec.metrics ?? []).map((metric) => [JSON.stringify(metric), metric]),
  );
  const spec = {
    metrics: [...metrics.values()],
    minReplicas: Math.max(...all.map((one) => one.spec.minReplicas ?? 1)),
    maxReplicas: Math.max(...all.map((one) => one.spec.maxReplicas)),
  };
  return faultOf(kept, {
    reason: 'OverlappingAutoscalers',
    cause: `${kind} ${name} is not autoscaled, because the HorizontalPodAutoscalers ${listNames(namesOf(all))} have the same target, and disable each other.`,
    evidence: ['The controller ignores the metrics of pods that several autoscalers select.'],
    affects: target ? [refOf(target)] : [],
    repair: [
      note(
        `Give the autoscaler ${kept.metadata.name} all the metrics. It follows the one that needs the most replicas.`,
      ),
      commandOn('patch', kept, '--type=merge', '-p', asciiJson({ spec })),
      ...rivals.map((rival) => afterSaving(rival, commandOn('delete', rival))),
    ].join('\n'),
  });
}

/** Each `kubectl apply` of a manifest with replicas undoes the work of the autoscaler. */
function* checkAppliedReplicas(autoscaler: HorizontalPodAutoscaler, target: Deployment): Iterable<Fault> {
  const manifest = target.metadata.annotations?.['kubectl.kubernetes.io/last-applied-configuration'] ?? '';
  const applied = /"replicas":(\d+)/.exec(manifest)?.[1];
  const { lastScaleTime, desiredReplicas } = autoscaler.status ?? {};
  if (applied === undefined || !lastScaleTime || Number(applied) === desiredReplicas) return;
  const text = `has replicas: ${applied} in its manifest, but ${titleOf(autoscaler)} wants ${desiredReplicas}. Each kubectl apply resets the number, and the autoscaler changes it back`;
  const advice = note(
    'Remove replicas from your manifest. Then record that, so that the next apply does not scale to 1:',
  );
  yield noteOn(
    target,
    'ReplicasInManifest',
    text,
    `${advice}\n${kubectl(target.metadata.namespace, 'apply', 'set-last-applied', '-f', 'FILE')}`,
  );
}

/** Returns the workload that has the name of an autoscaler's target, whatever kind and version the autoscaler gives. */
function workloadOf(view: ClusterView, { metadata, spec }: HorizontalPodAutoscaler): KubeObject | undefined {
  const { name } = spec.scaleTargetRef;
  return view.get('Deployment', name, metadata.namespace) ?? view.get('StatefulSet', name, metadata.namespace);
}

function retargetCommand(autoscaler: HorizontalPodAutoscaler, { kind, metadata: { name } }: KubeObject): string {
  return replaceCommand(autoscaler, '/spec/scaleTargetRef', { apiVersion: 'apps/v1', kind, name });
}

function missingTarget(view: ClusterView, autoscaler: HorizontalPodAutoscaler, names: readonly string[]): Fault {
  const { kind, name } = autoscaler.spec.scaleTargetRef;
  const meant = workloadOf(view, autoscaler);
  const hint = meant ? ` A ${meant.kind} has this name.` : suggestion(name, names);
  return faultOf(autoscaler, {
    reason: 'MissingScaleTarget',
    cause: `${titleOf(autoscaler)} scales nothing, because the ${kind} ${name} does not exist.${hint}`,
    evidence: ['Its spec.scaleTargetRef names the object.'],
    repair: meant
      ? retargetCommand(autoscaler, meant)
      : replaceCommand(autoscaler, '/spec/scaleTargetRef/name', similarName(name, names) ?? 'NAME'),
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
  } else if (view.ageMs(failed.lastTransitionTime) > (failed.reason?.endsWith('Metric') ? firstMetricsMs : retryMs)) {
    const { cause = sentence(failed.message), repair = metricCommands(autoscaler, failed) } =
      explainTarget(view, autoscaler, failed) ?? {};
    yield faultOf(autoscaler, {
      reason: 'AutoscalerFails',
      isLastResort: true,
      cause: `${titleOf(autoscaler)} does not scale: ${cause}`,
      evidence,
      repair,
    });
  }
}

/** Explains a failure that has nothing to do with metrics. */
function explainTarget(
  view: ClusterView,
  autoscaler: HorizontalPodAutoscaler,
  { reason, message }: HorizontalPodAutoscalerCondition,
): Pick<Explanation, 'cause' | 'repair'> | undefined {
  const { apiVersion, kind } = autoscaler.spec.scaleTargetRef;
  const workload = workloadOf(view, autoscaler);
  if (reason === 'AmbiguousSelector') {
    const change = 'give the selector and the template labels that no other workload has';
    const cause = `${sentence(message)} The selectors of their targets overlap.`;
    return {
      cause,
      repair: workload ? recreateCommands(workload, change) : adviceCommands(autoscaler, `In the target, ${change}`),
    };
  }
  if (reason !== 'FailedGetScale') return undefined;
  if (workload && (apiVersion !== 'apps/v1' || kind !== workload.kind)) {
    const cause = `its scaleTargetRef has the kind ${kind} of "${apiVersion ?? ''}" instead of ${workload.kind} of apps/v1.`;
    return { cause, repair: retargetCommand(autoscaler, workload) };
  }
  if (['DaemonSet', 'Job', 'CronJob', 'Pod'].includes(kind))
    return {
      cause: `a ${kind} has no replicas to scale.`,
      repair: afterSaving(autoscaler, commandOn('delete', autoscaler)),
    };
  return { cause: sentence(message), repair: editCommands(autoscaler, 'correct scaleTargetRef') };
}

function metricCommands(
  autoscaler: HorizontalPodAutoscaler,
  { reason = '', message = '' }: HorizontalPodAutoscalerCondition,
): string {
  const pod = /missing request .* of Pod ([\w.-]+)/.exec(message)?.[1];
  // The server of resource metrics exists, or the caller would have reported it.
  if (pod === undefined && !/(Pods|Object|External)Metric$/.test(reason))
    return adviceCommands(autoscaler, 'Correct the problem in the message');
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
