import type { CustomResourceDefinition, Deployment } from '@wherry/api';
import {
  type KubeconfigUser,
  type Manifest,
  type ManifestObject,
  webhooksOf,
} from '@wherry/standalone/for-check-operator';

/** The objects that exist before the operator starts, and its identity. */
export interface Installation {
  readonly manifests: readonly Manifest[];
  readonly user: KubeconfigUser;
  readonly hasWebhooks: boolean;
  readonly notes: readonly string[];
}

const workloadKinds = new Set(['Deployment', 'StatefulSet', 'DaemonSet']);
/** The manifests of kubebuilder have objects for these add-ons, which the check does not need. */
const addOnGroups = new Set(['cert-manager.io', 'monitoring.coreos.com']);
const rbacGroup = 'rbac.authorization.k8s.io';

/** Adapts the operator's manifests to a cluster in which the command takes the place of its pods. */
export function planInstallation(all: readonly Manifest[], serviceAccount: string | undefined): Installation {
  const objects = all.map(({ object }) => object);
  const definedGroups = new Set(objects.map((object) => (object as Partial<CustomResourceDefinition>).spec?.group));
  const isLeftOut = ({ kind, apiVersion }: ManifestObject): boolean => {
    const [group = ''] = apiVersion.split('/');
    return workloadKinds.has(kind) || (addOnGroups.has(group) && !definedGroups.has(group));
  };
  const leftOut = objects.filter(isLeftOut).map(({ kind, metadata }) => `${kind} ${metadata?.name}`);
  const namespaces = new Set(objects.flatMap(({ metadata }) => metadata?.namespace || []));
  const { user, bindings = [], note } = chooseIdentity(objects, serviceAccount ?? findAccount(objects));
  const added = [
    ...Array.from(namespaces, (name) => ({ apiVersion: 'v1', kind: 'Namespace', metadata: { name } })),
    ...bindings,
  ];
  return {
    manifests: [
      ...added.map((object) => ({ object, file: undefined })),
      ...all.filter(({ object }) => !isLeftOut(object)),
    ],
    user,
    hasWebhooks: objects.some((object) => webhooksOf(object).length > 0),
    notes: leftOut.length === 0 ? [note] : [note, `These objects are not installed: ${leftOut.join(', ')}.`],
  };
}

/** Returns the account of the operator's pods, or else the only account in the manifests, as `namespace/name`. */
function findAccount(objects: readonly ManifestObject[]): string | undefined {
  const ofPods = new Set<string>();
  const defined = new Set<string>();
  for (const object of objects) {
    const namespace = object.metadata?.namespace ?? 'default';
    if (workloadKinds.has(object.kind)) {
      const name = (object as Partial<Deployment>).spec?.template?.spec?.serviceAccountName ?? 'default';
      if (name) ofPods.add(`${namespace}/${name}`);
    } else if (object.kind === 'ServiceAccount' && object.metadata?.name) {
      defined.add(`${namespace}/${object.metadata.name}`);
    }
  }
  const accounts = Array.from(ofPods.size > 0 ? ofPods : defined);
  if (accounts.length <= 1) return accounts[0];
  throw new Error(
    `the manifests have several service accounts. Choose one with --service-account: ${accounts.join(', ')}`,
  );
}

/** Without a service account, the operator gets all roles of its manifests. Without roles, it is an administrator. */
function chooseIdentity(
  objects: readonly ManifestObject[],
  account: string | undefined,
): { user: KubeconfigUser; bindings?: ManifestObject[]; note: string } {
  if (account !== undefined) {
    if (!/^[^/:]+\/[^/:]+$/.test(account)) {
      throw new Error(`the service account must be NAMESPACE/NAME, not "${account}"`);
    }
    return {
      user: { user: `system:serviceaccount:${account.replace('/', ':')}` },
      note: `The operator runs as the service account ${account}.`,
    };
  }
  const user = 'operator';
  const bindings = objects
    .filter(({ kind }) => kind === 'Role' || kind === 'ClusterRole')
    .map(({ kind, metadata }) => ({
      apiVersion: `${rbacGroup}/v1`,
      kind: `${kind}Binding`,
      metadata: { ...metadata, name: `check-operator:${metadata?.name}` },
      roleRef: { apiGroup: rbacGroup, kind, name: metadata?.name },
      subjects: [{ apiGroup: rbacGroup, kind: 'User', name: user }],
    }));
  if (bindings.length > 0) {
    return { user: { user }, bindings, note: 'The operator runs with all roles of its manifests.' };
  }
  return {
    user: { user, groups: ['system:masters'] },
    note: 'The operator runs as an administrator. Pass its roles and CustomResourceDefinitions with -f.',
  };
}
