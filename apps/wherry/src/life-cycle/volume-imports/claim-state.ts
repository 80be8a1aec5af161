import { existsSync } from 'node:fs';
import {
  localPath,
  pathOnNode,
  persistentVolumeClaims,
  persistentVolumes,
  pods,
  volumeImportOf,
  volumeMoveOf,
  type PersistentVolume,
  type PersistentVolumeClaim,
} from '@wherry/api';
import { listInPages } from '@wherry/client';
import { CliError } from '@wherry/command-line';
import { realPathOf } from '../../host/files/mounts.ts';
import { claimKeyOf, ignoreNotFound, isLocalPath, nodeNameOf, usersOf } from '../volume-moves/cluster-objects.ts';
import { claimTitle, type ImportContext } from './import-context.ts';
import { ImportFolders } from './import-folders.ts';

export interface ClaimState {
  readonly claim: PersistentVolumeClaim | undefined;
  /** The volume that is bound to the claim. */
  readonly bound: PersistentVolume | undefined;
  /** The volumes of imports that wait for a claim of this name. */
  readonly reserved: readonly PersistentVolume[];
}

export async function readClaimState({ client, namespace, name }: ImportContext): Promise<ClaimState> {
  const claim = await client.resource(persistentVolumeClaims).get(name, { namespace }).catch(ignoreNotFound);
  const { items } = await listInPages(client.resource(persistentVolumes), {});
  const volumes = items.filter((volume) => claimKeyOf(volume) === `${namespace}/${name}`);
  return {
    claim,
    bound: claim && volumes.find(({ spec }) => spec.claimRef?.uid === claim.metadata.uid),
    reserved: volumes.filter(
      (one) => volumeImportOf(one) && !one.spec.claimRef?.uid && !one.metadata.deletionTimestamp,
    ),
  };
}

/** @throws {CliError} if the claim has data, or its pods would not get the imported data */
export async function requireEmptyClaim(context: ImportContext, state: ClaimState, source: string): Promise<void> {
  const { claim, bound, reserved } = state;
  const title = claimTitle(context);
  if (claim === undefined) return;
  if (claim.spec.volumeMode === 'Block') throw new CliError(`${title} asks for a block device, not for a folder`);
  if (bound !== undefined) {
    if (claim.metadata.deletionTimestamp !== undefined)
      throw new CliError(`${title} is being deleted; stop its pods, and wait until it is gone`);
    return requireEmptyVolume(context, bound, source);
  }
  const { volumeName } = claim.spec;
  if (volumeName && !reserved.some(({ metadata }) => metadata.name === volumeName))
    throw new CliError(
      `${title} asks for the volume ${volumeName}; delete the claim, and create it without spec.volumeName after the import`,
    );
}

async function requireEmptyVolume(context: ImportContext, volume: PersistentVolume, source: string): Promise<void> {
  const { client, namespace, name } = context;
  const problem = dataProblem(context, volume, source);
  if (problem !== undefined)
    throw new CliError(`${claimTitle(context)} ${problem}. An import never replaces data.
To release the volume and keep its data, stop the pods of the claim, and run:
  kubectl patch pv ${volume.metadata.name} -p '{"spec":{"persistentVolumeReclaimPolicy":"Retain"}}'
  kubectl delete pvc ${name} -n ${namespace}
Then repeat the import, and create the claim again without spec.volumeName.`);
  if (volumeMoveOf(volume) !== undefined) throw new CliError(`${claimTitle(context)} is being moved`);
  const { items } = await listInPages(client.resource(pods), { namespace });
  const user = usersOf(items, [volume]).find(({ spec }) => spec.nodeName);
  if (user !== undefined)
    throw new CliError(`${claimTitle(context)} is in use by the pod ${user.metadata.name}; stop its pods first`);
}

function dataProblem({ paths, node }: ImportContext, volume: PersistentVolume, source: string): string | undefined {
  if (!isLocalPath(volume)) {
    const path = pathOnNode(volume);
    const isSource = path !== undefined && realPathOf(path) === source;
    return `has the volume ${volume.metadata.name}, which ${isSource ? 'is this folder' : 'may have data'}`;
  }
  if (nodeNameOf(volume) !== node.metadata.name) return `has a volume on ${nodeNameOf(volume)}, which may have data`;
  const folders = new ImportFolders(paths, volume);
  if (folders.hasData()) return `has data in ${folders.current}`;
  if (!existsSync(folders.current) && volume.metadata.annotations?.[localPath.usedAnnotation] !== 'false')
    return `has had data in ${folders.current}, whose disk may not be mounted`;
  return undefined;
}
