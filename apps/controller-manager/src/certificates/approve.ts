import {
  certificateSigningRequests,
  nodes,
  subjectAccessReviews,
  type CertificateSigningRequest,
  type SubjectAccessReview,
} from '@wherry/api';
import { formatTime, keyOf } from '@wherry/client';
import type { CertificateRequest } from '@wherry/pki/certificate-request';
import { changeInput, objectInput, type Controller, type LiveReader } from '../runner/controller.ts';
import type { Plan } from '../runner/plan.ts';
import { kubeletServingRefusal, maxExpirationSeconds } from './kubelet-serving.ts';
import { readKubeletServingFacts, servingRequestsOfNode } from './serving-facts.ts';
import {
  apiserverClientSigner,
  isApprovedOrDenied,
  kubeletClientError,
  kubeletClientSigner,
  kubeletServingSigner,
  loadX509,
  certificateRequestPem,
} from './signers.ts';

interface ApprovalView {
  readonly csr: CertificateSigningRequest;
  /** The reason for the approval. Undefined if the request is not approved automatically. */
  readonly message: string | undefined;
  /** The reason why the serving certificate of a kubelet is not approved. */
  readonly refusal?: string | undefined;
  /** Whether the request would be approved if its node had the label of a control plane. */
  readonly lacksLabel?: boolean | undefined;
}

/**
 * A type of CertificateSigningRequest. It is approved automatically if the requesting user has the permission to create
 * `certificatesigningrequests/SUBRESOURCE`, for example `certificatesigningrequests/nodeclient`.
 */
interface Recognizer {
  readonly subresource: string;
  readonly message: string;
  recognizes(csr: CertificateSigningRequest, request: CertificateRequest): boolean;
}

const recognizers: readonly Recognizer[] = [
  {
    subresource: 'selfnodeclient',
    message: 'Auto approving self kubelet client certificate after SubjectAccessReview.',
    recognizes: (csr, request) => isNodeClient(csr, request) && csr.spec.username === request.commonName,
  },
  {
    subresource: 'nodeclient',
    message: 'Auto approving kubelet client certificate after SubjectAccessReview.',
    recognizes: isNodeClient,
  },
  {
    subresource: 'kubeproxyclient',
    message: 'Auto approving kube-proxy client certificate after SubjectAccessReview.',
    recognizes: isProxyClient,
  },
];

const approvable: readonly string[] = [kubeletClientSigner, kubeletServingSigner, apiserverClientSigner];

/**
 * Approves client certificates of kubelets and kube-proxies, for new nodes with a bootstrap token and for renewals.
 * Also approves serving certificates of kubelets for the names and addresses of their node.
 */
export function certificateApprovingController(workers: number): Controller<ApprovalView> {
  return {
    name: 'certificatesigningrequest-approving-controller',
    component: 'certificate-controller',
    workers,
    inputs: [objectInput(certificateSigningRequests, (csr) => [keyOf(csr)]), changeInput(nodes, servingRequestsOfNode)],
    outputs: { 'certificatesigningrequests.certificates.k8s.io': ['status'] },
    async view(key, { cache, live }) {
      const csr = cache.get(certificateSigningRequests, key);
      if (csr === undefined || isApprovedOrDenied(csr) || !approvable.includes(csr.spec.signerName)) return undefined;
      const request = await readOrNone(csr);
      if (request === undefined) return undefined;
      if (csr.spec.signerName !== kubeletServingSigner) return { csr, message: await approval(csr, request, live) };
      const facts = await readKubeletServingFacts(csr, request, cache, live);
      const refusal = kubeletServingRefusal(facts);
      if (refusal === undefined) return { csr, message: servingMessage };
      const lacksLabel = kubeletServingRefusal({ ...facts, apiservers: new Set() }) === undefined;
      return { csr, message: undefined, refusal, lacksLabel };
    },
    reconcile: reconcileApproval,
  };
}

const servingMessage = "Auto approving kubelet serving certificate for the node's own name and addresses.";

/** Time in which `wherry init` and `wherry join` label a control plane, after its kubelet has sent the request. */
const labelDelayMs = 600_000;

export function reconcileApproval({ csr, message, refusal, lacksLabel }: ApprovalView, now: number): Plan {
  const requeueAfterMs = Date.parse(csr.metadata.creationTimestamp ?? '') + labelDelayMs - now;
  if (lacksLabel === true && requeueAfterMs > 0) return { requeueAfterMs };
  if (refusal !== undefined)
    return { events: [{ about: csr, type: 'Warning', reason: 'NotAutoApproved', message: refusal }] };
  if (message === undefined) return {};
  const time = formatTime(now);
  const condition = {
    type: 'Approved',
    status: 'True',
    reason: 'AutoApproved',
    message,
    lastUpdateTime: time,
    lastTransitionTime: time,
  };
  const conditions = [...(csr.status?.conditions ?? []), condition];
  const object: CertificateSigningRequest = { ...csr, status: { ...csr.status, conditions } };
  return { approval: [{ resource: 'certificatesigningrequests.certificates.k8s.io', object }] };
}

function isNodeClient({ spec }: CertificateSigningRequest, request: CertificateRequest): boolean {
  return spec.signerName === kubeletClientSigner && kubeletClientError(request, spec.usages ?? []) === undefined;
}

/** Whether the request has the identity system:kube-proxy, which all kube-proxies share, and nothing else. */
function isProxyClient({ spec }: CertificateSigningRequest, request: CertificateRequest): boolean {
  const { commonName, organizations, dnsNames, ipAddresses, emailAddresses, uris } = request;
  const usages = new Set(spec.usages ?? []);
  usages.delete('key encipherment');
  return (
    spec.signerName === apiserverClientSigner &&
    commonName === 'system:kube-proxy' &&
    [organizations, dnsNames, ipAddresses, emailAddresses, uris].every((names) => names.length === 0) &&
    usages.size === 2 &&
    usages.has('client auth') &&
    usages.has('digital signature') &&
    (spec.expirationSeconds ?? 0) <= maxExpirationSeconds
  );
}

/** Parses the PKCS #10 request. Returns undefined if it is invalid, because a retry would not help. */
async function readOrNone(csr: CertificateSigningRequest): Promise<CertificateRequest | undefined> {
  const { readCertificateRequest } = await loadX509();
  return readCertificateRequest(certificateRequestPem(csr)).catch(() => undefined);
}

async function approval(
  csr: CertificateSigningRequest,
  request: CertificateRequest,
  live: LiveReader,
): Promise<string | undefined> {
  const { username: user, uid, groups, extra } = csr.spec;
  for (const { subresource, message, recognizes } of recognizers) {
    if (!recognizes(csr, request)) continue;
    const resourceAttributes = {
      group: 'certificates.k8s.io',
      resource: 'certificatesigningrequests',
      version: '*',
      verb: 'create',
      subresource,
    };
    const review = { metadata: { name: '' }, spec: { user, uid, groups, extra, resourceAttributes } };
    const answer = await live.ask<SubjectAccessReview>(subjectAccessReviews, review);
    if (answer.status?.allowed === true) return message;
  }
  return undefined;
}
