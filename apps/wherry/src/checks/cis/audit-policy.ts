import type { AuditPolicy, AuditRule } from './facts.ts';

/** A request that the audit log must contain. */
export interface AuditedRequest {
  readonly verb: string;
  readonly group: string;
  /** Resource, with its subresource if there is one, such as `pods/exec`. */
  readonly resource: string;
}

/** Requests that matter for the security of a cluster: access to Secrets, changes of workloads, and ways into pods. */
export const securityRelevantRequests: readonly AuditedRequest[] = [
  { verb: 'get', group: '', resource: 'secrets' },
  { verb: 'create', group: '', resource: 'secrets' },
  { verb: 'update', group: '', resource: 'configmaps' },
  { verb: 'create', group: 'authentication.k8s.io', resource: 'tokenreviews' },
  { verb: 'create', group: '', resource: 'pods' },
  { verb: 'patch', group: 'apps', resource: 'deployments' },
  ...['pods/exec', 'pods/portforward', 'pods/proxy', 'services/proxy'].map((resource) => ({
    verb: 'create',
    group: '',
    resource,
  })),
];

/** Resources whose contents must not be in the log. */
const sensitive = ['secrets', 'configmaps', 'tokenreviews'];

/** Returns the problems of a policy for requests of ordinary users. */
export function auditPolicyProblems(policy: AuditPolicy): string[] {
  return securityRelevantRequests.flatMap((request) => {
    const level = policy.rules?.find((rule) => matches(rule, request))?.level ?? 'None';
    const name = `${request.verb} ${request.resource}`;
    if (level === 'None') return [`${name} is not recorded`];
    return sensitive.includes(request.resource) && level !== 'Metadata' ? [`${name} is recorded with its content`] : [];
  });
}

/**
 * Whether a rule matches a request of every user in every namespace. Rules for certain users,
 * namespaces or names never do.
 */
function matches(rule: AuditRule, { verb, group, resource }: AuditedRequest): boolean {
  const { users = [], userGroups = [], namespaces = [], verbs = [], nonResourceURLs = [], resources = [] } = rule;
  if ([users, userGroups, namespaces].some((list) => list.length > 0)) return false;
  if (verbs.length > 0 && !verbs.includes(verb)) return false;
  if (resources.length === 0) return nonResourceURLs.length === 0;
  const [parent = '', subresource] = resource.split('/');
  const patterns = ['*', resource, `${parent}/*`, ...(subresource === undefined ? [] : [`*/${subresource}`])];
  return resources.some(
    (each) =>
      (each.group ?? '') === group &&
      !each.resourceNames?.length &&
      (!each.resources?.length || each.resources.some((name) => patterns.includes(name))),
  );
}
