/** A user, as UserInfo of authentication.k8s.io/v1. */
export interface User {
  name: string;
  uid?: string | undefined;
  groups: readonly string[];
  extra?: Readonly<Record<string, readonly string[]>> | undefined;
}

/** The key in the user's `extra` whose value identifies the credential of a request, as in upstream. */
export const credentialIdKey = 'authentication.kubernetes.io/credential-id';
