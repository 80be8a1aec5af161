// Recent changes of templates and configuration, which often explain a new problem.
import type { Pod, PodSpec } from '@wherry/api';
import type { KubeObject } from '@wherry/apimachinery';
import type { ClusterView } from '../../cluster-view.ts';
import { noteOn, type Fault } from '../../finding.ts';
import { commandOn } from '../../repairs/commands.ts';
import { allContainers, podSpecOrEmpty } from '../../repairs/pod-templates.ts';
import { sourcesOf } from '../../repairs/references.ts';
import { listNames, titleOf } from '../../wording.ts';
import type { PodContainer } from '../pod-state.ts';

/** Names the fields in which a pod of a Deployment differs from the revision before. Values may be secret. */
export function describeLastUpdate(view: ClusterView, pod: Pod): string[] {
  const revisionOf = ({ metadata }: KubeObject): number =>
    Number(metadata.annotations?.['deployment.kubernetes.io/revision']);
  const [last, previous] = view
    .ownedBy(view.topOf(pod), 'ReplicaSet')
    .toSorted((a, b) => revisionOf(b) - revisionOf(a));
  if (last === undefined || previous === undefined || last !== view.ownerOf(pod)) return [];
  const before = settingsOf(podSpecOrEmpty(previous));
  const after = settingsOf(podSpecOrEmpty(last));
  const changed = Object.keys({ ...before, ...after }).filter(
    (key) => JSON.stringify(before[key]) !== JSON.stringify(after[key]),
  );
  return changed.length === 0 ? [] : [`The last update changed ${listNames(changed)}.`];
}

/** A container reads its variables and subPath files only when it starts. */
export function* checkStaleConfiguration(
  view: ClusterView,
  pod: Pod,
  { container, status }: PodContainer,
): Iterable<Fault> {
  const top = view.topOf(pod);
  if (!['Deployment', 'StatefulSet', 'DaemonSet'].includes(top.kind ?? '')) return;
  const volumes = pod.spec.volumes?.filter(({ name }) =>
    container.volumeMounts?.some((one) => one.name === name && one.subPath),
  );
  for (const kind of ['ConfigMap', 'Secret'] as const) {
    for (const source of sourcesOf({ containers: [container], volumes }, kind)) {
      const found = view.get(kind, String(source['name'] ?? source['secretName']), pod.metadata.namespace);
      if (found === undefined || !hasNewerData(found, status.state?.running?.startedAt)) continue;
      const text = `may still use old values of ${titleOf(found)}, which was changed after the pod had started`;
      yield noteOn(pod, 'StaleConfiguration', text, commandOn('rollout restart', top));
    }
  }
}

/** Only managedFields record when the data of a ConfigMap or Secret was written. */
function hasNewerData({ metadata }: KubeObject, startedAt: string | undefined): boolean {
  if (startedAt === undefined) return false;
  return (metadata.managedFields ?? []).some(
    ({ time = '', fieldsV1 = {} }) => time > startedAt && /"f:(data|stringData)"/.test(JSON.stringify(fieldsV1)),
  );
}

/** Returns the fields of a spec by the names that they have in a sentence. */
function settingsOf(spec: PodSpec): Record<string, unknown> {
  const ofContainers = allContainers(spec).flatMap(({ name, env = [], ...fields }) => [
    ...Object.entries(fields).map(([field, value]) => [`the ${field} of ${name}`, value]),
    ...env.map((one) => [`the variable ${one.name} of ${name}`, one]),
  ]);
  return { ...spec, containers: undefined, initContainers: undefined, ...Object.fromEntries(ofContainers) };
}
