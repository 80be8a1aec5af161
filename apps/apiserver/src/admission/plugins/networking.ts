import { ingressClasses, ingresses, services, type Ingress, type Service } from '@wherry/api';
import { forbidden } from '@wherry/apimachinery';
import { groupResource } from '../../registry/object-meta.ts';
import { isRequestFor, listCachedObjects, newestObject } from './find-objects.ts';
import type { AdmissionPlugin } from '../plugin.ts';

const legacy = 'kubernetes.io/ingress.class';
const mark = 'ingressclass.kubernetes.io/is-default-class';

/** Sets the default ingress class on Ingresses without a class. */
export const defaultIngressClass: AdmissionPlugin = {
  name: 'DefaultIngressClass',
  concerns: ['networking.k8s.io/ingresses'],
  mutate(request, registry) {
    if (request.operation !== 'CREATE' || !isRequestFor(request, ingresses)) return;
    const { metadata, spec } = request.object as Ingress;
    if (spec.ingressClassName !== undefined || metadata.annotations?.[legacy] !== undefined) return;
    const marked = listCachedObjects(registry, ingressClasses).filter(
      (one) => one.metadata.annotations?.[mark] === 'true',
    );
    const found = newestObject(marked);
    if (found !== undefined) spec.ingressClassName = found.metadata.name;
  },
};

/** Rejects new external IPs of Services. Users could intercept traffic to other hosts with them (CVE-2020-8554). */
export const denyServiceExternalIps: AdmissionPlugin = {
  name: 'DenyServiceExternalIPs',
  concerns: ['/services'],
  offByDefault: true,
  validate(request) {
    if (request.operation === 'DELETE' || !isRequestFor(request, services)) return;
    const before = new Set((request.old as Service | undefined)?.spec.externalIPs);
    const { metadata, spec } = request.object as Service;
    if ((spec.externalIPs ?? []).every((ip) => before.has(ip))) return;
    throw forbidden(
      groupResource(request.served),
      metadata.name,
      'Use of external IPs is denied by admission control.',
    );
  },
};
