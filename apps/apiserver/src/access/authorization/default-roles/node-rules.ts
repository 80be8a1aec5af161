import type { PolicyRule } from '@wherry/api';
import { allowResources, readVerbs } from './rule.ts';

/**
 * The permissions of kubelets. The Node authorizer and the admission plugin NodeRestriction limit each kubelet to its
 * own node and pods.
 */
export const nodeRules: readonly PolicyRule[] = [
  allowResources('create', 'authentication.k8s.io', 'tokenreviews'),
  allowResources('create', 'authorization.k8s.io', 'subjectaccessreviews localsubjectaccessreviews'),
  allowResources(readVerbs, 'core', 'services'),
  allowResources('create get list watch', 'core', 'nodes'),
  allowResources('update patch', 'core', 'nodes/status'),
  allowResources('update patch', 'core', 'nodes'),
  allowResources('create update patch', 'core events.k8s.io', 'events'),
  allowResources(readVerbs, 'core', 'pods'),
  allowResources('create delete', 'core', 'pods'),
  allowResources('update patch', 'core', 'pods/status'),
  allowResources('create', 'core', 'pods/eviction'),
  allowResources(readVerbs, 'core', 'secrets configmaps'),
  allowResources('get', 'core', 'persistentvolumeclaims persistentvolumes'),
  allowResources('get', 'core', 'endpoints'),
  allowResources('create get list watch', 'certificates.k8s.io', 'certificatesigningrequests'),
  allowResources('get create update patch delete', 'coordination.k8s.io', 'leases'),
  allowResources('get', 'storage.k8s.io', 'volumeattachments'),
  allowResources('create', 'core', 'serviceaccounts/token'),
  allowResources('get update patch', 'core', 'persistentvolumeclaims/status'),
  allowResources(readVerbs, 'storage.k8s.io', 'csidrivers'),
  allowResources('get create update patch delete', 'storage.k8s.io', 'csinodes'),
  allowResources(readVerbs, 'node.k8s.io', 'runtimeclasses'),
  allowResources('get', 'resource.k8s.io', 'resourceclaims'),
  allowResources('deletecollection', 'resource.k8s.io', 'resourceslices'),
  allowResources(readVerbs, 'certificates.k8s.io', 'clustertrustbundles'),
  allowResources('get', 'core', 'serviceaccounts'),
  allowResources('create get list watch', 'certificates.k8s.io', 'podcertificaterequests'),
];
