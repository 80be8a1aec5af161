// The facts by which the causes and repairs in a simulated cluster differ from those in a real one.
import type { Pod } from '@wherry/api';
import { simulatedIngress } from '@wherry/api/simulated-ingress';
import { readStoppedParts, stoppedPartsNamespace } from '@wherry/api/stopped-parts';
import type { ClusterView } from './cluster-view.ts';
import { isSimulationNotice, logOf } from './logs.ts';
import { isObjectName } from './repairs/commands.ts';

/** Whether the cluster is that of plain `wherry play` or of the playground. */
export function hasSimulatedIngress(view: ClusterView): boolean {
  return view.get('IngressClass', simulatedIngress.className)?.spec?.controller === simulatedIngress.controller;
}

/** Returns the command that starts a part, if "wherry simulate stop" has stopped it. */
export function startPartCommand(view: ClusterView, part: string): string | undefined {
  const isStopped = readStoppedParts(view.get('Namespace', stoppedPartsNamespace))?.includes(part);
  return isStopped && isObjectName(part) ? `wherry simulate start ${part}` : undefined;
}

/** Events expire, and only some logs are read, so both are searched. */
export function isUnsimulatedContainer(view: ClusterView, pod: Pod, name: string): boolean {
  const event = view.lastEvent(pod, 'NotSimulated', ({ involvedObject }) =>
    (involvedObject.fieldPath ?? '').endsWith(`{${name}}`),
  );
  return event !== undefined || logOf(view, pod, name).some(isSimulationNotice);
}
