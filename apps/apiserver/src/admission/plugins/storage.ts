import {
  isDefaultStorageClass,
  type PersistentVolumeClaim,
  persistentVolumeClaims,
  persistentVolumes,
  type Resource,
  storageClasses,
  volumeAttributesClasses,
} from '@wherry/api';
import { requestedStorageOf } from '@wherry/api/pod-logic';
import { compareQuantities, forbidden } from '@wherry/apimachinery';
import { groupResource } from '../../registry/object-meta.ts';
import type { Registry } from '../../registry/registry.ts';
import { findClusterObject, isRequestFor, listCachedObjects, newestObject } from './find-objects.ts';
import type { AdmissionPlugin } from '../plugin.ts';

const classAnnotation = 'volume.beta.kubernetes.io/storage-class';

/**
 * Sets the default StorageClass on PersistentVolumeClaims without a class. The class name '' is kept and means no
 * class.
 */
export const defaultStorageClass: AdmissionPlugin = {
  name: 'DefaultStorageClass',
  concerns: ['/persistentvolumeclaims'],
  mutate(request, registry) {
    if (request.operation !== 'CREATE' || !isRequestFor(request, persistentVolumeClaims)) return;
    const { metadata, spec } = request.object as PersistentVolumeClaim;
    if (spec.storageClassName !== undefined || metadata.annotations?.[classAnnotation] !== undefined) return;
    const found = newestObject(listCachedObjects(registry, storageClasses).filter(isDefaultStorageClass));
    if (found !== undefined) spec.storageClassName = found.metadata.name;
  },
};

/**
 * Rejects updates that increase the size of a PersistentVolumeClaim, unless its StorageClass allows expansion.
 * Validation has already checked that the claim is bound.
 */
export const persistentVolumeClaimResize: AdmissionPlugin = {
  name: 'PersistentVolumeClaimResize',
  concerns: ['/persistentvolumeclaims'],
  async validate(request, registry) {
    if (request.operation !== 'UPDATE' || !isRequestFor(request, persistentVolumeClaims)) return;
    const [claim, before] = [request.object, request.old] as [PersistentVolumeClaim, PersistentVolumeClaim];
    if (compareQuantities(requestedStorageOf(claim), requestedStorageOf(before)) <= 0) return;
    if (await mayGrow(claim, before, registry)) return;
    throw forbidden(
      groupResource(request.served),
      claim.metadata.name,
      'only dynamically provisioned pvc can be resized and the storageclass that provisions the pvc must support resize',
    );
  },
};

async function mayGrow(claim: PersistentVolumeClaim, before: PersistentVolumeClaim, registry: Registry) {
  const name = classOf(claim);
  if (name === '' || name !== classOf(before)) return false;
  return (await findClusterObject(registry, storageClasses, name))?.allowVolumeExpansion === true;
}

function classOf({ metadata, spec }: PersistentVolumeClaim): string {
  return metadata.annotations?.[classAnnotation] ?? spec.storageClassName ?? '';
}

const protections: readonly { readonly resource: Resource; readonly finalizer: string }[] = [
  { resource: persistentVolumeClaims, finalizer: 'kubernetes.io/pvc-protection' },
  { resource: persistentVolumes, finalizer: 'kubernetes.io/pv-protection' },
  { resource: volumeAttributesClasses, finalizer: 'kubernetes.io/vac-protection' },
];

/**
 * Adds finalizers to claims, volumes and VolumeAttributesClasses, so that they are not deleted while they are in use.
 * Controllers remove the finalizers.
 */
export const storageObjectInUseProtection: AdmissionPlugin = {
  name: 'StorageObjectInUseProtection',
  concerns: ['/persistentvolumeclaims', '/persistentvolumes', 'storage.k8s.io/volumeattributesclasses'],
  mutate(request) {
    if (request.operation !== 'CREATE' || request.object === undefined) return;
    const { metadata } = request.object;
    for (const { resource, finalizer } of protections) {
      if (!isRequestFor(request, resource) || metadata.finalizers?.includes(finalizer)) continue;
      metadata.finalizers = [...(metadata.finalizers ?? []), finalizer];
    }
  },
};
