import { peerImage } from '../../harness/hosts/peers.ts';

const checksum = "require('crypto').hash('sha256', fs.readFileSync('/data/random'))";

/** The log of a reader shows the data that it found at its start. */
const container = {
  name: 'reader',
  image: peerImage,
  command: ['sh', '-c', `node -p "${checksum}"; exec sleep 9999`],
  volumeMounts: [{ name: 'data', mountPath: '/data' }],
};

export const claimSpec = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '8Gi' } } };

/** Returns a StatefulSet whose pod uses the claim `data-NAME-0`, and creates it if necessary. */
export function reader(name: string) {
  const labels = { app: name };
  return {
    apiVersion: 'apps/v1',
    kind: 'StatefulSet',
    metadata: { name },
    spec: {
      selector: { matchLabels: labels },
      template: { metadata: { labels }, spec: { containers: [container], terminationGracePeriodSeconds: 1 } },
      volumeClaimTemplates: [{ metadata: { name: 'data' }, spec: claimSpec }],
    },
  };
}

/** Returns a volume as the provisioner of k3s writes it. */
export function volumeOfK3s(name: string, path: string, node: string) {
  const matchExpressions = [{ key: 'kubernetes.io/hostname', operator: 'In', values: [node] }];
  return {
    apiVersion: 'v1',
    kind: 'PersistentVolume',
    metadata: { name, annotations: { 'pv.kubernetes.io/provisioned-by': 'rancher.io/local-path' } },
    spec: {
      accessModes: claimSpec.accessModes,
      capacity: claimSpec.resources.requests,
      persistentVolumeReclaimPolicy: 'Delete',
      storageClassName: 'own-disks',
      local: { path },
      nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions }] } },
    },
  };
}
