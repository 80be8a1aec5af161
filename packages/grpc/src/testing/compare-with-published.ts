import { constants, inflateRawSync } from 'node:zlib';
import protobuf from 'protobufjs';
import descriptor from 'protobufjs/ext/descriptor/index.js';
import type { FieldType, Service } from '../schema.ts';

/**
 * Returns every difference between the description of a service and its published .proto file.
 * @param imported the texts of the files that it imports, other than Google's
 */
export function differencesToPublished(
  service: Service,
  protoText: string,
  imported: readonly string[] = [],
): string[] {
  const { root, imports = [] } = protobuf.parse(protoText);
  for (const text of imported) protobuf.parse(text, root);
  for (const file of imports) root.addJSON(protobuf.common.get(file)?.nested ?? {});
  const published = root.resolveAll().lookup(service.name) as protobuf.Service;
  const differences = Object.entries(service.methods).flatMap(([name, { request, response, isStream = false }]) => {
    const method = published.methods[name];
    if (method === undefined) return [`${name}: no such method`];
    return [
      ...((method.responseStream ?? false) === isStream ? [] : [`${name}: only one of them is a stream`]),
      ...compareTypes(name, request, method.requestType, method.resolvedRequestType),
      ...compareTypes(name, response, method.responseType, method.resolvedResponseType),
    ];
  });
  return [...new Set(differences)];
}

/**
 * Returns every difference between the description of a service and the descriptor that a Go program contains for it.
 *
 * @example
 * expect(differencesToProgram(nodeService, readFileSync('kubelet'))).toEqual([]);
 */
export function differencesToProgram(service: Service, program: Buffer): string[] {
  for (const data of descriptorsIn(program, service.name.slice(0, service.name.lastIndexOf('.')))) {
    const decoded = descriptor.FileDescriptorProto.decode(data);
    const file = descriptor.FileDescriptorProto.toObject(decoded, { arrays: true, enums: String }) as FileDescriptor;
    if (file.service.some(({ name }) => `${file.package}.${name}` === service.name))
      return differencesToPublished(service, fileText(file));
  }
  return [`${service.name}: no such service`];
}

function compareTypes(
  place: string,
  own: FieldType,
  name: string,
  published: protobuf.Type | protobuf.Enum | null,
): string[] {
  if (own.name !== (published?.name ?? name)) return [`${place}: the type is ${name}, not ${own.name}`];
  if (published instanceof protobuf.Enum) {
    const wrong = (own.values ?? []).filter((value, number) => published.values[value] !== number);
    return wrong.map((value) => `${own.name}.${value}: the number is ${published.values[value]}`);
  }
  return Object.entries(own.fields ?? {}).flatMap(([key, { id, type, rule }]) => {
    const path = `${own.name}.${key}`;
    const field = published?.fields[key];
    if (field === undefined) return [`${path}: no such field`];
    if (field.id !== id) return [`${path}: the number is ${field.id}, not ${id}`];
    const publishedRule = ruleOf(field);
    if (publishedRule !== rule) return [`${path}: the rule is ${publishedRule}, not ${rule}`];
    return compareTypes(path, type, field.type, field.resolvedType);
  });
}

function ruleOf(field: protobuf.Field): 'map' | 'repeated' | undefined {
  if (field.map) return 'map';
  return field.repeated ? 'repeated' : undefined;
}

/** Finds the descriptors of a package, without their first field. Older generators of Go code compress them. */
function* descriptorsIn(program: Buffer, packageName: string): Generator<Buffer> {
  const start = Buffer.from(`.proto\x12${String.fromCharCode(packageName.length)}${packageName}`);
  const end = Buffer.from('\x62\x06proto3');
  const gzipHeader = Buffer.from('1f8b08000000000002ff', 'hex');
  const within = (data: Buffer): Buffer[] =>
    positions(data, start).map((at) => data.subarray(at + '.proto'.length, data.indexOf(end, at) + end.length));
  yield* within(program);
  for (const at of positions(program, gzipHeader))
    yield* within(inflateRawSync(program.subarray(at + gzipHeader.length), { finishFlush: constants.Z_SYNC_FLUSH }));
}

function positions(data: Buffer, part: Buffer): number[] {
  const found: number[] = [];
  for (let at = data.indexOf(part); at >= 0; at = data.indexOf(part, at + 1)) found.push(at);
  return found;
}

interface FileDescriptor {
  package: string;
  dependency: string[];
  messageType: MessageDescriptor[];
  enumType: EnumDescriptor[];
  service: {
    name: string;
    method: { name: string; inputType: string; outputType: string; serverStreaming?: true }[];
  }[];
}

interface MessageDescriptor {
  name: string;
  field: FieldDescriptor[];
  nestedType: MessageDescriptor[];
  enumType: EnumDescriptor[];
  options?: { mapEntry?: true };
}

type FieldDescriptor = { name: string; number: number; label: string; type: string; typeName?: string };
type EnumDescriptor = { name: string; value: { name: string; number: number }[] };

/** Converts a descriptor to the text of a .proto file, without options. */
function fileText(file: FileDescriptor): string {
  const services = file.service.map(({ name, method }) => {
    const calls = method.map(
      (call) =>
        `rpc ${call.name}(${call.inputType}) returns (${call.serverStreaming ? 'stream ' : ''}${call.outputType});`,
    );
    return `service ${name} { ${calls.join(' ')} }`;
  });
  const imports = file.dependency.map((path) => `import "${path}";`);
  const types = [...file.messageType.map(messageText), ...file.enumType.map(enumText)];
  return ['syntax = "proto3";', `package ${file.package};`, ...imports, ...types, ...services].join('\n');
}

function messageText({ name, field, nestedType, enumType }: MessageDescriptor): string {
  const typeOf = ({ type, typeName }: FieldDescriptor): string => typeName ?? type.slice('TYPE_'.length).toLowerCase();
  const fields = field.map((one) => {
    const entry = nestedType.find((type) => type.options?.mapEntry && one.typeName?.endsWith(`.${name}.${type.name}`));
    const rule = one.label === 'LABEL_REPEATED' ? 'repeated ' : '';
    return `${entry ? `map<${entry.field.map(typeOf).join(', ')}>` : rule + typeOf(one)} ${one.name} = ${one.number};`;
  });
  return `message ${name} { ${[...nestedType.map(messageText), ...enumType.map(enumText), ...fields].join(' ')} }`;
}

function enumText({ name, value }: EnumDescriptor): string {
  return `enum ${name} { ${value.map((one) => `${one.name} = ${one.number};`).join(' ')} }`;
}
