import { badRequest, checkDepth, clone, isMap, maxJsonDepth, setOwn, type JsonMap } from '@wherry/apimachinery';
import { isAlias, isPair, isScalar, isSeq, type Alias, type Node, type Pair } from 'yaml';

/** The limit for request bodies. */
const maxBodyBytes = 3 * 1024 * 1024;
const maxDuplicates = 100;

export interface YamlData {
  value: unknown;
  /** Messages about duplicate keys, such as `line 6: key "a" already set in map`. The last value is used. */
  duplicates: string[];
}

export interface YamlDataOptions {
  lineAt(offset: number): number;
  /** Creates the error for an invalid document. */
  invalid?: (reason: string) => Error;
  /** Maximum size of a document with aliases when they are replaced, as JSON. */
  maxBytes?: number;
}

/**
 * Converts the root node of a YAML document to JSON data. The library can do that too, but needs quadratic time for
 * aliases and duplicate keys, and shares the value of an anchor between its uses, so that a change of one changes all.
 */
export function yamlToData(root: unknown, options: YamlDataOptions): YamlData {
  const converter = new JsonConverter({ invalid: (reason) => new Error(reason), maxBytes: maxBodyBytes, ...options });
  return { value: converter.convert(root, 0), duplicates: converter.duplicates };
}

class JsonConverter {
  readonly duplicates: string[] = [];
  readonly #options: Required<YamlDataOptions>;
  readonly #anchors = new Map<string, { value: unknown; bytes: number }>();
  /** The size of the result so far, approximately. */
  #bytes = 0;

  constructor(options: Required<YamlDataOptions>) {
    this.#options = options;
  }

  convert(node: unknown, depth: number): unknown {
    if (node === null || node === undefined) return null;
    if (isAlias(node)) return this.#expand(node, depth);
    if (isPair(node)) return this.#map([node], depth);
    const before = this.#bytes;
    const value = this.#value(node as Node, depth);
    const { anchor } = node as Node;
    if (anchor !== undefined) this.#anchors.set(anchor, { value, bytes: this.#bytes - before });
    return value;
  }

  #value(node: Node, depth: number): unknown {
    this.#bytes += 2;
    if (isScalar(node)) {
      const text = node.value instanceof Uint8Array ? new TextDecoder().decode(node.value) : node.value;
      const value = typeof text === 'symbol' ? '<<' : text;
      if (typeof value === 'string') this.#bytes += value.length;
      return value;
    }
    if (depth >= maxJsonDepth) throw badRequest('exceeded max depth');
    if (isSeq(node)) return node.items.map((item) => this.convert(item, depth + 1));
    return this.#map((node as { items: Pair[] }).items, depth);
  }

  #expand({ source }: Alias, depth: number): unknown {
    const anchor = this.#anchors.get(source);
    if (anchor === undefined) throw this.#options.invalid(`unknown anchor '${source}' referenced`);
    this.#bytes += anchor.bytes;
    if (this.#bytes > this.#options.maxBytes) throw this.#options.invalid('document contains excessive aliasing');
    checkDepth(anchor.value, maxJsonDepth - depth);
    return clone(anchor.value);
  }

  #map(pairs: readonly Pair[], depth: number): JsonMap {
    const map: JsonMap = {};
    const ownKeys = new Set<unknown>();
    for (const pair of pairs) {
      const key = this.convert(pair.key, depth + 1);
      const value = this.convert(pair.value, depth + 1);
      if (isScalar(pair.key) && typeof pair.key.value === 'symbol') {
        this.#merge(map, value);
        continue;
      }
      if (typeof key === 'object' && key !== null) throw this.#options.invalid('invalid map key: keys must be scalars');
      if (ownKeys.has(key) && this.duplicates.length < maxDuplicates) {
        const line = this.#options.lineAt((pair.key as Node | null)?.range?.[0] ?? 0);
        this.duplicates.push(`line ${line}: key ${JSON.stringify(key)} already set in map`);
      }
      ownKeys.add(key);
      setOwn(map, String((key as string | null) ?? ''), value);
    }
    return map;
  }

  /** Adds the fields of the maps after the key `<<`, unless the map has them already. */
  #merge(map: JsonMap, sources: unknown): void {
    for (const source of Array.isArray(sources) ? (sources as unknown[]) : [sources]) {
      if (!isMap(source)) throw this.#options.invalid('map merge requires map or sequence of maps as the value');
      for (const key in source) {
        // Nested merges copy the same fields again and again, so each copy counts.
        if (++this.#bytes > this.#options.maxBytes) throw this.#options.invalid('document contains excessive aliasing');
        if (!Object.hasOwn(map, key)) setOwn(map, key, source[key]);
      }
    }
  }
}
