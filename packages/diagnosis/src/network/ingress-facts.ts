import type { ConfigMap, Deployment, Event, Ingress, Secret } from '@wherry/api';
import {
  type AcmeRecord,
  acmeHostsOf,
  acmeRecordOf,
  expiryWarningTimeMs,
  hostsOf,
  ingressCertificates,
} from '@wherry/api/ingress-certificates';
import { isSimulatedNode } from '@wherry/api/volume-usage';
import { type KubeObject, nameSelector } from '@wherry/apimachinery';
import type { ClusterView } from '../cluster-view.ts';
import { pathOf } from '../kinds.ts';
import { isObjectName } from '../repairs/commands.ts';
import { hasSimulatedIngress } from '../simulation.ts';
import type { CertificateFacts, IngressFacts } from '../snapshot.ts';
import { listNames } from '../wording.ts';

/** The functions that a browser lacks. */
export interface IngressProbes {
  /** Parses `tls.crt` of a Secret. Returns undefined if this platform cannot do that. */
  readonly parseCertificate?: ((base64: string) => CertificateFacts | undefined) | undefined;
  /** Returns the addresses of each name, and none for an unknown name. A name without an answer is left out. */
  readonly lookUpHosts?: ((names: readonly string[]) => Promise<ReadonlyMap<string, readonly string[]>>) | undefined;
}

interface Source extends IngressProbes {
  /** Resolves with undefined if the user may not list the path. */
  readonly list: (path: string, fieldSelector: string) => Promise<KubeObject[] | undefined>;
  /** Reports a part that was not examined. */
  readonly skip: (part: string) => void;
  /** The objects that the user has asked about. */
  readonly objects?: readonly KubeObject[] | undefined;
  readonly isThorough?: boolean | undefined;
}

/** Each Secret is one request, so that no private key is read that the Ingresses do not use. */
const maxSecrets = 500;
const maxLookups = 30;

/** Reads the details about the certificates and hosts of Ingresses. */
export async function readIngressFacts(view: ClusterView, source: Source): Promise<IngressFacts> {
  const { objects = [] } = source;
  const asked = objects.filter(({ kind }) => kind === 'Ingress') as Ingress[];
  const examined = objects.every(({ kind }) => kind === 'Namespace') ? view.list('Ingress') : asked;
  // The add-on's own Ingress only passes certificates and challenges to Traefik.
  const ingresses = examined.filter(({ metadata }) => metadata.namespace !== ingressCertificates.servingNamespace);
  if (ingresses.length === 0) return {};
  const [certificates, acme, all, addresses] = await Promise.all([
    readCertificates(ingresses, source),
    readAcme(ingresses, source),
    readAllIngresses(view, source),
    lookUp(view, asked, source),
  ]);
  return { certificates, ...acme, all, addresses };
}

/** Returns the IP addresses and names of the load balancer of an Ingress. */
export function publishedAddressesOf({ status }: Ingress): string[] {
  return (status?.loadBalancer?.ingress ?? []).flatMap(({ ip, hostname }) => ip || hostname || []);
}

export function secretNamesOf({ spec }: Ingress): string[] {
  return [...new Set(spec.tls?.flatMap(({ secretName }) => secretName || []))];
}

/** Whether a certificate should have been renewed by now. */
export function isNearEnd(nowMs: number, { notBefore, notAfter }: { notBefore: string; notAfter: string }): boolean {
  return nowMs >= expiryWarningTimeMs({ notBeforeMs: Date.parse(notBefore), notAfterMs: Date.parse(notAfter) });
}

async function readCertificates(
  ingresses: readonly Ingress[],
  { list, skip, parseCertificate }: Source,
): Promise<IngressFacts['certificates']> {
  if (parseCertificate === undefined) return undefined;
  const unread = new Set(
    ingresses.flatMap((ingress) =>
      secretNamesOf(ingress)
        .filter(isObjectName)
        .map((name) => `${ingress.metadata.namespace}/${name}`),
    ),
  );
  const certificates = new Map<string, CertificateFacts>();
  const read = async (key: string): Promise<void> => {
    const [namespace, name = ''] = key.split('/');
    const found = await list(pathOf('api/v1', namespace, 'secrets'), nameSelector(name));
    const secret = found?.[0] as Secret | undefined;
    const facts = secret && parseCertificate(secret.data?.['tls.crt'] ?? '');
    if (facts !== undefined) certificates.set(key, facts);
    if (facts !== undefined || found?.length === 0) unread.delete(key);
  };
  await Promise.all([...unread].slice(0, maxSecrets).map(read));
  if (unread.size > 0) skip(`the certificates in ${listNames([...unread])}`);
  return certificates;
}

async function readAcme(ingresses: readonly Ingress[], { list, skip }: Source): Promise<IngressFacts> {
  const namespaces = new Set(
    ingresses.filter((one) => acmeHostsOf(one).length > 0).map(({ metadata }) => metadata.namespace),
  );
  if (namespaces.size === 0) return {};
  const { namespace, name, issuedReason } = ingressCertificates;
  const configMaps = await list(pathOf('api/v1', namespace, 'configmaps'), nameSelector(name));
  if (configMaps === undefined) {
    skip('the orders of ACME certificates, except for failures in events');
    const scope = namespaces.size === 1 ? [...namespaces][0] : undefined;
    return { issued: (await list(pathOf('api/v1', scope, 'events'), `reason=${issuedReason}`)) as Event[] | undefined };
  }
  const acme = recordOf((configMaps[0] as ConfigMap | undefined) ?? {});
  if (acme.settings === undefined) return { acme };
  const deployments = await list(pathOf('apis/apps/v1', namespace, 'deployments'), nameSelector(name));
  return { acme, acmeDeployments: deployments as Deployment[] | undefined };
}

function recordOf(configMap: Pick<ConfigMap, 'data'>): AcmeRecord {
  try {
    return acmeRecordOf(configMap);
  } catch (error) {
    return { settings: undefined, status: undefined, problem: (error as Error).message };
  }
}

async function readAllIngresses(view: ClusterView, { list, skip, isThorough }: Source): Promise<IngressFacts['all']> {
  if (view.hasList('Ingress') || !isThorough) return undefined;
  const all = await list('/apis/networking.k8s.io/v1/ingresses', '');
  if (all === undefined) skip('whether Ingresses of other namespaces have the same hosts');
  return all as Ingress[] | undefined;
}

async function lookUp(
  view: ClusterView,
  asked: readonly Ingress[],
  { skip, lookUpHosts }: Source,
): Promise<IngressFacts['addresses']> {
  const hosts = asked.flatMap(hostsOf).filter((host) => !host.startsWith('*'));
  const published = asked.flatMap(({ status }) => status?.loadBalancer?.ingress ?? []);
  // No real name points to the address of a simulated cluster.
  const isSimulated = view.list('Node').some(isSimulatedNode) || hasSimulatedIngress(view);
  if (hosts.length === 0 || published.length === 0 || isSimulated) return undefined;
  const names = [...published.flatMap(({ hostname }) => hostname || []), ...hosts];
  const addresses = await lookUpHosts?.(names.slice(0, maxLookups));
  const unanswered = names.filter((name) => !addresses?.has(name));
  if (unanswered.length > 0) skip(`the addresses of ${listNames(unanswered)}: this machine got no answer from DNS`);
  return addresses;
}
