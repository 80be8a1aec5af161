import type { CertificateSigningRequest, ClusterTrustBundle, PodCertificateRequest } from '@wherry/api';
import { deepEqual, fieldForbidden, forbidden, invalid, type StatusError } from '@wherry/apimachinery';
import { resourceAttributes } from '../../access/authorization/authorizer.ts';
import { groupResource } from '../../registry/object-meta.ts';
import type { AdmissionPlugin, AdmissionRequest, ServerRegistry } from '../plugin.ts';
import { changesOwnersAlone } from './privilege-escalation.ts';

/** Requires the verb `approve` for the signer to approve or deny a CertificateSigningRequest. */
export const certificateApproval: AdmissionPlugin = {
  name: 'CertificateApproval',
  concerns: ['certificates.k8s.io/certificatesigningrequests'],
  async validate(request, registry) {
    if (!isSigningRequest(request) || request.operation !== 'UPDATE' || request.subresource !== 'approval') return;
    await checkSigner(request, registry, 'approve');
  },
};

/** Requires the verb `sign` for the signer to issue a certificate or to mark its request as failed. */
export const certificateSigning: AdmissionPlugin = {
  name: 'CertificateSigning',
  concerns: ['certificates.k8s.io/certificatesigningrequests'],
  async validate(request, registry) {
    if (!isSigningRequest(request) || request.operation !== 'UPDATE' || request.subresource !== 'status') return;
    const before = statusOf(request.old);
    const after = statusOf(request.object);
    const same = (before.certificate ?? '') === (after.certificate ?? '');
    if (same && deepEqual(before.conditions ?? [], after.conditions ?? [])) return;
    await checkSigner(request, registry, 'sign');
  },
};

/**
 * Requires the verb `sign` for the signer to answer a PodCertificateRequest. Upstream checks this during validation, so
 * the status code is 422.
 */
export const podCertificateSigning: AdmissionPlugin = {
  name: 'PodCertificateSigning',
  concerns: ['certificates.k8s.io/podcertificaterequests'],
  async validate(request, registry) {
    if (request.operation !== 'UPDATE' || request.subresource !== 'status') return;
    const { spec, status } = request.old as PodCertificateRequest;
    if (deepEqual(status, (request.object as PodCertificateRequest).status)) return;
    if (await isAllowed(request, registry, 'sign', spec.signerName)) return;
    const detail = `User ${JSON.stringify(request.user.name)} is not permitted to "sign" for signer ${JSON.stringify(spec.signerName)}`;
    throw invalid(request.served.resource, request.name, [fieldForbidden('spec.signerName', detail)]);
  },
};

/** Requires the verb `attest` for the signer to create or change one of its ClusterTrustBundles. */
export const clusterTrustBundleAttest: AdmissionPlugin = {
  name: 'ClusterTrustBundleAttest',
  concerns: ['certificates.k8s.io/clustertrustbundles'],
  async validate(request, registry) {
    const signerName = (request.object as ClusterTrustBundle | undefined)?.spec.signerName;
    if (!signerName || changesOwnersAlone(request)) return;
    if (await isAllowed(request, registry, 'attest', signerName)) return;
    throw refuseRequest(request, `user not permitted to attest for signerName ${JSON.stringify(signerName)}`);
  },
};

function statusOf(object: AdmissionRequest['object']): NonNullable<CertificateSigningRequest['status']> {
  return (object as CertificateSigningRequest | undefined)?.status ?? {};
}

const clientSigner = 'kubernetes.io/kube-apiserver-client';
const masters = 'system:masters';

/** Rejects requests for client certificates of the group system:masters. */
export const certificateSubjectRestriction: AdmissionPlugin = {
  name: 'CertificateSubjectRestriction',
  concerns: ['certificates.k8s.io/certificatesigningrequests'],
  async validate(request) {
    if (!isSigningRequest(request) || request.operation !== 'CREATE' || request.subresource !== '') return;
    const { spec } = request.object as CertificateSigningRequest;
    if (spec.signerName !== clientSigner) return;
    // The X.509 library is large, so it is loaded on first use.
    const { readCertificateRequest } = await import('@wherry/pki/certificate-request');
    const text = Buffer.from(spec.request, 'base64').toString();
    const { organizations } = await readCertificateRequest(text).catch((error: Error) => {
      throw refuseRequest(request, `failed to parse CSR: ${error.message}`);
    });
    if (!organizations.includes(masters)) return;
    throw refuseRequest(request, `use of ${clientSigner} signer with ${masters} group is not allowed`);
  },
};

function isSigningRequest({ served }: AdmissionRequest): boolean {
  return served.resource.group === 'certificates.k8s.io' && served.resource.plural === 'certificatesigningrequests';
}

async function checkSigner(
  request: AdmissionRequest,
  registry: ServerRegistry,
  verb: 'approve' | 'sign',
): Promise<void> {
  const { signerName } = (request.old as CertificateSigningRequest).spec;
  if (await isAllowed(request, registry, verb, signerName)) return;
  throw refuseRequest(request, `user not permitted to ${verb} requests with signerName ${JSON.stringify(signerName)}`);
}

/** Checks the permission for the signer `example.com/name` or for all signers of its domain (`example.com/*`). */
async function isAllowed(
  { user }: AdmissionRequest,
  { authorizer }: ServerRegistry,
  verb: 'approve' | 'attest' | 'sign',
  signerName: string,
): Promise<boolean> {
  for (const name of [signerName, `${signerName.split('/', 1)[0]}/*`]) {
    const attributes = resourceAttributes({ verb, group: 'certificates.k8s.io', resource: 'signers', name });
    if ((await authorizer.authorize(user, attributes)).allowed) return true;
  }
  return false;
}

function refuseRequest({ served, name, object }: AdmissionRequest, why: string): StatusError {
  return forbidden(groupResource(served), object?.metadata.name ?? name, why);
}
