/** Properties of a container image that are compared with the images of a node. */
export interface Image {
  readonly id: string;
  readonly names: readonly string[];
  /** Digests of the uncompressed layers, the lowest first. */
  readonly layers: readonly string[];
  /** Architecture of the image's programs, such as arm64. Nodes do not report it. */
  readonly architecture?: string | undefined;
}

/** A kubelet's answer to GET /images. */
export interface NodeImages {
  /** Whether the node's engine accepts an archive without those layers that the engine already has. */
  readonly reusesLayers: boolean;
  readonly images: readonly (Image & { readonly sizeBytes: number })[];
}

/** Most 64-bit hosts also run these programs. */
const architecturesOf32Bits: Readonly<Record<string, string>> = { amd64: '386', arm64: 'arm' };

/**
 * Returns the layers that a node needs for the images. An engine knows a layer only together with those below it, so a
 * layer is present if an image of the node begins with the same layers.
 */
export function missingLayers(images: readonly Image[], node: NodeImages): ReadonlySet<string> {
  const missing = new Set<string>();
  for (const { layers } of images) {
    const present = node.reusesLayers
      ? Math.max(0, ...node.images.map((other) => commonStart(layers, other.layers)))
      : 0;
    for (const digest of layers.slice(present)) missing.add(digest);
  }
  return missing;
}

function commonStart(a: readonly string[], b: readonly string[]): number {
  const end = a.findIndex((digest, index) => digest !== b[index]);
  return end < 0 ? a.length : end;
}

/** Describes the first image that was built for another kind of processor than a node has, if there is one. */
export function architectureProblem(
  images: readonly Image[],
  nodeArchitecture: string | undefined,
): string | undefined {
  if (!nodeArchitecture) return undefined;
  const runnable = [nodeArchitecture, architecturesOf32Bits[nodeArchitecture]];
  const foreign = images.find(({ architecture }) => architecture && !runnable.includes(architecture));
  if (foreign === undefined) return undefined;
  return `${foreign.names[0] ?? foreign.id} is an image for ${foreign.architecture}, but the node is ${nodeArchitecture}`;
}

/** Whether the node has the images under all their names. */
export function nodeHasImages(images: readonly Image[], node: NodeImages): boolean {
  // CRI-O's ids lack the name of the hash function.
  const hashOf = (id = ''): string => id.replace('sha256:', '');
  return images.every(({ id, names }) => names.every((name) => hashOf(findNamed(name, node)?.id) === hashOf(id)));
}

/**
 * Whether a node has loaded the images. With the containerd image store, images have other IDs on the node, so their
 * layers are compared instead.
 */
export function areImagesLoaded(images: readonly Image[], node: NodeImages): boolean {
  if (node.reusesLayers) return nodeHasImages(images, node);
  return images.every(({ names, layers }) =>
    names.every((name) => findNamed(name, node)?.layers.join() === layers.join()),
  );
}

function findNamed(name: string, node: NodeImages): Image | undefined {
  return node.images.find(({ names }) => names.map(familiarName).includes(name));
}

/** Returns a name as Docker's engine lists it: without the registry and organization of Docker Hub. */
export function familiarName(name: string): string {
  return name.replace(/^(index\.)?docker\.io\/(library\/(?=[^/]+$))?/, '');
}
