import { object, objectFields, optional, required, string, type Static } from '@wherry/apimachinery';

export const ClusterTrustBundleSpec = object('io.k8s.api.certificates.v1.ClusterTrustBundleSpec', {
  signerName: optional(
    1,
    string,
    'Signer to which the bundle belongs. With example.com/a, the name of the bundle must start with example.com:a:.',
  ),
  trustBundle: required(2, string, 'Certificates of the trusted authorities in PEM format.'),
});
export type ClusterTrustBundleSpec = Static<typeof ClusterTrustBundleSpec>;

export const ClusterTrustBundle = object(
  'io.k8s.api.certificates.v1.ClusterTrustBundle',
  { ...objectFields, spec: required(2, ClusterTrustBundleSpec, 'Desired state of the object.') },
  { doc: 'Root certificates that pods of all namespaces can mount.' },
);
export type ClusterTrustBundle = Static<typeof ClusterTrustBundle>;

/** The signer of the bundle with which pods can verify the apiserver. */
export const apiserverServingSigner = 'kubernetes.io/kube-apiserver-serving';

/** Returns the start of the names of a signer's bundles. */
export function trustBundlePrefix(signerName: string): string {
  return `${signerName.replaceAll('/', ':')}:`;
}
