/** The rules and records of the certificates of Ingresses, which controllers, `wherry addon` and `wherry why` share. */
import type { ConfigMap } from '../../types/core/config.ts';
import type { Ingress } from '../../types/networking.ts';
import { coversHost, wildcardOf } from '../upstream/host-wildcards.ts';

export { coversHost };

export const ingressCertificates = {
  namespace: 'kube-system',
  /** Name of the Deployment, of the Secret with the certificates, and of the ConfigMap with `settings` and `status`. */
  name: 'ingress-certificates',
  /** Has copies of the certificates for Traefik, and the route for challenges. */
  servingNamespace: 'wherry-certificates',
  /** The owner's Secret with the variables of the DNS provider. */
  credentialsName: 'acme-dns-credentials',
  /** With the value "false", the hosts of an object get no certificates. */
  annotation: 'wherry.io/acme',
  /** Reasons of events. A failure is reported again before its event expires. */
  issuedReason: 'CertificateIssued',
  failedReason: 'CertificateFailed',
} as const;

type TlsEntry = NonNullable<Ingress['spec']['tls']>[number];

export interface AcmeSettings {
  readonly email: string;
  /** URL of the authority's directory. */
  readonly server: string;
  /** PEM certificates that verify `server`, in place of the public ones. */
  readonly ca?: string | undefined;
  readonly dns?: DnsChallengeSettings | undefined;
  /** Time of the last `wherry addon enable ingress`. A new value repeats failed orders at once. */
  readonly requestedAt: string;
}

export interface DnsChallengeSettings {
  readonly provider: string;
  /** Exactly these names are ordered by DNS-01, so that tenants cannot use the owner's credentials for others. */
  readonly domains: readonly string[];
  readonly resolvers: readonly string[];
}

export interface AcmeStatus {
  /** The settings and credentials to which the attempts belong. */
  readonly requestedAt: string;
  readonly credentialsVersion?: string | undefined;
  readonly certificates: readonly CertificateStatus[];
  /** Attempts for names that are no longer wanted. Their pauses still apply if an Ingress comes back. */
  readonly unused?: readonly CertificateStatus[] | undefined;
}

export interface CertificateStatus {
  /** A host, or a wildcard such as `*.example.com`. */
  readonly name: string;
  /** Start of the certificate that is served. Older versions of the add-on do not record it. */
  readonly notBefore?: string | undefined;
  /** End of the certificate that is served. Undefined before the first one. */
  readonly notAfter?: string | undefined;
  /** Number of orders since the certificate became due. Undefined while no order is needed. */
  readonly attempts?: number | undefined;
  readonly retryAt?: string | undefined;
  /** Reason why the last order failed, or why none is possible. It contains no credentials. */
  readonly error?: string | undefined;
}

export interface AcmeRecord {
  readonly settings: AcmeSettings | undefined;
  readonly status: AcmeStatus | undefined;
  /** An error that stops all orders, such as a damaged Secret. */
  readonly problem: string | undefined;
}

export interface Validity {
  readonly notBeforeMs: number;
  readonly notAfterMs: number;
}

const maxWarningMs = 28 * 86_400_000;

/**
 * Returns the time from which the end of a certificate is reported: for the last seventh of its lifetime, and for at
 * most 28 days. The usual renewals come earlier. The add-on and cert-manager renew when a third is left, and common
 * settings of cert-manager's `renewBefore` are 15 of 90 days, and 30 days of a year.
 */
export function expiryWarningTimeMs({ notBeforeMs, notAfterMs }: Validity): number {
  return notAfterMs - Math.min((notAfterMs - notBeforeMs) / 7, maxWarningMs);
}

/** @throws {Error} if the ConfigMap `ingress-certificates` has invalid JSON */
export function acmeRecordOf({ data = {} }: Pick<ConfigMap, 'data'>): AcmeRecord {
  const parse = <T>(key: string): T | undefined => {
    try {
      return data[key] === undefined ? undefined : (JSON.parse(data[key]) as T);
    } catch (cause) {
      const { namespace, name } = ingressCertificates;
      const remedy = 'delete the ConfigMap, and run "wherry addon enable ingress"';
      throw new Error(`ConfigMap ${namespace}/${name} has invalid JSON in ${key}; ${remedy}`, { cause });
    }
  };
  return { settings: parse('settings'), status: parse('status'), problem: data['problem'] };
}

/** Returns a sentence about a failed order, or undefined if none has failed. `why` reads it from events. */
export function describeFailedOrder({ name, notAfter, error }: CertificateStatus): string | undefined {
  if (error === undefined) return undefined;
  if (notAfter === undefined) return `no certificate for ${name}: ${error}`;
  return `the certificate for ${name} is valid until ${notAfter}, and was not renewed: ${error}`;
}

/** Returns the name of the certificate that serves a host. */
export function certificateNameFor(host: string, { dns }: Pick<AcmeSettings, 'dns'>): string {
  const domains = dns?.domains ?? [];
  const wildcard = wildcardOf(host);
  return domains.includes(host) ? host : (domains.find((name) => name === wildcard) ?? host);
}

/** Whether the add-on `ingress` serves an Ingress or an IngressRoute. */
export function hasTraefikClass(ingress: Ingress): boolean {
  return ingressClassOf(ingress) === 'traefik';
}

/** Traefik also serves Ingresses without a class. */
export function ingressClassOf({ metadata, spec }: Ingress): string {
  return spec?.ingressClassName || metadata.annotations?.['kubernetes.io/ingress.class'] || 'traefik';
}

export function hostsOf({ spec }: Ingress): string[] {
  return [...new Set(spec?.rules?.flatMap(({ host }) => host || []))];
}

/** Returns the entry of `spec.tls` with the Secret of each host that has one. An entry without hosts is for all. */
export function secretsByHost(ingress: Ingress): Map<string, TlsEntry> {
  const entries = (ingress.spec?.tls ?? []).filter(({ secretName }) => secretName);
  const forAll = entries.find(({ hosts = [] }) => hosts.length === 0);
  const byName = new Map(entries.flatMap((entry) => (entry.hosts ?? []).map((name) => [name, entry] as const)));
  const result = new Map<string, TlsEntry>();
  for (const host of hostsOf(ingress)) {
    const entry = byName.get(host) ?? byName.get(wildcardOf(host)) ?? forAll;
    if (entry !== undefined) result.set(host, entry);
  }
  return result;
}

/** Whether an Ingress only routes a challenge, for this add-on or for cert-manager. */
export function isChallengeRoute({ metadata: { namespace, labels } }: Ingress): boolean {
  return (
    namespace === ingressCertificates.servingNamespace || labels?.['acme.cert-manager.io/http01-solver'] === 'true'
  );
}

/** Returns the hosts of an Ingress that ask for an ACME certificate. */
export function acmeHostsOf(ingress: Ingress): string[] {
  const isExcluded = ingress.metadata.annotations?.[ingressCertificates.annotation] === 'false';
  if (isExcluded || !hasTraefikClass(ingress) || isChallengeRoute(ingress)) return [];
  const secrets = secretsByHost(ingress);
  return hostsOf(ingress).filter((host) => !secrets.has(host));
}
