/** The media types of objects in responses. */
export type MediaType = 'application/json' | 'application/yaml' | 'application/vnd.kubernetes.protobuf';

export const jsonMediaType = 'application/json';
export const yamlMediaType = 'application/yaml';
export const protobufMediaType = 'application/vnd.kubernetes.protobuf';

/** The kind of meta.k8s.io to which objects are converted, such as Table or PartialObjectMetadata. */
export interface MetaKindTransform {
  readonly as: string;
  readonly version: string;
}

export interface NegotiatedFormat {
  readonly mediaType: MediaType;
  readonly transform: MetaKindTransform | undefined;
  readonly pretty: boolean;
}

/** The supported response formats. The preferred media type is first. */
export interface SupportedFormats {
  readonly mediaTypes: readonly MediaType[];
  allows(mediaType: MediaType, transform: MetaKindTransform | undefined): boolean;
}

interface Range {
  readonly type: string;
  readonly parameters: ReadonlyMap<string, string>;
  readonly quality: number;
}

/**
 * Returns the response format that the client prefers, or undefined if no supported format is acceptable. As in
 * upstream, the entries of the Accept header are tried in the order of their quality.
 */
export function negotiateFormat(accept: string | undefined, offer: SupportedFormats): NegotiatedFormat | undefined {
  if (accept === undefined || accept === '') return plain(offer);
  for (const range of rangesOf(accept)) {
    for (const mediaType of offer.mediaTypes) {
      if (range.type !== mediaType && range.type !== 'application/*' && range.type !== '*/*') continue;
      const found = take(mediaType, range, offer);
      if (found) return found;
    }
  }
  return undefined;
}

function plain(offer: SupportedFormats): NegotiatedFormat | undefined {
  const mediaType = offer.mediaTypes[0];
  return mediaType && { mediaType, transform: undefined, pretty: false };
}

function take(mediaType: MediaType, { parameters }: Range, offer: SupportedFormats): NegotiatedFormat | undefined {
  const stream = parameters.get('stream') ?? '';
  if (stream !== '' && (stream !== 'watch' || mediaType === yamlMediaType)) return undefined;
  // As in upstream, the parameter `sv` (server version) is not supported.
  if ((parameters.get('sv') ?? '') !== '') return undefined;
  const transform = transformOf(parameters);
  if (transform === 'unknown' || !offer.allows(mediaType, transform)) return undefined;
  return { mediaType, transform, pretty: parameters.get('pretty') === '1' };
}

function transformOf(parameters: ReadonlyMap<string, string>): MetaKindTransform | 'unknown' | undefined {
  const as = parameters.get('as');
  if (as === undefined && !parameters.has('g') && !parameters.has('v')) return undefined;
  const version = parameters.get('v') ?? '';
  const known = parameters.get('g') === 'meta.k8s.io' && (version === 'v1' || version === 'v1beta1');
  return as !== undefined && known && transforms.has(as) ? { as, version } : 'unknown';
}

const transforms = new Set(['Table', 'PartialObjectMetadata', 'PartialObjectMetadataList']);
/** Maximum number of entries of the Accept header to read. */
const maxRanges = 32;

/** Returns the entries of the Accept header, sorted by quality. Wildcards come last. */
function rangesOf(accept: string): Range[] {
  const ranges: Range[] = [];
  for (const text of accept.split(',', maxRanges)) {
    const [type = '', ...rest] = text.split(';').map((part) => part.trim());
    const parameters = new Map<string, string>();
    for (const part of rest) {
      const equals = part.indexOf('=');
      if (equals > 0) parameters.set(part.slice(0, equals).trim(), unquoted(part.slice(equals + 1).trim()));
    }
    const quality = Number(parameters.get('q') ?? 1);
    ranges.push({ type: type.toLowerCase(), parameters, quality: Number.isNaN(quality) ? 1 : quality });
  }
  return ranges.sort((a, b) => b.quality - a.quality || wildness(a.type) - wildness(b.type));
}

function unquoted(text: string): string {
  return text.length > 1 && text.startsWith('"') && text.endsWith('"') ? text.slice(1, -1) : text;
}

function wildness(type: string): number {
  if (type === '*/*') return 2;
  return type.endsWith('/*') ? 1 : 0;
}
