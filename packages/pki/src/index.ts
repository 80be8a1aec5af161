export { type IssueOptions, type KeyPair, createCa, issue, renew } from './certificate.ts';
export {
  type ClusterPkiOptions,
  clusterLeaves,
  createServiceAccountKey,
  ensureClusterPki,
  ensureLeafCertificate,
  ensureServiceAccountPublicKey,
} from './cluster-pki.ts';
export { type EtcdPkiOptions, ensureEtcdPki, etcdLeaves } from './etcd-pki.ts';
export { readFileIfPresent, readKeyPair, writeKeyPair, writePublicFile, writeSecretFile } from './files.ts';
