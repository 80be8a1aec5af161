import { randomBytes } from 'node:crypto';
import { type ClusterRoleBinding, clusterRoleBindings, type RoleBinding, roleBindings } from '@wherry/api';
import type { RestClient } from '@wherry/client';
import { bindingOfGroup, userPrefix } from '@wherry/pki/user-binding';
import { caCertHash } from '../bootstrap/ca-cert-hash.ts';

const apiGroup = 'rbac.authorization.k8s.io';
/** The label of all bindings of users. */
const userLabel = 'wherry.io/user';
const expiresAnnotation = 'wherry.io/expires';
const authorityAnnotation = 'wherry.io/authority';

export interface UserRecord {
  readonly name: string;
  readonly group: string;
  readonly role: string;
  /** Without any, the role applies to the whole cluster. */
  readonly namespaces: readonly string[];
  /** The end of the certificate. Hosts renew that of admin.kubeconfig, so it has neither this nor `authority`. */
  readonly expires?: string | undefined;
  /** The hash of the authority that has signed the certificate. */
  readonly authority?: string | undefined;
}

export function newGroupOf(name: string): string {
  return `${userPrefix}${name}:${randomBytes(8).toString('hex')}`;
}

/** Returns the group that the certificate of a user must have, or undefined if there is no such user. */
export async function findGroup(client: RestClient, name: string, signal?: AbortSignal): Promise<string | undefined> {
  const { items } = await client
    .resource(clusterRoleBindings)
    .list({ fieldSelector: `metadata.name=${userPrefix}${name}`, signal });
  return items.map(groupOf)[0];
}

/** Creates the bindings of a user. The ClusterRoleBinding owns the others, so they end with it. */
export async function createUserRecord(client: RestClient, user: UserRecord): Promise<void> {
  const { group, expires, authority } = user;
  const labels = { [userLabel]: '' };
  const annotations = expires && authority ? { [expiresAnnotation]: expires, [authorityAnnotation]: authority } : {};
  // Every authenticated user has this role anyway.
  const everywhere = user.namespaces.length === 0 ? user.role : 'system:basic-user';
  const name = userPrefix + user.name;
  const bindings = client.resource(clusterRoleBindings);
  const { metadata } = await bindings.create({ metadata: { name, labels, annotations }, ...grant(everywhere, group) });
  const ownerReferences = [{ apiVersion: `${apiGroup}/v1`, kind: 'ClusterRoleBinding', name, uid: metadata.uid! }];
  try {
    for (const namespace of user.namespaces)
      await client
        .resource(roleBindings)
        .create({ metadata: { name: group, namespace, labels, ownerReferences }, ...grant(user.role, group) });
  } catch (error) {
    await bindings.delete(name);
    throw error;
  }
}

export async function deleteUserRecord(client: RestClient, name: string): Promise<void> {
  await client.resource(clusterRoleBindings).delete(userPrefix + name);
}

/** Revokes all certificates of a user, and keeps the role. */
export async function replaceGroup(client: RestClient, name: string): Promise<void> {
  const { subjects } = grant('', newGroupOf(name));
  await client.resource(clusterRoleBindings).patch(userPrefix + name, { subjects }, { type: 'merge' });
}

export async function listUsers(client: RestClient): Promise<UserRecord[]> {
  const { items } = await client.resource(clusterRoleBindings).list({ labelSelector: userLabel });
  const { items: namespaced } = await client.resource(roleBindings).list({ labelSelector: userLabel });
  return items.flatMap((binding) => {
    const group = groupOf(binding);
    const { name, annotations } = binding.metadata;
    if (group === undefined) return [];
    const own = namespaced.filter(({ metadata }) => metadata.name === group);
    return {
      name: name.slice(userPrefix.length),
      group,
      role: (own[0] ?? binding).roleRef.name,
      namespaces: own.map(({ metadata }) => metadata.namespace!),
      expires: annotations?.[expiresAnnotation],
      authority: annotations?.[authorityAnnotation],
    };
  });
}

/** Whether the certificate of a user comes from another authority than the one that signs now. */
export function hasOldAuthority({ authority }: UserRecord, caPem: string): boolean {
  return authority !== undefined && authority !== caCertHash(caPem);
}

function groupOf({ metadata, subjects }: ClusterRoleBinding): string | undefined {
  return subjects?.find(({ name }) => bindingOfGroup(name) === metadata.name)?.name;
}

function grant(role: string, group: string): Pick<RoleBinding, 'roleRef' | 'subjects'> {
  return {
    roleRef: { apiGroup, kind: 'ClusterRole', name: role },
    subjects: [{ apiGroup, kind: 'Group', name: group }],
  };
}
