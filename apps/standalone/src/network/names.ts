import type { EndpointSlice, Namespace, Pod, Service } from '@wherry/api';
import type { KubeObject } from '@wherry/apimachinery';
import { addressAt, formatIp, type Cidr } from '@wherry/basics';
import type { Informer } from '@wherry/client';
import { answerQuestion, ClusterIndex, recordType, responseCodes } from '@wherry/cluster-dns';
import type { Network } from '@wherry/shell';
import { addressIn } from '../nodes/families.ts';

export const clusterDomain = 'cluster.local';
const metadata = { name: 'kube-dns', namespace: 'kube-system', labels: { 'k8s-app': 'kube-dns' } };
const ports = [
  { name: 'dns', protocol: 'UDP', containerPort: 53 },
  { name: 'dns-tcp', protocol: 'TCP', containerPort: 53 },
];

interface Informers {
  readonly services: Informer<Service>;
  readonly slices: Informer<EndpointSlice>;
  readonly namespaces: Informer<Namespace>;
}

/** The DNS server of the simulated network. The API has no objects for it, and the code of cluster-dns answers. */
export class NameServer {
  /** The address in the resolv.conf of pods. */
  readonly address: string;
  /** NetworkPolicies see the server as this pod, so that the usual rules for DNS work. */
  readonly pod: Pod;
  readonly podIP: string;
  readonly #index = new ClusterIndex(1);
  #rotation = 0;

  constructor(serviceRange: Cidr, { services, slices, namespaces }: Informers) {
    const index = this.#index;
    this.address = formatIp(addressAt(serviceRange, 10));
    // The ranges of the nodes begin after this address.
    this.podIP = addressIn(serviceRange.family, '10.127.255.10');
    this.pod = { metadata, spec: { containers: [{ name: 'dns', ports }] }, status: { podIP: this.podIP } };
    follow(services, index.setService.bind(index), index.removeService.bind(index));
    follow(slices, index.setSlice.bind(index), index.removeSlice.bind(index));
    follow(namespaces, index.setNamespace.bind(index), index.removeNamespace.bind(index));
    index.setService({ metadata, spec: { clusterIP: this.address, clusterIPs: [this.address] } });
    // No pod starts before the informers have their lists.
    index.synced = true;
  }

  answer(name: string, type: keyof typeof recordType): ReturnType<Network['query']> {
    const labels = name.toLowerCase().replace(/\.$/, '').split('.');
    const zone = { domain: clusterDomain, ttl: 30, pods: 'insecure', ownAddresses: [] } as const;
    const limits = { rotation: this.#rotation, maxRecords: 256 };
    this.#rotation++;
    const found = answerQuestion({ labels, type: recordType[type] }, this.#index, zone, limits);
    if (found.kind === 'forward') return this.#mayBePublic(labels) ? 'outside' : { code: 'NXDOMAIN', answers: [] };
    if (found.kind === 'alias') return 'outside';
    const code = (['NOERROR', 'NXDOMAIN'] as const).find((one) => responseCodes[one] === found.rcode) ?? 'SERVFAIL';
    const answers = found.answers.flatMap((record) => {
      if (record.type === 'SOA' || record.type === 'HINFO') return [];
      if (record.type !== 'SRV') return { ...record, data: String(record.data) };
      const { priority, weight, port, target } = record.data;
      return { ...record, data: `${priority} ${weight} ${port} ${target}` };
    });
    return { code, answers };
  }

  /** A name such as `web`, `web.default` or `web-0.web` is meant for the cluster, and no other server would know it. */
  #mayBePublic(labels: readonly string[]): boolean {
    const last = labels.at(-1) ?? '';
    return (
      labels.length > 1 &&
      /^([a-z]{2}|com|org|net|edu|gov|dev|app|info|cloud|internal)$/.test(last) &&
      !this.#index.hasNamespace(last)
    );
  }
}

function follow<T extends KubeObject>(
  informer: Informer<T>,
  set: (object: T) => void,
  onDelete: (object: T) => void,
): void {
  informer.addHandler({ onAdd: set, onUpdate: (_, object) => set(object), onDelete });
}
