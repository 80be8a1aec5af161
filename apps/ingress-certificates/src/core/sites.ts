import type { Ingress } from '@wherry/api';
import {
  acmeHostsOf,
  hasTraefikClass,
  hostsOf,
  isChallengeRoute,
  secretsByHost,
} from '@wherry/api/ingress-certificates';
import { isDns1123Subdomain, isMap, isWildcardDns1123Subdomain, type KubeObject } from '@wherry/apimachinery';

/** The owner can replace the definition of this kind, so `spec` may have any content. */
export interface IngressRoute extends KubeObject {
  readonly spec?: unknown;
}

/** A host that asks for a certificate, and the object that names it. */
export interface Site {
  readonly host: string;
  readonly object: KubeObject;
}

/** Keeps the ConfigMap of hosts below its limit of 1 MiB. */
const maxRecordedHosts = 2_000;

/** Returns an IngressRoute with the fields of an Ingress, so that one set of rules applies to both. */
export function asIngress(route: IngressRoute): Ingress {
  const { routes, tls, ingressClassName } = isMap(route.spec) ? route.spec : {};
  const rules = (Array.isArray(routes) ? routes : [])
    .filter(isMap)
    .flatMap(({ match }) => hostsInRule(textOf(match)))
    .map((host) => ({ host }));
  const secretName = isMap(tls) ? textOf(tls['secretName']) : '';
  return { ...route, spec: { ingressClassName: textOf(ingressClassName), rules, tls: [{ secretName }] } };
}

/** Returns the sites, those of older objects first. */
export function sitesOf(ingresses: readonly Ingress[]): Site[] {
  const served = servedByAge(ingresses);
  const keyOf = ({ metadata }: Ingress, host: string): string => `${metadata.namespace}/${host}`;
  // Several Ingresses can share the Secret that one of them names.
  const withSecret = new Set(
    served.flatMap((ingress) => [...secretsByHost(ingress).keys()].map((host) => keyOf(ingress, host))),
  );
  return served.flatMap((object) =>
    acmeHostsOf(object)
      .filter((host) => !withSecret.has(keyOf(object, host)))
      .map((host) => ({ host, object })),
  );
}

/** Returns the parameters of the admission policy `ingress-hosts`: the namespaces of each host, the first one first. */
export function namespacesByHost(ingresses: readonly Ingress[]): Record<string, string> {
  const uses = servedByAge(ingresses)
    .flatMap((ingress) => hostsOf(ingress).map((host) => ({ host, namespace: ingress.metadata.namespace })))
    .slice(0, maxRecordedHosts);
  const entries = [...Map.groupBy(uses, ({ host }) => host)].map(([host, users]) => {
    const namespaces = new Set(users.map(({ namespace }) => namespace));
    // The key of a ConfigMap cannot contain an asterisk.
    return [host.replace('*', '_'), [...namespaces].join(',')];
  });
  return Object.fromEntries(entries);
}

function servedByAge(ingresses: readonly Ingress[]): Ingress[] {
  const createdMs = ({ metadata }: Ingress): number => Date.parse(metadata.creationTimestamp ?? '');
  return ingresses
    .filter((one) => hasTraefikClass(one) && !isChallengeRoute(one))
    .toSorted((a, b) => createdMs(a) - createdMs(b));
}

function hostsInRule(rule: string): string[] {
  return [...rule.matchAll(/(?<![!\w])Host\([`"]([\w.*-]{1,253})[`"]\)/gi)]
    .map(([, host = '']) => host.toLowerCase())
    .filter((host) => isDns1123Subdomain(host).length === 0 || isWildcardDns1123Subdomain(host).length === 0);
}

function textOf(value: unknown): string {
  return typeof value === 'string' ? value : '';
}
