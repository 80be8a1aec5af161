import { configMaps } from '@wherry/api';
import { joinHostPort, shellWord } from '@wherry/basics';
import type { RestClient } from '@wherry/client';
import { parse } from 'yaml';
import {
  clusterConfigurationKey,
  clusterConfigurationMapName,
  parseEndpoint,
} from '../../config/cluster-configuration.ts';
import { caCertHashes } from './ca-cert-hash.ts';
import { clusterInfoName, clusterInfoNamespace, parseClusterInfo } from './cluster-info.ts';

export interface JoinCommandOptions {
  readonly token: string;
  /**
   * Key that decrypts the uploaded certificates. If it is given, the host joins as a control plane, otherwise as a
   * worker.
   */
  readonly certificateKey?: string | undefined;
}

/** Returns the `wherry join` command for the cluster. Throws an error unless `wherry init` created the cluster. */
export async function buildJoinCommand(
  client: RestClient,
  { token, certificateKey }: JoinCommandOptions,
): Promise<string> {
  const { data } = await client.resource(configMaps).get(clusterInfoName, { namespace: clusterInfoNamespace });
  const { servers, caPem } = parseClusterInfo(data?.['kubeconfig'] ?? '');
  const { host, port } = new URL(servers[0] as string);
  const endpoint = (await readControlPlaneEndpoint(client)) ?? (port === '' ? `${host}:443` : host);
  const hashes = caCertHashes(caPem).map((hash) => ` --discovery-token-ca-cert-hash ${hash}`);
  const controlPlane = certificateKey === undefined ? '' : ` --control-plane --certificate-key ${certificateKey}`;
  return `wherry join ${endpoint} --token ${token}${hashes.join('')}${controlPlane}`;
}

async function readControlPlaneEndpoint(client: RestClient): Promise<string | undefined> {
  const { data } = await client.resource(configMaps).get(clusterConfigurationMapName, { namespace: 'kube-system' });
  const value: unknown = parse(data?.[clusterConfigurationKey] ?? '');
  const endpoint = (value as { controlPlaneEndpoint?: unknown } | null)?.controlPlaneEndpoint;
  const parsed = typeof endpoint === 'string' ? parseEndpoint(endpoint) : undefined;
  return parsed && joinHostPort(parsed.host, parsed.port);
}

export interface InitResult {
  /** Address of the control plane, as `host:port`. */
  endpoint: string;
  token: string;
  /** Hash of the public key of the CA certificate, as `sha256:<hex>`. */
  hash: string;
  /** Key that decrypts the uploaded certificates; undefined if `init` did not upload them. */
  certificateKey: string | undefined;
  adminKubeconfig: string;
  /** Whether the user has called sudo, and so cannot read that file. */
  isThroughSudo?: boolean;
  /** Whether the cluster has no built-in pod network. */
  needsNetwork?: boolean;
}

/** Returns the final output of `wherry init`: how to use the cluster, and the commands with which other hosts join. */
export function initInstructions(result: InitResult): string {
  const { endpoint, token, hash, certificateKey, adminKubeconfig } = result;
  const network = result.needsNetwork
    ? 'Nodes are not ready until you install a network add-on, such as Flannel or Calico:\n\n  kubectl apply -f ADD-ON.yaml\n\n'
    : '';
  const copy = '~/.kube/wherry.kubeconfig';
  const access = result.isThroughSudo
    ? `  mkdir -p ~/.kube\n  sudo install -m 600 -o "$(id -u)" ${shellWord(adminKubeconfig)} ${copy}\n  export KUBECONFIG=${copy}`
    : `  export KUBECONFIG=${shellWord(adminKubeconfig)}`;
  const join = `  wherry join ${endpoint} --token ${token} \\\n\t--discovery-token-ca-cert-hash ${hash}`;
  const controlPlane =
    certificateKey === undefined
      ? `To join more control planes, first upload the certificates that they share. Run on this host:\n\n  wherry certs upload\n\nThen run the command below as root on each new control plane, and add --control-plane --certificate-key KEY, where\nKEY is the key that was printed.\n`
      : `To join more control planes, run this command as root on each:\n\n${join} \\\n\t--control-plane --certificate-key ${certificateKey}\n\nKeep the certificate key secret: it gives access to the private keys of the cluster. The uploaded certificates are\ndeleted after two hours; "wherry certs upload" uploads them again.\n`;
  return `
Your Wherry control plane has been initialized.

To use the cluster, run:

${access}

Your pods do not run on control planes. To allow that, as a cluster of one host needs, run:

  wherry taint nodes --all node-role.kubernetes.io/control-plane-

${network}${controlPlane}
To join workers, run this command as root on each:

${join}
`;
}
