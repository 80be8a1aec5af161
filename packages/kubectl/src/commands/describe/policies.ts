import type { IngressClass, NetworkPolicy, PodDisruptionBudget, PriorityClass } from '@wherry/api';
import type { Unstructured } from '../../resources/unstructured.ts';
import { writeAnnotations, formatLabelSelector, writeLabels, type DescriptionWriter } from './description-writer.ts';

export function describePodDisruptionBudget(writer: DescriptionWriter, object: Unstructured): void {
  const { metadata, spec, status } = object as unknown as PodDisruptionBudget;
  writer.line(0, `Name:\t${metadata.name}`);
  writer.line(0, `Namespace:\t${metadata.namespace ?? ''}`);
  if (spec?.minAvailable !== undefined) writer.line(0, `Min available:\t${spec.minAvailable}`);
  else if (spec?.maxUnavailable !== undefined) writer.line(0, `Max unavailable:\t${spec.maxUnavailable}`);
  writer.line(0, `Selector:\t${spec?.selector ? formatLabelSelector(spec.selector) : '<unset>'}`);
  writer.line(0, 'Status:');
  writer.line(2, `Allowed disruptions:\t${status?.disruptionsAllowed ?? 0}`);
  writer.line(2, `Current:\t${status?.currentHealthy ?? 0}`);
  writer.line(2, `Desired:\t${status?.desiredHealthy ?? 0}`);
  writer.line(2, `Total:\t${status?.expectedPods ?? 0}`);
}

export function describePriorityClass(writer: DescriptionWriter, object: Unstructured): void {
  const { metadata, value, globalDefault, preemptionPolicy, description } = object as unknown as PriorityClass;
  writer.line(0, `Name:\t${metadata.name}`);
  writer.line(0, `Value:\t${value}`);
  writer.line(0, `GlobalDefault:\t${globalDefault ?? false}`);
  writer.line(0, `PreemptionPolicy:\t${preemptionPolicy ?? ''}`);
  writer.line(0, `Description:\t${description ?? ''}`);
  writeAnnotations(writer, 'Annotations', metadata.annotations);
}

export function describeIngressClass(writer: DescriptionWriter, object: Unstructured): void {
  const { metadata, spec } = object as unknown as IngressClass;
  writer.line(0, `Name:\t${metadata.name}`);
  writeLabels(writer, 'Labels', metadata.labels);
  writeAnnotations(writer, 'Annotations', metadata.annotations);
  writer.line(0, `Controller:\t${spec?.controller ?? ''}`);
  const parameters = spec?.parameters;
  if (!parameters) return;
  writer.line(0, 'Parameters:');
  if (parameters.apiGroup) writer.line(1, `APIGroup:\t${parameters.apiGroup}`);
  writer.line(1, `Kind:\t${parameters.kind}`);
  writer.line(1, `Name:\t${parameters.name}`);
}

type Policy = NonNullable<NetworkPolicy['spec']>;
type Peer = NonNullable<NonNullable<Policy['ingress']>[number]['from']>[number];
type Port = NonNullable<NonNullable<Policy['ingress']>[number]['ports']>[number];

export function describeNetworkPolicy(writer: DescriptionWriter, object: Unstructured): void {
  const { metadata, spec } = object as unknown as NetworkPolicy;
  writer.line(0, `Name:\t${metadata.name}`);
  writer.line(0, `Namespace:\t${metadata.namespace ?? ''}`);
  writer.line(0, `Created on:\t${formatGoTime(String(metadata.creationTimestamp ?? ''))}`);
  writeLabels(writer, 'Labels', metadata.labels);
  writeAnnotations(writer, 'Annotations', metadata.annotations);
  writer.line(0, 'Spec:');
  const selector = formatLabelSelector(spec?.podSelector);
  const everything = '<none> (Allowing the specific traffic to all pods in this namespace)';
  writer.line(1, `PodSelector:     ${selector === '<none>' ? everything : selector}`);
  const types: readonly string[] = spec?.policyTypes ?? [];
  if (types.includes('Ingress')) {
    writer.line(1, 'Allowing ingress traffic:');
    writeRules(
      writer,
      spec?.ingress?.map(({ ports, from }) => ({ ports, peers: from })),
      'From',
      'ingress',
    );
  } else {
    writer.line(1, 'Not affecting ingress traffic');
  }
  if (types.includes('Egress')) {
    writer.line(1, 'Allowing egress traffic:');
    writeRules(
      writer,
      spec?.egress?.map(({ ports, to }) => ({ ports, peers: to })),
      'To',
      'egress',
    );
  } else {
    writer.line(1, 'Not affecting egress traffic');
  }
  writer.line(1, `Policy Types: ${types.join(', ')}`);
}

function writeRules(
  writer: DescriptionWriter,
  rules: readonly { ports?: readonly Port[] | undefined; peers?: readonly Peer[] | undefined }[] | undefined,
  direction: 'From' | 'To',
  traffic: string,
): void {
  if (!rules?.length) {
    writer.line(2, `<none> (Selected pods are isolated for ${traffic} connectivity)`);
    return;
  }
  rules.forEach(({ ports, peers }, i) => {
    if (!ports?.length) writer.line(2, 'To Port: <any> (traffic allowed to all ports)');
    for (const { port, endPort, protocol = 'TCP' } of ports ?? []) {
      if (endPort === undefined) writer.line(2, `To Port: ${port ?? '<nil>'}/${protocol}`);
      else writer.line(2, `To Port Range: ${port}-${endPort}/${protocol}`);
    }
    const end = direction === 'From' ? 'source' : 'destination';
    if (!peers?.length) writer.line(2, `${direction}: <any> (traffic not restricted by ${end})`);
    for (const { podSelector, namespaceSelector, ipBlock } of peers ?? []) {
      writer.line(2, `${direction}:`);
      if (ipBlock) {
        writer.line(3, 'IPBlock:');
        writer.line(4, `CIDR: ${ipBlock.cidr}`);
        writer.line(4, `Except: ${(ipBlock.except ?? []).join(', ')}`);
      }
      if (namespaceSelector) writer.line(3, `NamespaceSelector: ${formatLabelSelector(namespaceSelector)}`);
      if (podSelector) writer.line(3, `PodSelector: ${formatLabelSelector(podSelector)}`);
    }
    if (i < rules.length - 1) writer.line(2, '----------');
  });
}

/** Formats a timestamp like Go's `Time.String`, such as `2006-01-02 15:04:05 +0000 UTC`. */
function formatGoTime(timestamp: string): string {
  return timestamp.replace(/^(\d{4}-\d\d-\d\d)T(\d\d:\d\d:\d\d)(?:\.\d+)?Z$/, '$1 $2 +0000 UTC');
}
