import type {
  DaemonSet,
  Deployment,
  EndpointSlice,
  Ingress,
  Job,
  Pod,
  ReplicaSet,
  Service,
  StatefulSet,
} from '@wherry/api';

/** The objects from which the view is drawn. A list is undefined if the user may not read it. */
export interface ApplicationObjects {
  readonly pods?: readonly Pod[] | undefined;
  readonly deployments?: readonly Deployment[] | undefined;
  readonly replicaSets?: readonly ReplicaSet[] | undefined;
  readonly statefulSets?: readonly StatefulSet[] | undefined;
  readonly daemonSets?: readonly DaemonSet[] | undefined;
  readonly jobs?: readonly Job[] | undefined;
  readonly services?: readonly Service[] | undefined;
  readonly slices?: readonly EndpointSlice[] | undefined;
  readonly ingresses?: readonly Ingress[] | undefined;
}

/** An object in the picture. */
export interface Item {
  /** Kind/namespace/name. Wires and requests refer to items by this ID. */
  readonly id: string;
  readonly kind: string;
  readonly namespace: string;
  readonly name: string;
}

export function itemOf(kind: string, { namespace = '', name }: { namespace?: string | undefined; name: string }): Item {
  return { id: `${kind}/${namespace}/${name}`, kind, namespace, name };
}

/** Sorts by name, so that `web-10` comes after `web-9`. */
export function byName(a: Item, b: Item): number {
  return collator.compare(a.name, b.name);
}

const collator = new Intl.Collator('en', { numeric: true });
