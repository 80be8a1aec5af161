import { badRequest, type StatusError, type Steps } from '@wherry/apimachinery';
import { interruptAfterCpuTime } from '@wherry/cel/cpu-limit';
import { exactYamlOptions } from '@wherry/client/yaml-options';
import { Composer, CST, isCollection, isPair, Lexer, LineCounter, Parser } from 'yaml';

/** Limits for the memory of the parser. A line with a key and a value has eight tokens. */
const maxTokens = 1_200_000;
const maxDepth = 500;
const maxDirectives = 100;

const stepTokens = 64;
/** The number of list items and map entries that the library converts to nodes in one step. */
const stepItems = 1_000;
/** Texts up to this length cannot keep the library busy for long. */
const shortText = 16 * 1024;

export interface YamlDocument {
  /** The root node, or null for an empty document. */
  readonly root: unknown;
  readonly lineAt: (offset: number) => number;
}

/**
 * Parses the first document of a text to the nodes of the package `yaml`, in steps.
 * @throws {StatusError} 400 for invalid YAML
 */
export function* parseYamlDocument(text: string): Steps<YamlDocument> {
  const lines = new LineCounter();
  lines.addNewLine(0);
  const tokens = yield* tokensOf(text, new Parser(lines.addNewLine));
  const root = yield* new StepwiseComposer(text, tokens).compose();
  return { root, lineAt: (offset) => lines.linePos(offset).line };
}

export function unreadableYaml(why: string): StatusError {
  return badRequest(`error converting YAML to JSON: yaml: ${why}`);
}

/** Returns the tokens up to the first error or the second document. */
function* tokensOf(text: string, parser: Parser): Steps<CST.Token[]> {
  const tokens: CST.Token[] = [];
  let documents = 0;
  const add = (found: Iterable<CST.Token>): boolean => {
    for (const token of found) {
      if (token.type === 'document' && ++documents > 1) return false;
      if (token.type !== 'comment' && token.type !== 'newline' && token.type !== 'space') tokens.push(token);
      if (token.type === 'error') return false;
      if (tokens.length > maxDirectives) throw unreadableYaml(`more than ${maxDirectives} directives`);
    }
    return true;
  };
  let count = 0;
  for (const lexeme of new Lexer().lex(text)) {
    if (!add(parser.next(lexeme))) return tokens;
    if (parser.stack.length > maxDepth) throw unreadableYaml(`exceeded max depth of ${maxDepth}`);
    if (++count > maxTokens) throw unreadableYaml(`more than ${maxTokens} tokens; use JSON for objects of this size`);
    if (count % stepTokens === 0) yield;
  }
  add(parser.end());
  return tokens;
}

type Collection = CST.BlockMap | CST.BlockSequence | CST.FlowCollection;

/**
 * Converts tokens to nodes. The library converts a document at once, which takes seconds for the largest ones. So the
 * items of large lists and maps are taken out, converted as small documents of their own, and put back as nodes.
 */
class StepwiseComposer {
  readonly #text: string;
  readonly #tokens: readonly CST.Token[];
  /** The nodes of the items that were taken out, by their collection. */
  readonly #taken = new Map<CST.Token, unknown[]>();

  constructor(text: string, tokens: readonly CST.Token[]) {
    this.#text = text;
    this.#tokens = tokens;
  }

  *compose(): Steps<unknown> {
    const document = this.#tokens.find((token) => token.type === 'document');
    if (CST.isCollection(document?.value)) yield* this.#shrink(document.value);
    return this.#nodeOf(this.#tokens);
  }

  /** Takes the items out of a collection and its parts if they are many. Returns the number of items that remain. */
  *#shrink(collection: Collection): Steps<number> {
    const items: CST.CollectionItem[] = collection.items;
    const nodes: unknown[] = [];
    let from = 0;
    let size = 0;
    for (const [index, { start, key, value }] of items.entries()) {
      // The library measures a key from the token before it, which may be taken out. An empty token marks its start.
      if (collection.type === 'block-map' && key && start.length === 0)
        start.push({ type: 'space', offset: key.offset, indent: collection.indent, source: '' });
      size += 1 + (CST.isCollection(value) ? yield* this.#shrink(value) : 0);
      if (CST.isCollection(key)) size += yield* this.#shrink(key);
      if (size < stepItems && (from === 0 || index < items.length - 1)) continue;
      yield;
      for (const node of this.#nodesOf(collection, from, index + 1)) nodes.push(node);
      [from, size] = [index + 1, 0];
    }
    if (from === 0) return size;
    collection.items = [];
    this.#taken.set(collection, nodes);
    return 0;
  }

  #nodesOf(collection: Collection, from: number, to: number): unknown[] {
    const items: CST.CollectionItem[] = collection.items.slice(from, to);
    // In brackets, an item begins with a comma unless it is the first. So a part begins with an item that is dropped.
    const hasFiller = from > 0 && collection.type === 'flow-collection';
    if (hasFiller) items.unshift({ start: [], key: { type: 'scalar', offset: 0, indent: 0, source: '0' }, sep: [] });
    const value = { ...collection, items } as Collection;
    const marker: CST.SourceToken = { type: 'doc-start', offset: 0, indent: 0, source: '---' };
    const start: CST.SourceToken[] = [marker, { ...marker, type: 'newline', source: '\n' }];
    const directives = this.#tokens.filter(({ type }) => type === 'directive');
    const node = this.#nodeOf([...directives, { type: 'document', offset: 0, start, value }]);
    return (node as { items: unknown[] }).items.slice(hasFiller ? 1 : 0);
  }

  #nodeOf(tokens: readonly CST.Token[]): unknown {
    // The library needs quadratic time to find duplicate keys.
    const options = { ...exactYamlOptions, uniqueKeys: false, keepSourceTokens: this.#taken.size > 0 };
    const compose = () => [...new Composer(options).compose(tokens, true, this.#text.length)][0]!;
    const { errors, contents } =
      this.#text.length <= shortText ? compose() : interruptAfterCpuTime('parsing YAML', compose);
    if (errors[0] !== undefined) throw unreadableYaml(errors[0].message.split('\n', 1)[0]!);
    if (this.#taken.size > 0) this.#putBack(contents);
    return contents;
  }

  #putBack(node: unknown): void {
    if (isPair(node)) for (const part of [node.key, node.value]) this.#putBack(part);
    if (!isCollection(node)) return;
    const taken = node.srcToken && this.#taken.get(node.srcToken);
    if (taken !== undefined) node.items = taken;
    else for (const item of node.items) this.#putBack(item);
  }
}
