/** The rules and records of ACME certificates, which their controller, `wherry addon` and `wherry why` share. */
import type { ConfigMap } from '../types/core/config.ts';
import type { Ingress } from '../types/networking.ts';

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

/** Returns a sentence about a failed order, or undefined if none has failed. */
export function describeFailedOrder({ name, notAfter, error }: CertificateStatus): string | undefined {
  if (error === undefined) return undefined;
  if (notAfter === undefined) return `no certificate for ${name}: ${error}`;
  return `the certificate for ${name} is valid until ${notAfter}, and was not renewed: ${error}`;
}

/** Whether a name in a certificate is valid for a host. A wildcard stands for one label. */
export function coversHost(name: string, host: string): boolean {
  return name === host || name === host.replace(/^[^.]+/, '*');
}

/** Returns the name of the certificate that serves a host. */
export function certificateNameFor(host: string, { dns }: Pick<AcmeSettings, 'dns'>): string {
  const domains = dns?.domains ?? [];
  return domains.includes(host) ? host : (domains.find((name) => coversHost(name, host)) ?? host);
}

/** Whether the add-on `ingress` serves an Ingress or an IngressRoute. */
export function hasTraefikClass({ metadata, spec }: Pick<Ingress, 'metadata' | 'spec'>): boolean {
  return (spec?.ingressClassName || metadata.annotations?.['kubernetes.io/ingress.class'] || 'traefik') === 'traefik';
}

export function hostsOf({ spec }: Ingress): string[] {
  return [...new Set(spec?.rules?.flatMap(({ host }) => host || []))];
}

/** Whether an Ingress names a Secret with the certificate for a host. An entry without hosts is for all of them. */
export function namesSecretFor({ spec }: Ingress, host: string): boolean {
  return (spec?.tls ?? []).some(
    ({ secretName, hosts = [] }) =>
      Boolean(secretName) && (hosts.length === 0 || hosts.some((name) => coversHost(name, host))),
  );
}

/** Returns the hosts of an Ingress that ask for an ACME certificate. */
export function acmeHostsOf(ingress: Ingress): string[] {
  if (!hasTraefikClass(ingress) || ingress.metadata.annotations?.[ingressCertificates.annotation] === 'false')
    return [];
  return hostsOf(ingress).filter((host) => !namesSecretFor(ingress, host));
}
