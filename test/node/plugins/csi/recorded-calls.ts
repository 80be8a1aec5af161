import { readFileSync, writeFileSync } from 'node:fs';
import { expect } from 'vitest';
import { rootDir } from '../../../harness/node/node.ts';
import type { Call } from '../../../harness/node/csi-proxy.ts';
import { sha256, type Storage } from './storage.ts';

const file = new URL('../testdata/csi-calls.json', import.meta.url);

/** Compares the calls for a volume with those that upstream's daemons made. Only a run on upstream updates the file. */
export function expectRecordedCalls(storage: Storage, scenario: string, volume: string): void {
  const lines = describeCalls(storage.driver.proxy.callsOf(volume), volume);
  const recorded = JSON.parse(readFileSync(file, 'utf8')) as Record<string, string[]>;
  if (process.env['UPDATE_GOLDEN'] && storage.cluster.target === 'upstream') {
    const entries = Object.entries({ ...recorded, [scenario]: lines }).toSorted(([a], [b]) => a.localeCompare(b));
    writeFileSync(file, `${JSON.stringify(Object.fromEntries(entries), null, 2)}\n`);
  } else expect(lines).toEqual(recorded[scenario]);
  expect(storage.unsafeCallsOf(volume)).toEqual([]);
}

/** Returns a line for each step, without failed attempts, repetitions and statistics. */
function describeCalls(calls: readonly Call[], volume: string): string[] {
  const podUids: string[] = [];
  const podName = (uid: string): string => `POD${podUids.indexOf(uid) + 1 || podUids.push(uid)}`;
  return calls
    .filter(({ hasSucceeded, method }) => hasSucceeded && method !== 'NodeGetVolumeStats')
    .map((call) =>
      describeCall(call)
        .replaceAll(`${rootDir}/`, '')
        .replaceAll(volume, 'VOLUME')
        .replaceAll(sha256(volume), 'SHA256(VOLUME)')
        .replace(/[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}/g, podName),
    )
    .filter((line, index, all) => line !== all[index - 1]);
}

function describeCall({ place, method, request }: Call): string {
  const { block, mount, accessMode } = request.volumeCapability ?? {};
  const keys = (map: object = {}): string => Object.keys(map).toSorted().join(',');
  const values = {
    node: request.nodeId,
    staging: request.stagingTargetPath,
    target: request.targetPath,
    path: request.volumePath,
    bytes: request.capacityRange?.requiredBytes,
    type: block ? 'block' : mount && `mount(${[mount.fsType, ...(mount.mountFlags ?? [])].join(',')})`,
    group: mount?.volumeMountGroup,
    mode: accessMode?.mode,
    readonly: request.readonly,
    publishContext: keys(request.publishContext),
    volumeContext: keys(request.volumeContext),
    secrets: keys(request.secrets),
  };
  const given = Object.entries(values).filter(([, value]) => value);
  return [place, method, ...given.map(([name, value]) => `${name}=${value}`)].join(' ');
}
