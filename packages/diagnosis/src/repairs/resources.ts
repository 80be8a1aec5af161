import type { Container, LimitRange, PodSpec } from '@wherry/api';
import { quantityMilliValue, quantityValue, type KubeObject } from '@wherry/apimachinery';
import type { ClusterView } from '../cluster-view.ts';
import { jsonPatchCommand, note } from './commands.ts';
import { allContainers, editPodsCommands, podSpecOrEmpty, setPodsCommands } from './pod-templates.ts';
import { Allowance, formatAmount, parseKey, type Field } from './quotas.ts';

const mebibyte = 2 ** 20;
/** A missing amount is `usual` if there is room. With less than `least`, few programs would start. */
const choices = [
  { resource: 'cpu', usual: 100, least: 1, step: 1 },
  { resource: 'memory', usual: 128 * mebibyte, least: 16 * mebibyte, step: mebibyte },
] as const;
/** Limits come first, because a limit is also the default of the request. */
const fields = ['limits', 'requests'] as const;

/** Formats the commands that add the missing requests and limits that the quotas require, and that of `key`. */
export function addResourcesCommands(
  view: ClusterView,
  workload: KubeObject,
  { quota, key }: { readonly quota?: string | undefined; readonly key?: string },
): string {
  const allowance = new Allowance(view, workload, quota);
  const keys = [...allowance.quotas.flatMap(({ spec }) => Object.keys(spec?.hard ?? {})), ...(key ? [key] : [])];
  const required = new Set(keys.map((one) => parseKey(one).join('.')));
  const spec = structuredClone(podSpecOrEmpty(workload));
  for (const choice of choices) {
    const { resource } = choice;
    const lacking = (field: Field): Container[] =>
      allContainers(spec).filter((one) => allowance.amountOf(one, field, resource) === undefined);
    const plans = fields
      .filter((field) => required.has(`${field}.${resource}`))
      .map((field) => {
        const room = allowance.roomPerPod(field, resource) - allowance.usage(spec, `${field}.${resource}`);
        return { field, room, containers: lacking(field) };
      });
    for (const plan of plans) shareRoom(allowance, spec, choice, plan);
  }
  return changeCommands(allowance, workload, spec) ?? editPodsCommands(workload, 'set the missing requests and limits');
}

/** Formats the commands that double the memory limit of a container, or raise it as far as the limit ranges allow. */
export function raiseMemoryCommands(view: ClusterView, workload: KubeObject, name: string): string {
  const allowance = new Allowance(view, workload);
  const spec = structuredClone(podSpecOrEmpty(workload));
  const container = allContainers(spec).find((one) => one.name === name);
  const limit = container && allowance.amountOf(container, 'limits', 'memory');
  const edit = editPodsCommands(workload, 'raise the memory limit');
  if (container === undefined || limit === undefined) return edit;
  keepDefaultRequest(allowance, container, 'memory', 2 * limit);
  const raised = Math.min(2 * limit, allowance.maxLimit(spec, container, 'memory'));
  setAmount(container, 'limits', 'memory', raised > limit ? raised : 2 * limit);
  const change = changeCommands(allowance, workload, spec) ?? edit;
  if (raised > limit) return change;
  const needed = { Container: 2 * limit, Pod: allowance.usage(spec, 'limits.memory') };
  const ranges = view
    .list('LimitRange', workload.metadata.namespace)
    .flatMap((range) => raiseRangeCommands(range, needed));
  return [note('A LimitRange forbids a higher limit. If the namespace may use more memory:'), ...ranges, change].join(
    '\n',
  );
}

/** Formats the commands that give each container the nearest amounts that the limit ranges allow. */
export function fitRangesCommands(view: ClusterView, workload: KubeObject): string {
  const allowance = new Allowance(view, workload);
  const spec = structuredClone(podSpecOrEmpty(workload));
  for (const resource of ['cpu', 'memory', 'ephemeral-storage']) {
    const { min, max, ratio } = allowance.rangeOf(resource);
    const clamp = (amount: number): number => Math.min(Math.max(amount, min), max);
    for (const container of allContainers(spec)) {
      const request = allowance.amountOf(container, 'requests', resource);
      if (request === undefined) continue;
      const limit = allowance.amountOf(container, 'limits', resource);
      const newLimit = clamp(Math.max(limit ?? 0, request));
      if (limit === undefined ? ratio < Infinity : newLimit !== limit)
        setAmount(container, 'limits', resource, newLimit);
      const newRequest = clamp(Math.max(request, Math.ceil(newLimit / ratio)));
      if (newRequest !== allowance.amountOf(container, 'requests', resource))
        setAmount(container, 'requests', resource, newRequest);
    }
  }
  return changeCommands(allowance, workload, spec) ?? editPodsCommands(workload, 'change the resources in the message');
}

/**
 * Lets a limit range admit a doubled memory limit.
 * @param needed the new limits in bytes, by the type of the range's item
 */
function raiseRangeCommands(range: LimitRange, needed: Readonly<Record<string, number>>): string[] {
  const operations = [];
  for (const [index, { type, max, maxLimitRequestRatio }] of (range.spec?.limits ?? []).entries()) {
    const path = `/spec/limits/${index}`;
    const amount = needed[type] ?? 0;
    if (max?.['memory'] && quantityValue(max['memory']) < amount)
      operations.push({ op: 'replace', path: `${path}/max/memory`, value: formatAmount('memory', amount) });
    const ratio = maxLimitRequestRatio?.['memory'];
    if (ratio)
      operations.push({
        op: 'replace',
        path: `${path}/maxLimitRequestRatio/memory`,
        value: `${2 * quantityMilliValue(ratio)}m`,
      });
  }
  return operations.length === 0 ? [] : [jsonPatchCommand(range, ...operations)];
}

/** Divides the room among containers. No limit is below its request, so those with high requests come first. */
function shareRoom(
  allowance: Allowance,
  spec: PodSpec,
  { resource, usual, least, step }: (typeof choices)[number],
  { field, room, containers }: { field: Field; room: number; containers: readonly Container[] },
): void {
  const requestOf = (container: Container): number => allowance.amountOf(container, 'requests', resource) ?? 0;
  let left = room;
  for (const [index, container] of containers.toSorted((a, b) => requestOf(b) - requestOf(a)).entries()) {
    const share = Math.floor(left / (containers.length - index) / step) * step;
    // If the share is too small to be useful, the repair raises the quota instead.
    const isTooSmall = share < Math.min(least, requestOf(container) || least);
    const wanted = isTooSmall ? usual : Math.min(share, usual);
    const amount =
      field === 'limits'
        ? Math.max(requestOf(container), Math.min(wanted, allowance.maxLimit(spec, container, resource)), step)
        : Math.min(wanted, allowance.amountOf(container, 'limits', resource) ?? wanted);
    if (field === 'limits') keepDefaultRequest(allowance, container, resource, amount);
    setAmount(container, field, resource, amount);
    left -= amount;
  }
}

/** A container's own limit would replace the request that it gets from a limit range. */
function keepDefaultRequest(allowance: Allowance, container: Container, resource: string, limit: number): void {
  const request = allowance.amountOf(container, 'requests', resource);
  const hasOwn = fields.some((field) => container.resources?.[field]?.[resource] !== undefined);
  if (!hasOwn && request !== undefined && request !== limit) setAmount(container, 'requests', resource, request);
}

/** Formats the commands that give a workload the resources of `spec`, unless it has them. */
function changeCommands(allowance: Allowance, workload: KubeObject, spec: PodSpec): string | undefined {
  const before = allContainers(podSpecOrEmpty(workload));
  const changes = allContainers(spec).flatMap(({ name, resources }, index) => {
    const flags = fields.flatMap((field) => {
      const old = before[index]?.resources?.[field];
      const changed = Object.entries(resources?.[field] ?? {}).filter(([resource, text]) => old?.[resource] !== text);
      return changed.length === 0 ? [] : [`--${field}=${changed.map((pair) => pair.join('=')).join(',')}`];
    });
    return flags.length === 0 ? [] : [['-c', name, ...flags]];
  });
  if (changes.length === 0) return undefined;
  const raise = allowance.raiseCommands(spec, true);
  return [
    ...(raise.length > 0 ? [note('The pods do not fit into the quota, so raise it first:')] : []),
    ...raise,
    setPodsCommands(workload, 'resources', ...changes),
  ].join('\n');
}

function setAmount(container: Container, field: Field, resource: string, amount: number): void {
  const { resources } = container;
  container.resources = {
    ...resources,
    [field]: { ...resources?.[field], [resource]: formatAmount(resource, amount) },
  };
}
