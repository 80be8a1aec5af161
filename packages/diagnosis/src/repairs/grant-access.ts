import { kubectl } from './commands.ts';

export interface AccessQuestion {
  readonly user: string;
  /** Groups in addition to those that all users or service accounts have. */
  readonly groups?: readonly string[] | undefined;
  readonly verb: string;
  /** The plural, and a subresource after a slash: `pods/log`. */
  readonly resource: string;
  /** API group of the resource; empty for the core group. */
  readonly group: string;
  /** Undefined for all namespaces, and for resources without namespaces. */
  readonly namespace?: string | undefined;
  readonly name?: string | undefined;
}

/** Reads a request from the apiserver's message that refuses it. */
export function parseForbiddenMessage(line: string): AccessQuestion | undefined {
  const pattern =
    /User "([^"]+)" cannot (\w+) resource "([\w/-]+)" in API group "([\w.-]*)"(?: in the namespace "([^"]+)")?/;
  const [, user, verb = '', resource = '', group = '', namespace] = pattern.exec(line.replaceAll('\\"', '"')) ?? [];
  return user === undefined ? undefined : { user, verb, resource, group, namespace };
}

/** Returns the commands that allow exactly one request. */
export function grantCommands({ user, verb, resource, group, namespace, name }: AccessQuestion): string {
  const [plural, subresource] = resource.split('/');
  const qualified = `${plural}${group && `.${group}`}${subresource ? `/${subresource}` : ''}`;
  const account = serviceAccountOf(user);
  const role = `${account?.name ?? user}-${verb}-${resource}`
    .toLowerCase()
    .replaceAll(/[^a-z0-9]+/g, '-')
    .replace(/^-/, '');
  const kind = namespace === undefined ? 'clusterrole' : 'role';
  const subject = account ? `--serviceaccount=${account.namespace}:${account.name}` : `--user=${user}`;
  const rule = [`--verb=${verb}`, `--resource=${qualified}`, ...(name ? [`--resource-name=${name}`] : [])];
  return [
    kubectl(namespace, 'create', kind, role, ...rule),
    kubectl(namespace, 'create', `${kind}binding`, role, `--${kind}=${role}`, subject),
  ].join('\n');
}

export function serviceAccountOf(user: string): { namespace: string; name: string } | undefined {
  const [, namespace, name] = /^system:serviceaccount:([^:]+):([^:]+)$/.exec(user) ?? [];
  return namespace === undefined || name === undefined ? undefined : { namespace, name };
}
