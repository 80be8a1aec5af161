import { createHash } from 'node:crypto';
import { isDeepStrictEqual } from 'node:util';
import { ingresses, secrets } from '@wherry/api';
import { ingressCertificates } from '@wherry/api/ingress-certificates';
import type { RestClient } from '@wherry/client';
import type { Plan } from './core/plan.ts';

const { servingNamespace: namespace, name } = ingressCertificates;
const managedBy = 'app.kubernetes.io/managed-by';
const apply = { type: 'apply', namespace, fieldManager: name, force: true } as const;
/** These annotations are for the route of challenges. */
const annotations = {
  // Traefik accepts no higher priority on some architectures.
  'traefik.ingress.kubernetes.io/router.priority': String(2 ** 31 - 1_001),
  // A route with TLS would conflict with the TLSOption of the host. Traefik would then stop checking client certificates.
  'traefik.ingress.kubernetes.io/router.entrypoints': 'web',
};

/**
 * Gives Traefik the certificates, as TLS Secrets that one Ingress names. Traefik uses them for the routes of all
 * namespaces. This also removes the route of the last challenge from that Ingress.
 */
export async function serveCertificates(client: RestClient, { served, status }: Plan): Promise<void> {
  const resource = client.resource(secrets);
  const { items } = await resource.list({ namespace, labelSelector: `${managedBy}=${name}` });
  const oldestFirst = items.toSorted((a, b) => Number(a.metadata.resourceVersion) - Number(b.metadata.resourceVersion));
  const copies = new Map(oldestFirst.map(({ metadata, data }) => [metadata.name, data]));
  for (const certificate of served) {
    const metadata = { name: secretNameOf(certificate), labels: { [managedBy]: name } };
    const data = { 'tls.crt': btoa(certificate.chain), 'tls.key': btoa(certificate.key) };
    if (isDeepStrictEqual({ ...copies.get(metadata.name) }, data)) continue;
    const secret = { apiVersion: 'v1', kind: 'Secret', type: 'kubernetes.io/tls', metadata, data };
    await resource.patch(metadata.name, secret, apply);
    copies.set(metadata.name, data);
  }
  // If the state was deleted, a host keeps its copy until the new certificate arrives.
  const wanted = new Set([...served, ...status.certificates].map(secretNameOf));
  // New Secrets come last, because Traefik skips the rest of the list after one that it has not seen yet.
  const tls = [...copies.keys()].filter((one) => wanted.has(one)).map((secretName) => ({ secretName }));
  const spec = { ingressClassName: 'traefik', tls, rules: [{}] };
  const ingress = { apiVersion: 'networking.k8s.io/v1', kind: 'Ingress', metadata: { name, annotations }, spec };
  await client.resource(ingresses).patch(name, ingress, apply);
  for (const one of copies.keys()) if (!wanted.has(one)) await resource.delete(one, { namespace });
}

function secretNameOf({ name: host }: { readonly name: string }): string {
  const readable = host.replace('*', 'wildcard').replaceAll('.', '-').slice(0, 50);
  return `${readable}-${createHash('sha256').update(host).digest('hex').slice(0, 16)}`;
}
