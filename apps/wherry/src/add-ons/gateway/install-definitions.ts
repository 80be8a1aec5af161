import { customResourceDefinitions } from '@wherry/api';
import type { KubeObject } from '@wherry/apimachinery';
import { download, poll } from '@wherry/basics';
import type { RestClient } from '@wherry/client';
import { manifestDocuments } from '@wherry/client/manifests';
import { CliError, type Io, readInput } from '@wherry/command-line';
import { addOnFieldManager } from '../add-on-record.ts';
import { fieldConflictsOf } from '../field-ownership.ts';
import { addOnResourceOf } from '../manifest.ts';
import { getIfExists } from '../update-add-on.ts';
import {
  type Candidate,
  isDefinition,
  isPartOfRelease,
  missingVersions,
  neededVersions,
  planDefinitions,
  releaseOf,
} from './definition-plan.ts';

/** The release that is downloaded. Traefik 3.7 needs v1.5 or newer. */
export const pinnedRelease = {
  version: 'v1.5.1',
  url: 'https://github.com/kubernetes-sigs/gateway-api/releases/download/v1.5.1/standard-install.yaml',
  sha256: '751002b3b91a87f7ae3bd2517c79a47a8d7ed6702901808a1cf9bd97d284f9b8',
} as const;

/** The file has 1 MB. */
const downloadLimits = { maxBytes: 4 * 1024 * 1024, timeoutMs: 60_000 };
const establishedTimeoutMs = 120_000;
const pollMs = 250;

export interface InstallOptions {
  /** A file, `-`, or the URL of a copy of the pinned release. Empty for the pinned release, if the cluster needs it. */
  readonly source: string;
  /** Whether to upgrade definitions that other software has installed. */
  readonly force: boolean;
  readonly io: Io;
}

/**
 * Installs or upgrades the definitions of Gateway API, and waits until they are served. They are not objects of the
 * add-on, because their deletion would delete all routes.
 * @returns the release that was applied, if any, and warnings about definitions that were kept
 */
export async function installDefinitions(
  client: RestClient,
  { source, force, io }: InstallOptions,
): Promise<{ release?: string | undefined; warnings: readonly string[] }> {
  if (source === '' && (await readMissingVersions(client)).length === 0) return { warnings: [] };
  const objects = await readRelease(source || pinnedRelease.url, io);
  const candidates = await Promise.all(
    objects.map(async (wanted) => ({ wanted, live: await getIfExists(client, wanted) })),
  );
  const { changes, kept, missing } = planDefinitions(candidates);
  if (missing.length > 0)
    throw new CliError(
      [`the cluster would lack ${missing.join(', ')}; upgrade its definitions of Gateway API first`, ...kept].join(
        '\n',
      ),
    );
  // A dry run first, so that a refused upgrade does not leave definitions of two releases.
  for (const change of changes) if (change.live !== undefined) await apply(client, change, { force, dryRun: true });
  for (const change of changes) await apply(client, change, { force, dryRun: false });
  await waitUntilEstablished(client, [...neededVersions.keys()], io.signal);
  const definition = changes.map(({ wanted }) => wanted).find(isDefinition);
  return { release: definition && releaseOf(definition), warnings: kept };
}

/** Returns the API versions that Traefik needs and the cluster does not serve. */
export async function readMissingVersions(client: RestClient): Promise<string[]> {
  const kind = { apiVersion: 'apiextensions.k8s.io/v1', kind: 'CustomResourceDefinition' };
  const names = [...neededVersions.keys()];
  return missingVersions(await Promise.all(names.map((name) => getIfExists(client, { ...kind, metadata: { name } }))));
}

async function readRelease(source: string, io: Io): Promise<KubeObject[]> {
  const text = /^https?:\/\//.test(source) ? await downloadRelease(source, io) : await readInput(source, io);
  const invalid = (reason: string) => new CliError(`error parsing ${source}: ${reason}`);
  const objects = [...manifestDocuments(text, invalid)] as KubeObject[];
  const advice = `use standard-install.yaml of Gateway API ${pinnedRelease.version} or newer`;
  const other = objects.findIndex((object) => !isPartOfRelease(object));
  if (other >= 0) throw new CliError(`document ${other + 1} of ${source} is not part of Gateway API; ${advice}`);
  const missing = missingVersions(objects);
  if (missing.length > 0) throw new CliError(`${source} does not define ${missing.join(', ')}; ${advice}`);
  return objects;
}

async function downloadRelease(url: string, { env, signal }: Io): Promise<string> {
  try {
    return (await download(url, { ...downloadLimits, sha256: pinnedRelease.sha256, env, signal })).toString('utf8');
  } catch (error) {
    signal.throwIfAborted();
    throw new CliError(`cannot download the definitions of Gateway API from ${url}: ${(error as Error).message}
The cluster was not changed. Set HTTPS_PROXY if this host needs a proxy, or copy the file from another machine:
  curl -LO ${pinnedRelease.url}
  wherry addon enable gateway --definitions=standard-install.yaml`);
  }
}

async function apply(
  client: RestClient,
  { wanted, live }: Candidate,
  options: { force: boolean; dryRun: boolean },
): Promise<void> {
  const { kind, metadata } = wanted;
  try {
    await client
      .resource(addOnResourceOf(wanted))
      .patch(metadata.name, wanted, { type: 'apply', fieldManager: addOnFieldManager, ...options });
  } catch (error) {
    const [conflict] = fieldConflictsOf(error);
    if (conflict === undefined || live === undefined)
      throw new CliError(`${kind} ${metadata.name}: ${(error as Error).message}`);
    throw new CliError(
      `${kind} ${metadata.name} has the release ${releaseOf(live)}, which ${JSON.stringify(conflict.owner)} installed; ` +
        `upgrade it to ${releaseOf(wanted)} in the same way, or use --force-conflicts`,
    );
  }
}

export async function waitUntilEstablished(
  client: RestClient,
  names: readonly string[],
  signal?: AbortSignal,
): Promise<void> {
  for (const name of names) {
    const isEstablished = async (): Promise<boolean> => {
      const { status } = await client.resource(customResourceDefinitions).get(name);
      return status?.conditions?.some((one) => one.type === 'Established' && one.status === 'True') ?? false;
    };
    if (!(await poll(isEstablished, { timeoutMs: establishedTimeoutMs, intervalMs: pollMs, signal })))
      throw new CliError(`CustomResourceDefinition ${name} is not established; see "kubectl describe crd ${name}"`);
  }
}
