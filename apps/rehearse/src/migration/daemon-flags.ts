import { nodes, pods } from '@wherry/api';
import type { Objects } from '../copy/objects.ts';
import { isControlPlanePod } from './components.ts';

/** The command line of a daemon of the old cluster. Its values can be secret. */
export interface Daemon {
  /** For the middle of a sentence. */
  readonly title: string;
  readonly isK3sServer: boolean;
  readonly words: readonly string[];
}

/** k3s publishes its arguments in an annotation of the node, together with those from its config.yaml. */
export function daemonsOf(objects: Objects): Daemon[] {
  const ofK3s = objects.list(nodes).map(({ metadata }): Daemon => {
    const quoted = metadata.annotations?.['k3s.io/node-args']?.match(/"(?:[^"\\]|\\.)*"/g) ?? [];
    const words = quoted.map((word) => word.slice(1, -1));
    return { title: `k3s on ${metadata.name}`, isK3sServer: words.includes('server'), words };
  });
  const ofKubeadm = objects
    .list(pods)
    .filter(isControlPlanePod)
    .map(({ metadata, spec }): Daemon => {
      const words = spec.containers.flatMap(({ command = [], args = [] }) => [...command, ...args]);
      return { title: `the pod ${metadata.name}`, isK3sServer: false, words };
    });
  return [...ofK3s, ...ofKubeadm];
}

/** Returns the values of `--name=value` and `--name value`. */
export function flagValues(words: readonly string[], name: string): string[] {
  return words.flatMap((word, index) => {
    if (word === `--${name}`) return words[index + 1] ?? '';
    return word.startsWith(`--${name}=`) ? word.slice(`--${name}=`.length) : [];
  });
}
