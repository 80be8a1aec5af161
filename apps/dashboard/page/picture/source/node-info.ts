import type { Node, Pod } from '@wherry/api';
import { isPodReady, readyCondition } from '@wherry/api/pod-logic';
import { isSimulatedNode, isWithoutPrograms } from '../../client/simulated.ts';
import { formatTaint } from '../../ui/taint.ts';
import type { NodeInfo } from '../model/picture-model.ts';
import type { PodState } from '../model/pod-states.ts';

export function nodeInfo(node: Node): NodeInfo {
  const { metadata, spec, status } = node;
  const ready = readyCondition(node);
  return {
    name: metadata.name,
    addresses: (status?.addresses ?? []).filter(({ type }) => type !== 'Hostname').map(({ address }) => address),
    isReady: ready?.status === 'True',
    taints: (spec?.taints ?? []).map(formatTaint),
    hasProxy: !isSimulatedNode(node),
    hasSimulatedNetwork: isSimulatedNode(node) && !isWithoutPrograms(node),
  };
}

export function podState({ metadata, spec, status }: Pod): PodState {
  return {
    uid: metadata.uid ?? '',
    namespace: metadata.namespace ?? '',
    name: metadata.name,
    node: spec.nodeName,
    phase: status?.phase ?? 'Pending',
    isReady: isPodReady({ status }),
    revision: Number(metadata.resourceVersion ?? 0),
    isEnding: metadata.deletionTimestamp !== undefined,
  };
}
