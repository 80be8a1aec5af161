import {
  badRequest,
  checkDepth,
  clone,
  isMap,
  maxJsonDepth,
  setOwn,
  type JsonMap,
  type Steps,
} from '@wherry/apimachinery';
import { isAlias, isPair, isScalar, isSeq, type Alias, type Node, type Pair } from 'yaml';
import { runInTurns } from '../cache/turns.ts';
import { parseYamlDocument, unreadableYaml } from './yaml-document.ts';

/** Maximum size of a document in which all aliases are replaced, as JSON. It equals the limit for request bodies. */
const MAX_EXPANDED_BYTES = 3 * 1024 * 1024;
const MAX_DUPLICATES = 100;

export interface ParsedYaml {
  value: unknown;
  /** Messages about duplicate keys, such as `line 6: key "a" already set in map`. The last value is used. */
  duplicates: string[];
}

/** Parses the first YAML document of a text. Gives other tasks a turn in between. Throws 400 for invalid YAML. */
export function readYaml(text: string): Promise<ParsedYaml> {
  return runInTurns(readInSteps(text));
}

function* readInSteps(text: string): Steps<ParsedYaml> {
  const { root, lineAt } = yield* parseYamlDocument(text);
  yield;
  const converter = new JsonConverter(lineAt);
  return { value: converter.convert(root, 0), duplicates: converter.duplicates };
}

/**
 * Converts the nodes of a document to JSON data. The library can do that too, but needs quadratic time for aliases and
 * duplicate keys, and shares the value of an anchor between its uses, so that a default for one would change all.
 */
class JsonConverter {
  readonly duplicates: string[] = [];
  readonly #lineAt: (offset: number) => number;
  readonly #anchors = new Map<string, { value: unknown; bytes: number }>();
  /** The size of the result so far, approximately. */
  #bytes = 0;

  constructor(lineAt: (offset: number) => number) {
    this.#lineAt = lineAt;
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
      const value =
        typeof node.value === 'symbol' ? '<<' : Buffer.isBuffer(node.value) ? node.value.toString() : node.value;
      if (typeof value === 'string') this.#bytes += value.length;
      return value;
    }
    if (depth >= maxJsonDepth) throw badRequest('exceeded max depth');
    if (isSeq(node)) return node.items.map((item) => this.convert(item, depth + 1));
    return this.#map((node as { items: Pair[] }).items, depth);
  }

  #expand({ source }: Alias, depth: number): unknown {
    const anchor = this.#anchors.get(source);
    if (anchor === undefined) throw unreadableYaml(`unknown anchor '${source}' referenced`);
    this.#bytes += anchor.bytes;
    if (this.#bytes > MAX_EXPANDED_BYTES) throw unreadableYaml('document contains excessive aliasing');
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
      if (typeof key === 'object' && key !== null) throw unreadableYaml('invalid map key: keys must be scalars');
      if (ownKeys.has(key) && this.duplicates.length < MAX_DUPLICATES) {
        const line = this.#lineAt((pair.key as Node | null)?.range?.[0] ?? 0);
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
      if (!isMap(source)) throw unreadableYaml('map merge requires map or sequence of maps as the value');
      for (const key in source) {
        // Nested merges copy the same fields again and again, so each copy counts.
        if (++this.#bytes > MAX_EXPANDED_BYTES) throw unreadableYaml('document contains excessive aliasing');
        if (!Object.hasOwn(map, key)) setOwn(map, key, source[key]);
      }
    }
  }
}
