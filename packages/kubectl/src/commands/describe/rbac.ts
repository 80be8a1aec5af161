import type { RoleBinding } from '@wherry/api';
import type { Unstructured } from '../../resources/unstructured.ts';
import {
  formatGoList,
  formatRuleResource,
  mergeRules,
  type PolicyRule,
  sortRules,
  splitRule,
} from '../auth/policy-rules.ts';
import { writeAnnotations, writeLabels, type DescriptionWriter } from './description-writer.ts';

/** Describes a Role or ClusterRole. Rules for the same resource are merged. */
export function describeRole(writer: DescriptionWriter, object: Unstructured): void {
  writeMetadataWithoutNamespace(writer, object);
  writer.line(0, 'PolicyRule:');
  writer.line(1, 'Resources\tNon-Resource URLs\tResource Names\tVerbs');
  writer.line(1, '---------\t-----------------\t--------------\t-----');
  const rules = (object['rules'] ?? []) as PolicyRule[];
  for (const rule of sortRules(mergeRules(rules.flatMap(splitRule)))) {
    const lists = [rule.nonResourceURLs, rule.resourceNames, rule.verbs].map(formatGoList);
    writer.line(1, [formatRuleResource(rule), ...lists].join('\t'));
  }
}

export function describeRoleBinding(writer: DescriptionWriter, object: Unstructured): void {
  const { roleRef, subjects = [] } = object as unknown as RoleBinding;
  writeMetadataWithoutNamespace(writer, object);
  writer.line(0, 'Role:');
  writer.line(1, `Kind:\t${roleRef.kind}`);
  writer.line(1, `Name:\t${roleRef.name}`);
  writer.line(0, 'Subjects:');
  writer.line(1, 'Kind\tName\tNamespace');
  writer.line(1, '----\t----\t---------');
  for (const { kind, name, namespace } of subjects) writer.line(1, `${kind}\t${name}\t${namespace ?? ''}`);
}

/** Adds the name, labels and annotations. kubectl omits the namespace here. */
function writeMetadataWithoutNamespace(writer: DescriptionWriter, { metadata }: Unstructured): void {
  writer.line(0, `Name:\t${metadata.name ?? ''}`);
  writeLabels(writer, 'Labels', metadata.labels);
  writeAnnotations(writer, 'Annotations', metadata.annotations);
}
