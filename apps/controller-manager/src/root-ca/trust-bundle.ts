import { hash } from 'node:crypto';
import {
  apiserverServingSigner as signerName,
  clusterTrustBundles,
  trustBundlePrefix,
  type ClusterTrustBundle,
} from '@wherry/api';
import { decodePem } from '@wherry/basics/pem';
import { readCertificate } from '@wherry/pki/read-certificate';
import { objectInput, type Controller } from '../runner/controller.ts';
import type { Plan } from '../runner/plan.ts';

interface PublisherView {
  readonly wanted: ClusterTrustBundle;
  /** The existing bundles of the signer. */
  readonly bundles: readonly ClusterTrustBundle[];
}

const resource = 'clustertrustbundles.certificates.k8s.io';

/**
 * Publishes the apiserver's CAs as the only ClusterTrustBundle of their signer. The name ends with a hash of the
 * content, so a CA rotation replaces the bundle. Nothing is published if `rootCa` contains no CA.
 */
export function trustBundlePublisher(rootCa: string): Controller<PublisherView> {
  const trustBundle = distinctAuthorities(rootCa);
  const name = trustBundlePrefix(signerName) + hash('sha256', trustBundle).slice(0, 24);
  const wanted = { metadata: { name }, spec: { signerName, trustBundle } };
  return {
    name: 'kube-apiserver-serving-clustertrustbundle-publisher-controller',
    component: 'kube-apiserver-serving-clustertrustbundle-publisher',
    workers: 1,
    inputs: [objectInput(clusterTrustBundles, (bundle) => (isOfSigner(bundle) ? [signerName] : []))],
    outputs: { [resource]: ['create', 'update', 'delete'] },
    keys: [signerName],
    view(_key, { cache }) {
      if (trustBundle === '') return undefined;
      return { wanted, bundles: cache.list(clusterTrustBundles).filter(isOfSigner) };
    },
    reconcile,
  };
}

/** Deletes other bundles only when the wanted one is complete, so that pods always find a CA. */
function reconcile({ wanted, bundles }: PublisherView): Plan {
  const current = bundles.find(({ metadata }) => metadata.name === wanted.metadata.name);
  if (current === undefined) return { create: [{ resource, object: wanted, mayExist: true }] };
  if (current.spec.trustBundle !== wanted.spec.trustBundle) {
    const object: ClusterTrustBundle = { ...current, spec: wanted.spec };
    return { update: [{ resource, object }] };
  }
  const others = bundles.filter((bundle) => bundle !== current && bundle.metadata.deletionTimestamp === undefined);
  return { delete: others.map(({ metadata: { name, uid } }) => ({ resource, namespace: undefined, name, uid })) };
}

function isOfSigner({ spec }: ClusterTrustBundle): boolean {
  return spec.signerName === signerName;
}

/** The file may also contain duplicates or a serving certificate, for which the apiserver would reject the bundle. */
function distinctAuthorities(pem: string): string {
  const authorities = new Set<string>();
  for (const { base64 } of decodePem(pem)) {
    const certificate = readCertificate(base64);
    if (certificate?.isCa) authorities.add(certificate.native.toString());
  }
  return [...authorities].join('');
}
