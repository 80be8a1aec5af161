/** The rules by which an ingress controller chooses the backend of a request, as the API of Ingress defines them. */
import type { HTTPIngressPath, Ingress, IngressBackend } from '../../types/networking.ts';
import { coversHost } from './host-wildcards.ts';

export interface IngressMatch {
  readonly ingress: Ingress;
  readonly backend: IngressBackend;
}

/**
 * Returns the backend for a request, or undefined if no rule matches and no Ingress has a default backend.
 *
 * 1. A rule for exactly the host has priority over one with a wildcard, and that over one without a host.
 * 2. Among those rules the longest path wins, and then `Exact`. `ImplementationSpecific` is treated as `Prefix`.
 * 3. Without a rule, a `defaultBackend` applies: first that of an Ingress with a rule for the host.
 * 4. In a conflict the oldest Ingress wins, and then the first by namespace and name.
 *
 * @param host the header Host, with or without a port
 * @param path the path of the request, with or without a query
 * @example
 * findIngressBackend(ingresses, 'shop.example.com:8080', '/cart?id=1')?.backend.service?.name;
 */
export function findIngressBackend(
  ingresses: readonly Ingress[],
  host: string,
  path: string,
): IngressMatch | undefined {
  const name = hostNameOf(host);
  const [plainPath = ''] = path.split('?', 1);
  const ordered = ingresses.toSorted(byAge);
  const matches = ordered.flatMap((ingress) =>
    (ingress.spec?.rules ?? [])
      .filter((rule) => !rule.host || coversHost(rule.host, name))
      .flatMap((rule) => (rule.http?.paths ?? []).map((entry) => ({ ingress, hostRank: rankOf(rule.host), entry })))
      .filter(({ entry }) => matchesPath(entry, plainPath)),
  );
  const [best] = matches.toSorted((a, b) => b.hostRank - a.hostRank || byPath(a.entry, b.entry));
  if (best !== undefined) return { ingress: best.ingress, backend: best.entry.backend };

  const defaults = ordered.flatMap((ingress) => {
    const backend = ingress.spec?.defaultBackend;
    return backend === undefined ? [] : [{ ingress, backend }];
  });
  const hasHost = ({ ingress }: IngressMatch) => ingress.spec.rules?.some((rule) => coversHost(rule.host ?? '', name));
  const hasNoRules = ({ ingress }: IngressMatch) => !ingress.spec.rules?.length;
  return defaults.find(hasHost) ?? defaults.find(hasNoRules) ?? defaults[0];
}

/** Returns the name in a header Host: in lower case, without the port and without a final dot. */
export function hostNameOf(host: string): string {
  return host.toLowerCase().replace(/:\d*$/, '').replace(/\.$/, '');
}

function rankOf(host: string | undefined): number {
  if (!host) return 0;
  return host.startsWith('*') ? 1 : 2;
}

function matchesPath(entry: HTTPIngressPath, path: string): boolean {
  if (entry.pathType === 'Exact') return entry.path === path;
  return `${path}/`.startsWith(`${prefixOf(entry)}/`);
}

/** The final slash of a prefix has no effect. */
function prefixOf({ path = '' }: HTTPIngressPath): string {
  return path.replace(/\/$/, '');
}

function byPath(a: HTTPIngressPath, b: HTTPIngressPath): number {
  return prefixOf(b).length - prefixOf(a).length || Number(b.pathType === 'Exact') - Number(a.pathType === 'Exact');
}

function byAge(a: Ingress, b: Ingress): number {
  const keyOf = ({ metadata }: Ingress) => `${metadata.creationTimestamp} ${metadata.namespace} ${metadata.name}`;
  return keyOf(a) < keyOf(b) ? -1 : 1;
}
