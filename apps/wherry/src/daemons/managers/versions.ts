import { nodes } from '@wherry/api';
import { poll } from '@wherry/basics';
import { buildInfo, describeBuild } from '@wherry/basics/build-info';
import type { RestClient } from '@wherry/client';
import type { DaemonState } from './daemon-manager.ts';

/** Annotation of a Node with the version of Wherry that its kubelet runs. */
export const versionAnnotation = 'wherry.io/version';

const versionTimeoutMs = 60_000;
const pollMs = 250;

export type HostVersions = ReadonlyMap<string, string | undefined>;

/**
 * Returns the version of Wherry on each host, by node name. The version is undefined for hosts that run an early
 * version of Wherry, which does not report it.
 */
export async function hostVersions(client: RestClient): Promise<HostVersions> {
  const { items } = await client.resource(nodes).list();
  return new Map(
    items.flatMap(({ metadata: { name, annotations } }) =>
      name === undefined ? [] : [[name, annotations?.[versionAnnotation]] as const],
    ),
  );
}

/** Waits until the new kubelet has reported its version. */
export async function waitForVersion(client: RestClient, nodeName: string): Promise<HostVersions> {
  const current = describeBuild(await buildInfo());
  const isReported = async (): Promise<boolean> => (await hostVersions(client)).get(nodeName) === current;
  await poll(isReported, { timeoutMs: versionTimeoutMs, intervalMs: pollMs });
  return hostVersions(client);
}

/** Returns the version in the path of an installed daemon, such as `/usr/local/lib/wherry/0.1.0-4d70304/`. */
export function installedVersion(services: readonly Pick<DaemonState, 'command'>[]): string | undefined {
  const main = services[0]?.command[1] ?? '';
  return /\/lib\/wherry\/(\d[^/]*)\//.exec(main)?.[1];
}

/** Compares versions such as `0.3.0-BUILD` and `1.0.0-rc.1 (commit ...)`. Builds and unknown versions have no order. */
export function isNewerVersion(version: string | undefined, other: string | undefined): boolean {
  if (version === undefined || other === undefined) return false;
  return sortKeyOf(version).localeCompare(sortKeyOf(other), 'en', { numeric: true }) > 0;
}

export function formatVersionChange(before: string | undefined, after: string | undefined): string {
  const change = `${before ?? 'an unknown version'} -> ${after ?? 'unknown'}`;
  return isNewerVersion(before, after) ? `${change}, which is a downgrade` : change;
}

/** Describes an upgrade: the versions of this host, and the hosts that still run another version. */
export function formatUpgradeResult(
  nodeName: string,
  before: string | undefined,
  after: HostVersions,
  controlPlanes: readonly string[],
): string {
  const current = after.get(nodeName);
  const lines = [`${nodeName}: ${formatVersionChange(before, current)}`];
  const newer = [...after.keys()].filter((name) => isNewerVersion(after.get(name), current));
  if (newer.length > 0) lines.push(`These hosts run a newer version: ${newer.join(', ')}`);
  const outdated = [...after].filter(([name, version]) => !newer.includes(name) && version !== current);
  const isFirst = (name: string): number => (controlPlanes.includes(name) ? 0 : 1);
  const next = outdated.map(([name]) => name).toSorted((a, b) => isFirst(a) - isFirst(b) || (a < b ? -1 : 1));
  if (next.length > 0)
    lines.push(`These hosts run another version. Upgrade them next, one at a time: ${next.join(', ')}`);
  return `${lines.join('\n')}\n`;
}

/** The word `release` sorts after `alpha`, `beta` and `rc`. */
function sortKeyOf(version: string): string {
  const [, numbers, stage = 'release'] = /^([\d.]*)(?:-((?:alpha|beta|rc)[\d.]*))?/.exec(version)!;
  return `${numbers} ${stage}`;
}
