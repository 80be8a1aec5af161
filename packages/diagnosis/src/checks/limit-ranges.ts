// A LimitRange changes pods when they are created, so its amounts are in no template.
import type { KubeObject } from '@wherry/apimachinery';
import type { ClusterView } from '../cluster-view.ts';
import type { Explanation } from '../finding.ts';
import { allContainers, podSpecOrEmpty } from '../repairs/pod-templates.ts';
import type { Field } from '../repairs/quotas.ts';
import { fitRangesCommands } from '../repairs/resources.ts';
import { namesOf, sentence, titleOf } from '../wording.ts';

/** Returns a sentence about an amount that a container gets by default, with a space before it, or nothing. */
export function describeDefault(
  view: ClusterView,
  workload: KubeObject,
  field: Field,
  resource: string,
  container?: string,
): string {
  const lacking = allContainers(podSpecOrEmpty(workload)).find(
    ({ name, resources }) => name === (container ?? name) && resources?.[field]?.[resource] === undefined,
  );
  if (lacking === undefined) return '';
  const subject = ` Container ${lacking.name} sets no ${resource} ${field === 'limits' ? 'limit' : 'request'}, so`;
  const limit = lacking.resources?.limits?.[resource];
  if (limit !== undefined) return `${subject} its limit of ${limit} is also its request.`;
  for (const range of view.list('LimitRange', workload.metadata.namespace)) {
    const amount = (range.spec?.limits ?? [])
      .map((item) => item[field === 'limits' ? 'default' : 'defaultRequest']?.[resource])
      .find((one) => one !== undefined);
    if (amount !== undefined) return `${subject} it gets ${amount} from ${titleOf(range)}.`;
  }
  return '';
}

/** Explains the apiserver's refusal of pods, if a LimitRange causes it. The cause continues "... because". */
export function explainLimitRange(
  view: ClusterView,
  workload: KubeObject,
  refusal: string,
): Omit<Explanation, 'evidence'> | undefined {
  const cause = describeLowDefault(view, workload, refusal) ?? describeBound(view, workload, refusal);
  return cause === undefined ? undefined : { reason: 'LimitRange', cause, repair: fitRangesCommands(view, workload) };
}

/** The template has passed the same validation, so the limit was added later. */
function describeLowDefault(view: ClusterView, workload: KubeObject, refusal: string): string | undefined {
  const pattern = /spec\.(containers|initContainers)\[(\d+)\]\.resources\.requests: .{0,60}? equal to (\S+) limit/;
  const [, list, index, resource] = pattern.exec(refusal) ?? [];
  if (resource === undefined) return undefined;
  const container = podSpecOrEmpty(workload)[list as 'containers' | 'initContainers']?.[Number(index)];
  const origin = container && describeDefault(view, workload, 'limits', resource, container.name);
  if (!origin) return undefined;
  return `a default limit is below the ${resource} request of ${container.resources?.requests?.[resource]}.${origin}`;
}

function describeBound(view: ClusterView, workload: KubeObject, refusal: string): string | undefined {
  const [, resource, type] = /([\w./-]{1,320}) (?:usage|max limit to request ratio) per (\w+)/.exec(refusal) ?? [];
  if (resource === undefined) return undefined;
  const ranges = view
    .list('LimitRange', workload.metadata.namespace)
    .filter(({ spec }) =>
      spec?.limits?.some(
        (one) => one.type === type && { ...one.min, ...one.max, ...one.maxLimitRequestRatio }[resource],
      ),
    );
  const subject = ranges.length === 0 ? 'a LimitRange' : `the LimitRange ${namesOf(ranges).join(' or ')}`;
  return `${subject} refuses them: ${sentence(refusal)}${describeDefault(view, workload, 'limits', resource)}`;
}
