import { mkdir, readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { nodes } from '@wherry/api';
import type { ClientConfig } from '@wherry/client';
import { isBug } from '@wherry/command-line/explain-error';
import { describeLostKeys, findLostKeys } from '@wherry/pki/cluster-keys';
import { laptopCapacity as capacity, volumesFolder } from '../cluster/run-nodes.ts';
import { InputFileError } from '../runtime/pod-runtime.ts';
import { startClusterWith, type Cluster } from '../cluster/start-cluster.ts';
import { IngressPortError, readIngressUrl } from '../interactive/ingress-controller.ts';
import { Interactive, removeInteractiveObjects } from '../interactive/interactive.ts';

export interface PlayOptions {
  readonly nodes: number;
  readonly port: number;
  /** Absolute path of the folder that keeps the data. Without it, the data is in memory. */
  readonly dataDir?: string;
  /** Absolute paths of manifests and their folders. */
  readonly manifests: readonly string[];
  /** Whether pods run programs. By default they do, except in a data folder that was used without. */
  readonly programs?: boolean;
  /** Whether pods that run programs also fail where real ones would. */
  readonly lifelike?: boolean;
  /** The ports that the ingress controller tries. With them, a lifelike cluster is interactive. */
  readonly ingressPorts?: readonly number[];
  /** Absolute paths of simulated images and their folders. */
  readonly images?: readonly string[];
}

export interface Playground extends AsyncDisposable {
  readonly config: ClientConfig;
  /** Path of the administrator's kubeconfig. */
  readonly kubeconfig: string;
  readonly runsPrograms: boolean;
  readonly ingressUrl: string | undefined;
}

/** Starts the cluster of `wherry play`. @throws {Error} with one line for the user */
export async function startPlayground(options: PlayOptions): Promise<Playground> {
  const { dataDir, port, manifests, images, ingressPorts } = options;
  const names = dataDir === undefined ? [] : await prepareFolder(dataDir);
  const runsPrograms = options.programs ?? (!names.includes('store') || names.includes(volumesFolder));
  // A first start that fails after it has created the store must not leave a folder that looks like an old one.
  if (dataDir !== undefined && runsPrograms)
    await mkdir(join(dataDir, volumesFolder), { recursive: true, mode: 0o700 });
  const store = dataDir === undefined ? 'memory' : { path: dataDir };
  const lifelike = runsPrograms && options.lifelike;
  const interactive = lifelike && ingressPorts ? new Interactive({ ingressPorts }) : undefined;
  const clusterOptions = {
    realistic: true,
    programs: runsPrograms && { images },
    lifelike,
    store,
    port,
    nodes: { count: options.nodes, capacity },
  } as const;
  const cluster = await startClusterWith(clusterOptions, { interactive }).catch((error: unknown) => {
    if (isBug(error)) throw error;
    throw new Error(explainStartError(error, options), { cause: error });
  });
  try {
    if (dataDir !== undefined) await removeOtherNodes(cluster);
    if (dataDir !== undefined && !interactive) await removeInteractiveObjects(cluster.client);
    const ingressUrl = interactive && (await readIngressUrl(cluster.client));
    await cluster.apply(manifests);
    const kubeconfig = await cluster.writeKubeconfig(dataDir && join(dataDir, 'kubeconfig'));
    return {
      config: cluster.config,
      kubeconfig,
      runsPrograms,
      ingressUrl,
      [Symbol.asyncDispose]: () => cluster.stop(),
    };
  } catch (error) {
    await cluster.stop();
    throw error;
  }
}

/** @returns the names in the folder */
async function prepareFolder(path: string): Promise<string[]> {
  let names: string[];
  try {
    await mkdir(path, { recursive: true, mode: 0o700 });
    names = await readdir(path);
  } catch (error) {
    throw new Error(`cannot use the data folder: ${(error as Error).message}`, { cause: error });
  }
  const isCluster = ['store', 'pki', volumesFolder].some((name) => names.includes(name));
  if (!isCluster && names.some((name) => !name.startsWith('.')))
    throw new Error(`the data folder ${path} contains other files. Choose an empty folder`);
  const lost = names.includes('store') ? findLostKeys(join(path, 'pki'), ['ca', 'front-proxy-ca']) : [];
  if (lost.length > 0)
    throw new Error(
      `${describeLostKeys(lost)}; copy the folder pki from a backup of the data folder. That of another data folder works too, but earlier tokens and certificates then do not`,
    );
  return names;
}

/** An earlier run with the same folder may have had more nodes. */
async function removeOtherNodes({ client, nodes: { names } }: Cluster): Promise<void> {
  for (const { metadata, status } of (await client.resource(nodes).list()).items) {
    const isSimulated = status?.nodeInfo?.containerRuntimeVersion?.startsWith('simulated://') === true;
    if (isSimulated && !names.includes(metadata.name)) await client.resource(nodes).delete(metadata.name);
  }
}

function explainStartError(error: unknown, { dataDir }: PlayOptions): string {
  if (error instanceof InputFileError || error instanceof IngressPortError) return error.message;
  const causes: NodeJS.ErrnoException[] = [];
  for (let at = error; at instanceof Error && causes.length < 8; at = at.cause) causes.push(at);
  const has = (code: string): boolean => causes.some((one) => one.code === code);
  const message = causes.at(-1)?.message.split('\n')[0] ?? String(error);
  if (causes.some(({ syscall }) => syscall === 'listen') || dataDir === undefined) return message;
  if (has('LEVEL_LOCKED'))
    return `another cluster is using the data folder ${dataDir}. Stop it, or choose another folder`;
  if (has('EACCES') || has('EPERM') || has('ENOSPC') || has('EROFS')) return `cannot use the data folder: ${message}`;
  const problem = `the data folder ${dataDir} cannot be opened, and may be damaged`;
  if (message.includes(', run: ')) return `${problem}: ${message}`;
  // The other remedies of the store are for hosts.
  const [damage] = message.split('. It was not opened');
  return `${problem}: ${damage}. Use a backup of the folder, or start anew with another --data-dir`;
}
