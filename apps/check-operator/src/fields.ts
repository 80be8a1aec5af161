import type { KubeObject } from '@wherry/apimachinery';

/** The values of an object as JSON, by paths such as `status.conditions[Ready].reason`. */
export type Fields = ReadonlyMap<string, string>;

/** Whether a field is ignored. Without a field, the question is about the whole object. */
export type IsIgnored = (kind: string, name: string, field?: string) => boolean;

/** These fields depend on chance, or on the number of states that an object has passed. */
const isIncidental = parseIgnoreRules([
  ...['uid', 'generation', 'managedFields', 'creationTimestamp'].map((field) => `*:metadata.${field}`),
  '*:status.collisionCount',
  '*:*.resourceVersion',
  '*:status.*.observedGeneration',
  '*:metadata.annotations.deployment.kubernetes.io/*',
  '*:metadata.labels.pod-template-generation',
  'DaemonSet:metadata.annotations.deprecated.daemonset.template.generation',
  'CustomResourceDefinition:spec.versions',
  'Node:status',
  'Pod:spec.nodeName',
  'Pod:status.hostIP*',
  'Pod:status.*Statuses',
  'Service:spec.*odePort',
]);

/** Parses rules of the form `KIND[/NAME][:FIELD]`. */
export function parseIgnoreRules(rules: readonly string[]): IsIgnored {
  // All rules become one expression, for a text with the kind, the name and the field on three lines.
  const glob = (text: string): string => text.replaceAll(/[^\w*]/g, '\\$&').replaceAll('*', '[^\\n]*');
  const patterns = rules.map((rule) => {
    const [, kind, name = '*', field] = /^([A-Z*][\w*]*)(?:\/([^:/]+))?(?::\.?(.+))?$/.exec(rule) ?? [];
    if (kind === undefined) {
      throw new Error(`cannot ignore "${rule}": write KIND[/NAME][:FIELD], as in Backup:status.attempts`);
    }
    return `${glob(kind)}\n${glob(name)}\n${glob(field ?? '*')}`;
  });
  const pattern = new RegExp(`^(?:${patterns.join('|')})$`);
  return (kind, name, field = '') => pattern.test(`${kind}\n${name}\n${field}`);
}

/** Returns the fields that are compared. Lists lose their order, because it often comes from a hash map. */
export function fieldsOf(object: KubeObject, isIgnored: IsIgnored, mask = (text: string): string => text): Fields {
  const { kind = '', metadata } = object;
  const fields = new Map<string, string>();
  const textOf = (value: unknown): string => mask(JSON.stringify(value));
  const visit = (value: unknown, path: string): void => {
    if (value === null || isIncidental(kind, '', path) || isIgnored(kind, metadata.name, path)) return;
    if (path === 'status.observedGeneration') {
      fields.set(path, value === metadata.generation ? '<current>' : '<earlier>');
    } else if (typeof value !== 'object' || /\.(args|command)$/.test(path)) {
      fields.set(path, textOf(value));
    } else if (Array.isArray(value)) {
      const items = (value as Record<string, unknown>[]).toSorted((a, b) => textOf(a).localeCompare(textOf(b)));
      const names = items
        .map((item) => item?.['name'] ?? item?.['type'])
        .filter((name) => typeof name === 'string')
        .map(mask);
      const hasNames = new Set(names).size === items.length;
      for (const [index, item] of items.entries()) visit(item, `${path}[${hasNames ? names[index] : index}]`);
    } else {
      for (const [key, field] of Object.entries(value)) visit(field, path === '' ? key : `${path}.${mask(key)}`);
    }
  };
  visit(object, '');
  return fields;
}

export function differingPaths(a: Fields, b: Fields): string[] {
  return [...new Set([...a.keys(), ...b.keys()])].filter((path) => a.get(path) !== b.get(path));
}

/** Returns a text such as `Job default/backup`. */
export function labelOf(
  kind: string | undefined,
  { namespace, name }: { namespace?: string | undefined; name?: string | undefined },
): string {
  return `${kind} ${namespace ? `${namespace}/` : ''}${name || '*'}`;
}

/** Replaces the name in a label with `*`. */
export function withoutName(label: string): string {
  return label.replace(/^(\S+ (?:[^/]+\/)?).*/, '$1*');
}
