import type { Inventory, MigrationRequest } from '@wherry/rehearsal/migration/inventory';
import type { MigrationCheck } from '@wherry/rehearsal/migration/report';
import { startEmptyCopy } from '../copy/start-copy.ts';
import { findObjections, findUnservedApis } from './api-objections.ts';
import { findClusterSettings } from './cluster-settings.ts';
import { isBundledTraefik, replacedComponents } from './components.ts';
import { findDistributionFeatures } from './distribution-features.ts';
import { findFixedAddresses } from './fixed-addresses.ts';
import { findHostNeeds } from './host-needs.ts';
import { findNetwork, rangesOf, usualServiceRanges } from './network.ts';
import { findNodeDifferences } from './new-nodes.ts';
import { OldCluster } from './old-cluster.ts';
import { findPlacementChanges } from './placement.ts';
import { listVolumes } from './volumes.ts';

const assumptions = [
  'The new nodes have the names, roles and sizes of the old ones, and can pull the images.',
  'You bring along Secrets, custom resources and the files of hosts, such as registries.yaml. Their contents are not checked.',
  'Your webhooks and admission policies admit the objects again.',
];

/** Reports the changes that the objects of a cluster need to work on Wherry. */
export async function checkMigration({ inventory, timeoutMs }: MigrationRequest): Promise<MigrationCheck> {
  const signal = AbortSignal.timeout(timeoutMs);
  const old = new OldCluster(inventory);
  const check = compareDistributions(old, inventory);
  await using copy = await startEmptyCopy(inventory.nowMs, Object.values(usualServiceRanges).join());
  const { findings, gaps } = await findObjections(old, copy.cluster.client, signal);
  return { ...check, findings: [...findings, ...check.findings], gaps: [...check.gaps, ...gaps] };
}

/** Reports the differences that no apiserver would notice. */
export function compareDistributions(old: OldCluster, inventory: Inventory): MigrationCheck {
  const all = [...inventory.objects, ...inventory.customObjects];
  const network = findNetwork(old.objects);
  return {
    version: 1,
    source: { version: inventory.version, checkedObjects: old.moving.length },
    findings: [
      ...findUnservedApis(old, inventory.servedKinds),
      ...findDistributionFeatures(old, all.some(isBundledTraefik)),
      ...findFixedAddresses(old, rangesOf(network.serviceRanges)),
      ...findHostNeeds(old),
      ...findPlacementChanges(old),
      ...findNodeDifferences(old),
      ...findClusterSettings(old),
    ],
    replaced: replacedComponents(all),
    volumes: listVolumes(old),
    network,
    gaps: inventory.gaps,
    assumptions,
  };
}
