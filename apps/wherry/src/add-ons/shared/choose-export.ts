import { posix } from 'node:path';
import {
  isSharedVolume,
  type Node,
  nodes,
  persistentVolumes,
  sharedParametersProblem,
  storageClasses,
} from '@wherry/api';
import { exportStatusOf, internalAddressesOf, type SharedExport, sharedExport } from '@wherry/api/shared-export';
import { wireguard } from '@wherry/api/wireguard';
import { parseIp } from '@wherry/basics';
import type { RestClient } from '@wherry/client';
import { CliError, UsageError } from '@wherry/command-line';
import { exportPathEnd, isExportPath } from '@wherry/host/nfs-export';
import { findNode } from '../../host/node-state.ts';
import type { AddOn } from '../add-on-list.ts';
import { readAddOnRecords } from '../add-on-record.ts';
import { objectCreatorOf } from '../field-ownership.ts';
import { addOnResourceOf, readManifest, renderManifest } from '../manifest.ts';
import { getIfExists } from '../update-add-on.ts';
import { readSharedExport } from './export-status.ts';

/** The flags of `wherry addon enable`. Those that are not given are empty. */
type ExportFlags = Readonly<Record<'nfs-server' | 'path' | 'node', string>>;

const defaultParent = '/var/lib';
const maxNamedVolumes = 5;

/**
 * Returns the export that the flags describe, or the last one, and asks its node for the folder.
 * @throws {CliError} before it changes anything
 */
export async function prepareExport(
  client: RestClient,
  addOn: AddOn,
  flags: ExportFlags,
  warn: (message: string) => void,
): Promise<SharedExport> {
  const record = (await readAddOnRecords(client))(addOn.name);
  const current = await readSharedExport(client);
  const last = current ?? record.applied?.values.sharedExport;
  const isGiven = [flags['nfs-server'], flags.path, flags.node].some((value) => value !== '');
  const wanted = isGiven || last === undefined ? await parseFlags(client, flags) : last;
  if (current !== undefined && (locationOf(current) !== locationOf(wanted) || current.node !== wanted.node))
    throw new CliError(`add-on shared uses ${locationOf(current)}; to change that, disable it first`);
  const manifest = renderManifest(addOn, readManifest(addOn), { sharedExport: wanted });
  const storageClass = manifest.find(({ kind }) => kind === storageClasses.kind)!;
  const live = await getIfExists(client, storageClass);
  // The apiserver refuses the class while tenants have inline nfs volumes. The export must not open then.
  if (live === undefined) await client.resource(addOnResourceOf(storageClass)).create(storageClass, { dryRun: true });
  else if (objectCreatorOf(live, addOn, record) === 'other')
    throw new CliError('StorageClass shared already exists and does not belong to the add-on');
  if (wanted.node !== undefined) await askNode(client, await requireNode(client, wanted.node), wanted, warn);
  else if (parseIp(wanted.server) === undefined)
    warn('pods can connect to the NFS server, because --nfs-server is a name and not an IP address');
  return wanted;
}

/** @throws {CliError} if the end of the add-on would take the server from volumes, or open it to pods */
export async function requireUnusedExport(client: RestClient): Promise<void> {
  const current = await readSharedExport(client);
  if (current === undefined) return;
  // The volumes of a deleted node are lost anyway.
  if (current.node !== undefined && (await findNode(client, current.node)) === undefined) return;
  const volumes = await describeVolumes(client, current);
  if (volumes.length === 0) return;
  const more = volumes.length > maxNamedVolumes ? ` and ${volumes.length - maxNamedVolumes} more` : '';
  throw new CliError(
    `add-on shared stays enabled, because these volumes need it: ${volumes.slice(0, maxNamedVolumes).join(', ')}${more}`,
  );
}

async function parseFlags(
  client: RestClient,
  { 'nfs-server': server, path, node }: ExportFlags,
): Promise<SharedExport> {
  if ((server === '') === (node === '') || (server !== '' && path === ''))
    throw new UsageError('add-on shared needs either --nfs-server and --path of an NFS export, or --node');
  if (node === '') {
    const problem = sharedParametersProblem({ server, path });
    if (problem !== undefined)
      throw new UsageError(problem.replace('the parameter server', '--nfs-server').replace('the parameter ', '--'));
    return { server, path: posix.resolve(path) };
  }
  const folder = posix.join(path || defaultParent, exportPathEnd);
  if (!isExportPath(folder))
    throw new UsageError(`--path must be an absolute path of letters, digits and _.@+-, not ${JSON.stringify(path)}`);
  const [address] = internalAddressesOf(await requireNode(client, node));
  if (address === undefined) throw new CliError(`node ${node} has no InternalIP`);
  return { server: address, path: folder, node };
}

async function askNode(
  client: RestClient,
  node: Node,
  wanted: SharedExport,
  warn: (message: string) => void,
): Promise<void> {
  if (node.metadata.annotations?.[wireguard.keyAnnotation] !== undefined)
    warn('NFS does not use the tunnels of WireGuard: it is not encrypted, and trusts the addresses of the nodes');
  const isUnused = (await describeVolumes(client, wanted)).length === 0;
  const annotations = {
    // The kubelet checks an old problem again at once.
    [sharedExport.statusAnnotation]: JSON.stringify({ ...exportStatusOf(node), problem: undefined }),
    [sharedExport.creationAnnotation]: isUnused ? wanted.path : null,
  };
  await client.resource(nodes).patch(node.metadata.name, { metadata: { annotations } }, { type: 'merge' });
}

async function describeVolumes(client: RestClient, { server, path }: SharedExport): Promise<string[]> {
  const { items } = await client.resource(persistentVolumes).list();
  return items.filter(isSharedVolume).flatMap(({ metadata, spec: { nfs, claimRef } }) => {
    if (nfs?.server !== server || posix.dirname(nfs.path) !== path) return [];
    return claimRef === undefined ? metadata.name : `${metadata.name} (claim ${claimRef.namespace}/${claimRef.name})`;
  });
}

async function requireNode(client: RestClient, name: string): Promise<Node> {
  const node = await findNode(client, name);
  if (node === undefined) throw new CliError(`there is no node ${JSON.stringify(name)}`);
  return node;
}

function locationOf({ server, path }: SharedExport): string {
  return `${server}:${path}`;
}
