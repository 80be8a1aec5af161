import type { PersistentVolume, Pod, PodCertificateRequest, Role, RoleBinding, VolumeAttachment } from '@wherry/api';
import type { KubeObject } from '@wherry/apimachinery';
import { maxKeptFactor, type CacheObserver } from '../../cache/watch-cache.ts';
import type { Served } from '../../registry/served.ts';
import type { User } from '../../request/context.ts';
import type { Authorizer } from './authorizer.ts';
import { AuthorizerChain, alwaysAllow, alwaysDeny, type AuthorizerLink, type BuiltInMode } from './authorizer-chain.ts';
import { nodeRules } from './default-roles/node-rules.ts';
import { NodeAuthorizer } from './node/node-authorizer.ts';
import { NodeGraph } from './node/node-graph.ts';
import { RbacAuthorizer } from './rbac/rbac-authorizer.ts';

export type AuthorizationMode = BuiltInMode | 'Webhook';
export const authorizationModes: readonly AuthorizationMode[] = [
  'AlwaysAllow',
  'AlwaysDeny',
  'Node',
  'RBAC',
  'Webhook',
];

export interface Authorization {
  readonly authorizer: AuthorizerChain;
  /**
   * The RBAC authorizer. It exists in all authorization modes, because the checks against privilege escalation need it.
   */
  readonly rbac: RbacAuthorizer;
}

/** Creates the chain of authorizers. The built-in ones are updated with every change in the watch caches. */
export function createAuthorization(
  links: readonly AuthorizerLink[],
  served: ReadonlyMap<string, Served>,
  isRemoved: (user: User) => boolean,
): Authorization {
  const rbac = new RbacAuthorizer();
  feedRbac(rbac, served);
  let node: NodeAuthorizer | undefined;
  const builtIn = (mode: BuiltInMode): Authorizer => {
    switch (mode) {
      case 'Node':
        return (node ??= nodeAuthorizer(served));
      case 'RBAC':
        return rbac;
      case 'AlwaysAllow':
        return alwaysAllow;
      case 'AlwaysDeny':
        return alwaysDeny;
    }
  };
  return { authorizer: new AuthorizerChain(links, builtIn, isRemoved), rbac };
}

function nodeAuthorizer(served: ReadonlyMap<string, Served>): NodeAuthorizer {
  const graph = new NodeGraph();
  follow<Pod>(
    served,
    '/v1/pods',
    () => graph.clearPods(),
    (key, pod) => graph.setPod(key, pod),
    () => graph.podBytes,
  );
  follow<PersistentVolume>(
    served,
    '/v1/persistentvolumes',
    () => graph.clearVolumes(),
    (key, volume) => graph.setVolume(key, volume),
  );
  follow<VolumeAttachment>(
    served,
    'storage.k8s.io/v1/volumeattachments',
    () => graph.clearAttachments(),
    (key, attachment) => graph.setAttachment(key, attachment),
  );
  follow<PodCertificateRequest>(
    served,
    'certificates.k8s.io/v1/podcertificaterequests',
    () => graph.clearCertificateRequests(),
    (key, request) => graph.setCertificateRequest(key, request),
  );
  return new NodeAuthorizer(graph, nodeRules);
}

function feedRbac(rbac: RbacAuthorizer, served: ReadonlyMap<string, Served>): void {
  const prefix = 'rbac.authorization.k8s.io/v1/';
  // The authorizer keeps the parsed objects, and an index entry for each subject.
  const keptBytes = (entriesBytes: number): number => entriesBytes * maxKeptFactor;
  for (const plural of ['roles', 'clusterroles']) {
    follow<Role>(
      served,
      prefix + plural,
      () => rbac.clearRoles(),
      (key, role) => rbac.setRole(key, role),
      keptBytes,
    );
  }
  for (const plural of ['rolebindings', 'clusterrolebindings']) {
    follow<RoleBinding>(
      served,
      prefix + plural,
      () => rbac.clearBindings(),
      (key, binding) => rbac.setBinding(key, binding),
      keptBytes,
    );
  }
}

function follow<T extends KubeObject>(
  served: ReadonlyMap<string, Served>,
  id: string,
  reset: () => void,
  set: (key: string, object: T | undefined) => void,
  keptBytes?: CacheObserver['keptBytes'],
): void {
  served
    .get(id)
    ?.cache.observe({ reset, keptBytes, changed: (key, entry) => set(key, entry?.object as T | undefined) });
}

/** Parses --authorization-mode. Throws an Error for an unknown or repeated mode. */
export function parseAuthorizationModes(texts: readonly string[]): AuthorizationMode[] {
  const modes = texts.map((text) => {
    const mode = authorizationModes.find((known) => known === text);
    if (mode === undefined) {
      throw new Error(`--authorization-mode: authorization-mode ${JSON.stringify(text)} is not a valid mode`);
    }
    return mode;
  });
  if (modes.length === 0) throw new Error('--authorization-mode: at least one authorization-mode must be passed');
  if (new Set(modes).size < modes.length) {
    throw new Error(
      `--authorization-mode: authorization-mode ${JSON.stringify(texts)} has mode specified more than once`,
    );
  }
  return modes;
}
