import { pathToFileURL } from 'node:url';
import { ObjectMeta, type Field, type ObjectSchema, type Schema } from '@wherry/apimachinery';
import { importSpecifier } from './paths.ts';

/**
 * Matches the declaration of a schema in TypeScript's output, which contains the complete types of all nested schemas.
 */
const schemaDeclaration = /^export declare const (\w+): (.*?)ObjectSchema & .*?Typed<\{[\s\S]*?^\};$/gm;
const derivedType = /^export type (\w+) = Static<typeof \1>;\n/gm;
const typeNames = /^export (?:type|interface) (\w+)\b/gm;

interface NamedSchema {
  readonly name: string;
  readonly source: string;
}

/**
 * Shortens the declarations of schemas that TypeScript emits. Nested schemas are replaced with the names of their
 * types, and documentation is added. The result has a twentieth of the size, so that a user's compiler has less to
 * read.
 */
export class SchemaTypes {
  readonly #named = new Map<Schema, NamedSchema>();

  /** Registers the names of a module's schemas. All modules must be added before the first call of `shorten`. */
  async add(source: string, declarations: string): Promise<void> {
    const names = new Set([...declarations.matchAll(typeNames)].map(([, name]) => name));
    if (!declarations.includes('ObjectSchema')) return;
    const exported = (await import(pathToFileURL(source).href)) as Record<string, unknown>;
    for (const [name, value] of Object.entries(exported))
      if (isObjectSchema(value) && names.has(name)) this.#named.set(value, { name, source });
  }

  shorten(source: string, declarations: string): string {
    const schemas = new Map([...this.#named].map(([schema, named]) => [`${named.source} ${named.name}`, schema]));
    return declarations.replace(derivedType, '').replace(schemaDeclaration, (whole, name: string, prefix: string) => {
      const schema = schemas.get(`${source} ${name}`);
      if (schema?.type !== 'object')
        throw new Error(`${source} exports the schema ${name} without a type of the same name`);
      const type = this.#fieldsOf(schema, source, '');
      return `${docComment(schema.doc, '')}export type ${name} = ${type};\nexport declare const ${name}: ${prefix}ObjectSchema & ${prefix}Typed<${name}>;`;
    });
  }

  #typeOf(schema: Schema, source: string, indent: string): string {
    const named = this.#named.get(schema);
    if (named !== undefined) return named.source === source ? named.name : importExpression(named, source);
    switch (schema.type) {
      case 'string':
      case 'quantity':
        return 'string';
      case 'integer':
      case 'number':
        return 'number';
      case 'boolean':
        return 'boolean';
      case 'int-or-string':
        return 'string | number';
      case 'any':
        return 'unknown';
      case 'list':
        return `Array<${this.#typeOf(schema.items, source, indent)}>`;
      case 'map':
        return `Record<string, ${this.#typeOf(schema.values, source, indent)}>`;
      case 'object':
        return this.#fieldsOf(schema, source, indent);
    }
  }

  #fieldsOf({ fields }: ObjectSchema, source: string, indent: string): string {
    const inner = `${indent}    `;
    const lineOf = ([name, { schema, doc, presence, isAlwaysWritten }]: [string, Field]): string => {
      const key = /^\w+$/.test(name) ? name : JSON.stringify(name);
      const declared = this.#typeOf(schema, source, inner);
      // Such a field is the result of `templateMetadata`.
      const type =
        schema === ObjectMeta && isAlwaysWritten ? declared.replace(/ObjectMeta$/, 'TemplateMeta') : declared;
      const rest = presence === 'optional' ? `?: ${type} | undefined` : `: ${type}`;
      return `${docComment(doc, inner)}${inner}${key}${rest};\n`;
    };
    return `{\n${Object.entries(fields).map(lineOf).join('')}${indent}}`;
  }
}

function importExpression({ name, source }: NamedSchema, from: string): string {
  return `import("${importSpecifier(from, source)}").${name}`;
}

function docComment(text: string | undefined, indent: string): string {
  return text === undefined ? '' : `${indent}/** ${text.replaceAll('*/', '* /')} */\n`;
}

function isObjectSchema(value: unknown): value is ObjectSchema {
  return (
    typeof value === 'object' && value !== null && (value as Partial<Schema>).type === 'object' && 'fields' in value
  );
}
