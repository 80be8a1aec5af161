import {
  bytes,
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
import { KeyUsage } from './enums.ts';

export const CertificateSigningRequestSpec = object('io.k8s.api.certificates.v1.CertificateSigningRequestSpec', {
  expirationSeconds: pointer(
    8,
    int32,
    'Requested lifetime of the certificate in seconds, at least 600. The signer can issue a different lifetime.',
  ),
  extra: optional(
    6,
    map(list(string)),
    'Additional attributes of the user who created the request. Set by the server.',
  ),
  groups: optional(
    4,
    list(string, { listType: 'atomic' }),
    'Groups of the user who created the request. Set by the server.',
  ),
  request: required(1, bytes, 'PKCS #10 certificate request in PEM format, encoded in base64.'),
  signerName: required(7, string, 'Name of the signer, such as kubernetes.io/kube-apiserver-client.'),
  uid: optional(3, string, 'UID of the user who created the request. Set by the server.'),
  usages: optional(
    5,
    list(KeyUsage, { listType: 'atomic' }),
    'Requested key usages of the certificate, such as client auth.',
  ),
  username: optional(2, string, 'Name of the user who created the request. Set by the server.'),
});
export type CertificateSigningRequestSpec = Static<typeof CertificateSigningRequestSpec>;

export const CertificateSigningRequestCondition = object(
  'io.k8s.api.certificates.v1.CertificateSigningRequestCondition',
  {
    lastTransitionTime: optional(5, time, "Time of the last change of the condition's status."),
    lastUpdateTime: optional(4, time, 'Time of the last update of the condition.'),
    message: optional(3, string, 'Human-readable details about the last change.'),
    reason: optional(2, string, 'Machine-readable reason for the condition, in CamelCase.'),
    status: required(6, string, 'Status of the condition. Always True for Approved, Denied and Failed.'),
    type: required(1, string, 'Type of the condition: Approved, Denied, Failed or a type that the signer defines.'),
  },
);
export type CertificateSigningRequestCondition = Static<typeof CertificateSigningRequestCondition>;

export const CertificateSigningRequestStatus = object('io.k8s.api.certificates.v1.CertificateSigningRequestStatus', {
  certificate: optional(2, bytes, 'Issued certificate in PEM format, encoded in base64.'),
  conditions: optional(
    1,
    list(CertificateSigningRequestCondition, { listType: 'map', mapKeys: ['type'] }),
    'Current conditions of the request, such as Approved.',
  ),
});
export type CertificateSigningRequestStatus = Static<typeof CertificateSigningRequestStatus>;

export const CertificateSigningRequest = object(
  'io.k8s.api.certificates.v1.CertificateSigningRequest',
  {
    ...objectFields,
    spec: required(2, CertificateSigningRequestSpec, 'Desired state of the object.'),
    status: optional(3, CertificateSigningRequestStatus, 'Most recently observed state of the object.'),
  },
  { doc: 'A request to a signer to issue a certificate.' },
);
export type CertificateSigningRequest = Static<typeof CertificateSigningRequest>;
