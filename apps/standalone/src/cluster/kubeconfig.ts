import type { ClientConfig, KubeconfigFile } from '@wherry/client';
import { stringify } from 'yaml';

/** The user of a kubeconfig. */
export interface KubeconfigUser {
  /** Any user name. A service account has the name `system:serviceaccount:NAMESPACE:NAME`. */
  readonly user: string;
  /** The groups of the user. By default, a service account has its usual groups, and other users have none. */
  readonly groups?: readonly string[] | undefined;
  /** The namespace of the context. By default, a service account has its own. */
  readonly namespace?: string | undefined;
}

const name = 'standalone';

/** Returns the kubeconfig of a user as YAML. `clientConfig` creates the user's credentials. */
export async function createUserKubeconfig(
  { user, groups, namespace }: KubeconfigUser,
  clientConfig: (user: string, groups: readonly string[]) => Promise<ClientConfig>,
): Promise<string> {
  const home = /^system:serviceaccount:([^:]+):[^:]+$/.exec(user)?.[1];
  const usualGroups = home === undefined ? [] : ['system:serviceaccounts', `system:serviceaccounts:${home}`];
  return stringify(kubeconfigOf(await clientConfig(user, groups ?? usualGroups), namespace ?? home));
}

/** Converts a client configuration to a kubeconfig. */
export function kubeconfigOf(config: ClientConfig, namespace?: string): KubeconfigFile {
  const { servers, ca, token, cert, key } = config;
  return {
    apiVersion: 'v1',
    kind: 'Config',
    clusters: [{ name, cluster: { server: servers[0], ...(ca && { 'certificate-authority-data': base64(ca) }) } }],
    users: [
      {
        name,
        user: {
          ...(token && { token }),
          ...(cert && { 'client-certificate-data': base64(cert) }),
          ...(key && { 'client-key-data': base64(key) }),
        },
      },
    ],
    contexts: [{ name, context: { cluster: name, user: name, ...(namespace && { namespace }) } }],
    'current-context': name,
  };
}

function base64(text: string): string {
  return Buffer.from(text).toString('base64');
}
