import type { Deployment } from '@wherry/api';
import { ingressCertificates } from '@wherry/api/ingress-certificates';
import type { KubeObject } from '@wherry/apimachinery';
import type { HttpsValues } from './https-flags.ts';

const { name } = ingressCertificates;
export const redirectArgs: readonly string[] = [
  // The entry point has the port of the pod, and clients need that of the Service.
  '--entrypoints.web.http.redirections.entrypoint.to=:443',
  '--entrypoints.web.allowacmebypass=true',
];

/** Changes an object of the add-on `ingress` for the owner's settings. */
export function addHttps(object: KubeObject, { acme, redirectsHttp }: HttpsValues): void {
  if (object.kind === 'ConfigMap' && object.metadata.name === name)
    Object.assign(object, { data: { settings: JSON.stringify(acme, undefined, 2) } });
  if (object.kind !== 'Deployment' || object.metadata.name !== 'traefik' || redirectsHttp !== true) return;
  const [traefik] = (object as Deployment).spec.template.spec.containers;
  traefik!.args = [...(traefik!.args ?? []), ...redirectArgs];
}
