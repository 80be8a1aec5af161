import type { JSONSchemaProps } from '@wherry/api';
import { any, clone, countFields, getOwn, isMap, maxFields, requestTooLarge, setOwn } from '@wherry/apimachinery';
import { itemSchemaOf } from './structural-schema.ts';

/**
 * Sets missing fields to their defaults, in place.
 * @throws {StatusError} 413 if the defaults are too large
 */
export type Defaulter = (value: unknown) => void;

/** Maximum size of all defaults that one object gets, as JSON. Each item of a list can get a large default. */
const maxAddedBytes = 3 * 1024 * 1024;

/**
 * Compiles the defaults of a structural schema. The result visits only parts with defaults. A null in a field that is
 * not nullable is replaced by the default or, without one, removed.
 */
export function compileDefaults(props: JSONSchemaProps | undefined): Defaulter {
  const fill = props && compile(props);
  return (value) => fill?.(value, { bytes: 0, fields: 0 });
}

interface Size {
  bytes: number;
  fields: number;
}

/** @param added the size of the defaults that the object has got so far */
type Fill = (value: unknown, added: Size) => void;

interface Property {
  readonly nullable: boolean;
  readonly inner: Fill | undefined;
}

interface Default {
  readonly name: string;
  readonly value: unknown;
  readonly nullable: boolean;
  readonly size: Size;
}

function compile(props: JSONSchemaProps): Fill | undefined {
  const properties = Object.entries(props.properties ?? {});
  if (properties.length > 0) {
    const byName = new Map(properties.map(([name, inner]) => [name, propertyOf(inner)]));
    return fillMap(properties.flatMap(defaultOf), (name) => byName.get(name));
  }
  const items = itemSchemaOf(props);
  const item = items && compile(items);
  if (item !== undefined) {
    return (value, added) => {
      if (Array.isArray(value)) for (const element of value) item(element, added);
    };
  }
  if (typeof props.additionalProperties !== 'object') return undefined;
  const values = propertyOf(props.additionalProperties);
  return fillMap([], () => values);
}

function propertyOf(props: JSONSchemaProps): Property {
  return { nullable: props.nullable === true, inner: compile(props) };
}

function defaultOf([name, { default: value, nullable = false }]: [string, JSONSchemaProps]): Default[] {
  if (value === undefined) return [];
  const size = { bytes: name.length + JSON.stringify(value).length, fields: 1 + countFields(any, value) };
  return [{ name, value, nullable, size }];
}

/** The time depends on the fields of the value and on the defaults, not on the number of properties in the schema. */
function fillMap(defaults: readonly Default[], propertyNamed: (name: string) => Property | undefined): Fill {
  return (value, added) => {
    if (!isMap(value)) return;
    for (const { name, value: fallback, nullable, size } of defaults) {
      const current = getOwn(value, name);
      if (current !== undefined && (current !== null || nullable)) continue;
      added.bytes += size.bytes;
      added.fields += size.fields;
      if (added.bytes > maxAddedBytes || added.fields > maxFields)
        throw requestTooLarge('the defaults of the schema make the object too large');
      setOwn(value, name, clone(fallback));
    }
    for (const name of Object.keys(value)) {
      const property = propertyNamed(name);
      if (value[name] === null && property?.nullable === false) delete value[name];
      else property?.inner?.(value[name], added);
    }
  };
}
