/** Matches strings that need no quotes in YAML, except those in `words`, which YAML reads as other types. */
const plain = /^[A-Za-z_/][\w./-]*$/;
const words = /^(?:true|false|yes|no|on|off|y|n|null|nan|inf)$/i;

/** Converts JSON data to YAML in upstream's format. Keys are sorted. The result ends with a line break. */
export function toYaml(value: unknown): string {
  return `${new YamlWriter().value(value, '')}\n`;
}

/**
 * Converts a list to YAML in parts, so that only one item at a time is in memory.
 * @param list the list without its items
 * @param items the items of the list, or the rows of a table
 */
export function* listToYaml(list: Readonly<Record<string, unknown>>, items: Iterable<unknown>): Iterable<string> {
  for (const key of Object.keys(list).sort()) {
    const value = list[key];
    // Objects have the key `items`, and tables have the key `rows`.
    if (!((key === 'items' || key === 'rows') && Array.isArray(value))) {
      yield `${scalar(key)}:${new YamlWriter().field(value, '')}\n`;
      continue;
    }
    let any = false;
    for (const item of items) {
      yield `${any ? '' : `${key}:\n`}- ${new YamlWriter().value(item, '  ')}\n`;
      any = true;
    }
    if (!any) yield `${key}: []\n`;
  }
}

/**
 * Maximum number of spaces for the indentation of one object. The rest of it is written in flow style, which has none.
 * Otherwise a megabyte of deeply nested data would become a gigabyte.
 */
const maxIndentation = 8 * 1024 * 1024;

class YamlWriter {
  #indentation = 0;

  /** Returns a value without the indentation of its first line. */
  value(value: unknown, indent: string): string {
    if (typeof value !== 'object' || value === null) return scalar(value);
    const keys = Array.isArray(value) ? undefined : Object.keys(value).sort();
    const count = (keys ?? (value as unknown[])).length;
    this.#indentation += count * indent.length;
    if (count === 0 || this.#indentation > maxIndentation) return escapeForYaml(JSON.stringify(value));
    const newLine = `\n${indent}`;
    const inner = `${indent}  `;
    let text = '';
    for (let i = 0; i < count; i++) {
      const key = keys?.[i];
      if (i > 0) text += newLine;
      if (key === undefined) text += `- ${this.value((value as unknown[])[i], inner)}`;
      else text += `${scalar(key)}:${this.field(value[key as keyof object], indent)}`;
    }
    return text;
  }

  /** Returns the text after the colon of a key that has this indentation. */
  field(value: unknown, indent: string): string {
    if (typeof value !== 'object' || value === null) return ` ${scalar(value)}`;
    // As in upstream, lists are not indented below their key.
    const inner = Array.isArray(value) ? indent : `${indent}  `;
    const count = Array.isArray(value) ? value.length : Object.keys(value).length;
    const isFlow = count === 0 || this.#indentation + count * inner.length > maxIndentation;
    return `${isFlow ? ' ' : `\n${inner}`}${this.value(value, inner)}`;
  }
}

function scalar(value: unknown): string {
  if (typeof value !== 'string') return JSON.stringify(value);
  if (plain.test(value) && !words.test(value)) return value;
  return escapeForYaml(JSON.stringify(value));
}

/** YAML accepts JSON, except for some characters that are line breaks or not printable in YAML. */
function escapeForYaml(json: string): string {
  return json.replaceAll(/[\u007f-\u009f\u2028\u2029\ufeff\ufffe\uffff]/g, escaped);
}

function escaped(character: string): string {
  return `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`;
}
