import { booleanFlag, durationFlag, integerFlag, listFlag, mapFlag, stringFlag } from '@wherry/daemon';
import { minMemoryMib } from './capacity/usable-memory.ts';

/**
 * Flags of the embedded store. Those that begin with --etcd correspond to etcd's own flags. With
 * --etcd-initial-cluster, this apiserver is one of several members.
 */
export const storeFlags = {
  dataDir: stringFlag('Directory for the data of the embedded store', '/var/lib/wherry/apiserver'),
  requireStore: booleanFlag(
    'Refuse to start if --data-dir contains neither a store nor the file first-start, as when its disk is not mounted',
    false,
  ),
  etcdName: stringFlag('Name of this member of the store', 'default'),
  etcdInitialCluster: mapFlag('Members of the store, as name=peerURL,...; if not set, the store has only this member'),
  etcdInitialClusterState: stringFlag(
    '"new" to start a new store, "existing" to join the members in --etcd-initial-cluster',
    'new',
    {
      choices: ['new', 'existing'],
    },
  ),
  etcdInitialClusterToken: stringFlag(
    'Unique name of the new store, so that members of different clusters never mix',
    'etcd-cluster',
  ),
  etcdListenPeerUrls: stringFlag(
    "URL to listen on for connections from other members; defaults to this member's URL in --etcd-initial-cluster",
  ),
  etcdInitialAdvertisePeerUrls: stringFlag(
    "URL at which the other members reach this one; defaults to this member's URL in --etcd-initial-cluster",
  ),
  etcdListenClientUrls: stringFlag('URL to serve the etcd v3 API on; if not set, it is not served'),
  etcdAdvertiseClientUrls: stringFlag(
    'URL at which clients reach the etcd v3 API of this member; defaults to --etcd-listen-client-urls',
  ),
  etcdPeerCertFile: stringFlag('Server and client certificate for connections between members (PEM)'),
  etcdPeerKeyFile: stringFlag('Private key of --etcd-peer-cert-file (PEM)'),
  etcdPeerTrustedCaFile: stringFlag('CA bundle for verifying the certificates of other members (PEM)'),
  etcdServerCertFile: stringFlag('Serving certificate of the etcd v3 API (PEM)'),
  etcdServerKeyFile: stringFlag('Private key of --etcd-server-cert-file (PEM)'),
  etcdServerTrustedCaFile: stringFlag('CA bundle for verifying client certificates at the etcd v3 API (PEM)'),
  etcdQuotaBackendBytes: integerFlag(
    'Size of the store on disk, in bytes, above which it must not grow; 0 for a third of --max-memory-mib',
    0,
  ),
  etcdUnsafeNoFsync: booleanFlag('Do not flush writes to the disk; a power failure then loses or damages data', false),
  maxMemoryMib: integerFlag(
    "Memory that the apiserver may use, in MiB, which limits the size of the store; defaults to Node's heap limit, " +
      "and to at most half of the host's memory",
    0,
    { min: minMemoryMib },
  ),
  backupInterval: durationFlag('Interval between scheduled backups of the embedded store; 0 disables them', 0),
  backupDir: stringFlag('Directory for scheduled backups', '/var/lib/wherry/backups'),
  backupRetention: integerFlag('Number of scheduled backups to keep', 5, { min: 1 }),
  etcdServers: listFlag(
    'URLs of an external etcd cluster to use instead of the embedded store; the flags of the embedded store are then ignored',
  ),
  etcdCafile: stringFlag('CA bundle for verifying the certificate of the external etcd (PEM)'),
  etcdCertfile: stringFlag('Client certificate for the external etcd (PEM)'),
  etcdKeyfile: stringFlag('Private key of --etcd-certfile (PEM)'),
  etcdPrefix: stringFlag('Prefix for all keys in the external etcd', ''),
};
