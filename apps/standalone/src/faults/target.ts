import type { FaultRequest } from '@wherry/apiserver';
import { componentUsers } from '../credentials.ts';
import { faultVerbs, type Fault, type FaultVerb } from './fault.ts';

/** Selects the requests to which a fault applies. A request must match all given fields. */
export interface FaultTarget {
  /** Verbs of the requests. Default: all verbs that the fault supports. */
  readonly verb?: FaultVerb | readonly FaultVerb[] | undefined;
  /** Kind of the requested objects, for example `Deployment`. */
  readonly kind?: string | undefined;
  readonly namespace?: string | undefined;
  readonly name?: string | undefined;
  /**
   * Subresource of the requests, for example `status`. An empty string selects only requests without a subresource.
   * Default: all requests.
   */
  readonly subresource?: string | undefined;
  /**
   * User name, service account (`namespace/name`) or program in the User-Agent. Default: all clients except the
   * cluster's own components and the test itself, that is, `cluster.client` and `waitFor`.
   */
  readonly client?: string | undefined;
  /** Number of matching requests or watch events that pass before the fault begins. */
  readonly skip?: number | undefined;
  /** Number of requests or watch events after which the fault ends. */
  readonly times?: number | undefined;
}

const fields: ReadonlySet<string> = new Set<keyof FaultTarget>([
  'verb',
  'kind',
  'namespace',
  'name',
  'subresource',
  'client',
  'skip',
  'times',
]);

/** Validates a target. @throws {Error} if no request can match it */
export function validateFaultTarget(
  target: FaultTarget,
  faults: readonly Fault[],
  serves: (kind: string) => boolean,
): void {
  const unknown = Object.keys(target).find((field) => !fields.has(field));
  if (unknown !== undefined) throw new Error(`unknown field ${JSON.stringify(unknown)}: use ${[...fields].join(', ')}`);
  for (const field of ['kind', 'namespace', 'name', 'client'] as const) {
    if (target[field] === '') throw new Error(`${field} must not be empty`);
  }
  const { kind, skip = 0, times } = target;
  if (kind !== undefined && !serves(kind)) {
    throw new Error(
      `no kind ${JSON.stringify(kind)} is served: write the kind as in a manifest, and create its CustomResourceDefinition first`,
    );
  }
  if (!Number.isInteger(skip) || skip < 0) throw new Error(`skip must be a whole number from 0, not ${skip}`);
  if (times !== undefined && !(Number.isInteger(times) && times > 0)) {
    throw new Error(`times must be a whole number above 0, not ${times}`);
  }
  if (target.verb === undefined) return;
  for (const verb of [target.verb].flat()) {
    if (!faultVerbs.includes(verb))
      throw new Error(`unknown verb ${JSON.stringify(verb)}: use ${faultVerbs.join(', ')}`);
    for (const fault of faults) {
      if (fault.verbs.includes(verb)) continue;
      throw new Error(`${fault.name}() cannot happen to ${verb}, only to ${fault.verbs.join(', ')}`);
    }
  }
}

/** Whether a request matches all fields of the target except `client`. */
export function matchesRequest(target: FaultTarget, request: FaultRequest): boolean {
  const { info, kind } = request;
  // A watch on several objects also matches. Its events are checked one by one.
  const matchesWatch = (requested: string): boolean => info.verb === 'watch' && requested === '';
  return (
    (target.verb === undefined || [target.verb].flat().some((verb) => verb === info.verb)) &&
    (target.kind === undefined || target.kind === kind) &&
    (target.namespace === undefined || target.namespace === info.namespace || matchesWatch(info.namespace)) &&
    (target.name === undefined || target.name === info.name || matchesWatch(info.name)) &&
    (target.subresource === undefined || target.subresource === info.subresource)
  );
}

/** Whether the object of a watch event matches the name and namespace of the target. */
export function matchesObject({ name, namespace }: FaultTarget, key: string): boolean {
  const slash = key.indexOf('/');
  if (name !== undefined && key.slice(slash + 1) !== name) return false;
  return namespace === undefined || slash < 0 || key.slice(0, slash) === namespace;
}

/** Whether `client`, as in FaultTarget, sent a request. If it is undefined, all clients but the cluster's own match. */
export function matchesClient(client: string | undefined, { user, userAgent }: FaultRequest): boolean {
  const component = Object.entries(componentUsers).find(
    ([name, componentUser]) => componentUser.user === user && name === userAgent,
  )?.[0];
  if (client === undefined) return component === undefined;
  // The test itself is the administrator. It matches only the name `admin`, not its user name.
  if (component === 'admin') return client === component;
  const account = /^system:serviceaccount:([^:]+):([^:]+)$/.exec(user);
  return (
    client === user ||
    client === userAgent ||
    client === programOfUserAgent(userAgent) ||
    (account !== null && client === `${account[1]}/${account[2]}`)
  );
}

/** Program name from a User-Agent such as `kubectl/v1.36.0 (linux/amd64)`. */
export function programOfUserAgent(userAgent: string): string {
  return userAgent.split(/[/ ]/, 1)[0] ?? '';
}
