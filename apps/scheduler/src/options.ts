import { booleanFlag, electionFlags, integerFlag, stringFlag, tracingFlags } from '@wherry/daemon';

/** The flags of the scheduler, with upstream's names. */
export const flags = {
  kubeconfig: stringFlag('Path to a kubeconfig file with the address of the apiserver and the credentials for it'),
  apiserversFile: stringFlag('File that keeps the current addresses of the apiservers, in place of --kubeconfig'),
  master: stringFlag('URL of the apiserver; overrides the address in the kubeconfig'),
  bindAddress: stringFlag('The IP address to listen on for --secure-port', '0.0.0.0'),
  securePort: integerFlag(
    'The port to serve /healthz, /livez, /readyz and /metrics on with HTTPS; 0 disables it',
    10259,
    { max: 65_535 },
  ),
  tlsCertFile: stringFlag(
    'File with the serving certificate (PEM); if not set, a self-signed certificate is generated',
  ),
  tlsPrivateKeyFile: stringFlag('File with the private key of --tls-cert-file (PEM)'),
  clientCaFile: stringFlag('CA bundle for verifying client certificates (PEM)'),
  leaderElect: booleanFlag('Elect a leader, so that only one of several schedulers is active at a time', true),
  ...electionFlags,
  leaderElectResourceName: stringFlag('Name of the Lease used for leader election', 'kube-scheduler'),
  leaderElectResourceNamespace: stringFlag('Namespace of the Lease used for leader election', 'kube-system'),
  ...tracingFlags,
};
