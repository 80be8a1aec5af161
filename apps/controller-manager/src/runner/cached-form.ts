import { X509Certificate } from 'node:crypto';
import type { KubeObject } from '@wherry/apimachinery';
import { findResource, type CustomResourceDefinition, type Resource, type Secret } from '@wherry/api';
import type { Validity } from '@wherry/api/ingress-certificates';
import { dropManagedFields } from '@wherry/apimachinery/metadata-fields';
import { resourceName } from './resource-name.ts';

/** The cache has neither the certificate nor the key of a TLS Secret, but only the times of the certificate. */
export interface CachedSecret extends Secret {
  readonly validity?: Validity | undefined;
}

const readSecretTypes = new Set(['bootstrap.kubernetes.io/token', 'kubernetes.io/service-account-token']);
const readConfigMapNames = new Set(['cluster-info', 'kube-root-ca.crt']);

const reductions = new Map<string, (object: KubeObject) => KubeObject>([
  ['customresourcedefinitions.apiextensions.k8s.io', (object) => withoutSchemas(object as CustomResourceDefinition)],
  ['secrets', (object) => reduceSecret(object as Secret)],
  ['configmaps', (object) => (readConfigMapNames.has(object.metadata.name) ? object : onlyMetadata(object))],
]);

/**
 * Returns the function that reduces the objects of a resource before they are cached. The garbage
 * collector watches every resource but reads only metadata, so the data of users would make up most of the memory.
 * A controller that reads or updates other Secrets or ConfigMaps must add them above.
 */
export function reductionOf(resource: Resource): (object: KubeObject) => KubeObject {
  return isBuiltIn(resource) ? (reductions.get(resourceName(resource)) ?? dropManagedFields) : onlyMetadata;
}

/** Whether the controllers that list a resource in a namespace only count or delete its objects. */
export function isListedAsMetadata(resource: Resource): boolean {
  return !isBuiltIn(resource) || ['secrets', 'configmaps'].includes(resourceName(resource));
}

export function isBuiltIn({ group, version, plural }: Resource): boolean {
  return findResource(group, version, plural) !== undefined;
}

function reduceSecret(secret: Secret): CachedSecret {
  if (readSecretTypes.has(secret.type ?? '')) return secret;
  // Ingress controllers accept Secrets of any type.
  const chain = secret.data?.['tls.crt'];
  return chain ? { ...onlyMetadata(secret), validity: validityOf(chain) } : onlyMetadata(secret);
}

function validityOf(base64: string): Validity | undefined {
  try {
    const { validFromDate, validToDate } = new X509Certificate(Buffer.from(base64, 'base64'));
    const validity = { notBeforeMs: validFromDate.getTime(), notAfterMs: validToDate.getTime() };
    return Object.values(validity).every(Number.isFinite) ? validity : undefined;
  } catch {
    // A Secret may have any content. If an Ingress names it, `wherry why` reports InvalidCertificate.
    return undefined;
  }
}

function onlyMetadata({ apiVersion, kind, metadata }: KubeObject): KubeObject {
  const { annotations: _annotations, managedFields: _managedFields, ...kept } = metadata;
  return { apiVersion, kind, metadata: kept };
}

function withoutSchemas(definition: CustomResourceDefinition): KubeObject {
  const { spec } = definition;
  const versions = spec.versions.map(({ name, served, storage }) => ({ name, served, storage }));
  return { ...definition, ...onlyMetadata(definition), spec: { ...spec, versions } } as KubeObject;
}
