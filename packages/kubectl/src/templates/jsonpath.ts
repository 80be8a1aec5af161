import { evaluateJsonPath, type JsonPathNode, type JsonPathOptions } from '@wherry/apimachinery/json-path';
import { toCompactJson } from '../json.ts';
import { formatGoValue } from './go-text.ts';

/** Returns the values of each part of a template. Throws JsonPathError if a path does not fit the document. */
export function evaluateJsonPathTemplate(
  nodes: readonly JsonPathNode[],
  document: unknown,
  options: JsonPathOptions = { allowMissingKeys: true },
): unknown[][] {
  const run = (body: readonly JsonPathNode[], current: unknown): unknown[][] =>
    body.flatMap((node) => {
      if (node.kind === 'text') return [[new Text(node.text)]];
      const values = evaluateJsonPath(node.path, current, document, options);
      return node.kind === 'path' ? [values] : values.flatMap((value) => run(node.body, value));
    });
  return run(nodes, document);
}

/** Evaluates a template and returns the text: values separated by spaces, with maps and lists as JSON. */
export function formatJsonPathTemplate(
  nodes: readonly JsonPathNode[],
  document: unknown,
  options?: JsonPathOptions,
): string {
  return evaluateJsonPathTemplate(nodes, document, options)
    .map((values) => values.map(printValue).join(' '))
    .join('');
}

/** Returns all values that the paths of a template select, for custom columns and sorting. */
export function findJsonPathValues(nodes: readonly JsonPathNode[], document: unknown): unknown[] {
  return evaluateJsonPathTemplate(nodes, document).flat();
}

class Text {
  readonly text: string;
  constructor(text: string) {
    this.text = text;
  }
}

function printValue(value: unknown): string {
  if (value instanceof Text) return value.text;
  if (value === null) return 'null';
  return typeof value === 'object' ? toCompactJson(value) : formatGoValue(value);
}
