import type { Service, ServicePort } from '@wherry/api';
import { deepEqual, internalError, invalid, type FieldError, type KubeObject } from '@wherry/apimachinery';
import type { CacheHub } from '../../cache/hub.ts';
import { noSideEffects, type Allocator, type SideEffects } from '../strategy.ts';
import type { ClusterIps } from './cluster-ips.ts';
import { addressesOf, type IpFamily } from './ip-families.ts';
import { addressInRange, isInRange, pickFreeOffset, staticBandSize, type IpRange } from './ip-range.ts';

const rangesKey = 'ranges';
const portsPrefix = 'servicenodeports/';
const allocated = 'provided port is already allocated';
const serviceKind = { group: '', kind: 'Service' };

export interface PortRange {
  readonly first: number;
  readonly last: number;
}

/**
 * Allocates cluster IPs and node ports. The transaction that writes a Service also creates an IPAddress for each new
 * address and a record for each new port, and fails if one of them exists. So two Services cannot get the same address
 * or port, and no allocation is lost if the apiserver is killed.
 */
export class ServiceAllocator implements Allocator {
  readonly #ranges: (family: IpFamily) => readonly IpRange[];
  readonly #addresses: ClusterIps;
  readonly #ports: PortRange;
  readonly #used = new Set<string>();
  readonly #random: () => number;

  /**
   * @param ranges returns the ranges of a family for cluster IPs: that of --service-cluster-ip-range first, then those
   * of the ServiceCIDRs
   */
  constructor(
    hub: CacheHub,
    ranges: (family: IpFamily) => readonly IpRange[],
    addresses: ClusterIps,
    ports: PortRange,
    random: () => number = Math.random,
  ) {
    this.#ranges = ranges;
    this.#addresses = addresses;
    this.#ports = ports;
    this.#random = random;
    hub.listen(rangesKey, (key, value) => {
      if (value === undefined) this.#used.delete(key);
      else this.#used.add(key);
    });
  }

  forCreate(object: KubeObject): SideEffects {
    const service = object as Service;
    const effects = noSideEffects();
    if (needsClusterIp(service)) this.#takeIps(service, [], effects);
    if (canHaveNodePorts(service)) this.#takePorts(service, new Set(), effects);
    if (needsHealthCheckPort(service)) this.#takeHealthCheckPort(service, effects);
    return effects;
  }

  forUpdate(object: KubeObject, old: KubeObject): SideEffects {
    const service = object as Service;
    const before = old as Service;
    const effects = noSideEffects();
    const had = addressesOf(before.spec);
    if (needsClusterIp(service)) this.#takeIps(service, had, effects);
    const kept = addressesOf(service.spec);
    for (const ip of had) if (!kept.includes(ip)) this.#addresses.release(ip, effects);
    const hadPorts = new Set(nodePortsOf(before));
    if (canHaveNodePorts(service)) this.#takePorts(service, hadPorts, effects);
    const has = new Set(nodePortsOf(service));
    for (const port of hadPorts) if (!has.has(port)) release(portsPrefix + port, effects);
    if (needsHealthCheckPort(service) && !needsHealthCheckPort(before)) this.#takeHealthCheckPort(service, effects);
    const healthCheckPort = healthCheckPortOf(before);
    if (healthCheckPort !== undefined && !needsHealthCheckPort(service))
      release(portsPrefix + healthCheckPort, effects);
    return effects;
  }

  forDelete(old: KubeObject): SideEffects {
    const service = old as Service;
    const effects = noSideEffects();
    for (const ip of addressesOf(service.spec)) this.#addresses.release(ip, effects);
    for (const port of new Set(nodePortsOf(service))) release(portsPrefix + port, effects);
    const healthCheckPort = healthCheckPortOf(service);
    if (healthCheckPort !== undefined) release(portsPrefix + healthCheckPort, effects);
    return effects;
  }

  /** Gives a Service one address for each of its families. If one cannot be allocated, nothing is written. */
  #takeIps(service: Service, had: readonly string[], effects: SideEffects): void {
    const { spec } = service;
    const ips = [...addressesOf(spec)];
    for (const [index, family] of ((spec.ipFamilies ?? []) as IpFamily[]).entries()) {
      const wanted = ips[index];
      if (wanted !== undefined && had.includes(wanted)) continue;
      const ranges = this.#ranges(family);
      if (wanted !== undefined) this.#checkIp(service, wanted, ranges);
      const ip = wanted ?? this.#freeIp(ranges);
      if (ip === undefined) throw internalError('failed to allocate a serviceIP: range is full');
      this.#addresses.take(ip, service, effects);
      ips[index] = ip;
    }
    spec.clusterIP = ips[0];
    spec.clusterIPs = ips;
  }

  #checkIp(service: Service, wanted: string, ranges: readonly IpRange[]): void {
    if (!ranges.some((range) => isInRange(wanted, range))) {
      const valid = ranges.map(({ cidr }) => cidr).join(', ');
      throw this.#refuseIp(
        service,
        `failed to allocate IP ${wanted}: the provided IP (${wanted}) is not in the valid range. The range of valid IPs is ${valid}`,
      );
    }
    if (this.#addresses.isUsed(wanted))
      throw this.#refuseIp(service, `failed to allocate IP ${wanted}: provided IP is already allocated`);
  }

  /** Returns a free address. A range is only used if all earlier ones are full. */
  #freeIp(ranges: readonly IpRange[]): string | undefined {
    for (const range of ranges) {
      const isUsed = (at: number): boolean => this.#addresses.isUsed(addressInRange(range, at));
      const offset = pickFreeOffset(range.size, staticBandSize(range.size), isUsed, this.#random());
      if (offset !== undefined) return addressInRange(range, offset);
    }
    return undefined;
  }

  /** Allocates the node ports of a Service. Two of its ports can have the same node port if their protocols differ. */
  #takePorts(service: Service, kept: ReadonlySet<number>, effects: SideEffects): void {
    const own = new Set(kept);
    const ports = service.spec.ports ?? [];
    ports.forEach((port, index) => {
      const wanted = port.nodePort ?? 0;
      if (wanted === 0 || own.has(wanted)) return;
      this.#checkPort(service, wanted, `spec.ports[${index}].nodePort`);
      own.add(wanted);
      take(portsPrefix + wanted, service, effects);
    });
    if (!needsNodePorts(service)) return;
    const byNumber = portsByNumber(service);
    for (const port of ports) {
      if ((port.nodePort ?? 0) !== 0) continue;
      port.nodePort = sameNumber(byNumber.get(port.port)!, port) ?? this.#freePort(own);
      if (own.has(port.nodePort)) continue;
      own.add(port.nodePort);
      take(portsPrefix + port.nodePort, service, effects);
    }
  }

  /**
   * Allocates the port at which load balancers check whether a node has endpoints. It comes from the range of node
   * ports.
   */
  #takeHealthCheckPort(service: Service, effects: SideEffects): void {
    const { spec } = service;
    const wanted = spec.healthCheckNodePort ?? 0;
    const own = new Set(nodePortsOf(service));
    if (wanted !== 0) {
      const why = own.has(wanted) ? allocated : this.#whyNotPort(wanted);
      if (why !== undefined) throw internalError(`failed to allocate requested HealthCheck NodePort ${wanted}: ${why}`);
    }
    spec.healthCheckNodePort = wanted === 0 ? this.#freePort(own) : wanted;
    take(portsPrefix + spec.healthCheckNodePort, service, effects);
  }

  #checkPort(service: Service, port: number, field: string): void {
    const detail = this.#whyNotPort(port);
    if (detail === undefined) return;
    throw invalid(serviceKind, service.metadata.name, [{ type: 'FieldValueInvalid', field, badValue: port, detail }]);
  }

  #whyNotPort(port: number): string | undefined {
    const { first, last } = this.#ports;
    if (port < first || port > last)
      return `provided port is not in the valid range. The range of valid ports is ${first}-${last}`;
    return this.#used.has(portsPrefix + port) ? allocated : undefined;
  }

  #freePort(own: ReadonlySet<number>): number {
    const { first, last } = this.#ports;
    const size = last - first + 1;
    const used = (offset: number) => this.#used.has(portsPrefix + (first + offset - 1)) || own.has(first + offset - 1);
    const offset = pickFreeOffset(size, staticBandSize(size), used, this.#random());
    if (offset === undefined) throw internalError('failed to allocate a nodePort: range is full');
    return first + offset - 1;
  }

  #refuseIp(service: Service, detail: string) {
    const error: FieldError = {
      type: 'FieldValueInvalid',
      field: 'spec.clusterIPs',
      badValue: service.spec.clusterIPs ?? [],
      detail,
    };
    return invalid(serviceKind, service.metadata.name, [error]);
  }
}

/** Copies allocated addresses and ports that an update omits, as in upstream. */
export function keepAllocatedValues(service: Service, before: Service): void {
  // This includes `None`, so a headless Service stays headless.
  if (service.spec.type !== 'ExternalName' && before.spec.type !== 'ExternalName') {
    if ((service.spec.clusterIP ?? '') === '') service.spec.clusterIP = before.spec.clusterIP;
    if ((service.spec.clusterIPs?.length ?? 0) === 0 && service.spec.clusterIP === before.spec.clusterIP) {
      service.spec.clusterIPs = before.spec.clusterIPs;
    }
  }
  if (needsHealthCheckPort(service) && needsHealthCheckPort(before) && (service.spec.healthCheckNodePort ?? 0) === 0)
    service.spec.healthCheckNodePort = before.spec.healthCheckNodePort;
  if (!needsNodePorts(service) || !needsNodePorts(before)) return;
  const oldPorts = portsByNumber(before);
  for (const port of service.spec.ports ?? []) {
    if ((port.nodePort ?? 0) !== 0) continue;
    const same = oldPorts
      .get(port.port)
      ?.find((candidate) => (candidate.protocol ?? 'TCP') === (port.protocol ?? 'TCP'));
    if (same?.nodePort !== undefined) port.nodePort = same.nodePort;
  }
}

/** Sets clusterIPs for clients that only know clusterIP. */
export function normalizeClusterIps({ spec }: Service, before?: Service): void {
  if (!spec.clusterIP || spec.type === 'ExternalName') return;
  const changesOnlyClusterIp =
    spec.clusterIP !== before?.spec.clusterIP && deepEqual(spec.clusterIPs, before?.spec.clusterIPs);
  if (spec.clusterIPs === undefined || changesOnlyClusterIp) spec.clusterIPs = [spec.clusterIP];
}

/** Removes what belongs to the former type: its status, and the addresses and ports, unless the update sets new ones. */
export function dropTypeDependentFields(service: Service, before: Service): void {
  if (before.spec.type !== 'ExternalName' && service.spec.type === 'ExternalName') {
    if (service.spec.clusterIP === before.spec.clusterIP) {
      delete service.spec.clusterIP;
    }
    if (!service.spec.clusterIP) delete service.spec.clusterIPs;
    delete service.spec.ipFamilies;
    delete service.spec.ipFamilyPolicy;
    delete service.spec.internalTrafficPolicy;
  }
  const { spec } = service;
  if (isExternal(before) && !isExternal(service)) {
    if (spec.externalTrafficPolicy === before.spec.externalTrafficPolicy) delete spec.externalTrafficPolicy;
  }
  if (needsHealthCheckPort(before) && !needsHealthCheckPort(service)) {
    if (spec.healthCheckNodePort === before.spec.healthCheckNodePort) delete spec.healthCheckNodePort;
  }
  if (before.spec.type === 'LoadBalancer' && spec.type !== 'LoadBalancer') {
    service.status = { ...service.status, loadBalancer: {} };
    if (spec.allocateLoadBalancerNodePorts === before.spec.allocateLoadBalancerNodePorts) {
      delete spec.allocateLoadBalancerNodePorts;
    }
    if (spec.loadBalancerClass === before.spec.loadBalancerClass) delete spec.loadBalancerClass;
  }
  if (!canHaveNodePorts(before) || canHaveNodePorts(service)) return;
  const oldPorts = portsByNumber(before);
  for (const port of service.spec.ports ?? []) {
    const same = oldPorts.get(port.port)?.find((candidate) => candidate.nodePort === port.nodePort);
    if (same) delete port.nodePort;
  }
}

/** Returns the writes that record the node ports of an existing Service. */
export function nodePortRecords(service: Service): SideEffects['operations'] {
  const effects = noSideEffects();
  for (const port of new Set([...nodePortsOf(service), healthCheckPortOf(service)]))
    if (port !== undefined) take(portsPrefix + port, service, effects);
  return effects.operations;
}

function portsByNumber({ spec }: Service): Map<number, ServicePort[]> {
  return Map.groupBy(spec.ports ?? [], ({ port }) => port);
}

function sameNumber(ports: readonly ServicePort[], port: ServicePort): number | undefined {
  return ports.find(
    (other) =>
      other !== port && other.port === port.port && other.protocol !== port.protocol && (other.nodePort ?? 0) !== 0,
  )?.nodePort;
}

function needsClusterIp(service: Service): boolean {
  return service.spec.type !== 'ExternalName' && service.spec.clusterIP !== 'None';
}

function isExternal(service: Service): boolean {
  return (
    service.spec.type === 'NodePort' ||
    service.spec.type === 'LoadBalancer' ||
    (service.spec.externalIPs?.length ?? 0) > 0
  );
}

/** With allocateLoadBalancerNodePorts set to false, a Service still has the node ports that it requests. */
function canHaveNodePorts({ spec }: Service): boolean {
  return spec.type === 'NodePort' || spec.type === 'LoadBalancer';
}

function needsNodePorts(service: Service): boolean {
  const { type, allocateLoadBalancerNodePorts } = service.spec;
  return type === 'NodePort' || (type === 'LoadBalancer' && allocateLoadBalancerNodePorts !== false);
}

function needsHealthCheckPort({ spec }: Service): boolean {
  return spec.type === 'LoadBalancer' && spec.externalTrafficPolicy === 'Local';
}

function healthCheckPortOf(service: Service): number | undefined {
  return (needsHealthCheckPort(service) && service.spec.healthCheckNodePort) || undefined;
}

function nodePortsOf(service: Service): number[] {
  return (service.spec.ports ?? []).map((port) => port.nodePort ?? 0).filter((port) => port !== 0);
}

function take(name: string, service: Service, effects: SideEffects): void {
  const key = `/registry/${rangesKey}/${name}`;
  const value = Buffer.from(`${service.metadata.namespace ?? ''}/${service.metadata.name}`);
  effects.compares.push({ key, target: 'createRevision', op: '=', value: 0 });
  effects.operations.push({ type: 'put', key, value });
}

function release(name: string, effects: SideEffects): void {
  effects.operations.push({ type: 'delete', key: `/registry/${rangesKey}/${name}` });
}
