// Settings that Kubernetes accepts, and then skips without an event.
import type { Deployment, Pod, PodAffinityTerm, PodSpec } from '@wherry/api';
import { getCondition, isPodActive } from '@wherry/api/pod-logic';
import { formatLabelSelector, type KubeObject } from '@wherry/apimachinery';
import type { ClusterView } from '../../cluster-view.ts';
import { faultOf, noteOn, type Fault } from '../../finding.ts';
import { adviceCommands, note } from '../../repairs/commands.ts';
import { jsonPatchPodsCommands, patchPodsCommands, podSpecOrEmpty } from '../../repairs/pod-templates.ts';
import { wantedPods } from '../../repairs/quotas.ts';
import { sourcesOf, typoCommands } from '../../repairs/references.ts';
import { namesOf, suggestion, titleOf } from '../../wording.ts';

/** Time in which the controller of a readiness gate normally writes its condition. */
const gateMs = 120_000;

/** Reports the settings of a workload or of a single pod that have no effect. */
export function* checkIgnoredSettings(view: ClusterView, workload: KubeObject): Iterable<Fault> {
  const pods = (workload.kind === 'Pod' ? [workload as Pod] : view.podsOf(workload)).filter(isPodActive);
  for (const pod of pods) yield* checkReadinessGates(view, pod);
  const [pod] = pods;
  if (pod === undefined) return;
  yield* checkOptionalSources(view, pod);
  if (wantedPods(workload) > 1) yield* checkSpreading(view, workload);
}

function* checkReadinessGates(view: ClusterView, pod: Pod): Iterable<Fault> {
  const { conditions } = pod.status ?? {};
  const ready = getCondition(conditions, 'ContainersReady');
  const type = pod.spec.readinessGates?.find((gate) => !getCondition(conditions, gate.conditionType))?.conditionType;
  if (type === undefined || ready?.status !== 'True' || view.ageMs(ready.lastTransitionTime) < gateMs) return;
  const top = view.topOf(pod);
  const index = podSpecOrEmpty(top).readinessGates?.findIndex((gate) => gate.conditionType === type) ?? -1;
  const path = `/readinessGates/${index}`;
  const remove = jsonPatchPodsCommands(top, 'remove the readiness gate', [
    { op: 'test', path: `${path}/conditionType`, value: type },
    { op: 'remove', path },
  ]);
  yield faultOf(pod, {
    reason: 'NotReady',
    part: type,
    cause: `${titleOf(top)} is not ready, because no controller has set the condition of its readiness gate ${type}.`,
    evidence: ['All its containers are ready.'],
    repair:
      index < 0
        ? adviceCommands(pod, 'Start the controller that has added the gate')
        : `${note('Start that controller, or remove the gate:')}\n${remove}`,
  });
}

/** Many charts name optional objects that rarely exist, so only a typing error is noted. */
function* checkOptionalSources(view: ClusterView, pod: Pod): Iterable<Fault> {
  const top = view.topOf(pod);
  const { namespace } = pod.metadata;
  for (const kind of ['ConfigMap', 'Secret'] as const) {
    for (const source of sourcesOf(podSpecOrEmpty(top), kind)) {
      const name = String(source['name'] ?? source['secretName']);
      if (!source['optional'] || !view.isMissing(kind, name, namespace)) continue;
      const names = namesOf(view.list(kind, namespace));
      const repair = typoCommands(view, pod, { kind, name }, names);
      const text = `runs without the optional ${kind} ${name}, which does not exist.${suggestion(name, names)}`;
      if (repair !== undefined) yield noteOn(top, `Missing${kind}`, text, repair);
    }
  }
}

function* checkSpreading(view: ClusterView, workload: KubeObject): Iterable<Fault> {
  const { selector, template } = (workload as Deployment).spec;
  if (workload.kind === 'DaemonSet' || selector?.matchLabels === undefined) return;
  const isIdle = ({ labelSelector, namespaces, namespaceSelector }: PodAffinityTerm): boolean =>
    !namespaces && !namespaceSelector && view.selectsNothing(workload.metadata.namespace, labelSelector);
  const terms = spreadingTerms(template.spec);
  if (terms[0] === undefined || !terms.every(isIdle)) return;
  const rule = template.spec.topologySpreadConstraints?.length ? 'topology spread constraint' : 'anti-affinity';
  const text = `may run all its replicas on one node, because the labelSelector ${formatLabelSelector(terms[0].labelSelector)} of its ${rule} matches no pod`;
  const repair = patchPodsCommands(workload, 'correct labelSelector', (spec) => {
    for (const term of spreadingTerms(spec)) term.labelSelector = { matchLabels: selector.matchLabels };
  });
  yield noteOn(workload, 'SelectorMatchesNothing', text, `${note('To keep its own replicas apart:')}\n${repair}`);
}

function spreadingTerms({ affinity, topologySpreadConstraints = [] }: PodSpec): PodAffinityTerm[] {
  const rule = affinity?.podAntiAffinity;
  return [
    ...topologySpreadConstraints,
    ...(rule?.requiredDuringSchedulingIgnoredDuringExecution ?? []),
    ...(rule?.preferredDuringSchedulingIgnoredDuringExecution ?? []).map(({ podAffinityTerm }) => podAffinityTerm),
  ];
}
