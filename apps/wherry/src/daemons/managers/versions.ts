import { nodes } from '@wherry/api';
import type { RestClient } from '@wherry/client';
import type { DaemonState } from './daemon-manager.ts';

/** Annotation of a Node with the version of Wherry that its kubelet runs. */
export const versionAnnotation = 'wherry.io/version';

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

/** Returns the version in the path of an installed daemon, such as `/usr/local/lib/wherry/0.1.0-4d70304/`. */
export function installedVersion(services: readonly Pick<DaemonState, 'command'>[]): string | undefined {
  const main = services[0]?.command[1] ?? '';
  return /\/lib\/wherry\/(\d[^/]*)\//.exec(main)?.[1];
}

/** Describes an upgrade: the versions of this host, and the hosts that still run another version. */
export function formatUpgradeResult(
  nodeName: string,
  before: string | undefined,
  after: HostVersions,
  controlPlanes: readonly string[],
): string {
  const current = after.get(nodeName);
  const lines = [`${nodeName}: ${before ?? 'an unknown version'} -> ${current ?? 'unknown'}`];
  const outdated = [...after].filter(([name, version]) => name !== nodeName && version !== current);
  const isFirst = (name: string): number => (controlPlanes.includes(name) ? 0 : 1);
  const next = outdated.map(([name]) => name).toSorted((a, b) => isFirst(a) - isFirst(b) || (a < b ? -1 : 1));
  if (next.length > 0)
    lines.push(`These hosts run another version. Upgrade them next, one at a time: ${next.join(', ')}`);
  return `${lines.join('\n')}\n`;
}
