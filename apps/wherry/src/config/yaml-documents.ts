import { type Document, type ErrorCode, parseAllDocuments, type SchemaOptions, type YAMLError } from 'yaml';

/** The parser's messages for these errors contain no text of the file. */
const errorsWithoutContent: ReadonlySet<ErrorCode> = new Set([
  'BAD_INDENT',
  'BLOCK_AS_IMPLICIT_KEY',
  'DUPLICATE_KEY',
  'MISSING_CHAR',
  'MULTILINE_IMPLICIT_KEY',
  'TAB_AS_INDENT',
]);
const aliasProblem = 'an alias has no anchor, or is used too often; put a name or value that begins with * in quotes';

/**
 * Returns the values of the documents that are not empty.
 * @throws {Error} that never quotes the text, because it can contain passwords
 */
export function parseYamlDocuments(text: string, options: SchemaOptions = {}): unknown[] {
  // The parser's warnings quote the text too.
  const documents: Document[] = parseAllDocuments(text, { ...options, logLevel: 'error' });
  return documents.map((document) => valueOf(document, text)).filter((value) => value !== null && value !== undefined);
}

function valueOf(document: Document, text: string): unknown {
  const [problem] = document.errors;
  if (problem !== undefined) {
    // The key * without quotes causes a misleading error in the next line.
    if (document.warnings.some(({ code }) => code === 'BAD_ALIAS')) throw new Error(aliasProblem);
    const hasOddSpace = text.slice(...problem.pos).includes('\u00a0');
    throw new Error(`${describe(problem)}${hasOddSpace ? '; replace the no-break space there with a space' : ''}`);
  }
  try {
    return document.toJS({ maxAliasCount: 100 });
  } catch (error) {
    if (!(error instanceof ReferenceError)) throw error;
  }
  throw new Error(aliasProblem);
}

function describe({ code, message, linePos }: YAMLError): string {
  if (errorsWithoutContent.has(code)) return message.replace(/:?\n[^]*/, '');
  const place = linePos === undefined ? '' : ` at line ${linePos[0].line}, column ${linePos[0].col}`;
  return `invalid YAML${place}; check the indentation, and put text with special characters in single quotes`;
}
