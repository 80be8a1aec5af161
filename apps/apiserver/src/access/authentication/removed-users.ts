import type { Socket } from 'node:net';
import type { ClusterRoleBinding } from '@wherry/api';
import type { User } from '@wherry/client/authenticators';
import { bindingOfGroup } from '@wherry/pki/user-binding';
import type { FindCachedObject } from './token-authenticator.ts';

const checkIntervalMs = 1_000;
const guarded = new WeakSet<Socket>();

/** Whether `wherry user remove` has revoked the certificate with these groups. */
export function isRemovedUser({ groups }: User, lookUp: FindCachedObject): boolean {
  return groups.some((group) => {
    const name = bindingOfGroup(group);
    if (name === undefined) return false;
    const binding = lookUp('rbac.authorization.k8s.io/v1/clusterrolebindings', name) as ClusterRoleBinding | undefined;
    if (binding === undefined || binding.metadata.deletionTimestamp !== undefined) return true;
    return !binding.subjects?.some((one) => one.name === group);
  });
}

/** Watches and shells are authenticated only at their start, so their connection must end with the user. */
export function closeWhenRemoved(socket: Socket, user: User, lookUp: FindCachedObject): void {
  if (guarded.has(socket) || socket.destroyed || !user.groups.some(bindingOfGroup)) return;
  guarded.add(socket);
  // One more round lets users who remove themselves get the response.
  let wasRemoved = false;
  const timer = setInterval(() => {
    if (wasRemoved) socket.destroy();
    wasRemoved = isRemovedUser(user, lookUp);
  }, checkIntervalMs).unref();
  socket.once('close', () => clearInterval(timer));
}
