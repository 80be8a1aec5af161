import { badRequest, checkDepth } from '@wherry/apimachinery';
import { exactYamlOptions } from '@wherry/client/yaml-options';
import type { CST, Document, Parser } from 'yaml';
import { isTurnOver, nextTurn } from '../cache/turns.ts';

/** Limits for YAML bodies. They are lower than those for JSON, because the YAML parser is much slower. */
const MAX_TOKENS = 200_000;
const MAX_DEPTH = 500;
const MAX_ALIASES = 100;
const STEP_TOKENS = 64;
const MAX_DUPLICATES = 100;

export interface ParsedYaml {
  value: unknown;
  /** Messages about duplicate keys, such as `line 6: key "a" already set in map`. The last value is used. */
  duplicates: string[];
}

/** Parses the first YAML document of a text. Gives other tasks a turn in between. Throws 400 for invalid YAML. */
export async function readYaml(text: string): Promise<ParsedYaml> {
  const { Composer, Lexer, Parser } = await import('yaml');
  const tokens = await tokensOf(text, new Lexer(), new Parser());
  // The library needs quadratic time to find duplicate keys, so duplicateKeys() does it instead.
  const composer = new Composer({ ...exactYamlOptions, uniqueKeys: false });
  const [document] = composer.compose(tokens, true, text.length);
  if (document === undefined) return { value: undefined, duplicates: [] };
  const problem = document.errors[0];
  if (problem) throw unreadable(problem.message.split('\n', 1)[0] ?? '');
  let value: unknown;
  try {
    value = document.toJS({ maxAliasCount: MAX_ALIASES });
  } catch (error) {
    throw unreadable((error as Error).message);
  }
  checkDepth(value);
  return { value, duplicates: await duplicateKeys(document, text) };
}

async function tokensOf(
  text: string,
  lexer: { lex(source: string): Iterable<string> },
  parser: Parser,
): Promise<CST.Token[]> {
  const tokens: CST.Token[] = [];
  let count = 0;
  for (const lexeme of lexer.lex(text)) {
    for (const token of parser.next(lexeme)) tokens.push(token);
    if (parser.stack.length > MAX_DEPTH) throw unreadable(`exceeded max depth of ${MAX_DEPTH}`);
    if (++count > MAX_TOKENS) throw unreadable(`more than ${MAX_TOKENS} tokens; use JSON for objects of this size`);
    if (count % STEP_TOKENS === 0 && isTurnOver()) await nextTurn();
  }
  for (const token of parser.end()) tokens.push(token);
  return tokens;
}

async function duplicateKeys(document: Document, text: string): Promise<string[]> {
  const { isScalar, visit } = await import('yaml');
  const found: string[] = [];
  visit(document, {
    Map(_key, map) {
      const seen = new Set<unknown>();
      for (const { key } of map.items) {
        if (!isScalar(key)) continue;
        if (seen.has(key.value) && found.length < MAX_DUPLICATES) {
          const line = text.slice(0, key.range?.[0]).split('\n').length;
          found.push(`line ${line}: key ${JSON.stringify(key.value)} already set in map`);
        }
        seen.add(key.value);
      }
    },
  });
  return found;
}

function unreadable(why: string) {
  return badRequest(`error converting YAML to JSON: yaml: ${why}`);
}
