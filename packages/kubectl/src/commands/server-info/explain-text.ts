import {
  elementSchemaOf,
  type OpenApiDocument,
  type OpenApiSchema,
  referenceOf,
  resolveReference,
  schemaTypeName,
} from './openapi.ts';

export interface ExplainSubject {
  readonly document: OpenApiDocument;
  readonly group: string;
  readonly version: string;
  readonly kind: string;
  readonly root: OpenApiSchema;
  readonly path: readonly string[];
}

export class UnknownFieldError extends Error {
  /** Lines with the group, kind and version, which are printed before the error message, like in kubectl. */
  readonly header: string;
  constructor(name: string, header: string) {
    super(`field ${JSON.stringify(name)} does not exist`);
    this.header = header;
  }
}

/**
 * Returns the documentation of a kind or field in kubectl's layout. Throws UnknownFieldError if the field does not
 * exist.
 * @param maxDepth the number of levels that `recursive` prints, or 0 for all
 */
export function renderExplanation(subject: ExplainSubject, recursive: boolean, maxDepth = 0): string {
  const { document, group, kind, version } = subject;
  const header = [...(group ? [`GROUP:      ${group}`] : []), `KIND:       ${kind}`, `VERSION:    ${version}`, ''];
  const schema = subject.path.reduce((at, name) => {
    const next = elementSchemaOf(document, at).properties?.[name];
    if (!next) throw new UnknownFieldError(name, `${header.join('\n')}\n`);
    return next;
  }, subject.root);
  const name = subject.path.at(-1);
  const fields = elementSchemaOf(document, schema);
  const lines = [
    ...header,
    ...(name === undefined
      ? []
      : [`FIELD: ${name} <${schemaTypeName(document, schema)}>`, ...enumBlock(document, schema), '']),
    'DESCRIPTION:',
    indent(wrapText(describe(document, schema) || '<empty>')),
  ];
  if (!fields.properties || Object.keys(fields.properties).length === 0) return `${lines.join('\n')}\n\n`;
  const body = recursive ? fieldTree(document, fields, 1, new Set(), maxDepth) : fieldList(document, fields);
  return `${lines.join('\n')}\nFIELDS:\n${body}\n`;
}

/** Returns the description of the field, followed by the description of its type. */
function describe(document: OpenApiDocument, schema: OpenApiSchema): string {
  const own = schema.description ? `${schema.description}\n` : '';
  const reference = referenceOf(schema);
  if (reference !== undefined) {
    const target = resolveReference(document, schema);
    return own + (target === schema ? '' : describe(document, target));
  }
  if (schema.items) return own + describe(document, schema.items);
  return typeof schema.additionalProperties === 'object' ? own + describe(document, schema.additionalProperties) : own;
}

function enumBlock(document: OpenApiDocument, schema: OpenApiSchema): string[] {
  const values = schema.enum ?? resolveReference(document, schema).enum;
  return values?.length ? ['ENUM:', ...values.map((v) => `    ${enumValue(v)}`)] : [''];
}

function fieldLine(
  document: OpenApiDocument,
  name: string,
  field: OpenApiSchema,
  parent: OpenApiSchema,
  level: number,
): string {
  const required = parent.required?.includes(name) ? ' -required-' : '';
  const indentation = '  '.repeat(level);
  const values = field.enum?.length ? `${indentation}enum: ${enumText(field.enum)}\n` : '';
  return `${indentation}${name}\t<${schemaTypeName(document, field)}>${required}\n${values}`;
}

const maxEnumShown = 4;

const enumValue = (value: unknown): string => (value === '' ? '""' : String(value));

function enumText(values: readonly unknown[]): string {
  const shown = values.slice(0, maxEnumShown).map(enumValue).join(', ');
  return values.length > maxEnumShown ? `${shown}, ....` : shown;
}

function fieldList(document: OpenApiDocument, schema: OpenApiSchema): string {
  return sortedFields(schema)
    .map(([name, field]) => {
      const text = field.description || '<no description>';
      return `${fieldLine(document, name, field, schema, 1)}${indent(wrapText(text))}\n\n`;
    })
    .join('');
}

function fieldTree(
  document: OpenApiDocument,
  schema: OpenApiSchema,
  level: number,
  above: ReadonlySet<OpenApiSchema>,
  maxDepth: number,
): string {
  if (maxDepth > 0 && level > maxDepth) return '';
  const path = new Set([...above, schema]);
  return sortedFields(schema)
    .map(([name, field]) => {
      const inner = elementSchemaOf(document, field);
      const nested = inner.properties && !path.has(inner) ? fieldTree(document, inner, level + 1, path, maxDepth) : '';
      return fieldLine(document, name, field, schema, level) + nested;
    })
    .join('');
}

function sortedFields(schema: OpenApiSchema): [string, OpenApiSchema][] {
  return Object.entries(schema.properties ?? {}).toSorted(([a], [b]) => (a < b ? -1 : 1));
}

const width = 76;

/** Wraps text at 76 characters. Longer words are not split. */
export function wrapText(text: string): string {
  return text
    .split('\n')
    .map((line) => {
      const lines: string[] = [];
      let current = '';
      let spaces = '';
      for (const [, space = '', word = ''] of line.matchAll(/(\s*)(\S+)/g)) {
        spaces = space;
        if (current !== '' && current.length + spaces.length + word.length > width) {
          lines.push(current);
          current = word;
        } else {
          current += spaces + word;
        }
      }
      lines.push(current);
      return lines.join('\n');
    })
    .join('\n');
}

function indent(text: string): string {
  return text
    .split('\n')
    .map((line) => `    ${line}`)
    .join('\n');
}
