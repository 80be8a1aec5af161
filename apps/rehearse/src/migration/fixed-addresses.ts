import { services, type ConfigMap, type Service } from '@wherry/api';
import type { KubeObject } from '@wherry/apimachinery';
import { addressAt, cidrContains, formatCidr, formatIp, mustParseIp, type Cidr } from '@wherry/basics';
import { fieldOwnersOf } from '@wherry/diagnosis';
import { ipAddressesIn } from '@wherry/rehearsal/migration/reduce-object';
import type { MigrationFinding } from '@wherry/rehearsal/migration/report';
import { findingAbout, type Advice, type OldCluster } from './old-cluster.ts';

const reason = 'FixedAddress';
const maxAddressesOfObject = 20;
/** These annotations repeat an object, possibly in an earlier state. */
const recordingAnnotation = /last-applied|cattle\.io\//;

/** Finds the objects that contain an address of the Service ranges. */
export function findFixedAddresses(old: OldCluster, ranges: readonly Cidr[]): MigrationFinding[] {
  const dnsAddress = formatIp(addressAt(ranges[0]!, 10));
  const holders = new Map(old.objects.list(services).flatMap((one) => addressesOf(one).map((ip) => [ip, one])));
  const rangeOf = (address: string) => ranges.find((range) => cidrContains(range, mustParseIp(address)));
  return old.moving.flatMap((object) =>
    ipAddressesIn(settingsOf(object))
      .filter(rangeOf)
      .slice(0, maxAddressesOfObject)
      .map((address) => {
        const problem = findProblem(address, holders.get(address), dnsAddress);
        if (problem !== undefined) return old.changeOf(object, { level: 'problem', reason, ...problem });
        const cause = `It has the fixed address ${address}, which is in the range of the Services.`;
        const change = `Keep the range ${formatCidr(rangeOf(address)!)} when you create the cluster.`;
        return findingAbout(object, { level: 'note', reason, cause, change });
      }),
  );
}

function findProblem(
  address: string,
  holder: Service | undefined,
  dnsAddress: string,
): Pick<Advice, 'cause' | 'change'> | undefined {
  if (holder === undefined) return undefined;
  const name = `${holder.metadata.name}.${holder.metadata.namespace}`;
  if (name === 'kubernetes.default') return undefined;
  if (name === 'kube-dns.kube-system' || name === 'coredns.kube-system') {
    if (address === dnsAddress) return undefined;
    return {
      cause: `It names the DNS server ${address}, but Wherry's has ${dnsAddress}.`,
      change: `Use ${dnsAddress}.`,
    };
  }
  if (address === dnsAddress)
    return {
      cause: `It has the fixed address ${address}, which Wherry gives to its DNS server.`,
      change: `Use another address for the Service ${name}.`,
    };
  if (choseAddress(holder)) return undefined;
  return {
    cause: `It names ${address}, the address of the Service ${name}. That Service gets another one in a new cluster.`,
    change: `Use the name ${name}.svc, or put the address into spec.clusterIPs of that Service.`,
  };
}

function addressesOf({ spec }: Service): string[] {
  return spec.clusterIPs ?? (spec.clusterIP ? [spec.clusterIP] : []);
}

/** An address that the apiserver has allocated has no field manager. */
function choseAddress(service: Service): boolean {
  return ['clusterIP', 'clusterIPs'].some((field) => fieldOwnersOf(service, ['spec', field]).length > 0);
}

/** Returns the text that the author of an object has written. */
function settingsOf(object: KubeObject): string {
  if (object.kind === 'CustomResourceDefinition') return '';
  if (object.kind === 'ConfigMap') return Object.values((object as ConfigMap).data ?? {}).join(' ');
  const annotations = Object.entries(object.metadata.annotations ?? {}).filter(
    ([key]) => !recordingAnnotation.test(key),
  );
  const isAllocated = object.kind === 'Service' && !choseAddress(object as Service);
  const json = JSON.stringify({ ...object, metadata: annotations, status: undefined }, (key, value: unknown) =>
    isAllocated && key.startsWith('clusterIP') ? undefined : value,
  );
  return json.replaceAll(/\\[nt]/g, ' ');
}
