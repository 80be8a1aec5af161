import { formatGoValue } from '../go-format.ts';
import { isMap } from '../json.ts';
import type { ListSchema, Schema } from '../schema.ts';
import { shapeOf, childSchema } from '../shape.ts';
import { shortenText, shortenValue } from '../shorten.ts';
import { formatElement } from './parse.ts';
import { ListItemError, listItemElement } from './items.ts';

/** The maximum number of errors in one response. */
const maxReportedErrors = 100;
const maxErrorLength = 4 * 1024;

/**
 * Validates an applied configuration against the schema: unknown fields, wrong types, and list items with missing or
 * duplicate keys.
 * @returns upstream's error message, or undefined
 */
export function appliedConfigurationErrors(schema: Schema, value: unknown): string | undefined {
  const found: string[] = [];
  checkValue(schema, value, '', found);
  if (found.length === 0) return undefined;
  const errors = found.map((error) => shortenText(error, maxErrorLength));
  return errors.length === 1 ? errors[0] : ['errors:', ...errors.map((error) => `  ${error}`)].join('\n');
}

function checkValue(schema: Schema, value: unknown, path: string, errors: string[]): void {
  if (value === null || value === undefined || errors.length >= maxReportedErrors) return;
  const shape = shapeOf(schema, value);
  const addError = (message: string) => errors.push(path === '' ? message : `${path}: ${message}`);
  if (shape.kind === 'scalar') {
    const message = scalarError(schema, value);
    if (message !== undefined) addError(message);
  } else if (shape.kind === 'map') {
    if (!isMap(value)) return void addError(`expected map, got ${formatGoPointer(value)}`);
    for (const name of Object.keys(value).sort()) {
      const child = childSchema(shape.schema, name);
      // Upstream also reports only the first unknown field.
      if (child === undefined) return void errors.push(`${path}.${name}: field not declared in schema`);
      checkValue(child, value[name], `${path}.${name}`, errors);
    }
  } else {
    if (!Array.isArray(value)) return void addError(`expected list, got ${formatGoPointer(value)}`);
    if (shape.list !== undefined) checkItems(shape.list, shape.atomic, value as unknown[], path, errors);
  }
}

function checkItems(list: ListSchema, atomic: boolean, items: unknown[], path: string, errors: string[]): void {
  const seen = new Set<string>();
  for (const [index, item] of items.entries()) {
    if (errors.length >= maxReportedErrors) return;
    let element = `i:${index}`;
    if (!atomic) {
      try {
        element = listItemElement(list, item);
      } catch (error) {
        if (!(error instanceof ListItemError)) throw error;
        errors.push(`${path}: element ${index}: ${error.message}`);
        return;
      }
      if (seen.has(element)) errors.push(`${path}: duplicate entries for key ${formatElement(element)}`);
      seen.add(element);
    }
    checkValue(list.items, item, path + formatElement(element), errors);
  }
}

function scalarError(schema: Schema, value: unknown): string | undefined {
  switch (schema.type) {
    case 'integer':
    case 'number':
      return typeof value === 'number' || typeof value === 'bigint'
        ? undefined
        : `expected numeric (int or float), got ${goTypeName(value)}`;
    case 'boolean':
      return typeof value === 'boolean' ? undefined : `expected boolean, got ${formatGoPointer(value)}`;
    case 'string':
      if (schema.format === undefined || schema.format === 'byte')
        return typeof value === 'string'
          ? undefined
          : `expected string, got &value.valueUnstructured{Value:${formatGoSyntax(shortenValue(value, maxErrorLength))}}`;
  }
  return typeof value === 'object' ? `expected any scalar, got ${formatGoPointer(value)}` : undefined;
}

function goTypeName(value: unknown): string {
  if (Array.isArray(value)) return '[]interface {}';
  if (typeof value === 'object') return 'map[string]interface {}';
  return typeof value === 'boolean' ? 'bool' : typeof value;
}

function formatGoSyntax(value: unknown): string {
  if (Array.isArray(value)) return `[]interface {}{${value.map(formatGoSyntax).join(', ')}}`;
  if (!isMap(value)) return JSON.stringify(value);
  const entries = Object.entries(value).map(([key, item]) => `${JSON.stringify(key)}:${formatGoSyntax(item)}`);
  return `map[string]interface {}{${entries.join(', ')}}`;
}

/** Formats a value like Go's `%v` for a pointer. */
function formatGoPointer(value: unknown): string {
  return `&{${formatGoValue(value)}}`;
}
