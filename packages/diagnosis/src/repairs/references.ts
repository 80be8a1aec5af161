import type { Pod, PodSpec } from '@wherry/api';
import type { ClusterView } from '../cluster-view.ts';
import { similarName } from '../wording.ts';
import { note } from './commands.ts';
import { allContainers, patchPodsCommands } from './pod-templates.ts';

interface Reference {
  readonly kind: 'ConfigMap' | 'Secret' | 'PersistentVolumeClaim';
  readonly name: string;
  /** If set, the key is wrong and the name is right. */
  readonly key?: string | undefined;
}

/** Formats the correction of a misspelled name or key in the spec of a pod, unless none of the candidates is meant. */
export function typoCommands(
  view: ClusterView,
  pod: Pod,
  reference: Reference,
  candidates: readonly string[],
): string | undefined {
  const wrong = reference.key ?? reference.name;
  const meant = similarName(wrong, candidates);
  // Names such as data-1 and data-2 differ on purpose.
  const stem = (name: string): string => name.replaceAll(/\d|\b[a-z]\b/g, '');
  if (meant === undefined || stem(meant) === stem(wrong)) return undefined;
  const commands = patchPodsCommands(view.topOf(pod), `replace ${wrong} with ${meant}`, (spec) => {
    for (const source of sourcesOf(spec, reference.kind)) {
      const field = ['name', 'secretName', 'claimName'].find((one) => source[one] === reference.name);
      if (field === undefined) continue;
      if (reference.key === undefined) {
        source[field] = meant;
        continue;
      }
      // A variable has its key in the source itself, and a volume in the items.
      for (const item of [source, ...(source.items ?? [])]) {
        if (item.key === wrong) item.key = meant;
      }
    }
  });
  return `${note(`If you meant ${meant}:`)}\n${commands}`;
}

type Source = Record<string, unknown> & { key?: string; items?: { key: string }[] };

/** Returns the parts of a spec that refer to a kind. Their fields begin with its name, as in `secretKeyRef`. */
export function sourcesOf(spec: PodSpec, kind: string): Source[] {
  const holders = [
    ...allContainers(spec).flatMap(({ env = [], envFrom = [] }) => [
      ...envFrom,
      ...env.map((one) => one.valueFrom ?? {}),
    ]),
    ...(spec.volumes ?? []).flatMap((volume) => [volume, ...(volume.projected?.sources ?? [])]),
  ];
  return holders
    .flatMap(Object.entries)
    .flatMap(([field, source]) => (field.toLowerCase().startsWith(kind.toLowerCase()) ? [source] : []));
}
