/** The annotations by which users stop parts of a simulated cluster. Both are on the Namespace kube-system. */
import type { KubeObject } from '@wherry/apimachinery';

export const stoppedPartsNamespace = 'kube-system';
/**
 * The parts that should be stopped, separated by commas: `scheduler`, `controllers`, and names of nodes. A cluster that
 * can stop parts always has this annotation, with an empty value while all parts run.
 */
export const stoppedAnnotation = 'simulated.wherry.io/stopped';
/** The parts that are stopped now, in the same format. Only the cluster writes this annotation. */
export const stoppedStatusAnnotation = 'simulated.wherry.io/stopped-status';
/** The parts that are no nodes. */
export const controlPlaneParts = ['scheduler', 'controllers'] as const;

/** Returns the parts that should be stopped, or undefined if the cluster cannot stop parts. */
export function readStoppedParts(namespace: KubeObject | undefined): string[] | undefined {
  return parseParts(namespace?.metadata.annotations?.[stoppedAnnotation]);
}

/** Returns the parts that are stopped now, or undefined if the cluster cannot stop parts. */
export function readStoppedStatus(namespace: KubeObject | undefined): string[] | undefined {
  return parseParts(namespace?.metadata.annotations?.[stoppedStatusAnnotation]);
}

function parseParts(text: string | undefined): string[] | undefined {
  if (text === undefined) return undefined;
  const names = text.split(',').map((name) => name.trim());
  return [...new Set(names)].filter((name) => name !== '');
}
