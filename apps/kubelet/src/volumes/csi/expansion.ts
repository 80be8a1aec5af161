import { join } from 'node:path';
import { persistentVolumeClaims, persistentVolumes, type PersistentVolumeClaim } from '@wherry/api';
import { compareQuantities, quantityValue } from '@wherry/apimachinery';
import { formatTime } from '@wherry/client';
import type { GrpcStatus } from '@wherry/grpc';
import { recordPodEvent } from '../../events.ts';
import type { CsiOptions } from '../csi-options.ts';
import { failedPatch, finishedPatch, startedPatch, waitsForNode } from '../objects/claim-status.ts';
import { readSecret } from './call-inputs.ts';
import { isFinal, publicStagingPath, type CallScope } from './node-calls.ts';
import { capabilityOf, type PodVolume } from './pod-volume.ts';

const infeasible: readonly GrpcStatus[] = ['InvalidArgument', 'OutOfRange', 'NotFound'];

/** Grows a published volume on this node, after the controller of its driver has grown the storage. */
export class Expansion {
  readonly #options: CsiOptions;
  /** The capacity of the claim at the last check. */
  #capacity: string | undefined;

  constructor(options: CsiOptions) {
    this.#options = options;
  }

  async check(scope: CallScope, volume: PodVolume): Promise<void> {
    const { name = '', namespace } = volume.claimed?.spec.claimRef ?? {};
    const claim = await this.#claims.get(name, { namespace });
    const capacity = claim.status?.capacity?.['storage'];
    if (waitsForNode(claim)) return await this.#expandClaim(scope, volume, claim);
    // Another node has completed the expansion of a shared volume, but each node must be called.
    const isShared = claim.spec.accessModes?.includes('ReadWriteMany') === true;
    const needsNodes = claim.metadata.annotations?.['volume.kubernetes.io/node-expansion-not-required'] === undefined;
    if (isShared && needsNodes && capacity && this.#capacity && compareQuantities(capacity, this.#capacity) > 0)
      await this.#call(scope, volume, capacity);
    this.#capacity = capacity;
  }

  get #claims() {
    return this.#options.client.resource(persistentVolumeClaims);
  }

  async #expandClaim(scope: CallScope, volume: PodVolume, pending: PersistentVolumeClaim): Promise<void> {
    const { spec } = await this.#options.client.resource(persistentVolumes).get(volume.name);
    const size = spec.capacity?.['storage'] ?? '0';
    const claim = await this.#patch(pending, startedPatch(pending.status));
    try {
      await this.#call(scope, volume, size);
    } catch (error) {
      if (!isFinal(error)) throw error;
      const now = formatTime(Date.now());
      await this.#patch(claim, failedPatch(claim.status, error.message, infeasible.includes(error.status), now));
      throw error;
    }
    await this.#patch(claim, finishedPatch(claim.status, size));
    this.#capacity = size;
    const event = ['Normal', 'FileSystemResizeSuccessful'] as const;
    const message = `MountVolume.NodeExpandVolume succeeded for volume "${volume.name}" ${this.#options.nodeName}`;
    recordPodEvent(this.#options, volume.pod, ...event, message);
    this.#options.recorder.event({ ...claim, apiVersion: 'v1', kind: 'PersistentVolumeClaim' }, ...event, message);
  }

  async #call(scope: CallScope, volume: PodVolume, size: string): Promise<void> {
    const { client, capabilities } = scope.driver;
    await client.call('NodeExpandVolume', {
      volumeId: volume.source.volumeHandle,
      volumePath: join(scope.publicRootDir, volume.targetPath),
      capacityRange: { requiredBytes: quantityValue(size) },
      stagingTargetPath: publicStagingPath(scope),
      volumeCapability: capabilityOf(volume, capabilities),
      secrets: await readSecret(scope.client, volume.source.nodeExpandSecretRef),
    });
  }

  /** The patch fails if the claim has changed, for example because it has grown again. */
  async #patch(claim: PersistentVolumeClaim, status: object | undefined): Promise<PersistentVolumeClaim> {
    if (status === undefined) return claim;
    const { name, namespace, resourceVersion } = claim.metadata;
    const patch = { metadata: { resourceVersion }, status };
    return await this.#claims.patch(name, patch, { namespace, type: 'merge', subresource: 'status' });
  }
}
