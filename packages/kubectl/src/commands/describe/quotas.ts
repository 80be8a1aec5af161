import type { LimitRange, LimitRangeItem, ResourceQuota } from '@wherry/api';
import { formatQuantity, parseQuantity } from '@wherry/apimachinery';
import type { Unstructured } from '../../resources/unstructured.ts';
import type { DescriptionWriter } from './description-writer.ts';

/** kubectl's explanations of quota scopes. Other scopes have no explanation. */
const scopeHelp: Readonly<Record<string, string>> = {
  Terminating:
    'Matches all pods that have an active deadline. These pods have a limited lifespan on a node before being actively terminated by the system.',
  NotTerminating:
    'Matches all pods that do not have an active deadline. These pods usually include long running pods whose container command is not expected to terminate.',
  BestEffort:
    'Matches all pods that do not have resource requirements set. These pods have a best effort quality of service.',
  NotBestEffort:
    'Matches all pods that have at least one resource requirement set. These pods have a burstable or guaranteed quality of service.',
};

const limitTitles = 'Type\tResource\tMin\tMax\tDefault Request\tDefault Limit\tMax Limit/Request Ratio';
const limitRules = '----\t--------\t---\t---\t---------------\t-------------\t-----------------------';
const limitColumns = ['min', 'max', 'defaultRequest', 'default', 'maxLimitRequestRatio'] as const;

export function describeResourceQuota(writer: DescriptionWriter, object: Unstructured): void {
  writer.line(0, `Name:\t${object.metadata.name}`).line(0, `Namespace:\t${object.metadata.namespace}`);
  const quota = object as unknown as ResourceQuota;
  writeScopes(writer, quota, 0, ' ');
  writer.line(0, 'Resource\tUsed\tHard').line(0, '--------\t----\t----');
  writeUsage(writer, quota, 0, inUnitsOf);
}

export function describeLimitRange(writer: DescriptionWriter, object: Unstructured): void {
  writer.line(0, `Name:\t${object.metadata.name}`).line(0, `Namespace:\t${object.metadata.namespace}`);
  writer.line(0, limitTitles).line(0, limitRules);
  writeLimits(writer, object as unknown as LimitRange, '');
}

/** Adds the quotas and limit ranges to the description of their namespace. */
export function writeNamespaceQuotas(
  writer: DescriptionWriter,
  quotas: readonly ResourceQuota[],
  limits: readonly LimitRange[],
): void {
  writer.add(quotas.length === 0 ? '\nNo resource quota.\n' : '\nResource Quotas\n');
  for (const quota of quotas.toSorted((a, b) => ((a.metadata.name ?? '') < (b.metadata.name ?? '') ? -1 : 1))) {
    writer.line(1, `Name:\t${quota.metadata.name}`);
    writeScopes(writer, quota, 1, '');
    writer.line(1, 'Resource\tUsed\tHard').line(1, '--------\t---\t---');
    writeUsage(writer, quota, 1, (used) => used);
  }
  if (limits.length === 0) {
    writer.add('\nNo LimitRange resource.\n');
    return;
  }
  writer.add('\nResource Limits\n').line(0, ` ${limitTitles}`).line(0, ` ${limitRules}`);
  for (const range of limits) writeLimits(writer, range, ' ');
}

function writeScopes(writer: DescriptionWriter, { spec }: ResourceQuota, level: number, indent: string): void {
  const scopes = (spec?.scopes ?? []).toSorted();
  if (scopes.length === 0) return;
  writer.line(level, `Scopes:\t${scopes.join(', ')}`);
  for (const scope of scopes) if (scopeHelp[scope] !== undefined) writer.line(level, `${indent}* ${scopeHelp[scope]}`);
}

/** Adds a line with usage and limit for each resource. The status is empty until the quota controller has run. */
function writeUsage(
  writer: DescriptionWriter,
  { status }: ResourceQuota,
  level: number,
  formatUsed: typeof inUnitsOf,
): void {
  for (const [name, hard] of Object.entries(status?.hard ?? {}).toSorted(([a], [b]) => (a < b ? -1 : 1)))
    writer.line(level, `${name}\t${formatUsed(status?.used?.[name] ?? '0', hard)}\t${hard}`);
}

function inUnitsOf(used: string, hard: string): string {
  return formatQuantity({ ...parseQuantity(used), format: parseQuantity(hard).format });
}

function writeLimits(writer: DescriptionWriter, { spec }: LimitRange, indent: string): void {
  const cell = (item: LimitRangeItem, column: (typeof limitColumns)[number], name: string): string =>
    String(item[column]?.[name] ?? '-');
  for (const item of spec?.limits ?? []) {
    const names = new Set(limitColumns.flatMap((column) => Object.keys(item[column] ?? {})));
    for (const name of [...names].toSorted()) {
      const cells = limitColumns.map((column) => cell(item, column, name));
      writer.line(0, `${indent}${[item.type, name, ...cells].join('\t')}`);
    }
  }
}
