/** Certificate authorities of a cluster under kubeadm's names, with their paths below the `pki` folder. */
export const certificateAuthorities = {
  ca: { path: 'ca', description: 'the certificate authority of the cluster' },
  'etcd-ca': { path: 'etcd/ca', description: 'the certificate authority of the store' },
  'front-proxy-ca': { path: 'front-proxy-ca', description: 'the certificate authority of the front proxy' },
} as const;
export type CertificateAuthorityName = keyof typeof certificateAuthorities;

/** Certificate that a host can have. The name is kubeadm's, if kubeadm has such a certificate. */
export interface KnownCertificate {
  readonly name: string;
  readonly description: string;
  readonly authority: CertificateAuthorityName;
  /**
   * Location of the certificate:
   * - `pair`: the files `<path>.crt` and `<path>.key` below `pki`
   * - `kubeconfig`: embedded in a kubeconfig; in clusters of `up`, also the key pair `<pair>` below `pki`
   * - `kubelet`: a file that the kubelet renews itself
   */
  readonly storage:
    | { readonly as: 'pair'; readonly path: string }
    | { readonly as: 'kubeconfig'; readonly file: string; readonly pair: string }
    | { readonly as: 'kubelet'; readonly file: string };
  /** Daemon that reads the certificate only when it starts, and must be restarted after a renewal on the host. */
  readonly usedBy?: string | undefined;
  /** Whether a host can work without this certificate. */
  readonly optional?: boolean | undefined;
  /** Whether only control planes have this certificate. */
  readonly controlPlane: boolean;
}

const certificateFile = (
  name: string,
  path: string,
  authority: CertificateAuthorityName,
  longName: string,
  usedBy?: string,
): KnownCertificate => ({
  name,
  description: longName,
  authority,
  storage: { as: 'pair', path },
  usedBy: usedBy,
  controlPlane: true,
});

const kubeconfigCertificate = (name: string, longName: string, more: Partial<KnownCertificate>): KnownCertificate => ({
  name: `${name}.kubeconfig`,
  description: longName,
  authority: 'ca',
  storage: { as: 'kubeconfig', file: `${name}.kubeconfig`, pair: `${name}-client` },
  controlPlane: true,
  ...more,
});

const kubeletCertificate = (name: string, longName: string): KnownCertificate => ({
  name,
  description: longName,
  authority: 'ca',
  storage: { as: 'kubelet', file: `${name}.pem` },
  usedBy: 'kubelet',
  optional: true,
  controlPlane: false,
});

export const kubeletClientCertificate: KnownCertificate = kubeletCertificate(
  'kubelet-client-current',
  'the client certificate of the kubelet',
);

const embeddedPrefix = 'the certificate embedded in the kubeconfig file for';

/** The controller-manager applies the folder of manifests with it, unless the host has super-admin.kubeconfig. */
export const adminCertificate: KnownCertificate = kubeconfigCertificate('admin', `${embeddedPrefix} the admin to use`, {
  usedBy: 'controller-manager',
});

export const kubeProxyCertificate: KnownCertificate = kubeconfigCertificate(
  'kube-proxy',
  `${embeddedPrefix} kube-proxy to use`,
  { usedBy: 'kube-proxy', controlPlane: false },
);

/** Certificates in the order in which they are shown. */
export const knownCertificates: readonly KnownCertificate[] = [
  adminCertificate,
  certificateFile('apiserver', 'apiserver', 'ca', 'the certificate for serving the Kubernetes API', 'apiserver'),
  certificateFile(
    'apiserver-etcd-client',
    'apiserver-etcd-client',
    'etcd-ca',
    'the certificate the apiserver uses to access etcd',
  ),
  certificateFile(
    'apiserver-kubelet-client',
    'apiserver-kubelet-client',
    'ca',
    'the certificate for the API server to connect to kubelet',
    'apiserver',
  ),
  {
    ...certificateFile(
      'controller-manager',
      'controller-manager',
      'ca',
      'the certificate the controller manager serves with',
      'controller-manager',
    ),
  },
  kubeconfigCertificate('controller-manager', `${embeddedPrefix} the controller manager to use`, {
    usedBy: 'controller-manager',
  }),
  certificateFile(
    'etcd-healthcheck-client',
    'etcd/healthcheck-client',
    'etcd-ca',
    'the certificate for "wherry etcd" and liveness probes',
  ),
  certificateFile(
    'etcd-peer',
    'etcd/peer',
    'etcd-ca',
    'the certificate for members of the store to communicate with each other',
    'apiserver',
  ),
  certificateFile('etcd-server', 'etcd/server', 'etcd-ca', 'the certificate for serving the store', 'apiserver'),
  certificateFile(
    'front-proxy-client',
    'front-proxy-client',
    'front-proxy-ca',
    'the certificate for the front proxy client',
    'apiserver',
  ),
  kubeProxyCertificate,
  {
    ...certificateFile('kubelet', 'kubelet', 'ca', 'the certificate the kubelet serves with', 'kubelet'),
    optional: true,
  },
  kubeconfigCertificate('kubelet', `${embeddedPrefix} the kubelet to use`, { usedBy: 'kubelet', optional: true }),
  kubeletClientCertificate,
  kubeletCertificate('kubelet-server-current', 'the serving certificate of the kubelet, signed by the cluster'),
  certificateFile('scheduler', 'scheduler', 'ca', 'the certificate the scheduler serves with', 'scheduler'),
  kubeconfigCertificate('scheduler', `${embeddedPrefix} the scheduler to use`, { usedBy: 'scheduler' }),
  kubeconfigCertificate('super-admin', `${embeddedPrefix} the super-admin to use`, {
    usedBy: 'controller-manager',
    optional: true,
  }),
];
