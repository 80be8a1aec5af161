import {
  apiserverServingSigner,
  trustBundlePrefix,
  type ClusterTrustBundleProjection,
  type Node,
  type Pod,
} from '@wherry/api';
import { reportOf } from '../../certs/rotation/host-progress.ts';
import type { Plan } from '../../certs/rotation/plan.ts';
import { stages } from '../../certs/rotation/stages.ts';

const maxNames = 30;

/** Describes the hosts and pods that may know only the old keys. The text is empty if there are none. */
export function describeCutOff(plan: Plan, allNodes: readonly Node[], allPods: readonly Pod[]): string {
  const reports = new Map(allNodes.map((node) => [node.metadata.name, reportOf(node, plan)]));
  const hosts = hostsWithOldKeys(plan, allNodes);
  const old = allPods
    .filter((pod) => mayHoldOldKeys(pod, reports.get(pod.spec.nodeName ?? '')?.readySince))
    .map(({ metadata }) => `${metadata.namespace}/${metadata.name}`);
  return (
    section('These hosts do not have the new keys. Turn them on, or they will need "wherry join":', hosts) +
    section('These pods started before the new keys. Restart them, or they may lose the API:', old)
  );
}

export function hostsWithOldKeys(plan: Plan, allNodes: readonly Node[]): string[] {
  return allNodes.filter((node) => reportOf(node, plan).stage < stages.nodes).map(({ metadata }) => metadata.name);
}

/** Returns a title with a name on each line, or nothing without names. */
export function section(title: string, names: readonly string[]): string {
  const more = names.length > maxNames ? [`and ${names.length - maxNames} more`] : [];
  return names.length === 0 ? '' : `${[title, ...names.slice(0, maxNames), ...more].join('\n  ')}\n`;
}

/** The kubelet updates the files of a pod, but most clients read the authority only at their start. */
function mayHoldOldKeys({ metadata, spec, status }: Pod, readySince = ''): boolean {
  const sources = (spec.volumes ?? []).flatMap((volume): VolumeSource[] => volume.projected?.sources ?? [volume]);
  const hasKeys = sources.some(
    (one) =>
      one.serviceAccountToken !== undefined ||
      one.configMap?.name === 'kube-root-ca.crt' ||
      isApiserverBundle(one.clusterTrustBundle),
  );
  const containers = [...(status?.initContainerStatuses ?? []), ...(status?.containerStatuses ?? [])];
  const isOld = containers.some(({ state }) => Date.parse(state?.running?.startedAt ?? '') < Date.parse(readySince));
  return hasKeys && isOld && metadata.deletionTimestamp === undefined;
}

function isApiserverBundle({ signerName, name }: Partial<ClusterTrustBundleProjection> = {}): boolean {
  return signerName === apiserverServingSigner || name?.startsWith(trustBundlePrefix(apiserverServingSigner)) === true;
}

interface VolumeSource {
  clusterTrustBundle?: ClusterTrustBundleProjection | undefined;
  serviceAccountToken?: object | undefined;
  configMap?: { name?: string | undefined } | undefined;
}
