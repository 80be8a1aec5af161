import type { ServerSpan } from '@wherry/basics';
import type { RequestContext, User } from '../request/context.ts';
import { maxName, truncate } from '../request/recorded-text.ts';
import type { RequestInfo } from '../request/request-info.ts';

/** Upstream trusts the first two groups. The administrator begins traces too, and the daemons continue those of writes. */
const trustedGroups = new Set(['system:masters', 'system:monitoring', 'system:nodes']);
const trustedUsers = new Set([
  'kubernetes-admin',
  'system:kube-controller-manager',
  'system:kube-scheduler',
  'system:kube-proxy',
  'system:serviceaccount:kube-system:cloud-controller-manager',
]);

/** Whether a user may have its requests sampled, and learn the traces of others' writes. */
export function isTrusted(user: User | undefined): boolean {
  return user !== undefined && (trustedUsers.has(user.name) || user.groups.some((group) => trustedGroups.has(group)));
}

/** The span of one request, with upstream's name and attributes. */
export class RequestSpan {
  readonly #span: ServerSpan;
  readonly #address: string | undefined;
  #info: RequestInfo | undefined;

  constructor(span: ServerSpan, address: string | undefined) {
    this.#address = address;
    this.#span = span;
  }

  /** @param sender the user before impersonation; undefined for invalid credentials */
  authenticated({ sender, info }: { readonly sender: User | undefined; readonly info: RequestInfo }): void {
    this.#info = info;
    this.#span.authenticated(isTrusted(sender));
  }

  end({ method, incoming, auditId }: Pick<RequestContext, 'method' | 'incoming' | 'auditId'>, status: number): void {
    const info = this.#info;
    const verb = short(method);
    this.#span.end(info?.isResource ? short(`${verb} ${routeOf(info)}`) : verb, status, {
      'http.request.method': verb,
      'url.path': short(info?.path ?? ''),
      'user_agent.original': short(incoming.headers['user-agent'] ?? ''),
      'client.address': this.#address,
      'audit-id': auditId,
    });
  }
}

function routeOf({ group, version, namespace, resource, name, subresource }: RequestInfo): string {
  const prefix = group === '' ? '/api' : `/apis/${group}`;
  const segments = [version, namespace && 'namespaces/{:namespace}', resource, name && '{:name}', subresource];
  return [prefix, ...segments.filter((segment) => segment !== '')].join('/');
}

function short(text: string): string {
  return truncate(text, maxName);
}
