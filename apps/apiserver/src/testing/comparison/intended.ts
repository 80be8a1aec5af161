import { formatChange } from './changes.ts';
import type { Difference } from './replay.ts';

interface IntendedDifference {
  readonly why: string;
  /** Matches the type, the verb, a change, the status codes of upstream and Wherry, and their messages. */
  readonly pattern: RegExp;
}

/** The requests that Wherry accepts or refuses differently from upstream 1.34, on purpose. See docs/stock-clients.md. */
export const intendedDifferences: readonly IntendedDifference[] = [
  {
    why: 'gitRepo volumes are refused, because their hooks would run on the node',
    pattern: /200 422 .*gitRepo volumes are not supported/,
  },
  {
    why: 'fields of features that are off by default are stored and validated; upstream drops them',
    pattern:
      /(clusterTrustBundle|podCertificate|stopSignal|dataSourceRef\.namespace|Lease ).* 200 422 |200 422 .*(clusterTrustBundle|podCertificate|per source)/,
  },
  {
    why: 'an empty object equals an absent one in immutable fields',
    pattern: /(= \{\}| removed).* 422 200 .*(may not change fields|immutable|are mutable)/,
  },
  {
    why: 'a status with another qosClass is accepted, and the class stays',
    pattern: /422 200 .*status\.qosClass/,
  },
  {
    why: 'mistakes that upstream overlooks are refused: see the manual',
    pattern:
      /200 (400|422) .*(flexVolume: Forbidden|validRange\.step|openAPIV3Schema\S*\.items|JSONSchemaProps|generateName)/,
  },
  {
    why: 'a dry run also refuses a node port outside the range',
    pattern: /200 (422|500) .*port is not in the valid range/,
  },
  {
    why: 'metadata that a review or a subresource does not use is not validated as in upstream',
    pattern: /(Review create| scale| resize| ephemeralcontainers| finalize) metadata\./,
  },
  {
    why: 'a template is refused for two mistakes for which upstream refuses only its pods',
    pattern: /200 422 .*template\..*(both matchLabelKeys and labelSelector|static pods do not support)/,
  },
  {
    why: 'both refuse a request, with different status codes',
    pattern: / (500 4\d\d|422 400) /,
  },
  {
    why: 'not validated: adminAccess of an allocation, fieldRef of a type warning',
    pattern: /422 200 .*(status\.allocation\S*adminAccess|expressionWarnings\S*fieldRef)/,
  },
  {
    why: 'rules that changed after 1.34: restart rules and resizes of init containers, pod-level resizes, resources of suspended Jobs',
    pattern:
      /initContainers\[\d+\]\.(restartPolicyRules|resizePolicy)|Pod resize (spec\.resources|spec\.initContainers)|Job update \S*\.resources.* 422 200 /,
  },
  {
    why: 'rules of 1.37: image volumes of templates, the node of a binding, ranges of capacities, user IDs in a status',
    pattern: /200 422 .*(image\.reference: Required|target\.name: Invalid|validRange\.)|422 200 .*user\.linux\.uid/,
  },
  {
    why: 'since 1.37, the resources of a pod have more defaults, and an update that omits them keeps them',
    pattern: /v1 Pod (create|update) spec\.resources/,
  },
  {
    why: 'rules for devices that changed after 1.34: the effect None, counters in slices of their own, 16 tolerations',
    pattern: /resource\.k8s\.io.*(effect = "None"|sharedCounters|at most 16 items)/,
  },
];

export function intendedDifferenceOf({
  scenario,
  changes,
  upstream,
  wherry,
}: Difference): IntendedDifference | undefined {
  const answers = `${upstream.code} ${wherry.code} ${upstream.message ?? ''}${wherry.message ?? ''}`.replaceAll(
    '\n',
    ' ',
  );
  const texts = changes.map((change) => `${scenario.type} ${scenario.verb} ${formatChange(change)} ${answers}`);
  return intendedDifferences.find(({ pattern }) => texts.some((text) => pattern.test(text)));
}
