import { isDeepStrictEqual } from 'node:util';

/** Runs a stock kubectl as the administrator of the cluster. It must succeed. @returns its output */
export type Kubectl = (args: readonly string[], options?: { input?: string }) => Promise<string>;

export interface Recorded {
  apiVersion: string;
  kind: string;
  metadata: { name: string; namespace?: string; labels?: Record<string, string> };
  [field: string]: unknown;
}

interface Exception {
  objects(object: Recorded): boolean;
  /** The allowed changes, in the form `field.field: before -> after`. */
  changes: RegExp;
  why: string;
}

const addOn = /^(system:)?((cluster|kube)-dns|metrics-server|cloud-controller-manager|wherry-addons)/;

const isOfAddOn = ({ metadata: { namespace, name } }: Recorded): boolean =>
  (namespace ?? 'kube-system') === 'kube-system' && addOn.test(name);

function isOne(...kinds: string[]): Exception['objects'] {
  return ({ kind }) => kinds.includes(kind);
}

/** The allowed changes in an upgrade. Everything else must stay equal. */
const exceptions: readonly Exception[] = [
  {
    objects: () => true,
    changes: /^metadata\.(resourceVersion|managedFields)/,
    why: 'every write changes them, also one that changes nothing else',
  },
  { objects: isOne('Lease'), changes: /^spec/, why: 'leases are renewed every few seconds' },
  {
    objects: isOne('Lease'),
    changes: /^metadata\.annotations(: |\.wherry\.io\/(slot|rival-of): )/,
    why: 'candidates annotate a long Lease',
  },
  { objects: isOne('Node'), changes: /^status/, why: 'kubelets report every few seconds' },
  {
    objects: isOne('Node'),
    changes: /^metadata\.annotations(: undefined -> |\.wherry\.io\/version: )/,
    why: 'kubelets report their version',
  },
  {
    objects: isOne('Event'),
    changes: /^(count|series|lastTimestamp|deprecatedCount|deprecatedLastTimestamp)/,
    why: 'an event that happens again is counted',
  },
  {
    objects: ({ apiVersion }) => apiVersion === 'events.k8s.io/v1',
    changes: /^reporting(Instance|Controller): "" -> undefined/,
    why: 'this API leaves out empty fields, as in upstream',
  },
  // A readiness probe may fail once on a busy machine.
  {
    objects: isOne('Pod'),
    changes: /^status\.conditions\.\d+\.lastTransitionTime/,
    why: 'a pod may miss a probe and be ready again',
  },
  {
    objects: isOne('Deployment', 'PodDisruptionBudget'),
    changes: /^status\.conditions/,
    why: 'their conditions follow their pods, in the order of the last change',
  },
  {
    objects: isOne('Endpoints', 'EndpointSlice'),
    changes: /^metadata\.(generation|annotations\.endpoints\.kubernetes\.io\/last-change-trigger-time)/,
    why: 'pods and apiservers that were not ready for a moment leave and come back',
  },
  {
    objects: ({ metadata }) => metadata.labels?.['kubernetes.io/bootstrapping'] === 'rbac-defaults',
    changes: /: undefined -> /,
    why: 'the apiserver adds to its own roles what this version needs; it takes nothing away',
  },
  {
    objects: ({ kind, metadata }) => kind === 'StorageClass' && metadata.name === 'local-path',
    changes: /^metadata\.annotations\.kubectl\.kubernetes\.io\/last-applied|: undefined -> /,
    why: "this version's manifest is applied, which may say more",
  },
  {
    objects: isOne('Pod'),
    changes: /^status\.\w*ontainerStatuses\.\d+\.user: undefined -> /,
    why: 'the kubelet reports the user of each container, which the released version did not',
  },
  {
    objects: isOne('Pod'),
    changes:
      /^status\.(allocatedResources: undefined -> |conditions\.\d+\.(reason|message): undefined -> .*[sS]andbox)/,
    why: 'the kubelet reports the requests of the whole pod, and why a pod has no sandbox',
  },
  { objects: isOfAddOn, changes: /^(?!metadata\.uid)/, why: 'the add-ons are replaced by those of this version' },
  {
    objects: ({ kind, metadata }) => kind === 'APIService' && metadata.name.endsWith('.metrics.k8s.io'),
    changes: /^status/,
    why: 'the API is not available while its add-on is replaced',
  },
  {
    objects: isOne('PersistentVolumeClaim'),
    changes: /^status\.conditions: undefined -> /,
    why: 'bound claims get the condition Unused',
  },
  {
    objects: isOne('PersistentVolume'),
    changes: /^metadata\.annotations\.local-path\.wherry\.io\/used: undefined -> /,
    why: 'volumes are marked as used, so that no kubelet replaces a missing directory',
  },
  {
    objects: isOne('Node'),
    changes: /^metadata\.annotations\.volumes\.kubernetes\.io\/controller-managed-attach-detach: undefined -> /,
    why: 'the kubelet asks the controller to attach its CSI volumes',
  },
  {
    objects: isOne('ServiceCIDR'),
    changes: /^metadata\.finalizers.*: undefined -> /,
    why: 'a finalizer protects the ranges that Services use',
  },
];

/** Returns all objects of all kinds in the cluster. */
export async function recordAll(kubectl: Kubectl): Promise<Recorded[]> {
  // Kinds that cannot be watched, such as metrics, are computed and not stored.
  const resources = (await kubectl(['api-resources', '--verbs=get,list,watch', '--output=name'])).trim().split('\n');
  const list = await kubectl(['get', resources.join(','), '--all-namespaces', '--output=json']);
  return (JSON.parse(list) as { items: Recorded[] }).items;
}

/** Returns the unexpected changes of an upgrade, one per line. Pure. */
export function changes(before: readonly Recorded[], after: readonly Recorded[]): string[] {
  const found = new Map(after.map((object) => [idOf(object), object]));
  return before.flatMap((object) => {
    const id = idOf(object);
    const now = found.get(id);
    if (now === undefined) return mayBeReplaced(object) ? [] : [`${id} is gone`];
    const allowed = exceptions.filter(({ objects }) => objects(object));
    return differences(object, withoutNewRules(now, object), '')
      .filter((line) => !allowed.some((exception) => exception.changes.test(line)))
      .map((line) => `${id} ${line}`);
  });
}

/** An EndpointSlice is replaced when its Service has no pod for a moment, which must not happen to cluster DNS. */
function mayBeReplaced(object: Recorded): boolean {
  if (!isOfAddOn(object)) return false;
  return object.kind === 'Pod' || (object.kind === 'EndpointSlice' && !object.metadata.name.startsWith('kube-dns'));
}

/**
 * An aggregated ClusterRole (admin, edit, view) also gets the rules of new ClusterRoles. It must keep its other rules.
 */
function withoutNewRules(now: Recorded, before: Recorded): Recorded {
  if (before['aggregationRule'] === undefined) return now;
  const known = before['rules'] as unknown[];
  const rules = (now['rules'] as unknown[]).filter((rule) => known.some((old) => isDeepStrictEqual(old, rule)));
  return { ...now, rules };
}

/** Returns the id of an object, such as `Deployment.apps kept/web`. */
function idOf({ apiVersion, kind, metadata: { namespace, name } }: Recorded): string {
  const [group] = apiVersion.includes('/') ? apiVersion.split('/') : [];
  const type = group === undefined ? kind : `${kind}.${group}`;
  return namespace === undefined ? `${type} ${name}` : `${type} ${namespace}/${name}`;
}

function differences(before: unknown, after: unknown, path: string): string[] {
  if (isDeepStrictEqual(before, after)) return [];
  if (!isTree(before) || !isTree(after)) return [`${path}: ${JSON.stringify(before)} -> ${JSON.stringify(after)}`];
  const keys = new Set([...Object.keys(before), ...Object.keys(after)]);
  return [...keys].flatMap((key) => differences(before[key], after[key], path === '' ? key : `${path}.${key}`));
}

function isTree(value: unknown): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null;
}
