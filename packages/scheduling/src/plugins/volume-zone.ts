import type { PersistentVolume } from '@wherry/api';
import { createStateKey } from '../framework/cycle-state.ts';
import type { Plugin, PodRejection } from '../framework/plugin.ts';
import { concernsClaims, type ClaimLister } from './pod-claims.ts';

/** A node must have one of the values in the first of the labels that it has. */
interface ZoneRequirement {
  readonly nodeLabels: readonly string[];
  readonly values: readonly string[];
}

/** The labels of a node that can satisfy each label of a volume. Old volumes also match the labels of new nodes. */
const nodeLabelsByVolumeLabel = new Map(
  ['zone', 'region'].flatMap((name): [string, string[]][] => {
    const current = `topology.kubernetes.io/${name}`;
    const deprecated = `failure-domain.beta.kubernetes.io/${name}`;
    return [
      [current, [current]],
      [deprecated, [deprecated, current]],
    ];
  }),
);
const zoneLabels = [...nodeLabelsByVolumeLabel.keys()];

const requirements = createStateKey<readonly ZoneRequirement[]>('VolumeZone');
const otherZone: PodRejection = { unresolvable: true, reasons: ['node(s) had no available volume zone'] };

/** Rejects nodes outside the zones and regions in the labels of the pod's PersistentVolumes. */
export function volumeZone(storage: ClaimLister): Plugin {
  return {
    name: 'VolumeZone',
    needsPreFilter: true,
    preFilter(cycle, { claimKeys }) {
      const found = claimKeys.flatMap((key) =>
        requirementsOf(storage.volume(storage.claim(key)?.spec.volumeName ?? '')),
      );
      if (found.length === 0) return 'skip';
      cycle.write(requirements, found);
      return undefined;
    },
    filter(cycle, _info, node) {
      // The nodes of a cluster with one zone often have no such labels.
      if (zoneLabels.every((key) => node.label(key) === undefined)) return undefined;
      const isMet = ({ nodeLabels, values }: ZoneRequirement): boolean =>
        values.includes(nodeLabels.map((key) => node.label(key)).find((value) => value !== undefined) ?? '');
      return cycle.read(requirements)?.every(isMet) === false ? otherZone : undefined;
    },
    mayHelp: (event, info) =>
      event.type === 'node-added' ||
      (event.type === 'node-updated' && event.changes.has('labels')) ||
      concernsClaims(event, info),
  };
}

function requirementsOf(volume: PersistentVolume | undefined): ZoneRequirement[] {
  return [...nodeLabelsByVolumeLabel].flatMap(([key, nodeLabels]) => {
    // A label cannot contain commas, so two underscores separate several zones. Upstream ignores a malformed list.
    const values = volume?.metadata.labels?.[key]?.split('__');
    return values === undefined || values.includes('') ? [] : [{ nodeLabels, values }];
  });
}
