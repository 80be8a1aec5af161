import { array, CliError, defineCommand, type Invocation, list, UnprefixedError } from '@wherry/command-line';
import { serverResources } from '../../resources/discovery.ts';
import { parseLabelPairs } from '../../resources/labels.ts';
import { findApiResource, UnknownResourceTypeError } from '../../resources/api-resource.ts';
import { builtInResource, createFromFlags, createFlags, requireName } from './create-from-flags.ts';
import { isSpecialVerbResource } from './special-verbs.ts';

/** Flags for the rules of `create role` and `create clusterrole`. */
export const ruleFlags = {
  resource: list('Resource that the rule applies to'),
  'resource-name': array('Resource in the white list that the rule applies to, repeat this flag for multiple items'),
  verb: list('Verb that applies to the resources contained in the rule'),
};

const urlVerbs = ['get', 'post', 'put', 'delete', 'patch', 'head', 'options'];

const flags = {
  ...createFlags,
  ...ruleFlags,
  'aggregation-rule': list('An aggregation label selector for combining ClusterRoles.'),
  'non-resource-url': list('A partial url that user should have access to.'),
};

export const createClusterRole = defineCommand({
  name: 'clusterrole',
  summary: 'Create a cluster role',
  usage: 'NAME --verb=verb --resource=resource.group [--resource-name=resourcename]',
  examples: `# Create a cluster role that allows reading pods
wherry create clusterrole pod-reader --verb=get,list,watch --resource=pods
# Create a cluster role that combines the rules of other cluster roles with a label
wherry create clusterrole monitoring --aggregation-rule="rbac.example.com/aggregate-to-monitoring=true"`,
  flags,
  run: async (invocation) => {
    const name = requireName(invocation);
    const body = await clusterRoleOf(invocation);
    const resource = builtInResource('rbac.authorization.k8s.io', 'ClusterRole', 'clusterroles', false);
    await createFromFlags(invocation, resource, name, body, { failureSubject: '' });
  },
});

type ClusterRoleInvocation = Parameters<NonNullable<typeof createClusterRole.run>>[0];

async function clusterRoleOf(
  invocation: Pick<ClusterRoleInvocation, 'session' | 'err'> & {
    readonly flags: Readonly<
      Record<'verb' | 'resource' | 'resource-name' | 'aggregation-rule' | 'non-resource-url', readonly string[]>
    >;
  },
): Promise<Record<string, unknown>> {
  const { flags: given } = invocation;
  const urls = given['non-resource-url'];
  const verbs = parseVerbs(given.verb);
  if (given['aggregation-rule'].length > 0) {
    if (urls.length + verbs.length + given.resource.length + given['resource-name'].length > 0) {
      throw new CliError(
        'aggregation rule must be specified without nonResourceURLs, verbs, resources or resourceNames',
      );
    }
    const matchLabels = parseLabelPairs(given['aggregation-rule']).set;
    return { aggregationRule: { clusterRoleSelectors: [{ matchLabels }] }, rules: null };
  }
  if (verbs.length === 0) throw new CliError('at least one verb must be specified');
  if (given.resource.length === 0 && urls.length === 0) {
    throw new CliError('one of resource or nonResourceURL must be specified');
  }
  if (given.resource.length > 0) warnAboutVerbs(verbs, invocation.err);
  if (urls.length > 0) {
    for (const verb of verbs) {
      if (verb !== '*' && !urlVerbs.includes(verb)) {
        throw new CliError(`invalid verb: '${verb}' for nonResourceURL`);
      }
    }
    for (const url of urls) {
      if (url === '*') continue;
      if (url === '' || !url.startsWith('/')) throw new CliError('nonResourceURL should start with /');
      if (/\*./.test(url)) throw new CliError("nonResourceURL only supports wildcard matches when '*' is at the end");
    }
  }
  const refs = await readRuleResources(invocation, given.resource, verbs);
  const rules: RoleRule[] = buildRules(verbs, refs, given['resource-name']);
  if (urls.length > 0) rules.push({ nonResourceURLs: [...new Set(urls)], verbs });
  return { rules };
}

export const createRole = defineCommand({
  name: 'role',
  summary: 'Create a role with single rule',
  usage: 'NAME --verb=verb --resource=resource.group/subresource [--resource-name=resourcename]',
  examples: `# Create a role that allows reading pods
wherry create role pod-reader --verb=get,list,watch --resource=pods`,
  flags: { ...createFlags, ...ruleFlags },
  run: async (invocation) => {
    const { flags } = invocation;
    const name = requireName(invocation);
    const verbs = parseVerbs(flags.verb);
    if (verbs.length === 0) throw new CliError('at least one verb must be specified');
    warnAboutVerbs(verbs, invocation.err);
    if (flags.resource.length === 0) throw new CliError('at least one resource must be specified');
    const refs = await readRuleResources(invocation, flags.resource, verbs);
    await createFromFlags(
      invocation,
      builtInResource('rbac.authorization.k8s.io', 'Role', 'roles'),
      name,
      { rules: buildRules(verbs, refs, flags['resource-name']) },
      { failureSubject: '' },
    );
  },
});

export interface RoleRule {
  readonly apiGroups?: readonly string[];
  readonly nonResourceURLs?: readonly string[];
  readonly resourceNames?: readonly string[];
  readonly resources?: readonly string[];
  readonly verbs: readonly string[];
}

const resourceVerbs = 'get list watch create update patch delete deletecollection use bind escalate impersonate proxy'
  .concat(' approve sign attest associate')
  .split(' ');

/** Returns the requested verbs. If `*` is one of them, it replaces all others. */
export function parseVerbs(requested: readonly string[]): readonly string[] {
  return requested.includes('*') ? ['*'] : [...new Set(requested)];
}

/** Unknown verbs cause only a warning, because webhooks and aggregated APIs can define their own. */
export function warnAboutVerbs(verbs: readonly string[], err: (text: string) => void): void {
  for (const verb of verbs) {
    if (verb !== '*' && !resourceVerbs.includes(verb)) err(`Warning: '${verb}' is not a standard resource verb\n`);
  }
}

interface ResourceRef {
  readonly group: string;
  readonly resource: string;
  readonly subresource: string;
}

/** Finds the resources of a rule, such as `pods`, `deployments.apps` or `pods/log`, through API discovery. */
export async function readRuleResources(
  { session }: Pick<Invocation, 'session'>,
  words: readonly string[],
  verbs: readonly string[],
): Promise<readonly ResourceRef[]> {
  const known = await serverResources(session);
  const refs: ResourceRef[] = [];
  for (const arg of words) {
    if (arg === '*') {
      refs.push({ group: '*', resource: '*', subresource: '' });
      continue;
    }
    const [type = '', ...rest] = arg.split('/');
    const [name = '', ...group] = type.split('.');
    if (name === '*') {
      refs.push({ group: group.join('.'), resource: name, subresource: rest.join('/') });
      continue;
    }
    const found = findApiResource(known, type);
    const resource = { group: found?.group ?? group.join('.'), resource: found?.plural ?? name };
    const isSpecial = isSpecialVerbResource(verbs, resource.resource, resource.group);
    if (!found && !isSpecial) throw new UnprefixedError(new UnknownResourceTypeError(type).message);
    refs.push({ ...resource, subresource: rest.join('/') });
  }
  return refs;
}

/** Returns one rule per API group, sorted by group. */
export function buildRules(
  verbs: readonly string[],
  refs: readonly ResourceRef[],
  names: readonly string[],
): RoleRule[] {
  const groups = new Map<string, string[]>();
  for (const { group, resource, subresource } of refs) {
    const resources = groups.get(group) ?? [];
    groups.set(group, [...new Set([...resources, subresource ? `${resource}/${subresource}` : resource])]);
  }
  const sorted = [...groups].toSorted(([a], [b]) => (a < b ? -1 : 1));
  return sorted.map(([group, resources]) => ({
    apiGroups: [group],
    ...(names.length > 0 ? { resourceNames: [...new Set(names)] } : {}),
    resources,
    verbs,
  }));
}
