import type { Deployment } from '@wherry/api';
import { ingressCertificates } from '@wherry/api/ingress-certificates';
import type { KubeObject } from '@wherry/apimachinery';
import type { HttpsValues } from './https-flags.ts';

const { name } = ingressCertificates;
const mountPath = '/etc/traefik-acme';
const redirectArgs = [
  // The entry point has the port of the pod, and clients need that of the Service.
  '--entrypoints.web.http.redirections.entrypoint.to=:443',
  '--entrypoints.web.allowacmebypass=true',
];
/** The program ingress-certificates writes these keys. Traefik must start without them. */
const sources = [
  { secret: { name, optional: true, items: [{ key: 'certificates.yaml', path: 'certificates.yaml' }] } },
  { configMap: { name, optional: true, items: [{ key: 'challenge.yaml', path: 'challenge.yaml' }] } },
];

/** Changes an object of the add-on `ingress` for the owner's settings. */
export function addHttps(object: KubeObject, { acme, redirectsHttp }: HttpsValues): void {
  if (object.kind === 'ConfigMap' && object.metadata.name === name)
    Object.assign(object, { data: { settings: JSON.stringify(acme, undefined, 2) } });
  if (object.kind !== 'Deployment' || object.metadata.name !== 'traefik') return;
  const pod = (object as Deployment).spec.template.spec;
  const traefik = pod.containers[0]!;
  traefik.args = [...(traefik.args ?? []), ...httpsArguments({ acme, redirectsHttp })];
  if (acme === undefined) return;
  traefik.volumeMounts = [{ name: 'acme', mountPath, readOnly: true }];
  pod.volumes = [{ name: 'acme', projected: { sources } }];
}

export function httpsArguments({ acme, redirectsHttp }: HttpsValues): string[] {
  const acmeArgs = acme === undefined ? [] : [`--providers.file.directory=${mountPath}`];
  return redirectsHttp === true ? [...acmeArgs, ...redirectArgs] : acmeArgs;
}
