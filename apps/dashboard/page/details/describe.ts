import {
  formatLabels,
  formatLabelSelector,
  isMap,
  type JsonMap,
  type LabelSelector,
  type Labels,
} from '@wherry/apimachinery';
import type { KubeObject } from '../client/resource.ts';
import { labelOf } from './label-of.ts';
import { policyRules } from './policy-rules.ts';

export type Fact = readonly [label: string, value: string];

/** A field with a structure, as a table. */
export interface Section {
  readonly title: string;
  /** Empty for the pairs of a map. */
  readonly columns: readonly string[];
  readonly rows: readonly (readonly string[])[];
}

export interface Description {
  readonly facts: readonly Fact[];
  readonly sections: readonly Section[];
}

/** Fields that other parts of the page show. */
const shownElsewhere = /^(conditions|(init|ephemeral)?[cC]ontainer(s|Statuses))$/;
const isEnvelope = /^(apiVersion|kind|metadata|spec|status)$/;
/** Fields that repeat another field, or that are bookkeeping. */
const redundant =
  /^((cluster|pod|host)IPs|podCIDR|declaredFeatures|serviceAccount|observedGeneration|collisionCount|fullyLabeledReplicas)$/;
/** Defaults of a pod that are rarely of interest. Other values of these fields are shown. */
const defaults = new Map<string, unknown>([
  ['dnsPolicy', 'ClusterFirst'],
  ['enableServiceLinks', true],
  ['preemptionPolicy', 'PreemptLowerPriority'],
  ['schedulerName', 'default-scheduler'],
  ['terminationGracePeriodSeconds', 30],
]);
const isTime = /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d/;

/**
 * Describes all fields of an object of any kind, including those of its pod template. Simple values and selectors are
 * facts. Other fields are sections.
 */
export function describeObject(object: KubeObject): Description {
  const facts = new Map<string, string>();
  const sections: Section[] = object.kind === 'NetworkPolicy' ? policyRules(object) : [];
  for (const [name, value, isStatus] of fieldsOf(object)) {
    if (shownElsewhere.test(name) || redundant.test(name) || defaults.get(name) === value) continue;
    const fact = formatFact(name, value);
    if (fact === '') continue;
    const label = labelOf(name);
    if (fact !== undefined) {
      const isOther = facts.has(label) && facts.get(label) !== fact;
      facts.set(isOther && isStatus ? `${label} (status)` : label, fact);
    } else {
      const isOther = sections.some(({ title }) => title === label);
      sections.push({ title: isOther && isStatus ? `${label} (status)` : label, ...tableOf(value as object) });
    }
  }
  return { facts: [...facts], sections };
}

/** Formats a value of any structure as one text, such as `name: web, port: { number: 80 }`. */
export function formatValue(value: unknown, isNested = false): string {
  if (Array.isArray(value)) {
    const hasMaps = value.some(isMap);
    const items = value.map((item) => (item === '' ? '""' : formatValue(item, isNested)));
    if (isNested) return `[${items.join(', ')}]`;
    return items.join(hasMaps ? '\n' : ', ');
  }
  if (!isMap(value))
    return typeof value === 'string' && isTime.test(value)
      ? new Date(value).toLocaleString()
      : String((value ?? '') as string | number | boolean);
  const text = Object.entries(value)
    .map(([key, one]) => `${key}: ${formatValue(one, true)}`)
    .join(', ');
  return isNested || text === '' ? `{${text}}` : text;
}

type Field = readonly [name: string, value: unknown, isStatus?: boolean];

function fieldsOf(object: KubeObject): Field[] {
  const { kind = '', spec, status } = object;
  // The values of a Secret are hidden until the user asks for one.
  const hasData = kind === 'Secret' || kind === 'ConfigMap';
  const own = Object.entries(object).filter(([name]) => !isEnvelope.test(name) && !(hasData && /data$/i.test(name)));
  const rules = kind === 'NetworkPolicy' ? ['ingress', 'egress'] : [];
  return [
    ...own,
    ...specFields(mapOf(spec)).filter(([name]) => !rules.includes(name)),
    ...Object.entries(mapOf(status)).map(([name, value]): Field => [name, value, true]),
  ];
}

function specFields(spec: JsonMap): Field[] {
  return Object.entries(spec).flatMap(([name, value]): Field[] => {
    const inner = mapOf(mapOf(value)['spec']);
    if (name === 'jobTemplate') return specFields(inner);
    if (name !== 'template' || inner['containers'] === undefined) return [[name, value]];
    return [['podLabels', mapOf(mapOf(value)['metadata'])['labels']], ...Object.entries(inner)];
  });
}

/** Returns the text of a simple value, an empty text for an empty value, and undefined for a value that needs a table. */
function formatFact(name: string, value: unknown): string | undefined {
  if (!isMap(value)) return Array.isArray(value) && value.some(isMap) ? undefined : formatValue(value);
  const values = Object.values(value);
  if (/selector$|^podLabels$/i.test(name)) {
    if (values.length === 0) return name === 'nodeSelector' ? '' : 'all';
    if (values.every((one) => typeof one === 'string')) return formatLabels(value as Labels);
    if ('matchLabels' in value || 'matchExpressions' in value) return formatLabelSelector(value as LabelSelector);
  }
  return values.length === 0 ? '' : undefined;
}

function tableOf(value: object): Omit<Section, 'title'> {
  if (!Array.isArray(value))
    return { columns: [], rows: Object.entries(value).map(([key, one]) => [key, formatValue(one)]) };
  const items = value.map(mapOf);
  const found = new Set(items.flatMap((item) => Object.keys(item)));
  const keys = found.delete('name') ? ['name', ...found] : [...found];
  return {
    columns: keys.map(labelOf),
    rows: items.map((item) => keys.map((key) => formatValue(Object.hasOwn(item, key) ? item[key] : undefined))),
  };
}

function mapOf(value: unknown): JsonMap {
  return isMap(value) ? value : {};
}
