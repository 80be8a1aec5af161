import type { PodSpec, PodTemplateSpec, Toleration } from '@wherry/api';
import { writeContainers } from './containers.ts';
import { formatLabelSelector, writeAnnotations, writeLabels, DescriptionWriter } from './description-writer.ts';
import { writeVolumes } from './volumes.ts';

export function writePodTemplate(writer: DescriptionWriter, template: PodTemplateSpec | undefined): void {
  writer.line(0, 'Pod Template:');
  if (!template) {
    writer.line(0, '  <unset>');
    return;
  }
  writeLabels(writer, '  Labels', template.metadata?.labels);
  if (Object.keys(template.metadata?.annotations ?? {}).length > 0) {
    writeAnnotations(writer, '  Annotations', template.metadata?.annotations);
  }
  const { spec } = template;
  if (!spec) return;
  if (spec.serviceAccountName) writer.line(0, `  Service Account:\t${spec.serviceAccountName}`);
  if (spec.initContainers?.length) writeContainers(writer, 'Init Containers', spec.initContainers, { space: '  ' });
  writeContainers(writer, 'Containers', spec.containers, { space: '  ' });
  writeVolumes(writer, spec.volumes, '  ');
  writeSpreadConstraints(writer, 1, spec);
  if (spec.priorityClassName) writer.line(0, `  Priority Class Name:\t${spec.priorityClassName}`);
  writeLabels(writer, '  Node-Selectors', spec.nodeSelector);
  writeTolerations(writer, '  Tolerations', spec.tolerations);
}

/** Returns the description of a pod template for `rollout history --revision`. Its columns are separated by tabs. */
export function describePodTemplate(template: PodTemplateSpec | undefined): string {
  const writer = new DescriptionWriter();
  writePodTemplate(writer, template);
  return writer.source;
}

export function writeTolerations(
  writer: DescriptionWriter,
  title: string,
  tolerations: readonly Toleration[] | undefined,
): void {
  writer.add(`${title}:\t`);
  if (!tolerations?.length) writer.add('<none>\n');
  const sorted = (tolerations ?? []).toSorted((a, b) => ((a.key ?? '') < (b.key ?? '') ? -1 : 1));
  for (const [index, toleration] of sorted.entries()) {
    writer.add(`${index === 0 ? '' : '\t'}${formatToleration(toleration)}\n`);
  }
}

function formatToleration({ key, value, effect, operator, tolerationSeconds }: Toleration): string {
  let text = key ?? '';
  if (value) text += `=${value}`;
  if (effect) text += `:${effect}`;
  if (operator === 'Exists' && !value) text += text === '' ? 'op=Exists' : ' op=Exists';
  if (tolerationSeconds !== undefined && tolerationSeconds !== null) text += ` for ${tolerationSeconds}s`;
  return text;
}

export function writeSpreadConstraints(writer: DescriptionWriter, level: number, spec: PodSpec): void {
  const sorted = (spec.topologySpreadConstraints ?? []).toSorted((a, b) => (a.topologyKey < b.topologyKey ? -1 : 1));
  const lines = sorted.map(({ topologyKey, whenUnsatisfiable, maxSkew, labelSelector }) => {
    const selector = labelSelector ? ` for selector ${formatLabelSelector(labelSelector)}` : '';
    return `${topologyKey}:${whenUnsatisfiable} when max skew ${maxSkew} is exceeded${selector}`;
  });
  if (lines.length > 0) writer.list(level, 'Topology Spread Constraints', lines);
}
