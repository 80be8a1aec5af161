import type { Node, Pod } from '@wherry/api';

export { isSimulatedNode } from '@wherry/api/volume-usage';

const prefix = 'simulated://';

export function isSimulatedPod({ status }: Pod): boolean {
  return (status?.containerStatuses ?? []).some(({ containerID }) => containerID?.startsWith(prefix) === true);
}

/** Whether a simulated node only reports the status of its pods, and has no shells and no network. */
export function isWithoutPrograms({ status }: Node): boolean {
  return status?.nodeInfo?.containerRuntimeVersion === `${prefix}1`;
}
