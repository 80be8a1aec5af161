import {
  bytes,
  Condition,
  int32,
  list,
  map,
  object,
  objectFields,
  optional,
  pointer,
  required,
  string,
  time,
  type Static,
} from '@wherry/apimachinery';

export const PodCertificateRequestSpec = object('io.k8s.api.certificates.v1.PodCertificateRequestSpec', {
  maxExpirationSeconds: pointer(8, int32, 'Longest lifetime of the certificate in seconds. Defaults to 86400.'),
  nodeName: required(6, string, 'Name of the node that runs the pod.'),
  nodeUID: required(7, string, 'UID of the node that runs the pod.'),
  podName: required(2, string, 'Name of the pod that gets the certificate.'),
  podUID: required(3, string, 'UID of the pod that gets the certificate.'),
  serviceAccountName: required(4, string, "Name of the pod's service account."),
  serviceAccountUID: required(5, string, "UID of the pod's service account."),
  signerName: required(1, string, 'Name of the signer, such as example.com/pods.'),
  stubPKCS10Request: required(12, bytes, 'PKCS #10 request with the public key, in DER format and encoded in base64.'),
  unverifiedUserAnnotations: optional(
    11,
    map(string),
    "Values for the signer from the pod's volume. The author of the pod chooses them freely.",
  ),
});
export type PodCertificateRequestSpec = Static<typeof PodCertificateRequestSpec>;

export const PodCertificateRequestStatus = object('io.k8s.api.certificates.v1.PodCertificateRequestStatus', {
  beginRefreshAt: optional(5, time, 'Time from which the kubelet requests the next certificate.'),
  certificateChain: optional(2, string, 'Issued certificate and its intermediate certificates in PEM format.'),
  conditions: optional(
    1,
    list(Condition, { listType: 'map', mapKeys: ['type'], patchStrategy: 'merge', patchMergeKey: 'type' }),
    'Answer of the signer: Issued, Denied or Failed.',
  ),
  notAfter: optional(6, time, "End of the certificate's validity."),
  notBefore: optional(4, time, "Start of the certificate's validity."),
});
export type PodCertificateRequestStatus = Static<typeof PodCertificateRequestStatus>;

export const PodCertificateRequest = object(
  'io.k8s.api.certificates.v1.PodCertificateRequest',
  {
    ...objectFields,
    spec: required(2, PodCertificateRequestSpec, 'Desired state of the object.'),
    status: optional(3, PodCertificateRequestStatus, 'Most recently observed state of the object.'),
  },
  { doc: "A kubelet's request to a signer to issue a certificate for a pod." },
);
export type PodCertificateRequest = Static<typeof PodCertificateRequest>;
