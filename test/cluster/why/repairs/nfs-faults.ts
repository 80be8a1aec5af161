// Faults of NFS volumes. The test plays the kubelet, with messages from Debian 13, and the owner of the server.
import { expect } from 'vitest';
import { onNode } from '../collected/parts.ts';
import { claim, object, pod, withClaim } from '../objects.ts';
import { web } from '../set-ups/set-up.ts';
import { findRepair, problemsOf } from './run-repair.ts';
import { starts, stops, warning, type Case, type FaultTable } from './steps.ts';

const sharedClass = (name: string) =>
  object('storage.k8s.io/v1', 'StorageClass', name, {
    provisioner: 'wherry.io/shared',
    parameters: { server: 'nas', path: '/srv' },
  });
const localClaimForMany = [claim('data', { accessModes: ['ReadWriteMany'] }), web(withClaim('data'))];

const failedMount = (message: string, cause: string): Case => ({
  options: { nodes: { count: 2, lostAfterMs: 36e6 } },
  steps: [
    stops('node-1'),
    pod('web', { pod: onNode('node-1') }),
    warning('FailedMount', message),
    async ({ commands }) => expect((await problemsOf(commands))[0]?.cause).toContain(cause),
  ],
  after: [starts('node-1')],
});

export const nfsFaults = {
  'FailedMount without an NFS client': failedMount(
    "mount: /mnt: fsconfig() failed: NFS: mount program didn't pass remote address.",
    'node-1 lacks the program mount.nfs',
  ),
  'FailedMount of a refused NFS export': failedMount(
    'mount.nfs: access denied by server while mounting nas:/srv',
    'refuses the export to the node node-1',
  ),
  'FailedMount of a missing NFS folder': failedMount(
    'mount.nfs: mounting nas:/srv failed, reason given by server: No such file or directory',
    'does not have the folder',
  ),
  'FailedMount of NFS with root_squash': failedMount(
    "cannot create the NFS folder nas:/srv/pvc-1: dd: failed to open '/mnt/pvc-1.claim': Permission denied",
    'root_squash',
  ),
  'FailedMount of a silent NFS server': failedMount('the NFS server did not respond within 30s', 'cannot reach'),
  'ProvisioningFailed for ReadWriteMany with an NFS class': { steps: [sharedClass('nas'), ...localClaimForMany] },
  'ProvisioningFailed for ReadWriteMany without an NFS class': {
    steps: [
      ...localClaimForMany,
      async ({ commands }) => expect(await findRepair(commands, 'ProvisioningFailed')).toContain('addon enable shared'),
    ],
    after: [sharedClass('shared')],
  },
} satisfies FaultTable<Case>;
