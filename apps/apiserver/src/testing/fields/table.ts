import type { Schema } from '@wherry/apimachinery';
import { enabledFieldsOf } from '../maximal.ts';

/**
 * A use of a field that gives a warning: `value` at `path` in a minimal object. `[*]` in the path stands for the first
 * item of a list. `changes` is a merge patch with which the object is valid.
 */
export interface WarningExample {
  readonly path: string;
  readonly value: unknown;
  readonly changes?: object | undefined;
}

/** The effect of a field, or of one of its values. */
export class Entry {
  /** Tests that show the effect, each as a file and a part of the test's name. */
  readonly tests: readonly (readonly [file: string, name: string])[];
  readonly warning: Omit<WarningExample, 'path'> | undefined;

  constructor(tests: Entry['tests'], warning?: Entry['warning']) {
    this.tests = tests;
    this.warning = warning;
  }

  /** Adds the tests of another entry, for a field that several daemons handle. */
  and(other: Entry): Entry {
    return new Entry([...this.tests, ...other.tests], this.warning ?? other.warning);
  }
}

/**
 * Entries by the names of fields, or by the values of an enumeration. Names with the same entry share a key, separated
 * by spaces. `""` is the empty value.
 */
export interface Table {
  readonly [names: string]: Entry | Table;
}

/** Returns a function that creates entries for fields whose effect a test in this file shows. */
export const testsIn = (file: string) => (name: string) => new Entry([[file, name]]);

/** An entry for a field that gives a warning with this value. For a value of an enumeration, the default is itself. */
export const warns = (value?: unknown, changes?: object): Entry => new Entry([], { value, changes });

/** An entry for a field that asks nothing of a cluster, also in upstream. */
export const inert = (_reason: string): Entry => new Entry([]);

/** The fields that all kinds have. */
export const common: Table = {
  'apiVersion kind': inert('They select the schema.'),
  metadata: inert('It has the same meaning in all kinds.'),
};
export const withStatus: Table = { ...common, status: inert('Controllers and kubelets report in it.') };

/** Types that one implementation handles wherever they occur, and that have their own tests or tables. */
const sharedType =
  /\.(ObjectMeta|LabelSelector|NodeSelector|ObjectReference|PodTemplateSpec|PersistentVolumeClaim|\w+Status)$/;

export type Finding =
  | { readonly problem: string }
  | { readonly test: Entry['tests'][number] }
  | { readonly example: WarningExample };

/** Compares a table with a schema. Yields the differences, and the tests and warnings that the table claims. */
export function* walk(schema: Schema, table: Entry | Table, path = ''): Iterable<Finding> {
  const item = schema.type === 'list' ? schema.items : schema;
  const values = item.type === 'string' ? item.enum?.map((value) => value || '""') : undefined;
  if (table instanceof Entry) {
    const hasParts = values !== undefined || (item.type === 'object' && !sharedType.test(item.id));
    const alwaysWarns = table.tests.length === 0 && table.warning !== undefined;
    if (hasParts && !alwaysWarns) yield { problem: `${path} needs an entry for each of its fields or values` };
    yield* claimsOf(table, path, undefined);
    return;
  }
  const entries = Object.entries(table).flatMap(([names, entry]) => names.split(' ').map((name) => ({ name, entry })));
  const names = entries.map(({ name }) => name);
  // Some strings have a fixed set of values that the schema does not list.
  const expected = item.type === 'object' ? enabledFieldsOf(item).map(([name]) => name) : (values ?? names);
  for (const name of expected) if (!names.includes(name)) yield { problem: `${path} has no entry for ${name}` };
  const items = schema.type === 'list' ? '[*]' : '';
  const prefix = path === '' ? '' : `${path}${items}.`;
  for (const { name, entry } of entries) {
    if (!expected.includes(name)) yield { problem: `${path} has an entry for the unknown name ${name}` };
    else if (item.type === 'object') yield* walk(item.fields[name]!.schema, entry, prefix + name);
    else if (entry instanceof Entry) yield* claimsOf(entry, path, name);
    else yield { problem: `${path} has a table for the value ${name}` };
  }
}

function* claimsOf({ tests, warning }: Entry, path: string, value: string | undefined): Iterable<Finding> {
  for (const test of tests) yield { test };
  if (warning !== undefined) yield { example: { path, value: warning.value ?? value, changes: warning.changes } };
}
