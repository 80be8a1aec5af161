// Explains files that are missing because the program that would write them is not simulated.
import type { Pod } from '@wherry/api';
import { note } from '../repairs/commands.ts';
import { allContainers } from '../repairs/pod-templates.ts';
import { isUnsimulatedContainer } from '../simulation.ts';
import { titleOf } from '../wording.ts';
import { likely, type Cause, type Failure } from './failure.ts';
import type { Mount } from './mounts.ts';

/** Returns the cause if another container can write to one of the mounts, but its program is not simulated. */
export function explainUnsimulatedWriter(failure: Failure, mounts: readonly Mount[]): Cause | undefined {
  for (const mount of mounts.filter(({ isConfiguration }) => !isConfiguration)) {
    const writer = findWriter(failure, mount);
    if (writer === undefined) continue;
    return likely(
      `${writer} shares ${mount.title}, but its program is not simulated, and so writes no files. The pod may work on a real node.`,
      note('Let a shell script write the files, or run real containers with wherry up'),
    );
  }
  return undefined;
}

function findWriter({ view, pod, container }: Failure, { volume }: Mount): string | undefined {
  const claim = volume.persistentVolumeClaim?.claimName;
  const volumeNameIn = ({ spec }: Pod): string | undefined => {
    if (claim === undefined) return volume.name;
    return spec.volumes?.find(({ persistentVolumeClaim }) => persistentVolumeClaim?.claimName === claim)?.name;
  };
  for (const user of claim === undefined ? [pod] : view.list('Pod', pod.metadata.namespace)) {
    const volumeName = volumeNameIn(user);
    if (volumeName === undefined) continue;
    const isReplica = view.topOf(user) === view.topOf(pod);
    const writer = allContainers(user.spec).find(
      ({ name, volumeMounts }) =>
        !(isReplica && name === container.name) &&
        volumeMounts?.some((one) => one.name === volumeName && !one.readOnly) &&
        isUnsimulatedContainer(view, user, name),
    );
    if (writer !== undefined) return `Container ${writer.name} of ${titleOf(view.topOf(user))}`;
  }
  return undefined;
}
