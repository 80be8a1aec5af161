import { losesBackupsOn, nodes, persistentVolumes, scheduledByAnnotation } from '@wherry/api';
import { localPathNodeOf } from '@wherry/api/volume-usage';
import type { RestClient } from '@wherry/client';
import { isStatusReason } from '@wherry/command-line';
import { finding, type Finding } from '../../host/finding.ts';

const check = 'backups of volumes';
const timeoutMs = 6_000;

/** Finds the volumes whose scheduled backups have ended with a move. Only a control plane may list them. */
export async function checkVolumeBackups(client: RestClient, now: Date): Promise<Finding[]> {
  try {
    const signal = AbortSignal.timeout(timeoutMs);
    const volumes = (await client.resource(persistentVolumes).list({ signal })).items;
    const byNode = Map.groupBy(
      volumes.filter(({ status }) => status?.phase === 'Bound'),
      localPathNodeOf,
    );
    return (await client.resource(nodes).list({ signal })).items.flatMap((node) => {
      const { name } = node.metadata;
      const unsaved = byNode.get(name)?.filter((volume) => losesBackupsOn(volume, node, now.getTime())) ?? [];
      if (unsaved.length === 0) return [];
      const claims = unsaved.map(({ spec }) => `${spec.claimRef?.namespace}/${spec.claimRef?.name}`).join(', ');
      const names = unsaved.map(({ metadata }) => metadata.name).join(' ');
      return finding(check, false, {
        fatal: true,
        problem: `the scheduled backups of ${claims} have ended with the move to ${name}`,
        remedy: `${scheduleAdvice(name)}. If you want none, run "kubectl annotate --overwrite pv ${names} ${scheduledByAnnotation}="`,
      });
    });
  } catch (error) {
    if (isStatusReason(error, 'Forbidden')) return [];
    return [finding(check, false, { problem: `not checked: ${(error as Error).message}`, remedy: 'repair the cause' })];
  }
}

export function scheduleAdvice(node: string): string {
  return `on ${node}, run "wherry settings set backup.volumes=true" and "wherry backup --scheduled"`;
}
