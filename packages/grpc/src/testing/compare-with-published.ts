import protobuf from 'protobufjs';
import type { FieldType, Service } from '../schema.ts';

/** Returns every difference between the description of a service and its published .proto file. */
export function differencesToPublished(service: Service, protoText: string): string[] {
  const published = protobuf.parse(protoText).root.resolveAll().lookup(service.name) as protobuf.Service;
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
    const publishedRule = field.map ? 'map' : field.repeated ? 'repeated' : undefined;
    if (publishedRule !== rule) return [`${path}: the rule is ${publishedRule}, not ${rule}`];
    return compareTypes(path, type, field.type, field.resolvedType);
  });
}
