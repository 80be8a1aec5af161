import type { FlowControlSubject, FlowSchema, PolicyRulesWithSubjects } from '@wherry/api';
import type { User } from '../../request/context.ts';
import type { RequestInfo } from '../../request/request-info.ts';

/**
 * The flow of a request: the FlowSchema that matches it, and the username or namespace that separates the flows of this
 * FlowSchema.
 */
export interface Flow {
  readonly schema: FlowSchema;
  readonly distinguisher: string;
}

/** Sorts FlowSchemas by precedence and name. The first one that matches a request is used. */
export function sortFlowSchemas(schemas: readonly FlowSchema[]): FlowSchema[] {
  const precedence = ({ spec }: FlowSchema): number => spec.matchingPrecedence ?? 1_000;
  return schemas.toSorted((a, b) => precedence(a) - precedence(b) || (a.metadata.name < b.metadata.name ? -1 : 1));
}

/**
 * Returns the flow of a request, or undefined if no FlowSchema matches. The default FlowSchema `catch-all` matches all
 * requests.
 */
export function classifyRequest(ordered: readonly FlowSchema[], user: User, info: RequestInfo): Flow | undefined {
  const schema = ordered.find(({ spec }) => spec.rules?.some((rule) => matches(rule, user, info)));
  if (schema === undefined) return undefined;
  const method = schema.spec.distinguisherMethod?.type;
  if (method === 'ByUser') return { schema, distinguisher: user.name };
  if (method === 'ByNamespace') return { schema, distinguisher: info.namespace };
  return { schema, distinguisher: '' };
}

function matches(rule: PolicyRulesWithSubjects, user: User, info: RequestInfo): boolean {
  if (!rule.subjects.some((subject) => isSubject(subject, user))) return false;
  if (!info.isResource) {
    return (
      rule.nonResourceRules?.some(
        (one) => has(one.verbs, info.verb) && one.nonResourceURLs.some((url) => covers(url, info.path)),
      ) === true
    );
  }
  const resource = info.subresource === '' ? info.resource : `${info.resource}/${info.subresource}`;
  return (
    rule.resourceRules?.some(
      (one) =>
        has(one.verbs, info.verb) &&
        has(one.apiGroups, info.group) &&
        has(one.resources, resource) &&
        (info.namespace === '' ? one.clusterScope === true : has(one.namespaces ?? [], info.namespace)),
    ) === true
  );
}

function has(list: readonly string[], value: string): boolean {
  return list.includes('*') || list.includes(value);
}

/** Returns true if a path matches a URL of a rule, such as `/healthz`, `/healthz/*` or `*`. */
function covers(url: string, path: string): boolean {
  if (url === '*' || url === path) return true;
  return url.endsWith('*') && path.startsWith(url.slice(0, -1));
}

function isSubject({ kind, user: one, group, serviceAccount }: FlowControlSubject, user: User): boolean {
  if (kind === 'User') return one?.name === '*' || one?.name === user.name;
  if (kind === 'Group') return group?.name === '*' || user.groups.includes(group?.name ?? '');
  if (kind !== 'ServiceAccount' || serviceAccount === undefined) return false;
  const prefix = `system:serviceaccount:${serviceAccount.namespace}:`;
  return serviceAccount.name === '*' ? user.name.startsWith(prefix) : user.name === prefix + serviceAccount.name;
}
