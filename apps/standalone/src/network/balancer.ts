import type { EndpointSlice, Node, Service } from '@wherry/api';
import { familyOf, LruCache } from '@wherry/basics';
import type { Clock, Informer } from '@wherry/client';
import { createModelBuilder, ServiceViews, type ServicePort } from '@wherry/kube-proxy/model';
import type { Packet } from './policies.ts';

type Endpoint = ServicePort['endpoints'][number];

const unusedSettings = { masqueradeAll: false, masqueradeMark: 0, localhostNodePorts: false };

/** Chooses the endpoints of Services by kube-proxy's model. */
export class Balancer {
  readonly #views: ServiceViews;
  readonly #clock: Clock;
  readonly #builders = new LruCache<ReturnType<typeof createModelBuilder>>(64);
  readonly #affinities = new LruCache<{ address?: string | undefined; untilMs: number }>(10_000);

  constructor(services: Informer<Service>, slices: Informer<EndpointSlice>, clock: Clock) {
    this.#views = new ServiceViews(services, slices);
    this.#clock = clock;
  }

  /**
   * Returns the Service that a packet is meant for, as namespace/name, with one of its endpoints if it has any.
   * @param node the node whose rules apply
   */
  choose(
    packet: Packet,
    node: Node | undefined,
    isForNode: boolean,
  ): { service: string; endpoint: Endpoint | undefined } | undefined {
    const { to, port: number, protocol } = packet;
    const nodeName = node?.metadata.name ?? '';
    const zone = node?.metadata.labels?.['topology.kubernetes.io/zone'];
    const config = { ...unusedSettings, family: familyOf(to), nodeName, zone };
    const build = this.#builders.get(JSON.stringify(config), () => createModelBuilder(config));
    const matches = ({ clusterIP, externalIPs, balancerIPs, port, nodePort }: ServicePort): boolean =>
      (isForNode && nodePort === number) ||
      (port === number && [clusterIP, ...externalIPs, ...balancerIPs].includes(to));
    const { services } = build(this.#views.list());
    const port = services.flatMap(({ ports }) => ports).find((one) => one.protocol === protocol && matches(one));
    if (port === undefined) return undefined;
    const endpoints = port.internalLocal && to === port.clusterIP ? port.localEndpoints : port.clusterEndpoints;
    return { service: port.title.replace(/:.*/, ''), endpoint: this.#pick(port, endpoints, packet.from) };
  }

  /** Picks an endpoint at random. With session affinity, a client keeps its last one until it has paused too long. */
  #pick({ title, affinitySeconds }: ServicePort, endpoints: readonly Endpoint[], from: string): Endpoint | undefined {
    const random = endpoints[Math.floor(Math.random() * endpoints.length)];
    if (affinitySeconds === undefined) return random;
    const nowMs = this.#clock.monotonicMs();
    const last = this.#affinities.get(`${title} ${from}`, () => ({ untilMs: 0 }));
    const chosen = endpoints.find(({ address }) => address === last.address && nowMs < last.untilMs) ?? random;
    last.address = chosen?.address;
    last.untilMs = nowMs + affinitySeconds * 1_000;
    return chosen;
  }
}
