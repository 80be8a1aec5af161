import type { Node } from '@wherry/api';
import {
  type CommandSpec,
  list,
  SilentExit,
  string,
  UsageError,
  alignColumns,
  type Io,
  tableLayout,
} from '@wherry/command-line';
import { findEngineImages, openImageArchive } from '../../runtimes/images/image-source.ts';
import { architectureProblem, type NodeImages } from '../../runtimes/images/image.ts';
import { loadImagesOnNode, readNodeImages, selectNodes } from '../../runtimes/images/load-images.ts';
import { noArguments } from '../flags.ts';
import { defineClusterCommand } from '../needs/define.ts';

const clearLine = '\r\x1b[2K';

/**
 * Number of nodes that receive images at the same time. More would not be faster: they share this host's connection.
 */
const maxNodesAtOnce = 4;

const architectureRemedy = 'unless the node has an emulator, build the image for it with "docker build --platform"';

const nodeFlags = {
  nodes: list('Names of the nodes, separated by commas. Default: all nodes'),
  selector: string("Selector (label query) of the nodes, supports '=', '==', '!=', 'in', 'notin'.", '', { short: 'l' }),
};

const load = defineClusterCommand({
  name: 'load',
  summary: 'Copy images from the local Docker engine, or from an archive, to the nodes',
  usage: '(IMAGE... | -f FILE) [flags]',
  description: `Copy images from the local Docker engine, or from an archive, to the nodes.

The images go through the apiserver, so a registry is not necessary. Layers that a node has are not sent. Pods can use the
images unless their imagePullPolicy is Always, which is the default for the tag "latest".

An image for another architecture than that of a node gives a warning.

If a node fails, the others continue, and the exit code is 1. DOCKER_HOST selects another Docker engine. You need
permission to list nodes, and to get and create nodes/proxy.`,
  examples: `# Copy an image that you built on this host to all nodes
wherry image load shop/web:1.2

# Copy two images to two nodes
wherry image load shop/web:1.2 shop/db:3 --nodes=node-1,node-2

# Copy an image to all nodes with the label disktype=ssd
wherry image load shop/web:1.2 -l disktype=ssd

# Copy the images of an archive from "docker save", which may be compressed
wherry image load -f web.tar.gz

# Copy an image from another host
ssh build-host docker save shop/web:1.2 | wherry image load -f -`,
  flags: { ...nodeFlags, file: string('Archive with the images, or - for standard input', '', { short: 'f' }) },
  needs: ['api'],
  checkArguments: ({ args, flags }) => {
    if ((args.length === 0) === (flags.file === '')) throw new UsageError('name the images, or an archive with --file');
  },
  run: async ({ session, io, args, flags }) => {
    const nodes = await selectNodes(session, flags.nodes, flags.selector);
    await using source = flags.file === '' ? await findEngineImages(args, io) : await openImageArchive(flags.file, io);
    const names = source.images.flatMap((image) => image.names).join(', ');
    const status = new ImageLoadProgress(io);
    const loadAndReport = async (node: Node): Promise<void> => {
      const { name } = node.metadata;
      const problem = architectureProblem(source.images, node.status?.nodeInfo?.architecture);
      if (problem !== undefined) status.finish(name, `warning: ${problem}; ${architectureRemedy}`, 'stderr');
      status.set(name, 0);
      const loaded = await loadImagesOnNode(session, io, node, source, (part) => status.set(name, part));
      const sent = loaded && `${formatBytes(loaded.sentBytes)} in ${loaded.sentLayers} of ${loaded.layers} layers`;
      status.finish(name, `${names} ${sent ? `loaded, sent ${sent}` : 'is already present'}`, 'stdout');
    };
    await forEachNode(nodes, loadAndReport, (name, message) => status.finish(name, `error: ${message}`, 'stderr'));
  },
});

const listImages = defineClusterCommand({
  name: 'list',
  aliases: ['ls'],
  summary: 'List the images of the nodes',
  usage: '[flags]',
  examples: `# List the images of all nodes
wherry image list

# List the images of one node
wherry image list --nodes=node-1`,
  flags: nodeFlags,
  needs: ['api'],
  checkArguments: noArguments,
  run: async ({ session, flags, out, err }) => {
    const nodes = await selectNodes(session, flags.nodes, flags.selector);
    const found = new Map<string, NodeImages>();
    const read = async (node: Node): Promise<void> => {
      found.set(node.metadata.name, await readNodeImages(session, node));
    };
    await forEachNode(nodes, read, (name, message) => err(`${name}: error: ${message}\n`)).finally(() =>
      out(formatImageTable(found)),
    );
  },
});

/** Runs work for several nodes at a time. @throws {SilentExit} after the last node, if any of them failed */
async function forEachNode(
  nodes: readonly Node[],
  work: (node: Node) => Promise<void>,
  onError: (name: string, message: string) => void,
): Promise<void> {
  const waiting = nodes.values();
  let failed = false;
  const worker = async (): Promise<void> => {
    for (const node of waiting)
      await work(node).catch((error: Error) => {
        failed = true;
        onError(node.metadata.name, error.message);
      });
  };
  await Promise.all(Array.from({ length: maxNodesAtOnce }, worker));
  if (failed) throw new SilentExit(1);
}

export const imageCommand: CommandSpec = {
  name: 'image',
  summary: 'Copy images from this host to the nodes without a registry, and list the images of the nodes',
  usage: 'SUBCOMMAND',
  flags: {},
  subcommands: [load, listImages],
};

/** Shows the progress of all nodes on a terminal, in one line below the results. */
class ImageLoadProgress {
  readonly #io: Io;
  readonly #parts = new Map<string, number>();
  #shown = '';

  constructor(io: Io) {
    this.#io = io;
  }

  /** @param part share of the data that the node has received, from 0 to 1 */
  set(node: string, part: number): void {
    this.#parts.set(node, Math.floor(part * 100));
    this.#draw();
  }

  /** Removes a node from the progress line, and prints the node's result. */
  finish(node: string, result: string, stream: 'stdout' | 'stderr'): void {
    this.#parts.delete(node);
    if (this.#shown !== '') this.#io.stdout.write(clearLine);
    this.#shown = '';
    this.#io[stream].write(`${node}: ${result}\n`);
    this.#draw();
  }

  #draw(): void {
    const { stdout } = this.#io;
    if (stdout.isTTY !== true) return;
    const nodes = [...this.#parts].map(([node, percent]) => `${node} ${percent} %`).join(', ');
    const line = nodes.slice(0, (stdout.columns ?? 80) - 1);
    if (line === this.#shown) return;
    this.#shown = line;
    stdout.write(clearLine + line);
  }
}

export function formatBytes(bytes: number): string {
  if (bytes < 1e6) return `${Math.ceil(bytes / 1e3)} kB`;
  return bytes < 1e9 ? `${(bytes / 1e6).toFixed(1)} MB` : `${(bytes / 1e9).toFixed(2)} GB`;
}

/**
 * Lists each image once, with the nodes that have it. Images without a name are left out, because no pod can use them.
 */
function formatImageTable(nodes: ReadonlyMap<string, NodeImages>): string {
  const rows = new Map<string, { readonly cells: readonly string[]; readonly nodes: string[] }>();
  for (const [node, { images }] of nodes)
    for (const { id, names, sizeBytes } of images)
      for (const name of names) {
        const cells = [name, id.replace('sha256:', '').slice(0, 12), formatBytes(sizeBytes)];
        const key = cells.join('\t');
        if (!rows.has(key)) rows.set(key, { cells, nodes: [] });
        rows.get(key)?.nodes.push(node);
      }
  const lines = rows
    .entries()
    .toArray()
    .toSorted(([a], [b]) => (a < b ? -1 : 1))
    .map(([, row]) => [...row.cells, row.nodes.toSorted().join(',')]);
  const text = [['IMAGE', 'IMAGE ID', 'SIZE', 'NODES'], ...lines].map((cells) => `${cells.join('\t')}\n`).join('');
  return alignColumns(text, tableLayout);
}
