import { request } from '../client/request.ts';
import { isAllowed } from '../client/access.ts';
import { hasLogin } from '../client/session.ts';

export interface UserNamespace {
  /** The namespace of the user's context, or of the service account that has logged in. */
  readonly name: string;
  /** Whether the user may not list the pods of all namespaces. */
  readonly isLimited: boolean;
}

let current: UserNamespace = { name: 'default', isLimited: false };

export function userNamespace(): UserNamespace {
  return current;
}

/** Finds the user's namespace. Call it once, before the first view is shown. */
export async function loadUserNamespace(): Promise<void> {
  const name = decodeURIComponent(document.documentElement.dataset['namespace'] ?? 'default');
  try {
    const isLimited = !(await isAllowed({ verb: 'list', group: '', resource: 'pods' }));
    const ofAccount = isLimited && (hasLogin() || name === 'default') ? await namespaceOfAccount() : undefined;
    current = { name: ofAccount ?? name, isLimited };
  } catch {
    // The views report why the cluster cannot be read.
    current = { name, isLimited: false };
  }
}

async function namespaceOfAccount(): Promise<string | undefined> {
  const { status } = await request<{ status?: { userInfo?: { username?: string } } }>(
    'POST',
    '/apis/authentication.k8s.io/v1/selfsubjectreviews',
    { body: { apiVersion: 'authentication.k8s.io/v1', kind: 'SelfSubjectReview' } },
  );
  return /^system:serviceaccount:([^:]+):/.exec(status?.userInfo?.username ?? '')?.[1];
}
