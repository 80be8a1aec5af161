import type { Node } from '@wherry/api';
import { shellWord } from '@wherry/basics';
import type { RestClient } from '@wherry/client';
import { type ClusterPaths, commandFor } from '../../host/paths.ts';
import type { Progress } from '../../host/progress.ts';

export interface ImportContext {
  readonly paths: ClusterPaths;
  readonly client: RestClient;
  /** The value of --kubeconfig, which printed commands repeat. */
  readonly kubeconfig: string | undefined;
  /** The Node of this host. */
  readonly node: Node;
  /** The namespace and the name of the claim. Neither has to exist. */
  readonly namespace: string;
  readonly name: string;
  readonly progress: Progress;
  readonly signal: AbortSignal;
}

export function claimTitle({ namespace, name }: ImportContext): string {
  return `the claim ${namespace}/${name}`;
}

export function cancelCommand({ paths, namespace, name, kubeconfig }: ImportContext): string {
  const connection = kubeconfig ? ` --kubeconfig=${shellWord(kubeconfig)}` : '';
  return commandFor(paths, `volume import --cancel ${name} -n ${namespace}${connection}`);
}
