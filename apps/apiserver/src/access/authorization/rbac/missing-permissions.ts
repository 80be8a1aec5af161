import type { PolicyRule } from '@wherry/api';
import {
  holdsGroup,
  holdsName,
  holdsPath,
  holdsResource,
  holdsVerb,
  ruleSetsOf,
  type RuleSets,
} from '@wherry/api/rbac';
import { checkCpuTime, limitCpuTime } from '@wherry/cel/cpu-limit';

/** Maximum number of missing permissions in a message. A rule with four long lists has billions of permissions. */
const maxMissing = 1_000;

/**
 * Returns the first permissions in `wanted` that no rule in `held` contains. Each returned rule has one verb and one
 * resource or path.
 * @throws {CpuLimitError} if both have very many rules
 */
export function missingPermissions(held: readonly PolicyRule[], wanted: readonly PolicyRule[]): PolicyRule[] {
  const owned = held.map(ruleSetsOf);
  const missing: PolicyRule[] = [];
  limitCpuTime('comparing the rules with the permissions of the user', () => {
    for (const { apiGroups = [], resources = [], verbs, resourceNames = [], nonResourceURLs = [] } of wanted) {
      checkCpuTime();
      const names = resourceNames.length === 0 ? [undefined] : resourceNames;
      const ofResources = [
        { values: apiGroups, isIn: holdsGroup },
        { values: resources, isIn: holdsResource },
        { values: verbs, isIn: holdsVerb },
        { values: names, isIn: holdsName },
      ];
      for (const [group, resource, verb, name] of uncovered(owned, ofResources).take(maxMissing - missing.length))
        missing.push({
          verbs: [verb!],
          apiGroups: [group!],
          resources: [resource!],
          ...(name === undefined ? {} : { resourceNames: [name] }),
        });
      const ofPaths = [
        { values: nonResourceURLs, isIn: holdsPath },
        { values: verbs, isIn: holdsVerb },
        { values: [undefined], isIn: holdsName },
      ];
      for (const [url, verb] of uncovered(owned, ofPaths).take(maxMissing - missing.length))
        missing.push({ verbs: [verb!], nonResourceURLs: [url!] });
    }
  });
  return missing;
}

/** One list of a rule, and the test whether another rule contains one of its values. */
interface Dimension {
  readonly values: readonly (string | undefined)[];
  isIn(owned: RuleSets, value: string | undefined): boolean;
}

type Combination = readonly (string | undefined)[];

/**
 * Returns the combinations of one value from each list that no rule contains. Values that the same rules contain behave
 * alike, so the remaining lists are searched only once for them if nothing is missing there.
 */
function uncovered(rules: readonly RuleSets[], dimensions: readonly Dimension[]): Generator<Combination> {
  const complete = new Set<string>();
  const isEmpty = dimensions.some(({ values }) => values.length === 0);
  function* search(candidates: readonly number[], chosen: Combination): Generator<Combination> {
    const dimension = dimensions[chosen.length];
    if (dimension === undefined && candidates.length === 0) yield chosen;
    if (dimension === undefined || isEmpty) return;
    const key = `${chosen.length} ${candidates.join()}`;
    if (complete.has(key)) return;
    let isComplete = true;
    for (const value of dimension.values) {
      checkCpuTime();
      for (const found of search(
        candidates.filter((index) => dimension.isIn(rules[index]!, value)),
        [...chosen, value],
      )) {
        isComplete = false;
        yield found;
      }
    }
    if (isComplete) complete.add(key);
  }
  return search([...rules.keys()], []);
}

/** Merges rules that differ only in their verbs, as upstream does for error messages. */
export function mergeVerbs(rules: readonly PolicyRule[]): PolicyRule[] {
  const whole: PolicyRule[] = [];
  const simple = new Map<string, PolicyRule>();
  for (const rule of rules) {
    const key = simpleKey(rule);
    const known = key === undefined ? undefined : simple.get(key);
    if (key === undefined) whole.push(rule);
    else if (known === undefined) simple.set(key, { ...rule, verbs: [...rule.verbs] });
    else for (const verb of rule.verbs) if (!known.verbs.includes(verb)) known.verbs.push(verb);
  }
  return [...whole, ...simple.values()];
}

function simpleKey({ apiGroups, resources, resourceNames = [], nonResourceURLs = [] }: PolicyRule): string | undefined {
  if (resourceNames.length > 1 || nonResourceURLs.length > 0) return undefined;
  if (apiGroups?.length !== 1 || resources?.length !== 1) return undefined;
  return JSON.stringify([apiGroups[0], resources[0], resourceNames[0]]);
}
