import { clusterTrustBundles, secrets } from '@wherry/api';
import { isAlreadyExists } from '@wherry/apimachinery';
import type { RestClient } from '@wherry/client';
import { createCa, type KeyPair } from '@wherry/pki';

/** Returns the signer's CA. The first start stores a new one in a Secret. */
export async function openAuthority(client: RestClient): Promise<KeyPair> {
  const metadata = { name: 'pod-signer', namespace: 'kube-system' };
  try {
    const ca = await createCa('pod-signer');
    await client.resource(secrets).create({ metadata, stringData: { ...ca } });
    return ca;
  } catch (error) {
    if (!isAlreadyExists(error)) throw error;
    const { data } = await client.resource(secrets).get(metadata.name, { namespace: metadata.namespace });
    return { cert: atob(data?.['cert'] ?? ''), key: atob(data?.['key'] ?? '') };
  }
}

/** Publishes the certificate of the CA. The name of a bundle must begin with that of its signer. */
export async function publishAuthority(client: RestClient, signerName: string, ca: KeyPair): Promise<void> {
  const name = `${signerName.replace('/', ':')}:ca`;
  const bundle = {
    apiVersion: 'certificates.k8s.io/v1',
    kind: 'ClusterTrustBundle',
    metadata: { name },
    spec: { signerName, trustBundle: ca.cert },
  };
  await client.resource(clusterTrustBundles).patch(name, bundle, { type: 'apply', fieldManager: 'pod-signer' });
}
