import { readTextFile } from '@wherry/basics';
import { CliError } from '@wherry/command-line';
import { singularName } from '../resources/api-resource.ts';
import { fieldAt, type Unstructured } from '../resources/unstructured.ts';
import { escapeJson, toJson } from '../json.ts';
import { toKyaml } from './kyaml.ts';
import { toYaml } from './yaml.ts';

export interface Printer {
  print(object: Unstructured): string;
}

export interface PrinterOptions {
  readonly output: string;
  readonly template?: string;
  readonly allowMissingKeys?: boolean;
  readonly showManagedFields?: boolean;
  readonly noHeaders?: boolean;
  /** Output formats that the command supports besides `outputFormats`, such as `wide`. */
  readonly alsoAllowed?: readonly string[];
}

export const outputFormats = [
  'json',
  'yaml',
  'kyaml',
  'name',
  'go-template',
  'go-template-file',
  'template',
  'templatefile',
  'jsonpath',
  'jsonpath-as-json',
  'jsonpath-file',
];

/** Splits a value of --output such as `jsonpath={.x}` into format and argument. */
export function splitOutputFlag(output: string): { format: string; argument: string } {
  const equals = output.indexOf('=');
  return equals < 0
    ? { format: output, argument: '' }
    : { format: output.slice(0, equals), argument: output.slice(equals + 1) };
}

/** Creates the printer for a value of --output. Throws CliError if the format is unknown. */
export async function createPrinter(options: PrinterOptions): Promise<Printer> {
  const { format, argument } = splitOutputFlag(options.output);
  const template = argument || options.template || '';
  const strip = (object: Unstructured): Unstructured =>
    options.showManagedFields ? object : withoutManagedFields(object);
  switch (format) {
    case 'json':
      return { print: (object) => toJson(strip(object)) };
    case 'yaml':
      return yamlPrinter(strip);
    case 'kyaml':
      return { print: (object) => toKyaml(strip(object)) };
    case 'name':
      return {
        print: (object) =>
          listItemsOf(object)
            .map((item) => `${qualifiedObjectName(item)}\n`)
            .join(''),
      };
    case 'jsonpath':
    case 'jsonpath-as-json':
    case 'jsonpath-file': {
      if (!template) throw new CliError(`template format specified but no template given`);
      const text = format === 'jsonpath-file' ? await readTemplate(template) : template;
      return await jsonPathPrinter(text, format === 'jsonpath-as-json', options.allowMissingKeys ?? true);
    }
    case 'go-template':
    case 'template':
    case 'go-template-file':
    case 'templatefile': {
      if (!template) throw new CliError(`template format specified but no template given`);
      const text = format.endsWith('file') ? await readTemplate(template) : template;
      return await goTemplatePrinter(text);
    }
    default: {
      const allowed = [...outputFormats, ...(options.alsoAllowed ?? [])].toSorted().join(',');
      throw new CliError(
        `unable to match a printer suitable for the output format ${JSON.stringify(options.output)}, allowed formats are: ${allowed}`,
      );
    }
  }
}

function yamlPrinter(strip: (object: Unstructured) => Unstructured): Printer {
  let printed = 0;
  return { print: (object) => `${printed++ === 0 ? '' : '---\n'}${toYaml(strip(object))}` };
}

async function jsonPathPrinter(text: string, asJson: boolean, allowMissingKeys: boolean): Promise<Printer> {
  const [{ parseJsonPathTemplate, JsonPathError }, { evaluateJsonPathTemplate, formatJsonPathTemplate }] =
    await Promise.all([import('@wherry/apimachinery/json-path'), import('../templates/jsonpath.ts')]);
  const explain = <T>(what: string, act: () => T): T => {
    try {
      return act();
    } catch (error) {
      if (error instanceof JsonPathError) throw new CliError(`${what}${error.message}`);
      throw error;
    }
  };
  const nodes = explain(`error parsing jsonpath ${text}, `, () => parseJsonPathTemplate(text));
  return {
    print: (object) =>
      explain(`error executing jsonpath ${JSON.stringify(text)}: Error executing template: `, () =>
        asJson
          ? evaluateJsonPathTemplate(nodes, object, { allowMissingKeys })
              .map((values) => toJson(values))
              .join('')
          : formatJsonPathTemplate(nodes, object, { allowMissingKeys }),
      ),
  };
}

async function goTemplatePrinter(text: string): Promise<Printer> {
  const { parseGoTemplate, executeGoTemplate, TemplateError } = await import('../templates/go-template.ts');
  try {
    const parsed = parseGoTemplate(text);
    return {
      print: (object) => {
        try {
          return executeGoTemplate(parsed, object);
        } catch (error) {
          if (error instanceof TemplateError)
            throw new CliError(`error executing template ${JSON.stringify(text)}: ${error.message}`);
          throw error;
        }
      },
    };
  } catch (error) {
    if (error instanceof TemplateError) throw new CliError(`error parsing template ${text}, ${error.message}`);
    throw error;
  }
}

async function readTemplate(path: string): Promise<string> {
  try {
    return await readTextFile(path);
  } catch (cause) {
    throw new CliError(`error reading --template ${path}, ${(cause as Error).message}`);
  }
}

export function listItemsOf(object: Unstructured): Unstructured[] {
  return object.kind.endsWith('List') && Array.isArray(object['items'])
    ? (object['items'] as Unstructured[])
    : [object];
}

/** Returns the name of an object with its type, such as `deployment.apps/web`. */
export function qualifiedObjectName(object: Unstructured): string {
  const slash = object.apiVersion.indexOf('/');
  const group = slash < 0 ? '' : object.apiVersion.slice(0, slash);
  return `${singularName({ kind: object.kind, group })}/${object.metadata?.name || '<unknown>'}`;
}

export function withoutManagedFields(object: Unstructured): Unstructured {
  if (Array.isArray(object['items'])) {
    return { ...object, items: (object['items'] as Unstructured[]).map(withoutManagedFields) };
  }
  if (fieldAt(object, 'metadata', 'managedFields') === undefined) return object;
  const { managedFields: _, ...metadata } = object.metadata;
  return { ...object, metadata };
}

export function toListObject(items: readonly Unstructured[]): Unstructured {
  return { apiVersion: 'v1', items: [...items], kind: 'List', metadata: { resourceVersion: '' } };
}

/** Creates a printer that writes the fields of JSON in the order of the Go type, with `kind` first. */
export async function createTypedPrinter(options: PrinterOptions): Promise<Printer> {
  if (options.output !== 'json') return await createPrinter(options);
  return {
    print: (object) => {
      const { kind, apiVersion, metadata, ...rest } =
        options.showManagedFields || !object.metadata ? object : withoutManagedFields(object);
      return `${escapeJson(JSON.stringify({ kind, apiVersion, metadata, ...rest }, null, 4))}\n`;
    },
  };
}
