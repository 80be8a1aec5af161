import type { EndpointSlice, Namespace, Pod, Service } from '@wherry/api';
import { normalizeIp, ipToLabel } from './addresses.ts';
import { HostNames } from './host-names.ts';

export interface PortView {
  readonly name: string;
  /** Protocol in lower case, as in DNS names, for example `tcp`. */
  readonly protocol: string;
  readonly port: number;
}

export type ServiceView =
  | { readonly kind: 'clusterIp'; readonly ips: readonly string[]; readonly ports: readonly PortView[] }
  | { readonly kind: 'headless' }
  | { readonly kind: 'external'; readonly target: string };

/** A ready endpoint. */
export interface EndpointView {
  readonly ip: string;
  /** The DNS label for the endpoint below the name of its Service: its hostname, or its IP with dashes. */
  readonly label: string;
  readonly ports: readonly PortView[];
}

export interface EndpointSet {
  readonly v4: readonly EndpointView[];
  readonly v6: readonly EndpointView[];
  readonly byLabel: ReadonlyMap<string, readonly EndpointView[]>;
}

/**
 * The objects of the cluster from which questions are answered. The time of a lookup does not depend on the size of the
 * cluster.
 */
export interface ClusterSnapshot {
  /** Whether the informers have listed all objects. Before that, a missing object may still exist. */
  readonly synced: boolean;
  /** Serial number of the zone for SOA records. It increases with each change. */
  readonly serial: number;
  readonly hostNames: Pick<HostNames, 'addressesOf' | 'nameOf'>;
  hasNamespace(namespace: string): boolean;
  service(namespace: string, name: string): ServiceView | undefined;
  endpoints(namespace: string, name: string): EndpointSet;
  /** Returns `name.namespace` of the Service with this cluster IP. */
  serviceOf(ip: string): string | undefined;
  /** Returns the Services that have an endpoint with this IP. */
  endpointsAt(ip: string): Iterable<ServiceEndpoint>;
  /** Whether a pod of the namespace has the address. */
  hasPod(namespace: string, ip: string): boolean;
}

export interface ServiceEndpoint {
  /** `name.namespace` of the Service. */
  readonly service: string;
  /** Undefined for an endpoint without hostname. */
  readonly hostname: string | undefined;
}

const serviceNameLabel = 'kubernetes.io/service-name';
const noEndpoints: EndpointSet = { v4: [], v6: [], byLabel: new Map() };

interface SliceView {
  /** `name.namespace` of the Service. */
  readonly service: string;
  readonly endpoints: readonly EndpointView[];
  readonly hostnames: ReadonlyMap<EndpointView, string>;
}

/**
 * Index of Services, endpoints, namespaces and pods by name and IP. Informers add, update and remove single objects.
 */
export class ClusterIndex implements ClusterSnapshot {
  synced = false;
  serial: number;
  readonly hostNames = new HostNames();
  readonly #namespaces = new Set<string>();
  readonly #services = new Map<string, ServiceView>();
  readonly #slices = new Map<string, SliceView>();
  readonly #slicesOf = new Map<string, Map<string, SliceView>>();
  /** Endpoints of each Service, merged from its slices at the first lookup. */
  readonly #endpointSets = new Map<string, EndpointSet>();
  readonly #byClusterIp = new Map<string, string>();
  readonly #byEndpointIp = new Map<string, Map<string, ServiceEndpoint>>();
  readonly #podIps = new Map<string, readonly string[]>();
  readonly #byPodIp = new Map<string, Map<string, string>>();

  /** @param serial initial serial number. With the current Unix time, it also increases after a restart. */
  constructor(serial: number) {
    this.serial = serial >>> 0;
  }

  hasNamespace(namespace: string): boolean {
    return this.#namespaces.has(namespace);
  }
  service(namespace: string, name: string): ServiceView | undefined {
    return this.#services.get(`${name}.${namespace}`);
  }
  serviceOf(ip: string): string | undefined {
    return this.#byClusterIp.get(ip);
  }
  endpointsAt(ip: string): Iterable<ServiceEndpoint> {
    return this.#byEndpointIp.get(ip)?.values() ?? [];
  }
  hasPod(namespace: string, ip: string): boolean {
    for (const podNamespace of this.#byPodIp.get(ip)?.values() ?? []) if (podNamespace === namespace) return true;
    return false;
  }

  endpoints(namespace: string, name: string): EndpointSet {
    const key = `${name}.${namespace}`;
    const known = this.#endpointSets.get(key);
    if (known !== undefined) return known;
    const slices = this.#slicesOf.get(key);
    if (slices === undefined) return noEndpoints;
    const set = mergeSlices(slices.values());
    this.#endpointSets.set(key, set);
    return set;
  }

  setNamespace(namespace: Namespace): void {
    if (this.#namespaces.has(namespace.metadata.name)) return;
    this.#namespaces.add(namespace.metadata.name);
    this.#incrementSerial();
  }
  removeNamespace(namespace: Namespace): void {
    this.#namespaces.delete(namespace.metadata.name);
    this.#incrementSerial();
  }

  setService(service: Service): void {
    const key = dnsNameOf(service);
    this.#removeServiceByKey(key);
    const view = toServiceView(service);
    if (view !== undefined) this.#services.set(key, view);
    if (view?.kind === 'clusterIp') for (const ip of view.ips) this.#byClusterIp.set(ip, key);
    this.#incrementSerial();
  }
  removeService(service: Service): void {
    this.#removeServiceByKey(dnsNameOf(service));
    this.#incrementSerial();
  }

  setSlice(slice: EndpointSlice): void {
    this.#removeSliceByKey(dnsNameOf(slice));
    const view = toSliceView(slice);
    if (view !== undefined) this.#addSlice(dnsNameOf(slice), view);
    this.#incrementSerial();
  }
  removeSlice(slice: EndpointSlice): void {
    this.#removeSliceByKey(dnsNameOf(slice));
    this.#incrementSerial();
  }

  setPod(pod: Pod): void {
    const key = dnsNameOf(pod);
    this.#removePodByKey(key);
    const ips = (pod.status?.podIPs ?? []).flatMap(({ ip }) => (ip ? [normalizeIp(ip)] : []));
    if (ips.length > 0) this.#podIps.set(key, ips);
    for (const ip of ips) getOrAddMap(this.#byPodIp, ip).set(key, pod.metadata.namespace ?? '');
  }
  removePod(pod: Pod): void {
    this.#removePodByKey(dnsNameOf(pod));
  }

  #incrementSerial(): void {
    this.serial = (this.serial + 1) >>> 0;
  }

  #removeServiceByKey(key: string): void {
    const old = this.#services.get(key);
    this.#services.delete(key);
    if (old?.kind !== 'clusterIp') return;
    // Another Service may already have received the address, if its event arrived first.
    for (const ip of old.ips) if (this.#byClusterIp.get(ip) === key) this.#byClusterIp.delete(ip);
  }

  #addSlice(key: string, view: SliceView): void {
    this.#slices.set(key, view);
    getOrAddMap(this.#slicesOf, view.service).set(key, view);
    this.#endpointSets.delete(view.service);
    for (const endpoint of view.endpoints) {
      const at = { service: view.service, hostname: view.hostnames.get(endpoint) };
      getOrAddMap(this.#byEndpointIp, endpoint.ip).set(key, at);
    }
  }

  #removeSliceByKey(key: string): void {
    const old = this.#slices.get(key);
    if (old === undefined) return;
    this.#slices.delete(key);
    this.#endpointSets.delete(old.service);
    removeFromNestedMap(this.#slicesOf, old.service, key);
    for (const { ip } of old.endpoints) removeFromNestedMap(this.#byEndpointIp, ip, key);
  }

  #removePodByKey(key: string): void {
    for (const ip of this.#podIps.get(key) ?? []) removeFromNestedMap(this.#byPodIp, ip, key);
    this.#podIps.delete(key);
  }
}

function dnsNameOf(object: {
  readonly metadata: { readonly name: string; readonly namespace?: string | undefined };
}): string {
  return `${object.metadata.name}.${object.metadata.namespace ?? ''}`;
}

function toServiceView({ spec }: Service): ServiceView | undefined {
  if (spec?.type === 'ExternalName') {
    const target = (spec.externalName ?? '').replace(/\.$/, '');
    return target === '' ? undefined : { kind: 'external', target };
  }
  if (spec?.clusterIP === 'None') return { kind: 'headless' };
  const ips = (spec?.clusterIPs ?? [spec?.clusterIP ?? '']).filter((ip) => ip !== '').map(normalizeIp);
  return ips.length === 0 ? undefined : { kind: 'clusterIp', ips, ports: toPortViews(spec?.ports) };
}

interface PortSpec {
  readonly name?: string | undefined;
  readonly protocol?: string | undefined;
  readonly port?: number | undefined;
}

function toPortViews(ports: readonly PortSpec[] | undefined): PortView[] {
  return (ports ?? []).flatMap(({ name, protocol, port }) =>
    port === undefined ? [] : [{ name: name ?? '', protocol: (protocol ?? 'TCP').toLowerCase(), port }],
  );
}

function toSliceView(slice: EndpointSlice): SliceView | undefined {
  const name = slice.metadata.labels?.[serviceNameLabel];
  if (name === undefined || name === '' || slice.addressType === 'FQDN') return undefined;
  const ports = toPortViews(slice.ports);
  const hostnames = new Map<EndpointView, string>();
  // A missing condition means ready. With publishNotReadyAddresses the controller marks all endpoints as ready.
  const endpoints = (slice.endpoints ?? [])
    .filter(({ conditions }) => conditions?.ready !== false)
    .flatMap(({ addresses, hostname }) =>
      addresses.map((address): EndpointView => {
        const ip = normalizeIp(address);
        const view = { ip, label: hostname?.toLowerCase() || ipToLabel(ip), ports };
        if (hostname) hostnames.set(view, hostname);
        return view;
      }),
    );
  return { service: `${name}.${slice.metadata.namespace ?? ''}`, endpoints, hostnames };
}

/**
 * Merges the endpoints from all EndpointSlices of a Service. An endpoint that is in several slices gets the ports of
 * all of them.
 */
function mergeSlices(slices: Iterable<SliceView>): EndpointSet {
  const merged = new Map<string, EndpointView>();
  for (const { endpoints } of slices) {
    for (const endpoint of endpoints) {
      const key = `${endpoint.label} ${endpoint.ip}`;
      const other = merged.get(key);
      merged.set(key, other === undefined ? endpoint : { ...other, ports: mergePorts(other.ports, endpoint.ports) });
    }
  }
  const all = [...merged.values()];
  const { v4 = [], v6 = [] } = Object.groupBy(all, ({ ip }) => (ip.includes(':') ? 'v6' : 'v4'));
  return { v4, v6, byLabel: Map.groupBy(all, ({ label }) => label) };
}

function mergePorts(some: readonly PortView[], more: readonly PortView[]): readonly PortView[] {
  if (some === more) return some;
  return [...new Map([...some, ...more].map((port) => [`${port.name} ${port.protocol} ${port.port}`, port])).values()];
}

function getOrAddMap<V>(outer: Map<string, Map<string, V>>, key: string): Map<string, V> {
  let found = outer.get(key);
  if (found === undefined) {
    found = new Map();
    outer.set(key, found);
  }
  return found;
}

function removeFromNestedMap<V>(outer: Map<string, Map<string, V>>, key: string, innerKey: string): void {
  const found = outer.get(key);
  found?.delete(innerKey);
  if (found?.size === 0) outer.delete(key);
}
