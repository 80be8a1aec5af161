import { common, inert, testsIn, withStatus, type Table } from './table.ts';

const writes = testsIn('apps/apiserver/src/registry/strategies/certificates.integration.test.ts');
const nodes = testsIn('apps/apiserver/src/access/authorization/node/pod-certificates.integration.test.ts');
const signers = testsIn('apps/apiserver/src/admission/plugins/certificates.integration.test.ts');

export const certificateTables: Readonly<Record<string, Table>> = {
  'certificates.k8s.io/v1 ClusterTrustBundle': {
    ...common,
    spec: { signerName: signers('needs the verb attest'), trustBundle: writes('a bundle contains only distinct CAs') },
  },
  'certificates.k8s.io/v1 PodCertificateRequest': {
    ...withStatus,
    spec: {
      maxExpirationSeconds: writes('the times of a certificate are limited'),
      nodeName: nodes('a node cannot read the requests of other nodes'),
      'nodeUID podName podUID serviceAccountName serviceAccountUID': nodes('a request must match its pod'),
      signerName: signers('the answer to a PodCertificateRequest needs the verb sign'),
      stubPKCS10Request: writes('only strong keys are accepted'),
      unverifiedUserAnnotations: inert('Only the signer reads them.'),
    },
  },
};
