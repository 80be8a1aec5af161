import { mkdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { dirname, join } from 'node:path';
import { secrets } from '@wherry/api';
import { joinHostPort, writeFileAtomicallySync } from '@wherry/basics';
import { sharedFiles } from '@wherry/pki/cluster-keys';
import { buildAppImages } from '../../add-ons/images/app-images.ts';
import { buildDemoImage } from '../../add-ons/images/demo.ts';
import { sharedImages } from '../../add-ons/images/image-record.ts';
import { chooseNodejsSource } from '../../add-ons/images/node-image.ts';
import { caCertHash } from '../../certs/bootstrap/ca-cert-hash.ts';
import { waitForSignature } from '../../certs/bootstrap/cluster-info.ts';
import {
  bootstrapTokenNamespace,
  bootstrapTokenSecretName,
  bootstrapTokenUsages,
  createBootstrapToken,
  defaultBootstrapTokenGroup,
  parseBootstrapToken,
} from '../../certs/bootstrap/token.ts';
import { apiPort, configurationVersion } from '../../config/cluster-configuration.ts';
import { familiesOf } from '../../config/cluster-ranges.ts';
import { evictionFlag } from '../../config/extra-args.ts';
import { controlPlaneLabel } from '../../config/host.ts';
import { hostDaemon } from '../../daemons/host-daemons.ts';
import { readHost, singleHost } from '../../host/host.ts';
import { allOf, type Progress, runInBackground } from '../../host/progress.ts';
import { requireHostRuntime } from '../../runtimes/open-runtime.ts';
import { hostAdminClient, readCaCertificate } from '../steps/start-control-plane.ts';
import { type NodeRecord, writeCluster } from './cluster-record.ts';
import type { LocalNode } from './local-node.ts';
import type { NamedCluster } from './named-cluster.ts';
import { removeTaint } from './node-objects.ts';

const tokenTtlMs = 3_600_000;
const configurationFile = '/run/wherry-setup.yaml';

/** Runs `init` or `join` on running nodes that have not joined yet. It is safe to run it again if it was interrupted. */
export async function joinNodes(
  cluster: NamedCluster,
  records: readonly NodeRecord[],
  progress: Progress,
): Promise<void> {
  const warnings = new Set<string>();
  const setUp = async (record: NodeRecord, work: (node: LocalNode) => Promise<string[]>): Promise<void> => {
    const node = cluster.node(record);
    // An earlier command may have been interrupted after the node had joined.
    if (readHost(node.paths)?.complete === true) node.startDaemons();
    else for (const warning of await work(node)) warnings.add(warning);
    if (record.role === 'control-plane') await allowPods(node);
    record.hasJoined = true;
    writeCluster(cluster.record);
  };
  const isNew = cluster.record.nodes.every(({ hasJoined }) => !hasJoined);
  const [first, others] = isNew ? [records[0], records.slice(1)] : [undefined, records];
  const images = runInBackground(buildImages(cluster, records, others));
  if (first !== undefined) {
    const work = (): Promise<void> => setUp(first, (node) => initNode(cluster, node));
    await progress.step(`control plane ${cluster.node(first).name}`, work);
  }
  await images();
  const joinOne = (record: NodeRecord): Promise<void> => setUp(record, (node) => joinNode(cluster, node, record));
  // The store accepts one new member at a time.
  for (const record of others.filter(({ role }) => role === 'control-plane'))
    await progress.step(`control plane ${cluster.node(record).name}`, () => joinOne(record));
  const workers = others.filter(({ role }) => role === 'worker');
  const names = workers.map((record) => cluster.node(record).name).join(', ');
  if (workers.length > 0)
    await progress.step(`${workers.length === 1 ? 'worker' : 'workers'} ${names}`, async () => {
      // Each join needs about a core. More at once would run into their time limits.
      const waiting = [...workers];
      const lanes = Array.from({ length: Math.max(2, availableParallelism()) }, async () => {
        for (let next = waiting.shift(); next !== undefined; next = waiting.shift()) await joinOne(next);
      });
      await allOf(lanes);
    });
  for (const warning of warnings) progress.warn(warning);
}

async function initNode(cluster: NamedCluster, node: LocalNode): Promise<string[]> {
  // All nodes are on one bridge, so their pods need no tunnels.
  const flags = ['--pod-network-backend=host-gw', `--apiserver-cert-extra-sans=${cluster.apiAddress}`];
  // As with `up` on one host, there are scheduled backups only on request.
  if (cluster.record.settings.cluster.backup === undefined) flags.push('--backup-interval=0');
  const documents = [cluster.record.settings.cluster, hostConfiguration(cluster, 'InitConfiguration')];
  return await runSetup(cluster, node, ['init', ...flags, `--token-ttl=${tokenTtlMs / 1000}s`], documents);
}

/** Runs `join` with a new token. On a worker that has joined already, this replaces expired certificates. */
export async function joinNode(cluster: NamedCluster, node: LocalNode, { role }: NodeRecord): Promise<string[]> {
  const plane = await cluster.requireControlPlane();
  await using admin = cluster.adminClient(plane);
  const rights = { usages: bootstrapTokenUsages, groups: [defaultBootstrapTokenGroup] };
  const token = await createBootstrapToken(admin, { ttlMs: tokenTtlMs, description: `For ${node.name}.`, ...rights });
  await waitForSignature(admin, token);
  const [apiServerEndpoint] = addressesOf(cluster, plane).map((address) => joinHostPort(address, apiPort));
  const bootstrapToken = { apiServerEndpoint, token, caCertHashes: [caCertHash(readCaCertificate(plane.paths))] };
  for (const name of role === 'control-plane' ? sharedFiles : []) {
    const target = join(node.paths.pki, name);
    mkdirSync(dirname(target), { recursive: true, mode: 0o700 });
    const source = join(plane.paths.pki, name);
    writeFileAtomicallySync(target, readFileSync(source), { mode: statSync(source).mode & 0o777 });
  }
  const document = { ...hostConfiguration(cluster, 'JoinConfiguration'), discovery: { bootstrapToken } };
  const warnings = await runSetup(cluster, node, ['join', `--control-plane=${role === 'control-plane'}`], [document]);
  const secret = bootstrapTokenSecretName(parseBootstrapToken(token).id);
  await admin.resource(secrets).delete(secret, { namespace: bootstrapTokenNamespace });
  return warnings;
}

/** The configuration is a file, because all users of the machine can read a token on a command line. */
async function runSetup(
  cluster: NamedCluster,
  node: LocalNode,
  args: string[],
  documents: object[],
): Promise<string[]> {
  const file = node.host.pathOf(configurationFile);
  writeFileSync(file, documents.map((document) => JSON.stringify(document)).join('\n---\n'), { mode: 0o600 });
  const flags = [`--config=${configurationFile}`, `--node-ip=${addressesOf(cluster, node).join(',')}`];
  try {
    return await node.wherry([...args, ...flags, '--container-runtime=docker']);
  } finally {
    rmSync(file, { force: true });
  }
}

function hostConfiguration({ record }: NamedCluster, kind: string): object {
  const given = record.settings.kubeletExtraArgs ?? [];
  const kubeletExtraArgs = given.some(({ name }) => name === evictionFlag.name) ? given : [evictionFlag, ...given];
  return { apiVersion: configurationVersion, kind, nodeRegistration: { kubeletExtraArgs } };
}

function addressesOf({ record, fabric }: NamedCluster, { number }: LocalNode): string[] {
  return familiesOf(record.settings.cluster.networking).map((family) => fabric.address(number, family));
}

/**
 * Builds the images on one node after another, so that `init` keeps a core.
 * @param joining nodes that get the images of the add-ons too, so that their `join` has less to do
 */
async function buildImages(
  cluster: NamedCluster,
  records: readonly NodeRecord[],
  joining: readonly NodeRecord[],
): Promise<void> {
  for (const record of records) {
    const { paths, address, engineEndpoint } = cluster.node(record);
    const kubelet = hostDaemon(paths, singleHost(1, cluster.record.settings, address), 'kubelet');
    const nodejs = chooseNodejsSource(kubelet.args);
    const runtime = await requireHostRuntime(engineEndpoint);
    await buildDemoImage(runtime, nodejs);
    if (joining.includes(record)) await buildAppImages(runtime, sharedImages, nodejs);
  }
}

/** All nodes share one machine, so a taint would protect no control plane. */
async function allowPods(node: LocalNode): Promise<void> {
  await using admin = hostAdminClient(node.paths);
  await removeTaint(admin, node.name, controlPlaneLabel);
}
