import { maxSelectorTerms } from './label-selector-parser.ts';
import { badRequest } from './status.ts';

/** One term of a field selector. */
export interface FieldRequirement {
  field: string;
  op: '=' | '!=';
  value: string;
}

/**
 * Parses a field selector such as `metadata.name=a,status.phase!=Running`. Commas, equals signs and backslashes in
 * values are escaped with a backslash.
 * @throws StatusError 400 with upstream's message
 */
export function parseFieldSelector(text: string): FieldRequirement[] {
  const requirements: FieldRequirement[] = [];
  for (const term of splitTerms(text)) {
    if (term === '') continue;
    if (requirements.length === maxSelectorTerms)
      throw badRequest(`a selector may have at most ${maxSelectorTerms} requirements`);
    const split = splitTerm(term);
    if (split === undefined) throw badRequest(`invalid selector: '${text}'; can't understand '${term}'`);
    requirements.push({ ...split, value: unescapeValue(split.value) });
  }
  return requirements;
}

export function matchesFields(
  requirements: readonly FieldRequirement[],
  valueOf: (field: string) => string | undefined,
): boolean {
  return requirements.every(({ field, op, value }) => ((valueOf(field) ?? '') === value) === (op === '='));
}

export function formatFieldSelector(requirements: readonly FieldRequirement[]): string {
  return requirements.map(({ field, op, value }) => `${field}${op}${value.replaceAll(/[\\,=]/g, '\\$&')}`).join(',');
}

function splitTerms(text: string): string[] {
  const terms: string[] = [];
  let start = 0;
  for (let position = 0; position < text.length; position++) {
    const char = text.charAt(position);
    if (char === '\\') position++;
    else if (char === ',') {
      terms.push(text.slice(start, position));
      start = position + 1;
    }
  }
  terms.push(text.slice(start));
  return terms;
}

function splitTerm(term: string): FieldRequirement | undefined {
  for (let position = 0; position < term.length; position++) {
    for (const operator of ['!=', '==', '='] as const) {
      if (!term.startsWith(operator, position)) continue;
      const value = term.slice(position + operator.length);
      return { field: term.slice(0, position), op: operator === '!=' ? '!=' : '=', value };
    }
  }
  return undefined;
}

function unescapeValue(value: string): string {
  let text = '';
  for (let position = 0; position < value.length; position++) {
    let char = value.charAt(position);
    if (char === '\\') {
      char = value.charAt(++position);
      if (char === '') throw badRequest(`invalid field selector: escape sequence \\ at end of input`);
      if (!['\\', ',', '='].includes(char))
        throw badRequest(`invalid field selector: invalid escape sequence: \\${char}`);
    } else if (char === '=') {
      throw badRequest(`invalid field selector: unescaped character in value: =`);
    }
    text += char;
  }
  return text;
}

/** Returns the selector for one name. The names of some kinds, such as Roles, may contain `=` and commas. */
export function nameSelector(name: string, field = 'metadata.name'): string {
  return formatFieldSelector([{ field, op: '=', value: name }]);
}
