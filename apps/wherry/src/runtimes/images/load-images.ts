import { Readable, Writable } from 'node:stream';
import { type Node, readyCondition } from '@wherry/api';
import { CliError, type Io, type Session, statusOf } from '@wherry/command-line';
import { runRemoteCommand } from '@wherry/kubectl/remote-command';
import type { ImageArchive } from './image-archive.ts';
import type { ImageSource } from './image-source.ts';
import { nodeHasImages, areImagesLoaded, missingLayers, type NodeImages } from './image.ts';

/** Time limit for a node to return the list of its images. */
const answerTimeoutMs = 60_000;

export interface ImageLoadResult {
  /** Number of bytes sent to the node. It is zero if the node had the images already. */
  readonly sentBytes: number;
  readonly sentLayers: number;
  readonly layers: number;
}

/**
 * Sends images to a node, except layers that it already has. `onProgress` receives the share that was sent, from 0 to
 * 1.
 */
export async function loadImagesOnNode(
  session: Session,
  io: Io,
  node: Node,
  source: ImageSource,
  onProgress: (part: number) => void,
): Promise<ImageLoadResult | undefined> {
  const before = await readNodeImages(session, node);
  if (nodeHasImages(source.images, before)) return undefined;
  const archive = await source.archive();
  const all = new Set(archive.images.flatMap(({ layers }) => layers));
  const send = async (layers: ReadonlySet<string>): Promise<ImageLoadResult> => {
    const sentBytes = await sendArchive(session, io, node, archive, layers, onProgress);
    return { sentBytes, sentLayers: layers.size, layers: all.size };
  };
  const missing = missingLayers(archive.images, before);
  const loaded = await send(missing).catch((error: unknown) => {
    // The node may have removed an image in the meantime, and with it a layer that was left out.
    if (missing.size === all.size || io.signal.aborted) throw error;
    return send(all);
  });
  if (!areImagesLoaded(archive.images, await readNodeImages(session, node)))
    throw new CliError('the engine of the node accepted the images, but does not have them; load them again');
  return loaded;
}

/** @throws {CliError} if the node is not reachable, or if its kubelet is too old or not Wherry's */
export async function readNodeImages(session: Session, node: Node): Promise<NodeImages> {
  const reason = nodeUnreachableReason(node);
  if (reason !== undefined) throw new CliError(reason);
  try {
    const path = `${proxyPath(node)}/images`;
    return await session.request<NodeImages>({ method: 'GET', path, timeoutMs: answerTimeoutMs });
  } catch (error) {
    if (statusOf(error)?.code !== 404) throw error;
    throw new CliError('the kubelet of this node cannot load images; upgrade Wherry on its host');
  }
}

function proxyPath({ metadata: { name } }: Node): string {
  return `/api/v1/nodes/${encodeURIComponent(name)}/proxy`;
}

/** Sends the given layers of an archive to a node. Returns their total size in bytes. */
async function sendArchive(
  session: Session,
  io: Io,
  node: Node,
  archive: ImageArchive,
  layers: ReadonlySet<string>,
  onProgress: (part: number) => void,
): Promise<number> {
  const { sizeBytes, data } = archive.pack(layers);
  let sentBytes = 0;
  async function* counted(): AsyncGenerator<Buffer> {
    for await (const chunk of data) {
      yield chunk;
      sentBytes += chunk.length;
      onProgress(Math.min(sentBytes / Math.max(sizeBytes, 1), 1));
    }
  }
  const stdin = Readable.from(counted());
  const ignored = new Writable({ write: (_chunk, _encoding, done) => done() });
  try {
    const command = { path: `${proxyPath(node)}/images/load`, query: {}, stdin: true, tty: false };
    await runRemoteCommand(session, { ...io, stdin, stdout: ignored, stderr: ignored }, command);
    return sizeBytes;
  } finally {
    stdin.destroy();
  }
}

/** Returns the named nodes, or all that match the label selector. @throws {CliError} if there is none */
export async function selectNodes(session: Session, names: readonly string[], selector: string): Promise<Node[]> {
  const query = selector === '' ? {} : { labelSelector: selector };
  const { items } = await session.request<{ items: Node[] }>({ method: 'GET', path: '/api/v1/nodes', query });
  const unknown = names.filter((name) => !items.some(({ metadata }) => metadata.name === name));
  if (unknown.length > 0) throw new CliError(`no such node${selector && ' with these labels'}: ${unknown.join(', ')}`);
  const chosen = names.length === 0 ? items : items.filter(({ metadata }) => names.includes(metadata.name));
  if (chosen.length === 0)
    throw new CliError(selector === '' ? 'the cluster has no nodes' : 'no node has these labels');
  return chosen;
}

/**
 * Returns the reason why a node's kubelet cannot be reached, if there is one. Nodes that are not ready can still load
 * images.
 */
function nodeUnreachableReason({ status }: Node): string | undefined {
  const ready = readyCondition({ status });
  if (ready !== undefined && ready.status !== 'Unknown') return undefined;
  return `the node does not respond${ready?.message ? `: ${ready.message}` : ''}`;
}
