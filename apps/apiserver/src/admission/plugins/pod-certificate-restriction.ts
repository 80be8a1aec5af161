import type { Pod, PodCertificateRequest } from '@wherry/api';
import { statusError, type KubeObject, type StatusError } from '@wherry/apimachinery';
import { resourceAttributes } from '../../access/authorization/authorizer.ts';
import { findCachedObject } from '../../registry/registry.ts';
import type { AdmissionRequest, ServerRegistry } from '../plugin.ts';

const quote = JSON.stringify;

/**
 * Returns the reason why a node may not create a PodCertificateRequest. Signers put the names and UIDs of the request
 * into certificates without further checks.
 * @throws {StatusError} 500 as in upstream, if an object is missing or has another UID. A retry may succeed then.
 */
export async function podCertificateRefusal(
  request: AdmissionRequest,
  nodeName: string,
  registry: ServerRegistry,
): Promise<string | undefined> {
  const { spec } = request.object as PodCertificateRequest;
  if (spec.nodeName !== nodeName)
    return `PodCertificateRequest.Spec.NodeName=${quote(spec.nodeName)}, which is not the requesting node ${quote(nodeName)}`;
  // The kubelet may have received its pod from another apiserver.
  await registry.hub.sync();
  const podKey = `${request.namespace}/${spec.podName}`;
  const subject = `PodCertificateRequest for pod ${quote(podKey)}`;

  const node = getObject(registry, 'node', nodeName);
  if (node.metadata.uid !== spec.nodeUID)
    throw retriable(
      `${subject} names node UID ${quote(spec.nodeUID)}, inconsistent with the running node (${quote(node.metadata.uid)})`,
    );

  const pod = getObject(registry, 'pod', podKey) as Pod;
  if (pod.metadata.uid !== spec.podUID)
    throw retriable(
      `${subject} contains pod UID (${quote(spec.podUID)}) which differs from running pod ${quote(pod.metadata.uid)}`,
    );
  if (pod.spec.nodeName !== nodeName)
    return `pod ${quote(podKey)} is not running on node ${quote(nodeName)} named in the PodCertificateRequest`;
  if (pod.metadata.annotations?.['kubernetes.io/config.mirror'] !== undefined)
    return `pod ${quote(podKey)} is a mirror pod`;

  const { serviceAccountName = '' } = pod.spec;
  if (serviceAccountName !== spec.serviceAccountName)
    return `${subject} contains serviceAccountName (${quote(spec.serviceAccountName)}) that differs from running pod (${quote(serviceAccountName)})`;
  const account = getObject(registry, 'service account', `${request.namespace}/${serviceAccountName}`);
  if (account.metadata.uid !== spec.serviceAccountUID)
    throw retriable(
      `${subject} names service account UID ${quote(spec.serviceAccountUID)}, which differs from the running service account (${quote(account.metadata.uid)})`,
    );

  if (usesSigner(pod, spec.signerName) || (await mayRequestSigner(request, registry))) return undefined;
  return `pod ${quote(podKey)} does not mount a podCertificate projected volume for signer ${quote(spec.signerName)}`;
}

function usesSigner({ spec }: Pod, signerName: string): boolean {
  return (spec.volumes ?? []).some(({ projected }) =>
    projected?.sources?.some(({ podCertificate }) => podCertificate?.signerName === signerName),
  );
}

async function mayRequestSigner(
  { user, namespace, object }: AdmissionRequest,
  { authorizer }: ServerRegistry,
): Promise<boolean> {
  const { signerName, serviceAccountName } = (object as PodCertificateRequest).spec;
  const attributes = resourceAttributes({
    verb: 'request-serviceaccounts-podcertificate-signer',
    group: 'certificates.k8s.io',
    // A slash would start a subresource.
    resource: signerName.replaceAll('/', ':'),
    namespace,
    name: serviceAccountName,
  });
  return (await authorizer.authorize(user, attributes)).allowed;
}

function getObject(registry: ServerRegistry, kind: 'node' | 'pod' | 'service account', key: string): KubeObject {
  const singular = kind.replace(' ', '');
  const object = findCachedObject(registry, `/v1/${singular}s`, key);
  if (object !== undefined) return object;
  const name = key.slice(key.indexOf('/') + 1);
  throw retriable(
    `while retrieving ${kind} ${quote(key)} named in the PodCertificateRequest: ${singular} ${quote(name)} not found`,
  );
}

function retriable(message: string): StatusError {
  return statusError(500, 'InternalError', message);
}
