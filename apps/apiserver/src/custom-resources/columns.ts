import type { CustomResourceColumnDefinition } from '@wherry/api';
import { ageSince, type Column } from '@wherry/api';
import { isNumeric, type KubeObject } from '@wherry/apimachinery';
import { evaluateJsonPath, JsonPathError, parseJsonPath } from '@wherry/apimachinery/json-path';

const name: Column<KubeObject> = {
  name: 'Name',
  type: 'string',
  format: 'name',
  description: 'The name, unique among the objects of this kind in its namespace.',
  priority: 0,
  cell: (object) => object.metadata.name,
};

const age: CustomResourceColumnDefinition = {
  name: 'Age',
  type: 'date',
  jsonPath: '.metadata.creationTimestamp',
  description: 'The time since the object was created.',
};

/**
 * Returns the printer columns of a version: the name, followed by the version's own columns, or by the age if it has
 * none.
 */
export function printerColumnsOf(
  definitions: readonly CustomResourceColumnDefinition[] | undefined,
): Column<KubeObject>[] {
  const wanted = definitions === undefined || definitions.length === 0 ? [age] : definitions;
  const budget = { left: 0, uid: undefined, index: 0 };
  return [name, ...wanted.map((definition, index) => columnOf(definition, budget, index))];
}

/**
 * Maximum work for one row, in visited values. A definition can have thousands of columns that each search or contain
 * the whole object. The cells beyond this limit are empty.
 */
const maxRowWork = 500_000;
const charactersPerValue = 4;

/** The work that remains for a row, and the last cell that was calculated. */
interface RowBudget {
  left: number;
  uid: string | undefined;
  index: number;
}

function columnOf(definition: CustomResourceColumnDefinition, budget: RowBudget, index: number): Column<KubeObject> {
  const path = unlessInvalid(() => parseJsonPath(definition.jsonPath.trim()));
  const { type } = definition;
  return {
    name: definition.name,
    type: type as Column<KubeObject>['type'],
    format: definition.format,
    description:
      definition.description ?? `Custom resource definition column (in JSONPath format): ${definition.jsonPath}`,
    priority: definition.priority ?? 0,
    cell(object, now) {
      if (index <= budget.index || object.metadata.uid !== budget.uid) budget.left = maxRowWork;
      budget.uid = object.metadata.uid;
      budget.index = index;
      if (path === undefined) return '<invalid jsonPath>';
      if (budget.left <= 0) return null;
      const found = unlessInvalid(() => evaluateJsonPath(path, object, object, { allowMissingKeys: true, budget })[0]);
      const cell = cellOf(type, found, now);
      const text = typeof found === 'string' ? found : cell;
      if (typeof text === 'string') budget.left -= text.length / charactersPerValue;
      return cell;
    },
  };
}

/** As in upstream, a path that is invalid or does not fit an object fails neither the definition nor the table. */
function unlessInvalid<T>(work: () => T): T | undefined {
  try {
    return work();
  } catch (error) {
    if (!(error instanceof JsonPathError)) throw error;
    return undefined;
  }
}

function cellOf(type: string, value: unknown, now: Date): string | number | bigint | boolean | null {
  if (value === null || value === undefined) return null;
  switch (type) {
    case 'integer':
      if (typeof value === 'bigint') return value;
      return typeof value === 'number' ? Math.trunc(value) : null;
    case 'number':
      return isNumeric(value) ? Number(value) : null;
    case 'boolean':
      return typeof value === 'boolean' ? value : null;
    case 'date':
      if (typeof value !== 'string') return null;
      return Number.isNaN(Date.parse(value)) ? '<invalid>' : ageSince(value, now);
    default:
      return typeof value === 'string' ? value : JSON.stringify(value);
  }
}
