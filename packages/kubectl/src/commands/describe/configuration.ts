import type { ConfigMap, Namespace, Secret, ServiceAccount } from '@wherry/api';
import type { Unstructured } from '../../resources/unstructured.ts';
import { writeMetadata, writeTimedConditions, type DescriptionWriter } from './description-writer.ts';

export function describeConfigMap(writer: DescriptionWriter, object: Unstructured): void {
  const { data = {}, binaryData = {} } = object as unknown as ConfigMap;
  writeMetadata(writer, object);
  writer.add('\nData\n====\n');
  for (const key of Object.keys(data).toSorted()) writer.add(`${key}:\n----\n${data[key]}\n\n`);
  writer.add('\nBinaryData\n====\n');
  for (const key of Object.keys(binaryData).toSorted()) {
    writer.add(`${key}: ${Buffer.from(binaryData[key] ?? '', 'base64').length} bytes\n`);
  }
  writer.add('\n');
}

export function describeSecret(writer: DescriptionWriter, object: Unstructured): void {
  const { data = {}, type = '' } = object as unknown as Secret;
  writeMetadata(writer, object);
  writer.add(`\nType:\t${type}\n\nData\n====\n`);
  for (const key of Object.keys(data).toSorted()) {
    const value = Buffer.from(data[key] ?? '', 'base64');
    const isToken = type === 'kubernetes.io/service-account-token' && key === 'token';
    writer.line(0, isToken ? `${key}:\t${value.toString('utf8')}` : `${key}:\t${value.length} bytes`);
  }
}

export function describeNamespace(writer: DescriptionWriter, object: Unstructured): void {
  const { status } = object as unknown as Namespace;
  writeMetadata(writer, object);
  writer.line(0, `Status:\t${status?.phase ?? ''}`);
  writeTimedConditions(writer, status?.conditions);
}

export function describeServiceAccount(writer: DescriptionWriter, object: Unstructured): void {
  const { imagePullSecrets = [] } = object as unknown as ServiceAccount;
  const names = imagePullSecrets.map(({ name = '' }) => name);
  writeMetadata(writer, object);
  writer.list(0, 'Image pull secrets', names);
}
