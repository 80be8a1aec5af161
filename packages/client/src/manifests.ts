import { parseExactJson, withItemTypes } from '@wherry/apimachinery';
import { Composer, LineCounter, Parser } from 'yaml';
import { yamlToData } from './yaml-data.ts';
import { exactYamlOptions } from './yaml-options.ts';

/** A List holds many objects, so a document may be larger than a request. */
const maxExpandedBytes = 16 * 1024 * 1024;
/** Kinds that other objects need. They are applied first, in this order. */
const firstKinds = ['Namespace', 'CustomResourceDefinition', 'ServiceAccount', 'ConfigMap', 'Secret'];
/** Kinds that make the cluster use a program, for example send requests to its webhook. They are applied last. */
const lastKinds = ['APIService', 'IngressClass', 'ValidatingWebhookConfiguration', 'MutatingWebhookConfiguration'];

/**
 * Parses the documents of a manifest in YAML or JSON, one after another. Empty documents are skipped.
 * @param invalid creates the error for a mistake, such as `line 6: key "a" already set in map`
 * @param onDuplicate receives the messages about duplicate keys, which are then no errors
 */
export function* manifestDocuments(
  text: string,
  invalid: (reason: string) => Error,
  onDuplicate?: (message: string) => void,
): Generator {
  const json = /^\s*\{/.test(text) ? parseIfJson(text) : undefined;
  if (json !== undefined) {
    yield withItemTypes(json);
    return;
  }
  const lineCounter = new LineCounter();
  const lineAt = (offset: number): number => lineCounter.linePos(offset).line;
  const composer = new Composer({ ...exactYamlOptions, uniqueKeys: false });
  for (const { errors, contents } of composer.compose(new Parser(lineCounter.addNewLine).parse(text))) {
    const [problem] = errors;
    if (problem) throw invalid(`line ${lineAt(problem.pos[0])}: ${problem.message.split('\n')[0]}`);
    const { value, duplicates } = yamlToData(contents, { lineAt, invalid, maxBytes: maxExpandedBytes });
    for (const message of duplicates) {
      if (onDuplicate === undefined) throw invalid(message);
      onDuplicate(message);
    }
    if (value !== null && value !== undefined) yield withItemTypes(value);
  }
}

/** Objects can be created in the ascending order of this number. */
export function creationRank(kind = ''): number {
  const first = firstKinds.indexOf(kind);
  if (first >= 0) return first - firstKinds.length;
  return lastKinds.includes(kind) ? 1 : 0;
}

function parseIfJson(text: string): unknown {
  try {
    return parseExactJson(text);
  } catch {
    // YAML can start with a brace too. If the text is neither JSON nor YAML, the YAML parser reports the error.
    return undefined;
  }
}
