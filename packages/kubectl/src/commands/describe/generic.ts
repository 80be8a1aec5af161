import type { Unstructured } from '../../resources/unstructured.ts';
import { formatGoValue } from '../../templates/go-text.ts';
import { writeAnnotations, writeLabels, type DescriptionWriter } from './description-writer.ts';

const describedMetadata = new Set([
  '.metadata.name',
  '.metadata.namespace',
  '.metadata.labels',
  '.metadata.annotations',
  '.metadata.managedFields',
]);

/** Describes an object of any kind: its metadata, and all other fields with readable names. */
export function describeGeneric(writer: DescriptionWriter, object: Unstructured): void {
  writer.line(0, `Name:\t${object.metadata.name ?? ''}`);
  writer.line(0, `Namespace:\t${object.metadata.namespace ?? ''}`);
  writeLabels(writer, 'Labels', object.metadata.labels);
  writeAnnotations(writer, 'Annotations', object.metadata.annotations);
  writeFields(writer, 0, object, '');
}

function writeFields(writer: DescriptionWriter, level: number, object: object, path: string): void {
  for (const [name, value] of Object.entries(object).toSorted(([a], [b]) => (a < b ? -1 : 1))) {
    const at = `${path}.${name}`;
    if (describedMetadata.has(at)) continue;
    const label = readableFieldName(name);
    if (Array.isArray(value)) {
      writer.line(level, `${label}:`);
      for (const item of value as unknown[]) {
        if (typeof item === 'object' && item !== null && !Array.isArray(item)) writeFields(writer, level + 1, item, at);
        else writer.line(level + 1, formatGoValue(item));
      }
    } else if (typeof value === 'object' && value !== null) {
      writer.line(level, `${label}:`);
      writeFields(writer, level + 1, value as object, at);
    } else {
      writer.line(level, `${label}:\t${formatGoValue(value)}`);
    }
  }
}

const acronyms = new Set(['API', 'URL', 'UID', 'GUID']);

/** Returns a readable name for a field in camel case, such as `Last Transition Time`. */
export function readableFieldName(name: string): string {
  if (/[^\p{L}-]/u.test(name)) return name;
  const words = name.match(/\p{Lu}{3,}\p{Ll}+|\p{Lu}+(?!\p{Ll})|\p{Lu}?\p{Ll}+|-+/gu) ?? [name];
  return words
    .map((word) =>
      acronyms.has(word.toUpperCase()) ? word.toUpperCase() : word.charAt(0).toUpperCase() + word.slice(1),
    )
    .join(' ');
}
