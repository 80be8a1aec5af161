import { imageBuildCommand } from '@wherry/api/pod-logic';
import { type NodePreset, presets } from '../runtime/presets.ts';
import { isNearMiss } from './near-miss.ts';
import type { SimulatedImage } from './simulated-image.ts';

/** The simulated images by name. Of two images with the same name, the later one counts. */
export class ImageCatalog {
  readonly #images: ReadonlyMap<string, SimulatedImage>;
  readonly #shippedNames: readonly string[];
  readonly #isFull: boolean;

  constructor(
    shipped: readonly SimulatedImage[],
    own: readonly SimulatedImage[] = [],
    { hasFullCatalog }: NodePreset = presets.programs,
  ) {
    const images = [...shipped, ...own].filter(({ lifelike }) => hasFullCatalog || !lifelike);
    this.#images = new Map(images.flatMap((image) => image.names.map((name) => [shortName(name), image])));
    this.#shippedNames = [...new Set(shipped.flatMap(({ names }) => names.map((name) => split(name).name)))];
    this.#isFull = hasFullCatalog;
  }

  find(reference: string): SimulatedImage | undefined {
    const image = this.#entryOf(reference);
    return image && withVersion(image, split(reference).tag);
  }

  /** Returns the reason why a node cannot get an image. A digest of a known image always exists. */
  pullError(reference: string, pullPolicy?: string): string | undefined {
    const { name, tag } = split(reference);
    const image = this.#entryOf(reference);
    if (image === undefined) return this.#isFull ? this.#errorOfUnknown(reference, pullPolicy) : undefined;
    const { tags, variants } = image;
    if (tags === undefined || reference.includes('@')) return undefined;
    const [first = '', ...others] = variants ? tag.split('-') : [tag];
    const problem = `manifest for ${name}:${tag} not found: manifest unknown`;
    if (!tags.some((pattern) => matches(pattern, first))) {
      return `${problem} (the simulated image has the tags ${tags.join(', ')})`;
    }
    if (!variants || others.every((part) => variants.some((pattern) => matches(pattern, part)))) return undefined;
    return `${problem} (the simulated image has the variants ${variants.join(', ')})`;
  }

  #entryOf(reference: string): SimulatedImage | undefined {
    const { name, tag } = split(reference);
    return this.#images.get(`${name}:${tag}`) ?? this.#images.get(name);
  }

  #errorOfUnknown(reference: string, pullPolicy: string | undefined): string | undefined {
    // Real nodes build Wherry's own images, which the lessons of the dashboard use.
    if (imageBuildCommand(reference) !== undefined) return undefined;
    if (pullPolicy === 'Never') return `the image ${reference} is not on the node`;
    const { name } = split(reference);
    const meant = this.#shippedNames.find((known) => isNearMiss(name, known));
    if (meant === undefined) return undefined;
    return `pull access denied for ${name}, repository does not exist or may require authorization (the simulation takes the name for a misspelling of ${meant})`;
  }
}

/** Replaces `${version}` in the fields that can contain it. */
function withVersion(image: SimulatedImage, tag: string): SimulatedImage {
  const { versions, env, headers, outputs } = image;
  if (versions === undefined) return image;
  const [first = ''] = tag.split('-');
  const fallback = /^\d+(\.\d+)+$/.test(first) ? first : versions['latest'];
  const version = (Object.hasOwn(versions, first) ? versions[first] : fallback) ?? first;
  const fill = (texts: Readonly<Record<string, string>> = {}): Record<string, string> =>
    Object.fromEntries(Object.entries(texts).map(([key, text]) => [key, text.replaceAll('${version}', version)]));
  return { ...image, env: fill(env), headers: fill(headers), outputs: fill(outputs) };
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
