import type { SimulatedImage } from './simulated-image.ts';

/** The simulated images by name. Of two images with the same name, the later one counts. */
export class ImageCatalog {
  readonly #images: ReadonlyMap<string, SimulatedImage>;

  constructor(images: readonly SimulatedImage[]) {
    this.#images = new Map(images.flatMap((image) => image.names.map((name) => [shortName(name), image])));
  }

  find(reference: string): SimulatedImage | undefined {
    const { name, tag } = split(reference);
    return this.#images.get(`${name}:${tag}`) ?? this.#images.get(name);
  }

  /** Returns the error of a pull, if the image is known and the tag is not. A digest always exists. */
  pullError(reference: string): string | undefined {
    const { name, tag } = split(reference);
    const tags = this.find(reference)?.tags;
    if (tags === undefined || reference.includes('@') || tags.some((pattern) => matches(pattern, tag))) {
      return undefined;
    }
    return `manifest for ${name}:${tag} not found: manifest unknown (the simulated image has the tags ${tags.join(', ')})`;
  }
}

/** Splits `NAME[:TAG][@DIGEST]`. A colon before the last slash belongs to the port of a registry. */
function split(reference: string): { name: string; tag: string } {
  const [named = ''] = shortName(reference).split('@');
  const colon = named.indexOf(':', named.lastIndexOf('/'));
  return colon < 0 ? { name: named, tag: 'latest' } : { name: named.slice(0, colon), tag: named.slice(colon + 1) };
}

/** Docker Hub is the default registry, and the registry of Kubernetes has had several names. */
function shortName(name: string): string {
  return name
    .replace(/^((index\.)?docker\.io\/)?(library\/)?/, '')
    .replace(/^(k8s\.gcr\.io|gcr\.io\/google[-_]containers)\//, 'registry.k8s.io/');
}

/** In a pattern, `?` stands for a digit, and a `*` at the end for any text that does not continue a number. */
function matches(pattern: string, tag: string): boolean {
  const start = pattern.replace(/\*$/, '');
  const hasStart = start
    .split('')
    .every((one, index) => (one === '?' ? /\d/.test(tag.charAt(index)) : one === tag[index]));
  if (!hasStart) return false;
  if (!pattern.endsWith('*')) return tag.length === start.length;
  const continuesNumber = /^\d\d$/.test(tag.slice(start.length - 1, start.length + 1));
  return !continuesNumber;
}
