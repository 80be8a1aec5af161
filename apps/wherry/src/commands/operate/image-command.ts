import type { Node } from '@wherry/api';
import { type CommandSpec, defineCommand, list, SilentExit, string, UsageError } from '@wherry/command-line';
import { findEngineImages, openImageArchive } from '../../runtimes/images/image-source.ts';
import type { NodeImages } from '../../runtimes/images/image.ts';
import { loadImagesOnNode, readNodeImages, selectNodes } from '../../runtimes/images/load-images.ts';
import { formatBytes, formatImageTable, ImageLoadProgress } from './image-output.ts';

/**
 * Number of nodes that receive images at the same time. More would not be faster: they share this host's connection.
 */
const maxNodesAtOnce = 4;

const nodeFlags = {
  nodes: list('Names of the nodes, separated by commas. Default: all nodes'),
  selector: string("Selector (label query) of the nodes, supports '=', '==', '!=', 'in', 'notin'.", '', { short: 'l' }),
};

const load = defineCommand({
  name: 'load',
  summary: 'Copy images from the local Docker engine, or from an archive, to the nodes',
  usage: '(IMAGE... | -f FILE) [flags]',
  description: `Copy images from the local Docker engine, or from an archive, to the nodes.

The images go through the apiserver, so a registry is not necessary. Layers that a node has are not sent. Pods can use the
images unless their imagePullPolicy is Always, which is the default for the tag "latest".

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
  run: async ({ session, io, args, flags }) => {
    if ((args.length === 0) === (flags.file === '')) throw new UsageError('name the images, or an archive with --file');
    const nodes = await selectNodes(session, flags.nodes, flags.selector);
    await using source = flags.file === '' ? await findEngineImages(args, io) : await openImageArchive(flags.file, io);
    const names = source.images.flatMap((image) => image.names).join(', ');
    const status = new ImageLoadProgress(io);
    const loadAndReport = async (node: Node): Promise<void> => {
      const { name } = node.metadata;
      status.set(name, 0);
      const loaded = await loadImagesOnNode(session, io, node, source, (part) => status.set(name, part));
      const sent = loaded && `${formatBytes(loaded.sentBytes)} in ${loaded.sentLayers} of ${loaded.layers} layers`;
      status.finish(name, `${names} ${sent ? `loaded, sent ${sent}` : 'is already present'}`, 'stdout');
    };
    await forEachNode(nodes, loadAndReport, (name, message) => status.finish(name, `error: ${message}`, 'stderr'));
  },
});

const listImages = defineCommand({
  name: 'list',
  aliases: ['ls'],
  summary: 'List the images of the nodes',
  usage: '[flags]',
  examples: `# List the images of all nodes
wherry image list

# List the images of one node
wherry image list --nodes=node-1`,
  flags: nodeFlags,
  run: async ({ session, args, flags, out, err }) => {
    if (args.length > 0) throw new UsageError(`unexpected argument ${JSON.stringify(args[0])}`);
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
