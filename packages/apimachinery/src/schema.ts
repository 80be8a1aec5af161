/**
 * Each kind is defined once, as a schema. Schemas are plain data for decoding, merging, defaulting and OpenAPI. They
 * also carry the static type: `Static<typeof Pod>` is the type of a Pod. The terms are those of Kubernetes' OpenAPI
 * documents: formats, list types, map keys and patch strategies.
 */

export interface StringSchema {
  readonly type: 'string';
  /** `byte` is base64. `date-time` is metav1.Time (whole seconds), `micro-time` is metav1.MicroTime. */
  readonly format?: 'byte' | 'date-time' | 'micro-time';
  /** The list type that upstream publishes for some fields with bytes, because they are slices in Go. */
  readonly listType?: 'atomic';
  /** The values that the published OpenAPI document lists. Decoding accepts other values too. */
  readonly enum?: readonly string[];
}
export interface IntegerSchema {
  readonly type: 'integer';
  readonly format: 'int32' | 'int64';
}
export interface NumberSchema {
  readonly type: 'number';
  readonly format?: 'double';
}
export interface BooleanSchema {
  readonly type: 'boolean';
}
/** A resource.Quantity, such as `100m` or `1Gi`. JSON numbers are accepted and stored as strings. */
export interface QuantitySchema {
  readonly type: 'quantity';
}
export interface IntOrStringSchema {
  readonly type: 'int-or-string';
}
/** Arbitrary JSON, such as RawExtension or FieldsV1. */
export interface AnySchema {
  readonly type: 'any';
  /** The name of the published OpenAPI definition, if there is one. */
  readonly id?: string;
  /**
   * The possible schemas of the value. The JSON type of the value determines which of them applies. This is a function,
   * so that a schema can contain itself.
   */
  readonly oneOf?: () => readonly Schema[];
}
export interface ListSchema {
  readonly type: 'list';
  readonly items: Schema;
  readonly listType?: 'atomic' | 'set' | 'map';
  readonly mapKeys?: readonly string[];
  /** Default values of map keys that list items may omit. */
  readonly mapKeyDefaults?: Readonly<Record<string, unknown>>;
  readonly patchStrategy?: string;
  readonly patchMergeKey?: string;
}
export interface MapSchema {
  readonly type: 'map';
  readonly values: Schema;
  readonly mapType?: 'atomic' | 'granular';
  /** Whether the map of a custom resource has x-kubernetes-preserve-unknown-fields. */
  readonly keepsUnknown?: boolean;
}
export interface ObjectSchema {
  readonly type: 'object';
  /** The name of the published OpenAPI definition, such as `io.k8s.api.core.v1.Pod`. Empty in custom resources. */
  readonly id: string;
  readonly fields: Readonly<Record<string, Field>>;
  readonly doc?: string | undefined;
  readonly mapType?: 'atomic' | 'granular';
  readonly patchStrategy?: string;
  /**
   * A group of `fields`, of which at most one may be set. The field `discriminator` contains the name of the one that
   * is set, with a capital first letter.
   */
  readonly union?: { readonly discriminator?: string; readonly fields: readonly string[] };
  /**
   * Whether unknown fields are removed (`prune`) or kept (`keep`, for x-kubernetes-preserve-unknown-fields). It is set
   * only for custom resources. decode() does not check the types of their fields; validation does.
   */
  readonly unknown?: 'prune' | 'keep';
  /** Whether the object has an apiVersion and kind of its own (x-kubernetes-embedded-resource). */
  readonly isEmbeddedResource?: boolean;
}

export type Schema =
  | StringSchema
  | IntegerSchema
  | NumberSchema
  | BooleanSchema
  | QuantitySchema
  | IntOrStringSchema
  | AnySchema
  | ListSchema
  | MapSchema
  | ObjectSchema;

/** The number of a field in the protobuf message of its object, or in an inline message. */
export type FieldNumber = number | InlineFieldNumber;

/** The place of a field in an inline message: a nested message whose fields belong to the parent object in JSON. */
export interface InlineFieldNumber {
  /** The name of the inline message, such as VolumeSource. */
  readonly message: string;
  /** The number of the inline message in its parent. */
  readonly messageNumber: number;
  /** The number of the field in the inline message. */
  readonly number: FieldNumber;
}

/** A field of an object. */
export interface Field {
  /** The number in upstream's .proto files. Fields without a number exist only in JSON. */
  readonly number?: FieldNumber | undefined;
  /** Whether protobuf wraps the list of this field in a message. */
  readonly isWrappedList?: boolean | undefined;
  readonly schema: Schema;
  readonly doc?: string | undefined;
  /**
   * `optional`: the field may be absent. `required`: the published schema requires it. `stored`: clients may omit it,
   * but all objects from the server have it, so it is required in the static type.
   */
  readonly presence: 'optional' | 'required' | 'stored';
  /**
   * Whether `false`, `0` and `''` differ from an absent field, as for fields that are pointers in Go. In other optional
   * fields these values are removed.
   */
  readonly pointer?: boolean | undefined;
  /**
   * Whether the server writes the zero value of an absent field, as for fields without a pointer and without
   * `omitempty` in Go.
   */
  readonly isAlwaysWritten?: boolean | undefined;
  /** The map type of this field, if it differs from the map type of its schema. */
  readonly mapType?: 'atomic' | 'granular' | undefined;
}

declare const typeTag: unique symbol;
/** Attaches the static type `T` to a schema, only for the compiler. */
export interface Typed<T> {
  readonly [typeTag]?: T;
}
export type Static<S> = S extends Typed<infer T> ? T : never;

declare const presenceTag: unique symbol;
export interface TypedField<T, P extends Field['presence']> extends Field {
  readonly [typeTag]?: T;
  readonly [presenceTag]?: P;
}

type FieldMap = Readonly<Record<string, TypedField<unknown, Field['presence']>>>;
type FieldType<F> = F extends TypedField<infer T, Field['presence']> ? T : never;
/**
 * The static type of an object. Optional fields may also be undefined, so that code can set a field to a value that may
 * be missing. JSON omits such fields.
 */
type ObjectType<F extends FieldMap> = {
  [K in keyof F as F[K] extends TypedField<unknown, 'optional'> ? never : K]: FieldType<F[K]>;
} & {
  [K in keyof F as F[K] extends TypedField<unknown, 'optional'> ? K : never]?: FieldType<F[K]> | undefined;
};
type Flatten<T> = { [K in keyof T]: T[K] };

export const string: StringSchema & Typed<string> = { type: 'string' };
/** Base64-encoded data. */
export const bytes: StringSchema & Typed<string> = { type: 'string', format: 'byte' };
/** A metav1.Time: RFC 3339 with whole seconds. */
export const time: StringSchema & Typed<string> = { type: 'string', format: 'date-time' };
/** A metav1.MicroTime: RFC 3339 with microseconds. */
export const microTime: StringSchema & Typed<string> = { type: 'string', format: 'micro-time' };
export const int32: IntegerSchema & Typed<number> = { type: 'integer', format: 'int32' };
/** In the apiserver and the command line, values beyond 2^53 are bigints. Call Number() before a calculation there. */
export const int64: IntegerSchema & Typed<number> = { type: 'integer', format: 'int64' };
/** A number whose published schema has the format `double`. */
export const double: NumberSchema & Typed<number> = { type: 'number', format: 'double' };
export const number: NumberSchema & Typed<number> = { type: 'number' };
export const boolean: BooleanSchema & Typed<boolean> = { type: 'boolean' };
export const quantity: QuantitySchema & Typed<string> = { type: 'quantity' };
export const intOrString: IntOrStringSchema & Typed<number | string> = { type: 'int-or-string' };
export const any: AnySchema & Typed<unknown> = { type: 'any' };
/** An object of any kind, stored unchanged. */
export const rawExtension: AnySchema & Typed<unknown> = {
  type: 'any',
  id: 'io.k8s.apimachinery.pkg.runtime.RawExtension',
};
export const fieldsV1: AnySchema & Typed<unknown> = {
  type: 'any',
  id: 'io.k8s.apimachinery.pkg.apis.meta.v1.FieldsV1',
};

export type ListOptions = Omit<ListSchema, 'type' | 'items'>;
export function list<T>(items: Schema & Typed<T>, options: ListOptions = {}): ListSchema & Typed<T[]> {
  return { type: 'list', items, ...options };
}

export function map<T>(
  values: Schema & Typed<T>,
  options: { mapType?: 'atomic' | 'granular' } = {},
): MapSchema & Typed<Record<string, T>> {
  return { type: 'map', values, ...options };
}

export function object<F extends FieldMap>(
  id: string,
  fields: F,
  options: Pick<ObjectSchema, 'mapType' | 'patchStrategy' | 'union'> & { doc?: string } = {},
): ObjectSchema & Typed<Flatten<ObjectType<F>>> & { readonly fields: F } {
  return { type: 'object', id, fields, ...options };
}

type FieldOptions = Pick<Field, 'mapType'>;

/**
 * Declares a field. Fields of built-in kinds begin with their protobuf number. Other schemas, such as those of
 * configuration files, need no numbers.
 *
 * @example
 * const HostAlias = object('io.k8s.api.core.v1.HostAlias', { ip: required(1, string, 'IP address of the entry.') });
 * const Settings = object('Settings', { port: optional(int32) });
 */
export interface FieldBuilder<P extends Field['presence']> {
  <T>(number: FieldNumber, schema: Schema & Typed<T>, doc?: string, options?: FieldOptions): TypedField<T, P>;
  <T>(schema: Schema & Typed<T>, doc?: string, options?: FieldOptions): TypedField<T, P>;
}

export const optional: FieldBuilder<'optional'> = fieldBuilder({ presence: 'optional' });
/** A field that clients may omit. The server then writes its zero value: `{}`, `0`, `false` or `''`. */
export const alwaysWritten: FieldBuilder<'optional'> = fieldBuilder({ presence: 'optional', isAlwaysWritten: true });
/** An optional field whose zero value (`false`, `0`, `''`) differs from its absence. */
export const pointer: FieldBuilder<'optional'> = fieldBuilder({ presence: 'optional', pointer: true });
export const required: FieldBuilder<'required'> = fieldBuilder({ presence: 'required' });
/** A field that clients may omit, but that all objects from the server have. */
export const stored: FieldBuilder<'stored'> = fieldBuilder({ presence: 'stored' });

/** An optional field whose type contains the field itself. */
export function recursive<T>(
  number: FieldNumber,
  resolve: () => Schema & Typed<T>,
  doc?: string,
): TypedField<T, 'optional'>;
export function recursive<T>(resolve: () => Schema & Typed<T>, doc?: string): TypedField<T, 'optional'>;
export function recursive(...args: FieldArguments<() => Schema>): Field {
  const [number, resolve, doc] = startsWithNumber(args) ? args : [undefined, ...args];
  let schema: Schema | undefined;
  return {
    number,
    get schema() {
      return (schema ??= resolve());
    },
    doc,
    presence: 'optional',
  };
}

type PlainArguments<S> = [schema: S, doc?: string | undefined, options?: FieldOptions | undefined];
type NumberedArguments<S> = [number: FieldNumber, ...PlainArguments<S>];
type FieldArguments<S> = NumberedArguments<S> | PlainArguments<S>;

function fieldBuilder({ presence, pointer, isAlwaysWritten }: Pick<Field, 'presence' | 'pointer' | 'isAlwaysWritten'>) {
  // Daemons declare 2,000 fields at their start. Spreading objects here would delay it by milliseconds.
  const build = (number: FieldNumber | undefined, schema: Schema, doc?: string, options?: FieldOptions): Field => ({
    number,
    schema,
    doc,
    presence,
    pointer,
    isAlwaysWritten,
    mapType: options?.mapType,
  });
  return (...args: FieldArguments<Schema>): Field =>
    startsWithNumber(args) ? build(...args) : build(undefined, ...args);
}

function startsWithNumber<S extends object>(args: FieldArguments<S>): args is NumberedArguments<S> {
  return typeof args[0] === 'number' || 'messageNumber' in args[0];
}
